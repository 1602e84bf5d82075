import Environment
import Primitives
import Requests

/// The chain of checks in front of every route. They run in order, until one throws.
///
///     head ─▶ checks of callers ─▶ firewall ─▶ 404 ─▶ checks of routes ─▶ parameters ─▶ handler
package struct RequestChecks: Sendable {
    package var ofCallers: [CallerCheck] = [.teamMember, .apiKey]
    package var ofRoutes: [RouteCheck] = [
        .rateLimit, .permission, .accountHeader, .orderedFault, .jurisdiction, .clusterFeature,
        .clusterLimit,
    ]

    package init() {}
}

/// Refuses a request, or finds its caller by a credential. Also runs on the head alone of a request
/// whose body this node may have to refuse.
package struct CallerCheck: Sendable {
    /// Returns the caller, which ends the checks of callers, or nil to go on with the next.
    package typealias Body =
        @Sendable (isolated MerchantService, APIRequest) async throws(APIError) -> Caller?

    let run: Body

    package init(_ run: @escaping Body) { self.run = run }

    /// The console has checked the member's sign-in and role.
    static let teamMember = Self { _, request in request.member }

    static let apiKey = Self { (service, request) throws(APIError) in
        try await service.keyHolder(of: request)
    }
}

/// Refuses a known caller's request to a known route.
package struct RouteCheck: Sendable {
    package typealias Body =
        @Sendable (isolated MerchantService, Caller, APIRoute, inout Exchange) throws(APIError) ->
        Void

    let run: Body

    package init(_ run: @escaping Body) { self.run = run }

    static let rateLimit = Self { (service, caller, _, _) throws(APIError) in
        try service.callerLimits.take(caller, at: service.loop.now)
    }

    static let permission = Self { (_, caller, route, _) throws(APIError) in
        try caller.requirePermission(for: route)
    }

    static let accountHeader = Self { (service, caller, _, exchange) throws(APIError) in
        try exchange.headers.check(caller, in: service.gateway.clusterVersion)
    }

    static let orderedFault = Self { (service, caller, _, exchange) throws(APIError) in
        try service.readFault(&exchange, caller)
    }

    static let jurisdiction = Self { (service, caller, route, exchange) throws(APIError) in
        let path = exchange.request.path
        if let error = service.misdirection(of: route, by: caller, path: path) { throw error }
    }

    static let clusterFeature = Self { (service, _, route, _) throws(APIError) in
        guard let feature = route.feature else { return }
        guard service.gateway.clusterVersion.supports(feature) else { throw .beingUpdated }
    }
}
