package import Payments
import Primitives
import Records
import Requests

enum FileRoutes {
    static let all: [APIRoute] = [
        .upload(
            "POST", "/v1/files",
            key: .files, team: .disputes, feature: .settlement),
        .query(
            "GET", "/v1/files", .list(.file), list,
            key: .files, team: .read, feature: .settlement),
        .query(
            "GET", "/v1/files/:id", .file, retrieve,
            key: .files, team: .read, feature: .settlement),
        .query(
            "GET", "/v1/files/:id/contents", .plain, contents,
            key: .files, team: .read, feature: .settlement),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        if let run = try await ReportDownload.run(of: call) {
            return Answer(for: call.viewer) { $0.result(of: run) }
        }
        let file = try await call.reader.file(call.id)
        return Answer(for: call.viewer) { $0.file(file) }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let first = try call.parameters.objectPage(.all(.file), "file", "file_")
        let purpose = try call.parameters.filePurpose()
        try call.parameters.finish()
        let (files, hasMore) = try await call.reader.filtered(first, "file") {
            (file: EvidenceFile) in purpose == nil || file.purpose == purpose
        }
        return Answer(for: call.viewer, list: files, url: "/v1/files", hasMore: hasMore) {
            $0.file($1)
        }
    }

    private static func contents(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        if let run = try await ReportDownload.run(of: call) {
            return try await ReportDownload.answer(run, call.reader)
        }
        let file = try await call.reader.file(call.id)
        return Answer(download: try await call.reader.contents(of: file))
    }
}

extension Parameters {
    mutating func filePurpose() throws(APIError) -> EvidenceFile.Purpose? {
        try choice("purpose", of: EvidenceFile.Purpose.allCases.map { ($0.rawValue, $0) })
    }
}

extension MerchantReader {
    package func logo() async throws(APIError) -> EvidenceFile? {
        guard clusterVersion.supports(.branding) else { return nil }
        return try await ask(.logo)
    }

    package func contents(of file: EvidenceFile) async throws(APIError) -> [UInt8] {
        var bytes: [UInt8] = []
        for piece in stride(from: 0, to: file.pieceCount, by: MoneyCommand.pieceCountMax) {
            guard let part = try await ask(.contents(file.id, piece: piece)) else {
                throw APIError(
                    status: 404, kind: .invalidRequest, code: "resource_missing",
                    message: "The file was removed, as no open dispute needed it.", param: "file")
            }
            bytes += part
        }
        return bytes
    }

    /// A removed file is still shown, as its disputes name it.
    fileprivate func file(_ text: String) async throws(APIError) -> EvidenceFile {
        guard let id = FileID(text), let file = try await ask(.file(id)),
            file.state != .uploading
        else { throw .noSuch("file", text, param: "file", status: 404) }
        return file
    }
}

extension ObjectSchema {
    static let file: Self = Self([.files], leaves: "links")
}
