import Payments
import Primitives
import Requests

// During a move the shop talks only to this gateway. A request's subject is the id in its address,
// or its `customer`, `subscription`, `invoice`, `payment_intent` or `charge`:
//
//   subject                       billing   other read   refund   other change
//   ----------------------------  --------  -----------  -------  ------------
//   copied, and Stripe bills it   Stripe    here         here     here
//   not copied                    Stripe    Stripe       Stripe   here
//   any other                     here      here         here     here
//
// A change that belongs to Stripe and cannot be passed on is refused. A read is answered here.

/// Chooses the requests that go to Stripe.
enum PassedRoutes {
    private static let billing: Set = [
        "billing_portal", "invoice_payments", "invoiceitems", "invoices", "subscription_items",
        "subscriptions",
    ]
    private static let billingOfCustomer: Set = [
        "balance_transactions", "discount", "subscriptions", "tax_ids",
    ]
    /// With its head, a request fits an ask of the shard's leader.
    private static let formByteCountMax = 96 << 10

    /// Nil for a request that is answered here.
    static func request(
        _ match: RouteMatch, _ parameters: Parameters, _ ids: IncomingIDs, _ known: ResolvedIDs,
        by caller: Caller
    ) throws(APIError) -> PassedRequest? {
        guard known.hasMove, caller.kind != .browser else { return nil }
        let (route, isRead) = (match.route, match.route.method == "GET")
        if route.key == .privacy,
            ids.foreign.contains(where: { known[$0.text]?.customerAtSource != nil })
        {
            throw .atStripe("a privacy job here would leave its data there")
        }
        let subjects = ids.foreign.filter(\.isSubject).map { known[$0.text] }
        let customer = subjects.compactMap { $0?.customerAtSource }.first
        guard !subjects.isEmpty, subjects.allSatisfy({ $0 == nil || $0?.customerAtSource != nil }),
            isBilling(route, parameters)
                || customer == nil && (isRead || route.currentAddress.contains("/refunds"))
        else { return nil }
        let segments = route.segments.map {
            $0 == ":id" ? match.id : $0 == ":part" ? match.part : $0
        }
        let form = parameters.entries.map { "\(encoded($0.name))=\(encoded($0.value))" }
            .joined(separator: "&")
        let obstacle: String? =
            if caller.kind != .key || caller.access != .all {
                "only a secret key with full access is passed on"
            } else if ids.hasNative || parameters.entries.contains(where: { $0.secret != nil }) {
                "Stripe does not know the other object or the card that it names"
            } else if form.utf8.count > formByteCountMax
                || segments.contains(where: { $0.utf8.first == UInt8(ascii: ".") })
            {
                "it cannot be passed on in this form"
            } else {
                nil
            }
        if let obstacle {
            guard isRead else { throw .atStripe(obstacle) }
            return nil
        }
        let (path, isPost) = (segments.map { "/" + encoded($0) }.joined(), route.method == "POST")
        var passed = PassedRequest(
            method: route.method, target: isPost || form.isEmpty ? path : "\(path)?\(form)",
            body: isPost ? Array(form.utf8) : [])
        passed.customer = customer
        return passed
    }

    private static func isBilling(_ route: APIRoute, _ parameters: Parameters) -> Bool {
        let (segments, isChange) = (route.segments, route.method != "GET")
        switch segments[1] {
        case "customers":
            guard segments.count > 3 else { return isChange }
            return billingOfCustomer.contains(segments[3]) || route.method == "DELETE"
        case "payment_methods":
            return isChange && [":id", "detach"].contains(segments.last)
        case "checkout":
            return parameters.entries.contains { $0.name == "mode" && $0.value == "subscription" }
        default: return billing.contains(segments[1])
        }
    }

    /// Percent-encodes all but the unreserved characters of RFC 3986.
    private static func encoded(_ text: String) -> String {
        text.utf8.map { byte in
            Base62.value(of: byte) != nil || "-._~".utf8.contains(byte)
                ? String(Unicode.Scalar(byte))
                : "%" + String(256 + Int(byte), radix: 16, uppercase: true).dropFirst()
        }.joined()
    }
}

extension APIError {
    fileprivate static func atStripe(_ obstacle: String) -> APIError {
        .invalid(
            "This request is about an object that Stripe still has, and \(obstacle). Make the "
                + "change at Stripe, or cut the customer over first.",
            code: MoveRefusal.billedAtStripe.rawValue)
    }
}
