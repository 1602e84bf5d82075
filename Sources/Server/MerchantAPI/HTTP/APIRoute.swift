package import Primitives
package import Records
package import Requests

/// One route of the API. Each feature folder lists its own, and `Features.swift` joins them.
///
/// A class, so that a request holds its route by one reference.
package final class APIRoute: Sendable {
    /// Reads the parameters of a command: gets the address's id, empty without one.
    typealias Command =
        @Sendable (String, inout Parameters, ReadingContext) throws(APIError) -> CommandDraft
    /// Answers a query, on the node's loop.
    typealias Query = @Sendable (inout APICall) async throws(APIError) -> Answer
    /// Answers a publishable key, on the node's loop.
    typealias Browser = @Sendable (inout BrowserCall) async throws(APIError) -> Answer
    /// Finds the id that a handler takes, where an older address has others.
    typealias Finder = @Sendable (APICall) async throws(APIError) -> String
    /// The command that makes the object of a test token; nil for any other id.
    typealias TestObject = @Sendable (String, ReadingContext) throws(APIError) -> CommandDraft?
    /// Answers a command whose record is shown with further reads; nil for the usual answer.
    typealias Presenter =
        @Sendable (MerchantRecord, CommandDraft, MerchantReader) async throws(APIError) -> Answer?

    enum Handler: Sendable {
        case command(Command)
        case query(Query)
        case upload
        case browser(Browser)
    }

    package let method: String
    /// The address, with `:id` in the place of an id, and `:part` in that of a second one.
    package let address: String
    /// Differs from `address` where that is an older address of another route.
    package let currentAddress: String
    /// The permission that a restricted key needs: to read for a GET, to write otherwise.
    package let key: APIResource
    /// The permission that a team member needs in the console.
    package let team: TeamPermission
    /// Checked before the parameters are read. Nil for a route that every version answers, if only
    /// with an error: its command or query may still need a feature.
    package let feature: ClusterFeature?
    /// Whether a card number may be in the body, so that only a node of the merchant's jurisdiction
    /// may read it.
    package let mayCarryCard: Bool
    /// The object in the answer, for its permission and the expansion of its members.
    let answer: ObjectSchema
    let handler: Handler
    let findID: Finder?
    let testObject: TestObject?
    let presenter: Presenter?
    package let urgency: Urgency
    /// The name of the route in metrics and logs, without ids.
    package let template: String
    let segments: [String]
    let fates: RouteFates

    /// - Parameter current: the address and the urgency of the route that this one stands for.
    private init(
        _ method: String, _ address: String, _ answer: ObjectSchema, _ handler: Handler,
        _ key: APIResource, _ team: TeamPermission, _ feature: ClusterFeature?, mayCarryCard: Bool,
        current: (address: String, urgency: Urgency)? = nil, findID: Finder? = nil,
        testObject: TestObject? = nil, presenter: Presenter? = nil
    ) {
        (self.method, self.address, self.answer, self.handler) = (method, address, answer, handler)
        (self.key, self.team, self.feature, self.mayCarryCard) = (key, team, feature, mayCarryCard)
        (self.findID, self.testObject, self.presenter) = (findID, testObject, presenter)
        segments = address.dropFirst().split(separator: "/").map(String.init)
        template = "\(method) \(address)"
        currentAddress = current?.address ?? address
        fates = RouteFates.of("\(method) \(currentAddress)")
        let last = segments.last ?? ""
        if let current {
            urgency = current.urgency
        } else if case .browser = handler {
            urgency = .payment
        } else if method == "GET" {
            // Collections have plural names.
            urgency = last.hasSuffix("s") || last == "search" ? .list : .payment
        } else {
            urgency = ["capture", "cancel", "refunds"].contains(last) ? .completion : .payment
        }
    }

    static func command(
        _ method: String, _ address: String, _ answer: ObjectSchema, _ read: @escaping Command,
        key: APIResource, team: TeamPermission, feature: ClusterFeature?, mayCarryCard: Bool = false
    ) -> APIRoute {
        APIRoute(
            method, address, answer, .command(read), key, team, feature, mayCarryCard: mayCarryCard)
    }

    static func query(
        _ method: String, _ address: String, _ answer: ObjectSchema, _ query: @escaping Query,
        key: APIResource, team: TeamPermission, feature: ClusterFeature?
    ) -> APIRoute {
        APIRoute(method, address, answer, .query(query), key, team, feature, mayCarryCard: false)
    }

    /// An older address of a current route, with that route's permissions, feature and parameters.
    static func older(_ method: String, _ address: String, of currentAddress: String) -> APIRoute {
        guard let same = current.first(where: { $0.template == "\(method) \(currentAddress)" })
        else { preconditionFailure("\(method) \(address) is the older address of no route") }
        return APIRoute(
            method, address, same.answer, same.handler, same.key, same.team, same.feature,
            mayCarryCard: same.mayCarryCard, current: (currentAddress, same.urgency),
            presenter: same.presenter)
    }

    func findingID(by find: @escaping Finder) -> APIRoute { with(findID: find) }

    /// For an older address whose answer is another object.
    func answering(_ object: ObjectSchema, by read: @escaping Command) -> APIRoute {
        with(answer: object, handler: .command(read))
    }

    /// For an older address that lists other objects.
    func answering(by query: @escaping Query) -> APIRoute { with(handler: .query(query)) }

    func presenting(by presenter: @escaping Presenter) -> APIRoute { with(presenter: presenter) }

    /// For a query whose id may be a test token.
    func makingTestObjects(by make: @escaping TestObject) -> APIRoute { with(testObject: make) }

    private func with(
        answer: ObjectSchema? = nil, handler: Handler? = nil, findID: Finder? = nil,
        testObject: TestObject? = nil, presenter: Presenter? = nil
    ) -> APIRoute {
        APIRoute(
            method, address, answer ?? self.answer, handler ?? self.handler, key, team, feature,
            mayCarryCard: mayCarryCard, current: (currentAddress, urgency),
            findID: findID ?? self.findID, testObject: testObject ?? self.testObject,
            presenter: presenter ?? self.presenter)
    }

    /// A document may show a card.
    static func upload(
        _ method: String, _ address: String, key: APIResource, team: TeamPermission,
        feature: ClusterFeature?
    ) -> APIRoute {
        APIRoute(method, address, .plain, .upload, key, team, feature, mayCarryCard: true)
    }

    /// A route of publishable keys. Other keys and team members never reach it, so that their
    /// permissions have no meaning.
    static func browser(
        _ method: String, _ address: String, _ handler: @escaping Browser,
        mayCarryCard: Bool = false
    ) -> APIRoute {
        APIRoute(
            method, address, ObjectSchema([], members: ["payment_method": .plain]),
            .browser(handler), .account, .develop, .browserCalls, mayCarryCard: mayCarryCard)
    }

    /// The template of an address that no route has.
    static let unrecognizedTemplate = "unrecognized"

    /// The ids in an address, empty without them; nil for another route's address.
    fileprivate func ids(in path: [String]) -> (id: String, part: String)? {
        guard path.count == segments.count else { return nil }
        var (id, part) = ("", "")
        for (found, expected) in zip(path, segments) {
            switch expected {
            case ":id": id = found
            case ":part": part = found
            case found: break
            default: return nil
            }
        }
        return (id, part)
    }
}

