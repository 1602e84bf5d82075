import Chaos
import ConfigText
import Testing

@Suite("A scenario for a deployed cluster")
struct FaultFileTests {
    @Test(
        "names the line of a part that only virtual time has",
        arguments: [
            ("load:\n  workloads: [billing]", "only card payments"),
            ("load:\n  rate: 0/s", "only card payments"),
            ("\ncases: [deferred]", "counts no cases"),
            ("steps:\n- {fault: kill, target: leader, at: 1s, for: ever}", "for: ever"),
        ])
    func refusal(text: String, words: String) throws {
        let failure = try #require(throws: CommandFailure.self) {
            try ScenarioFile.read(
                Array("about: a\nexpect: b\n\(text)".utf8), name: "test", file: "test.yaml",
                faults: FaultFile())
        }
        #expect(failure.place == "test.yaml:4")
        #expect(failure.what.contains(words))
    }
}
