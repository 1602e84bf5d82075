import Payments
import Records
import Requests

// The API decides which answers may be compressed, and the ingress of a member or of an edge does
// the work. `Vary: Accept-Encoding` carries the permission from one to the other.
//
// Where a browser adds the credential by itself, another site can repeat a request with texts of
// its choice, and read the answer from its lengths (BREACH). Such answers are never permitted.

extension APIResponse {
    /// A shorter body, as that of a payment, would save at most one packet.
    private static let compressedByteCountMin = 2048

    package var permitsCompression: Bool {
        isWorthCompressing && headers.contains { $0 == ("Vary", "Accept-Encoding") }
            && !headers.contains { $0.name == "Content-Encoding" }
    }

    fileprivate var isWorthCompressing: Bool { body.count >= Self.compressedByteCountMin }

    fileprivate var compressible: APIResponse {
        var response = self
        response.headers.append(("Vary", "Accept-Encoding"))
        return response
    }

    /// The answer of a page, with the permission where its address is its only credential.
    func compressible(as page: Page) -> APIResponse {
        page.isCompressible && isWorthCompressing ? compressible : self
    }
}

extension Exchange {
    /// The API's answer, with the permission where it is safe and the merchant's flag is on.
    func response(_ answer: Answer, flags gateway: any MerchantGateway) -> APIResponse {
        let plain = response(answer)
        guard plain.isWorthCompressing, answer.contentType == "application/json", let merchant,
            !hasAmbientCredential, gateway.isOn(.compression, merchant)
        else { return plain }
        return plain.compressible
    }

    /// The console's cookie, or a key that was once typed into a browser's prompt.
    private var hasAmbientCredential: Bool {
        request.member != nil
            || request.header("user-agent")?.hasPrefix("Mozilla/") == true
                && request.header("authorization")?.prefix(5).lowercased() == "basic"
    }
}
