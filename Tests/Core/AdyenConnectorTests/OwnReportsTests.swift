import AdyenConnector
import Connectors
import Foundation
import Primitives
import Testing

private let folder = ProcessInfo.processInfo.environment["SUNNY_ADYEN_REPORTS"]

/// Adyen publishes no report to test with. An account's own are named `…_NUMBER.csv`.
@Test(
    "the settlement details reports in a folder are read, and add up",
    .enabled(if: folder != nil, "SUNNY_ADYEN_REPORTS is not set"))
func ownReports() async throws {
    let url = URL(filePath: try #require(folder))
    for name in try FileManager.default.contentsOfDirectory(atPath: url.path).sorted() {
        let number = try #require(name.dropLast(4).split(separator: "_").last.flatMap { Int($0) })
        let bytes = Array(try Data(contentsOf: url.appending(path: name)))
        do {
            let batch = try await AdyenConnector().batch(
                after: "\(number - 1)", since: Timestamp(milliseconds: 0)
            ) {
                WebAnswer(to: $0.name, status: 200, body: bytes)
            }
            let lines = try #require(batch).lines
            #expect(!lines.contains { $0.kind == .other }, "\(name) has a type that is not known")
            print("\(name): \(lines.count) lines, fees of \(lines.map(\.fee).reduce(0, +))")
        } catch {
            Issue.record("\(name): \(error)")
        }
    }
}
