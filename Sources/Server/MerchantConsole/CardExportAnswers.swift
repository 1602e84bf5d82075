import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// An owner's part in the approval of a card export.
enum CardExportAnswers {
    static let routes: [ConsoleRoute] = [
        .member("GET /card_export", .team, show),
        .sensitive("POST /card_export", .team, approve),
        .member("DELETE /card_export", .team, withdraw),
    ]

    private static func show(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        let (approval, now) = (try await side(service, user, call).approval, service.now)
        return .console { writer in
            guard let approval else { return writer.null("approval") }
            writer.object("approval") { writer in
                writer.member("fingerprint", approval.fingerprint)
                writer.member("status", approval.statusName(at: now))
                writer.member("expires", approval.expires.seconds)
                writer.texts("operators", approval.approvers.operators)
                writer.member("has_owner", approval.approvers.owner != nil)
                guard let result = approval.result else { return }
                writer.member("cards", Int64(result.cards))
                writer.member("mandates", Int64(result.mandates))
            }
        }
    }

    private static func approve(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        guard let key = KeyFingerprint.normal(try call.parameters.required("fingerprint")) else {
            throw .invalid("A fingerprint has 40 hexadecimal digits.", param: "fingerprint")
        }
        try call.parameters.finish()
        let number = try await side(service, user, call).approvalNumber(at: service.now)
        let edit = CardFileEdit.approve(
            number: number, fingerprint: key, by: .member(user.member.id))
        return try await commit(edit, "approve", key, service, user, call)
    }

    private static func withdraw(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        guard let approval = try await side(service, user, call).approval else {
            throw .invalid("There is no approval to withdraw.")
        }
        let edit = CardFileEdit.withdraw(number: approval.number, by: .member(user.member.id))
        return try await commit(edit, "withdraw", approval.fingerprint, service, user, call)
    }

    private static func commit(
        _ edit: CardFileEdit, _ verb: String, _ key: String, _ service: isolated ConsoleService,
        _ user: SignedIn, _ call: ConsoleCall
    ) async throws(APIError) -> APIResponse {
        guard user.member.role == .owner else {
            throw .forbidden("Only an owner decides about a card export.", code: "role")
        }
        guard service.gateway.clusterVersion.supports(.moving) else { throw .beingUpdated }
        return try await service.audited(
            user.member, "card_export.\(verb)", nil, isLive: call.isLive, call
        ) { () throws(APIError) in
            _ = try await service.perform(
                .edit(.cardFiles(user.merchant, isLive: call.isLive, edit)), of: user.merchant,
                by: user.member.id, until: call.deadline)
            return (.console { _ in }, "to the key \(key)")
        }
    }

    private static func side(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: ConsoleCall
    ) async throws(APIError) -> CardFileBook.Side {
        let query = ShardQuery.record(CardFileBook.self, CardFileBook.id(of: user.merchant).stem)
        guard service.gateway.clusterVersion.supports(.moving),
            let book = try await service.ask(query, of: user.merchant, call)
        else { return CardFileBook.Side() }
        return book.side(isLive: call.isLive)
    }
}
