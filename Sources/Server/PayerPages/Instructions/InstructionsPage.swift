import MerchantAPI
import Payments
import Primitives
import Records

/// `hosted_instructions_url` of a regional payment, and the images of its code.
struct InstructionsPage {
    let payment: Payment
    let request: APIRequest
    let framing: ChallengeFraming

    enum Image: String {
        case svg = "qr.svg"
        case png = "qr.png"
    }

    /// Gone with the wait, so that no shop shows a code that is closed.
    func response(_ image: Image) -> APIResponse {
        guard payment.awaitedAttempt != nil, let action = payment.accepted?.acceptance.action,
            let code = QRCode(action.code ?? action.url)
        else { return .missingPage }
        let headers = [
            ("Content-Type", image == .svg ? "image/svg+xml" : "image/png"),
            ("Cross-Origin-Resource-Policy", "cross-origin"),
        ]
        return APIResponse(
            status: 200, headers: APIResponse.privateHeaders + headers,
            body: image == .svg ? Array(code.svg.utf8) : code.png)
    }

    /// Nil where the browser goes on to the processor, or back to the shop.
    func response(about attempt: PayerAttempt) -> APIResponse? {
        let progress = CheckoutProgress(payment)
        if let action = attempt.acceptance?.action {
            guard action.code != nil || framing.isFramed else { return nil }
        } else if progress != .processing, progress != .debiting {
            guard payment.latestPresence?.redirect?.returnURL == nil else { return nil }
        }
        var page = HostedPage(nil, request: request, query: PaymentPageQuery(request.query))
        page.ancestors = framing.ancestors
        // In a frame the shop's page around it tells the price.
        if !framing.isFramed { page.payment = payment }
        return page.response(about: attempt, progress, at: request.path)
    }
}
