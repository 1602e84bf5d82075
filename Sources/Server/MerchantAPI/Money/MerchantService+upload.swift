import Environment
import Payments
import Primitives
import Records
import Requests
import Vault

// Uploads of files. One goes to its shard in pieces, each a command of its own; only the last
// command has the caller's key, and makes the file visible.
extension MerchantService {
    /// The answer to an upload whose key allows none, before its body takes any memory.
    public func refusal(ofUpload head: APIRequest) async -> APIResponse? {
        do throws(APIError) {
            let caller = try await caller(of: head)
            if let match = try RouteMatch(head) { try caller.requirePermission(for: match.route) }
            return nil
        } catch {
            return response(error, toHead: head, "POST /v1/files")
        }
    }

    @inline(never)
    func upload(_ exchange: Exchange, _ subject: RequestFingerprint.Subject) async throws(APIError)
        -> Answer
    {
        let upload = try Upload(
            exchange.request.body.read { Array($0) },
            contentType: exchange.request.header("content-type") ?? "")
        var parameters = try Parameters(upload.fields)
        try parameters.refuseCardNumbers(key: nil)
        parameters.fates = RouteFates.of("POST /v1/files")
        guard let purpose = try parameters.filePurpose() else { throw .missing("purpose") }
        guard purpose == .evidence || gateway.clusterVersion.supports(.branding) else {
            throw .beingUpdated
        }
        try parameters.finish()
        guard !CardNumber.isEvident(in: upload.name) else {
            throw .cardNumber(in: "The name of the file", param: "file")
        }
        let file = try await step(try upload.beginning(for: purpose), subject.caller, exchange)
        let size = EvidenceFile.pieceByteCount
        for piece in stride(from: 0, to: file.pieceCount, by: MoneyCommand.pieceCountMax) {
            let bytes = upload.bytes.dropFirst(piece * size).prefix(
                MoneyCommand.pieceCountMax * size)
            _ = try await step(
                .fillFile(file.id, piece: piece, Array(bytes)), subject.caller, exchange)
        }
        let content = Parameters.Entry(
            path: ["file"], value: "\(sha256Digest(of: Array(upload.bytes)))")
        // Stored fingerprints of evidence have no purpose.
        let more = purpose == .logo ? [Parameters.Entry(path: ["purpose"], value: "logo")] : []
        return try await send(
            .money(.finishFile(file.id)), subject, Parameters([content] + more), .none, exchange)
    }

    private func step(_ command: MoneyCommand, _ caller: Caller, _ exchange: Exchange)
        async throws(APIError) -> EvidenceFile
    {
        let request = MerchantRequest(
            merchant: caller.merchant, isLive: caller.isLive, requestID: exchange.id,
            claim: .minted(from: random), command: .object(.money(command)),
            deadline: exchange.deadline, keyDigest: caller.keyDigest)
        switch await gateway.perform(request) {
        case .outcome(.record(.money(.file(let file))), _): return file
        case .outcome(.refused(let refusal, _), _):
            throw CommandDraft.money(command).error(for: refusal, nil)
        case .outcome: throw .unavailable
        case .failure(let failure): throw error(failure, of: caller, key: nil)
        }
    }
}
