import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// One request below /console/api.
struct ConsoleCall: Sendable {
    let request: APIRequest
    /// Of the path below /console/api.
    let segments: [String]
    let isLive: Bool
    var deadline: MonotonicInstant
    /// Empty without one in the address.
    var id = ""
    var parameters = Parameters()

    /// The route of the merchants' API that it names.
    var apiRoute: RouteMatch? { RouteMatch(method: request.method, segments: segments) }

    var address: String { request.remoteAddress ?? "" }

    /// Refuses a card number in any parameter but a password, of which only a hash is stored.
    mutating func readParameters() throws(APIError) {
        parameters = try request.parameters()
        for entry in parameters.entries where entry.name != "password" {
            let name = Self.providersNames.contains(entry.path[0]) ? "id" : entry.path.last ?? ""
            guard !CardNumber.isEvident(in: entry.value, named: name) else {
                throw .cardNumber(in: "The parameter \(entry.name)", param: entry.name)
            }
        }
    }

    /// An identity provider, an app or a key's holder chooses these, and they may have any digits.
    private static let providersNames = [
        "issuer", "client_secret", "roles", "code", "request", "fingerprint",
    ]

    /// The only parameter of a look-up for the rows of a page.
    mutating func listedIDs() throws(APIError) -> [String] {
        let texts = try parameters.takeArray("ids")
        try parameters.finish()
        guard texts.count <= ConsoleQuery.recordCountMax else {
            throw .invalid("Name up to \(ConsoleQuery.recordCountMax) objects.", param: "ids")
        }
        return texts
    }

    /// A name for people, which tables and logs can show.
    mutating func label(_ name: String) throws(APIError) -> String {
        guard let text = try parameters.text(name, characterCountMax: 100) else {
            throw .missing(name)
        }
        guard text.isFitForLogs else {
            throw .invalid("The \(name) must be one line of text.", param: name)
        }
        return text
    }
}

extension String {
    /// Whether it has nothing that moves a terminal's cursor, or turns the text around it.
    var isFitForLogs: Bool {
        unicodeScalars.allSatisfy { scalar in
            switch scalar.properties.generalCategory {
            case .control, .lineSeparator, .paragraphSeparator: false
            default: !scalar.properties.isBidiControl
            }
        }
    }
}

extension ConsoleService {
    func ask<Reply>(
        _ query: ShardQuery<Reply>, of merchant: MerchantID, isLive: Bool = false,
        _ call: ConsoleCall
    ) async throws(APIError) -> Reply {
        let asker = MerchantAsker(merchant: merchant, isLive: isLive)
        let reply = await gateway.ask(query, by: asker, deadline: call.deadline)
        do { return try reply.get() } catch { throw APIError(console: error) }
    }

    func account(_ merchant: MerchantID, _ call: ConsoleCall) async throws(APIError) -> Account {
        guard let account = try await ask(.account, of: merchant, call) else { throw .signedOut }
        return account
    }

    /// The merchant's records of both modes; none while older nodes cannot read them by id.
    func records(
        _ ids: [RecordID], of merchant: MerchantID, _ call: ConsoleCall
    ) async throws(APIError) -> [MerchantRecord] {
        guard gateway.clusterVersion.supports(.makers) else { return [] }
        var found: [MerchantRecord] = []
        for start in stride(from: 0, to: ids.count, by: ConsoleQuery.recordCountMax) {
            let part = Array(ids[start...].prefix(ConsoleQuery.recordCountMax))
            found += try await ask(.records(ofBothModes: part), of: merchant, call)
        }
        return found
    }

    func perform(
        _ command: ObjectCommand, of merchant: MerchantID, by author: TeamMemberID? = nil,
        until deadline: MonotonicInstant
    ) async throws(APIError) -> MerchantRecord {
        var request = MerchantRequest(
            merchant: merchant, isLive: false, requestID: "req_" + Base62.random(14, from: random),
            claim: .minted(from: random), command: .object(command), deadline: deadline)
        request.record(author.map { .member($0) }, in: gateway.clusterVersion)
        switch await gateway.perform(request) {
        case .outcome(.record(let record), _): return record
        case .outcome(.refused(.object(.team(let refusal)), _), _): throw APIError(refusal)
        case .outcome(.refused(.object(.account(let refusal)), _), _): throw APIError(refusal)
        case .outcome(.refused(.object(.cardFiles(let refusal)), _), _):
            throw .invalid(refusal.message)
        case .outcome: throw .consoleUnavailable
        case .failure(let failure): throw APIError(console: failure)
        }
    }

    @discardableResult
    func change(
        _ command: TeamCommand, of merchant: MerchantID, by author: TeamMemberID? = nil,
        _ call: ConsoleCall
    ) async throws(APIError) -> TeamMember {
        guard
            case .teamMember(let member) = try await perform(
                .team(command), of: merchant, by: author, until: call.deadline)
        else { throw .consoleUnavailable }
        return member
    }
}

extension APIResponse {
    static func console(_ answer: Answer, more: [(name: String, value: String)] = []) -> Self {
        APIResponse(
            status: answer.status,
            headers: [("Content-Type", answer.contentType), ("Cache-Control", "no-store")] + more,
            body: answer.body
        ).notSniffed
    }

    static func console(_ members: (inout JSONWriter) -> Void) -> Self {
        .console(Answer(for: .stranger, members))
    }

    /// A list, whole unless `more` adds `has_more`.
    static func console<Item>(
        list items: some Sequence<Item>, more: (inout JSONWriter) -> Void = { _ in },
        _ members: (inout JSONWriter, Item) -> Void
    ) -> Self {
        .console { writer in
            writer.objects("data", items, members)
            more(&writer)
        }
    }

    /// A browser takes it as the type that it says, and as no other.
    var notSniffed: Self {
        var response = self
        response.headers.append(("X-Content-Type-Options", "nosniff"))
        return response
    }
}

extension JSONWriter {
    mutating func objects<Item>(
        _ name: String, _ items: some Sequence<Item>, _ members: (inout JSONWriter, Item) -> Void
    ) {
        array(name) { writer in
            for item in items { writer.object { members(&$0, item) } }
        }
    }

    mutating func texts(_ name: String, _ texts: [String]) {
        array(name) { writer in
            for text in texts { writer.element(text) }
        }
    }
}
