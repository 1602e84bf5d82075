import Environment
import Payments
import Primitives
import Records
import Requests

/// A report's result on its way to a caller: each part is fetched once the one before is written.
package actor ReportDownload: BodyParts {
    package nonisolated let byteCount: Int
    private nonisolated let service: MerchantService
    private let caller: Caller
    private let file: FileID

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        service.loop.asUnownedSerialExecutor()
    }

    private init(_ run: ReportRun, _ reader: MerchantReader) {
        (byteCount, file) = (run.byteCount ?? 0, run.file)
        (service, caller) = (reader.service, reader.caller)
    }

    /// The run whose result a call names; nil for any other file.
    static func run(of call: APICall) async throws(APIError) -> ReportRun? {
        guard call.reader.clusterVersion.supports(.reports), let id = FileID(call.id),
            let run = try await call.reader.ask(.record(ReportRun.self, id.stem))
        else { return nil }
        try call.viewer.require([.reportRuns], for: "The file of a report")
        guard run.byteCount != nil else { throw removed }
        return run
    }

    /// Has the first part as its body, so that an early failure still gets its status.
    static func answer(_ run: ReportRun, _ reader: MerchantReader) async throws(APIError) -> Answer
    {
        let download = ReportDownload(run, reader)
        var answer = Answer(download: try await download.part(at: 0))
        answer.contentType = "text/csv; charset=utf-8"
        if answer.body.count < download.byteCount { answer.rest = download }
        return answer
    }

    /// - Parameter offset: the size of the parts before.
    package func part(at offset: Int) async throws(APIError) -> [UInt8] {
        let reader = MerchantReader(
            service: service, caller: caller, deadline: service.loop.now + service.limits.deadline)
        let query = ShardQuery.contents(file, piece: offset / EvidenceFile.pieceByteCount)
        guard let bytes = try await reader.ask(query), !bytes.isEmpty else { throw Self.removed }
        return bytes
    }

    private static let removed = APIError(
        status: 404, kind: .invalidRequest, code: "resource_missing",
        message: "The run has no result. A result is removed after \(ReportRun.keptDayCount) days, "
            + "and when a customer is erased: run the report again.", param: "file")
}