/// The route of a request, and the id in its address.
package struct RouteMatch: Sendable {
    package let route: APIRoute
    /// Empty without one.
    var id: String
    /// The second id, of an object that belongs to the first; empty without one.
    var part: String

    /// Nil for an unknown address.
    ///
    /// An empty segment stays in the place of an id, as SDKs append whatever id they get: a change
    /// of a payment without an id would otherwise create a payment.
    package init?(method: String, segments: [String], among routes: [APIRoute] = APIRoute.all) {
        guard !segments.contains("") else { return nil }
        for route in routes where route.method == method {
            if let found = route.ids(in: segments) {
                (self.route, id, part) = (route, found.id, found.part)
                return
            }
        }
        return nil
    }

    init?(_ request: APIRequest, among routes: [APIRoute] = APIRoute.all) throws(APIError) {
        self.init(
            method: request.method, segments: try RequestPath.segments(request.path), among: routes)
    }

    /// The last id in the address, if it has the form of one: it is a caller's text.
    package var objectID: String? {
        let id = part.isEmpty ? id : part
        let isPlain = id.utf8.allSatisfy { $0 == UInt8(ascii: "_") || Base62.value(of: $0) != nil }
        return isPlain && id.utf8.count <= 80 && id.contains("_") ? id : nil
    }
}

/// A request that has passed the checks, as the handler of a query gets it.
struct APICall {
    /// The id in the address; empty without one.
    var id: String
    /// The second id in the address; empty without one.
    var part = ""
    var parameters: Parameters
    let expansion: Expansion
    var reader: MerchantReader

    var caller: Caller { reader.caller }
    var viewer: Viewer { caller.viewer }
}
