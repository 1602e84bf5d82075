import Payments
import Primitives
import Requests

extension MerchantService {
    func showReceipt(_ request: APIRequest, _ deadline: MonotonicInstant) async -> APIResponse {
        let query = PaymentPageQuery(request.query).lasting
        let notices = HostedPage(nil, request: request, query: query)
        guard let address = ReceiptAddress(request.path) else { return notices.missing }
        if let guide, case let home = guide.jurisdiction(of: address.owner.merchant),
            home != guide.jurisdiction
        {
            guard let origin = guide.addresses(in: home).first(where: { $0 != request.origin })
            else { return notices.busy }
            let location = ("Location", origin + address.path + query.text)
            return APIResponse(
                status: 303, headers: APIResponse.privateHeaders + [location], body: [])
        }
        guard visitsInFlight < limits.requestsInFlightMax else { return notices.busy }
        visitsInFlight += 1
        defer { visitsInFlight -= 1 }
        do throws(APIError) {
            guard
                let receipt = try await reader(forPageOf: address.owner, deadline).receipt(address)
            else { return notices.missing }
            let locale = PageLocale(
                chosen: query.locale ?? receipt.order?.locale,
                accepted: request.header("accept-language") ?? "")
            return ReceiptPage(receipt, locale).response
        } catch {
            return notices.busy
        }
    }

    /// Reads for a visitor without a key.
    func reader(forPageOf owner: MerchantMode, _ deadline: MonotonicInstant) -> MerchantReader {
        let caller = Caller(
            merchant: owner.merchant, isLive: owner.isLive, jurisdiction: "", name: "",
            keyDigest: nil, access: .only([]), shownKey: "", limits: TrafficLimits())
        return MerchantReader(service: self, caller: caller, deadline: deadline)
    }
}

extension MerchantReader {
    /// Nil for a wrong address.
    fileprivate func receipt(_ address: ReceiptAddress) async throws(APIError) -> Receipt? {
        guard let payment = try await payment(address.charge.payment),
            let attempt = payment.attempts.first(where: { $0.number == address.charge.number }),
            ReceiptAddress(attempt, of: payment)?.token.isEqualInConstantTime(to: address.token)
                == true
        else { return nil }
        var receipt = Receipt(payment: payment, attempt: attempt)
        if case .object(.account(let account)?) = try await ask(.account) {
            receipt.merchantName = account.settings.name
            receipt.merchantAddress = account.settings.profile.addressText
        }
        receipt.logo = try await logo().map { LogoAddress($0.id, of: $0.owner) }
        // The lines of a subscription lack its discounts and taxes, which its invoice shows.
        if let id = payment.terms.details.session, payment.terms.details.invoice == nil,
            case .object(.checkout(let record)?) = try await ask(.checkout(.record(.session(id))))
        {
            receipt.order = record.terms
        }
        return receipt
    }
}

extension Payment {
    /// The `receipt_url` of a charge: the same at every node, and in every event.
    func receiptURL(of attempt: Attempt) -> String? {
        guard let origin = terms.details.receiptOrigin else { return nil }
        return ReceiptAddress(attempt, of: self).map { origin + $0.path }
    }
}

extension ReadingContext {
    /// For a new payment.
    var receiptOrigin: String? { clusterVersion.supports(.branding) ? origin : nil }
}
