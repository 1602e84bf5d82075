import Payments

/// One endpoint of the API.
struct Endpoint: Sendable {
    /// Reads the parameters of a command: gets the address's id, empty without one.
    typealias Command =
        @Sendable (String, inout Parameters, ReadingContext) throws(APIError) -> CommandDraft
    /// Answers a query.
    typealias Query =
        @Sendable (
            isolated MerchantService, String, inout Parameters, Expansion, MerchantService.Asker
        ) async throws(APIError) -> Answer

    enum Handler: Sendable {
        case command(Command)
        case query(Query)
        case upload
    }

    let method: String
    /// The address, with `:id` in the place of an id.
    let address: String
    /// The object in the answer, for the expansion of its members.
    let answer: ExpandableObject
    /// Whether a card number may be in the body, so that only a node of the merchant's jurisdiction
    /// may read it.
    let mayCarryCard: Bool
    let handler: Handler
    private let segments: [String]

    private init(
        _ method: String, _ address: String, _ answer: ExpandableObject, mayCarryCard: Bool,
        _ handler: Handler
    ) {
        self.method = method
        self.address = address
        self.answer = answer
        self.mayCarryCard = mayCarryCard
        self.handler = handler
        segments = address.dropFirst().split(separator: "/").map(String.init)
        // The refunds of a charge are refunds: the right to change charges does not pay money back.
        let word = segments.last == "refunds" ? "refunds" : segments[1]
        let name = ["checkout": "checkout_sessions", "reviews": "radar"][word] ?? word
        resource = APIResource.allCases.first { $0.name == name } ?? .account
    }

    static func command(
        _ method: String, _ address: String, _ answer: ExpandableObject,
        _ read: @escaping Command, mayCarryCard: Bool = false
    ) -> Endpoint {
        Endpoint(method, address, answer, mayCarryCard: mayCarryCard, .command(read))
    }

    static func query(
        _ method: String, _ address: String, _ answer: ExpandableObject, _ query: @escaping Query
    ) -> Endpoint {
        Endpoint(method, address, answer, mayCarryCard: false, .query(query))
    }

    /// A document may show a card.
    static func upload(_ method: String, _ address: String) -> Endpoint {
        Endpoint(method, address, .plain, mayCarryCard: true, .upload)
    }

    /// The resource that a restricted key needs.
    let resource: APIResource

    /// The name of the endpoint in metrics and logs, without ids.
    var template: String { "\(method) \(address)" }

    /// The id in an address, empty without one; nil for another endpoint's address.
    fileprivate func id(in path: [String]) -> String? {
        guard path.count == segments.count else { return nil }
        var id = ""
        for (found, expected) in zip(path, segments) {
            if expected == ":id" { id = found } else if found != expected { return nil }
        }
        return id
    }
}

/// The endpoint of a request, and the id in its address.
struct Route: Sendable {
    let endpoint: Endpoint
    /// Empty without one.
    let id: String

    /// The template of an address that no endpoint has.
    static let unrecognizedTemplate = "unrecognized"

    /// Nil for an unknown address.
    ///
    /// An empty segment stays in the place of an id, as SDKs append whatever id they get: a change
    /// of a payment without an id would otherwise create a payment.
    init?(method: String, segments: [String]) {
        guard !segments.contains("") else { return nil }
        for endpoint in Endpoint.all where endpoint.method == method {
            if let id = endpoint.id(in: segments) {
                self.endpoint = endpoint
                self.id = id
                return
            }
        }
        return nil
    }
}
