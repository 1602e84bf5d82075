import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// The present names of some makers. Objects have only their ids.
struct MakerNames: Sendable {
    private let merchant: MerchantID
    private let records: [MerchantRecord]
    private let revokedOperators: [String]
    /// Colleagues' addresses need the permission of the team's list.
    private let showsAddresses: Bool

    static let routes: [ConsoleRoute] = [.member("GET /makers", .read, list)]

    init(
        of makers: [Maker?], _ service: isolated ConsoleService, _ user: SignedIn,
        _ call: ConsoleCall
    ) async throws(APIError) {
        merchant = user.merchant
        showsAddresses = user.member.role.permissions.contains(.team)
        revokedOperators = await service.revokedOperators(.local) ?? []
        let ids = Set(makers.compactMap { $0?.record(at: user.merchant) })
        records = try await service.records(
            ids.sorted { $0.stem < $1.stem }, of: user.merchant, call)
    }

    /// Writes the member `created_by`, which is null for an object without a maker.
    func write(_ maker: Maker?, to writer: inout JSONWriter) {
        guard let maker else { return writer.null("created_by") }
        let id = maker.record(at: merchant)
        let (shown, hasEnded): (String, Bool) =
            switch records.first(where: { $0.id == id }) {
            case .teamMember(let member)?: (name(of: member), member.state == .removed)
            case .oauthClient(let client)?: (client.terms.name, client.state != .active)
            case .oauthGrant(let grant)?: (grant.terms.name, grant.consent == nil)
            default: (maker.id, revokedOperators.contains { maker == .operator(name: $0) })
            }
        writer.object("created_by") { writer in
            writer.member("type", maker.kindName)
            writer.member("id", maker.id)
            writer.member("name", shown)
            writer.member("ended", hasEnded)
        }
    }

    private func name(of member: TeamMember) -> String {
        showsAddresses ? member.email : member.name.isEmpty ? "\(member.id)" : member.name
    }

    /// The makers of endpoints, devices and payment links, which the console reads by the API. Ids
    /// that the member cannot read are left out.
    private static func list(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let texts = try call.listedIDs()
        var kinds: [(prefix: String, kind: RecordKind)] = [
            (DeviceKind.prefix, .device), (PaymentLinkKind.prefix, .paymentLink),
        ]
        if user.member.role.permissions.contains(.develop) {
            kinds.append((EndpointKind.prefix, .endpoint))
        }
        var named: [RecordID: String] = [:]
        var ids: [RecordID] = []
        for text in texts {
            for (prefix, kind) in kinds {
                guard let stem = IdentifierStem(prefix: prefix, text) else { continue }
                let id = RecordID(kind, stem)
                if named.updateValue(text, forKey: id) == nil { ids.append(id) }
            }
        }
        let isLive = call.isLive
        let found = try await service.records(ids, of: user.merchant, call)
            .filter { $0.isLive == isLive }
        let names = try await MakerNames(of: found.map(\.maker), service, user, call)
        return .console(list: found) { writer, record in
            writer.member("id", record.id.flatMap { named[$0] })
            names.write(record.maker, to: &writer)
        }
    }
}
