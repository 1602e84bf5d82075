public import Payments
import Primitives

// A merchant's cards stay in its jurisdiction, so that a request with a card number has to reach a
// node there. Only the body shows whether it has one; so the route decides: nodes elsewhere answer
// those that may carry a card with 421, on the head alone (`APIRoute.mayCarryCard`).

/// Where the nodes of a jurisdiction are. Loop only.
public protocol JurisdictionGuide: Sendable {
    /// This node's.
    var jurisdiction: String { get }
    /// Whether there are others. From any thread.
    var hasOthers: Bool { get }
    /// Where a merchant's cards stay.
    func jurisdiction(of merchant: MerchantID) -> String
    /// URLs of nodes there, those that are thought to be up first.
    func addresses(in jurisdiction: String) -> [String]
}

extension MerchantService {
    /// The answer to a request whose body this node must not read; nil when it may, or when it will
    /// be refused for something else.
    ///
    /// - Parameter head: the request without its body.
    public func misdirection(of head: APIRequest) async -> APIResponse? {
        if let page = Page(head, among: pages) {
            return page.misdirection?(
                PageContext(service: self, request: head, deadline: head.receivedAt))
        }
        guard let route = try? RouteMatch(head)?.route, route.mayCarryCard,
            let caller = try? await caller(of: head),
            let error = misdirection(of: route, by: caller, path: head.path)
        else { return nil }
        return response(error, toHead: head, route.template)
    }

    func response(_ error: APIError, toHead head: APIRequest, _ template: String) -> APIResponse {
        var exchange = Exchange(
            request: head, id: "req_" + Base62.random(14, from: random), deadline: head.receivedAt)
        try? exchange.headers.read(head)
        count(template, status: error.status)
        return exchange.response(Answer(error))
    }

    /// Why this node must not read the body of a request.
    func misdirection(of route: APIRoute, by caller: Caller, path: String) -> APIError? {
        guard let guide, route.mayCarryCard, caller.jurisdiction != guide.jurisdiction
        else {
            return nil
        }
        let address = guide.addresses(in: caller.jurisdiction).first
        let place = address.map { "to \($0)" } ?? "to a node there"
        return APIError(
            status: 421, kind: .invalidRequest,
            message: "Card numbers of this account are taken in the jurisdiction "
                + "\(caller.jurisdiction) only, and this node is in \(guide.jurisdiction): send "
                + "this request \(place). Nothing of its body was read.",
            shouldRetry: false, location: address.map { $0 + path })
    }
}
