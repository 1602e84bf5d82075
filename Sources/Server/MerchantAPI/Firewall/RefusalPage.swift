import Firewall

/// The firewall's answer to a refused request.
enum RefusalPage {
    static let header = "Sunny-Refusal"
    private static let prefix = "/pay/refused/"

    static func error(_ id: String) -> APIError {
        APIError(
            status: 403, kind: .invalidRequest, code: "request_blocked",
            message: "This request was refused by the gateway's firewall. If that is a mistake, "
                + "give its operator this id: \(id)", shouldRetry: false)
    }

    /// The id in the address of the page; nil for another address.
    static func id(in path: String) -> String? {
        guard path.hasPrefix(prefix) else { return nil }
        return Finding(id: String(path.dropFirst(prefix.count)), FirewallPolicy())?.id
    }

    /// Text for a browser, and an error of the API for a program.
    static func response(_ error: APIError, id: String?, to request: APIRequest) -> APIResponse {
        let isBrowser = request.header("accept")?.hasPrefix("text/html") == true
        // A browser would keep a form with its card in the history.
        if isBrowser, request.method == "POST", request.path.hasPrefix(PaymentPageAddress.prefix) {
            let page =
                PaymentPageAddress(request.path)?.path ?? BillingAddress(request.path)?.path
                ?? PaymentPageAddress.prefix
            let next = id.map { prefix + $0 } ?? page
            return APIResponse(status: 303, headers: [("Location", next)], body: [])
        }
        return APIResponse(
            status: error.status,
            headers: [
                ("Content-Type", isBrowser ? "text/plain; charset=utf-8" : "application/json"),
                ("Cache-Control", "no-store"), ("X-Content-Type-Options", "nosniff"),
            ] + (id.map { [(header, $0)] } ?? []),
            body: isBrowser ? Array(error.message.utf8) : Answer(error).body)
    }
}
