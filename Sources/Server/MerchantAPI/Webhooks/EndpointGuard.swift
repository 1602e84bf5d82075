import Payments
import Primitives
import Records
import Requests

/// A merchant's own endpoint gets its events whole, with client secrets and cards. A caller may
/// therefore direct to one only the events that it could see whole itself.
///
/// No decision reads the stored endpoint, so none can race with another caller's change of it.
struct EndpointGuard {
    private let viewer: Viewer
    private let isExempt: Bool
    private let hasInvoices: Bool

    init(_ caller: Caller, in version: ClusterVersion) {
        (viewer, hasInvoices) = (caller.viewer, version.supports(.billing))
        // An older key's program may depend on it. An app reaches only its own endpoints, and each
        // delivery to those is written for its consent.
        isExempt = caller.kind == .olderKey || caller.maker.app != nil && version.supports(.makers)
    }

    func check(_ draft: CommandDraft) throws(APIError) {
        switch draft {
        case .object(.command(.edit(.createEndpoint(let endpoint)))):
            try require(endpoint.events, for: "Enabling these events", param: "enabled_events")
        case .object(.command(.edit(.updateEndpoint(_, let update)))):
            // Waiting retries follow the URL, also those of types that are no longer enabled.
            if update.url != nil {
                try require(["*"], for: "Changing the URL of an endpoint", param: "url")
            }
            if update.isEnabled == true {
                try require(["*"], for: "Enabling an endpoint again", param: "disabled")
            }
            try require(update.events ?? [], for: "Enabling these events", param: "enabled_events")
        case .object(.command(.move(.start(let order)))):
            // Stripe's events go to the request's address, and on to an endpoint of its choice.
            if case .cutOver = order.kind { try require(["*"], for: "A cut-over", param: nil) }
        default: break
        }
    }

    func checkResending(_ type: EventType) throws(APIError) {
        try require([type.name], for: "Resending this event", param: nil)
    }

    private func require(_ names: [String], for subject: String, param: String?) throws(APIError) {
        guard !isExempt else { return }
        let named = Set(names)
        let types = EventType.allCases.filter { named.contains("*") || named.contains($0.name) }
        let carried = Set(types.map(\.resource))
        // `*` and unknown names also match the types of later releases.
        let needsAll = !named.isSubset(of: types.map(\.name))
        var read: Set<APIResource> = needsAll || viewer.sees(.events) ? [.events] : carried
        let intents = carried.intersection([.paymentIntents, .setupIntents])
        // An intent's last error nests the card, and the permission for events shows no card.
        if !intents.isEmpty || carried.contains(.paymentMethods) { read.insert(.paymentMethods) }
        var secrets = intents
        // An invoice's page pays it. A caller who may confirm payment intents can do that anyway.
        if hasInvoices, types.contains(where: { $0.name.hasPrefix("invoice.") }),
            !viewer.seesSecrets(of: .paymentIntents), !intents.contains(.paymentIntents)
        {
            secrets.insert(.invoices)
        }
        let missing = APIResource.allCases.compactMap { resource -> String? in
            if secrets.contains(resource) {
                return viewer.seesSecrets(of: resource) ? nil : "\(resource.name):write"
            }
            return read.contains(resource) && !viewer.sees(resource) ? "\(resource.name):read" : nil
        }
        guard !missing.isEmpty else { return }
        throw APIError(
            status: 403, kind: .invalidRequest,
            message: "\(subject) also needs \(missing.joined(separator: ", ")), because a webhook "
                + "endpoint gets whole objects, with their client secrets.", param: param)
    }
}
