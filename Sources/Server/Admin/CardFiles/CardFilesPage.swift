import CardFiles
import Cluster
import ConfigText
import Node
import Payments
import Primitives
import Records
import Settings

/// `/admin/card-files?merchant=…&mode=…`: a merchant's import key, and its newest approval.
package struct CardFilesPage: Codable, Sendable {
    package struct Key: Codable, Sendable {
        package let fingerprint: String
        package let publicKey: String
        package let expires: String
    }

    package struct Approval: Codable, Sendable {
        package let fingerprint: String
        /// `incomplete`, `approved`, `expired`, `withdrawn`, `started` or `exported`.
        package let status: String
        package let expires: String
        package let operators: [String]
        package let owner: String?
        /// These are left out until the export has finished.
        package let cards: Int?
        package let mandates: Int?
        package let leftOut: Int?
        package let digests: [String]?
    }

    /// Left out also once it has expired.
    package let key: Key?
    package let approval: Approval?
    package let isExportOn: Bool
    /// The reason why there is nothing to show.
    package var problem: String?

    init(_ side: CardFileBook.Side, _ node: Node) async {
        let now = await node.now
        key = side.validKey(at: now).map {
            Key(
                fingerprint: $0.fingerprint,
                publicKey: String(decoding: $0.publicKey, as: UTF8.self),
                expires: CivilText.text($0.expires))
        }
        approval = side.approval.map {
            Approval(
                fingerprint: $0.fingerprint, status: $0.statusName(at: now),
                expires: CivilText.text($0.expires), operators: $0.approvers.operators,
                owner: $0.approvers.owner.map { "\($0)" }, cards: $0.result?.cards,
                mandates: $0.result?.mandates, leftOut: $0.result?.leftOut,
                digests: $0.result?.digests.map(Hexadecimal.text))
        }
        isExportOn = await node.cardFiles.isExportOn
    }

    /// Nil when the merchant's shard does not answer.
    init?(_ node: Node, _ parameters: [String: String]) async {
        var (side, problem) = (CardFileBook.Side(), String?.none)
        do throws(AdminError) {
            let owner = try MerchantMode(
                merchant: parameters["merchant"] ?? "", mode: parameters["mode"] ?? "")
            side = try await atDesk { () throws(RunFault) in
                try await node.cardFiles.side(of: owner)
            }
        } catch {
            guard error.status != 503 else { return nil }
            problem = error.text
        }
        await self.init(side, node)
        self.problem = problem
    }
}

extension MerchantMode {
    init(merchant: String, mode: String) throws(AdminError) {
        guard mode == "test" || mode == "live" else { throw .wrong("mode") }
        self.init(merchant: try MerchantID(parameter: merchant), isLive: mode == "live")
    }
}

/// The error has the remedy as its second line.
func atDesk<Value>(_ call: () async throws(RunFault) -> Value) async throws(AdminError) -> Value {
    do { return try await call() } catch {
        let status =
            switch error.kind {
            case .missing: 404
            case .refused: 409
            case .misdirected: 421
            case .badInput: 422
            case .unavailable: 503
            }
        throw AdminError(status, error.what + "\n" + error.remedy)
    }
}
