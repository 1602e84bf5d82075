import Gateway
import Payments
import Primitives

// Messages of publishable keys, of version 10.
extension WireSamples {
    static let browserAsks: [(name: String, ask: MerchantAsk)] = {
        var update = PaymentUpdate()
        update.futureUsage = .set(.offSession)
        let details: [BrowserDetails] = [
            .payer(Payer(address: "::1", robotScore: 7)), .update(update),
        ]
        return details.map { details in
            var request = MerchantRequest(
                merchant: Samples.merchant, isLive: false, requestID: "req_1", claim: mintedClaim,
                command: .confirmPayment(Samples.payment(1), method: nil, nil), deadline: deadline)
            request.browser = details
            return ("browser", .command(request))
        }
    }()
}
