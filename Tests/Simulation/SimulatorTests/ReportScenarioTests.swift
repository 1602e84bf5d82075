import Simulator
import Testing

@Suite struct ReportScenarioTests {
    @Test(
        "a report has each row once whenever its leader dies, and no name after an erasure",
        .tags(.long))
    func interruptions() throws {
        let verdict = try ReportScenario.run(seed: 1)
        let rows = verdict.undisturbed.split(separator: "\r\n").dropFirst()
        #expect(rows.count == ReportScenario.saleCount && Set(rows).count == rows.count)
        #expect(rows.first?.hasSuffix("\"Ada\"") == true)
        #expect(verdict.interrupted.map { $0 == verdict.undisturbed } == [true, true, true, true])
        let nameless = verdict.undisturbed.replacing("\"Ada\"", with: "")
        #expect(Set(verdict.erased.compactMap { $0.map { $0 == nameless } }) == [true])
    }
}
