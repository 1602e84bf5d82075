import Payments
import Primitives
import Requests

// The fields into which a payer types prose. They are only stored, and escaped wherever they are
// shown, so a match of the Core Rule Set in them stops a customer and no attack.

extension Page {
    /// The names of its form's text fields.
    var textFields: Set<String> {
        switch self {
        case .payment: Self.checkoutTexts
        case .billing(.invoice): Self.holderTexts
        case .billing(.portal(let address)):
            switch address.part {
            case .card: Self.holderTexts
            case .details: Self.contactTexts
            case .cancel: ["comment"]
            case .change: ["promotion"]
            default: []
            }
        default: []
        }
    }

    private static let holderTexts: Set = ["name", "email"]
    private static let contactTexts = Set(
        [true, false].flatMap { PayerFields.address(isShipping: $0) }
            .filter { $0.part != .country }.map(\.id) + ["email", "phone"])
    private static let checkoutTexts = holderTexts.union(contactTexts)
        .union((0..<CustomField.countMax).map { "custom_\($0)" })
}

extension MerchantService {
    /// The text fields that the Core Rule Set leaves alone; none without a valid session.
    func sparedFields(
        of page: Page, _ request: APIRequest, _ deadline: MonotonicInstant
    ) async -> Set<String> {
        guard request.method == "POST", !page.textFields.isEmpty,
            visitsInFlight < limits.requestsInFlightMax
        else { return [] }
        visitsInFlight += 1
        defer { visitsInFlight -= 1 }
        return (try? await hasSession(page, request, deadline)) == true ? page.textFields : []
    }

    private func hasSession(
        _ page: Page, _ request: APIRequest, _ deadline: MonotonicInstant
    ) async throws(APIError) -> Bool {
        guard case .billing(let address) = page else {
            guard let address = PaymentPageAddress(request.path),
                case .checkout(let view) = try await reader(forPageOf: address.owner, deadline)
                    .ask(.checkout(.view(address.subject)), requiring: .checkout)
            else { return false }
            guard case .session(let session) = view.record, session.status != .open else {
                return view.takesCards
            }
            // A form that has paid may come again, if its answer was lost.
            return session.status != .expired
        }
        guard gateway.clusterVersion.supports(.billing) else { return false }
        var visit = BillingVisit(
            request: request, address: address, query: VisitQuery(request.query),
            reader: reader(forPageOf: address.owner, deadline))
        switch address {
        case .invoice(let invoice): return try await InvoiceVisit(invoice, &visit) != nil
        case .portal(let portal):
            guard let session = try await PortalVisit.session(at: portal, visit) else {
                return false
            }
            return try await PortalVisit(session, portal.part, &visit) != nil
        case .comeBack: return false
        }
    }
}
