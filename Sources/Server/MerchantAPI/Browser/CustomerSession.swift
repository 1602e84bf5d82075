import Payments
import Primitives
import Records
import Requests

/// Lets a browser see, save and remove one customer's cards.
///
/// It is stored nowhere, and so costs no commit: its client secret has its terms and their keyed
/// digest, which every node can check.
///
///     cuss_secret_<customer>_<end>_<features>_<card count>_<digest>
struct CustomerSession {
    /// Of the payment element. Issued secrets have these bits.
    struct Features: OptionSet {
        let rawValue: UInt8

        static let redisplay = Features(rawValue: 1)
        static let remove = Features(rawValue: 2)
        static let save = Features(rawValue: 4)
        static let savesOnSession = Features(rawValue: 8)
        static let savesOffSession = Features(rawValue: 16)
    }

    let customer: CustomerID
    /// Seconds since the Unix epoch.
    let expires: Int64
    let features: Features
    let cardCountMax: Int

    static let parameter = "customer_session_client_secret"
    /// Stripe's.
    static let lifetimeSeconds: Int64 = 1800
    private static let prefix = "cuss_secret_"

    var saveUsage: String? {
        features.contains(.savesOffSession)
            ? "off_session" : features.contains(.savesOnSession) ? "on_session" : nil
    }

    func clientSecret(_ reader: MerchantReader) async throws(APIError) -> String {
        let numbers = [expires, Int64(features.rawValue), Int64(cardCountMax)]
        let terms = ([customer.stem.text] + numbers.map { String($0, radix: 36) })
            .joined(separator: "_")
        var message = ByteWriter(capacity: 128)
        message.fields("sunny customer session 1", reader.caller.merchant, reader.caller.isLive)
        message.fields(terms)
        guard
            let digest = await reader.service.tokenizer.keyedDigests(
                of: [message.bytes], for: reader.caller.merchant, deadline: reader.deadline)?.first
        else { throw .unavailable }
        let letters = digest.map { Base62.alphabet[Int($0) % 62] }
        return "\(Self.prefix)\(terms)_\(String(decoding: letters, as: UTF8.self))"
    }

    /// The session of a browser's request; nil when it names none.
    static func read(_ call: inout BrowserCall) async throws(APIError) -> CustomerSession? {
        guard let secret = try call.parameters.text(parameter) else { return nil }
        guard let session = unchecked(secret),
            secret.isEqualInConstantTime(to: try await session.clientSecret(call.reader))
        else {
            throw .invalid(
                "The \(parameter) provided is not that of a CustomerSession of this account.",
                param: parameter)
        }
        guard call.context.now.seconds < session.expires else {
            throw .invalid(
                "This CustomerSession has expired. Create a new one.",
                code: "customer_session_expired", param: parameter)
        }
        return session
    }

    private static func unchecked(_ secret: String) -> CustomerSession? {
        let parts = secret.dropFirst(prefix.count).split(separator: "_")
        guard parts.count == 5, let stem = IdentifierStem(utf8: parts[0].utf8),
            let expires = Int64(parts[1], radix: 36), let bits = UInt8(parts[2], radix: 36),
            let count = Int(parts[3], radix: 36)
        else { return nil }
        return CustomerSession(
            customer: CustomerID(stem: stem), expires: expires, features: Features(rawValue: bits),
            cardCountMax: count)
    }

    /// The newest cards; none of a deleted customer.
    func cards(_ reader: MerchantReader) async throws(APIError) -> [PaymentMethod] {
        guard features.contains(.redisplay),
            try await reader.ask(.customer(customer))?.details != nil
        else { return [] }
        // Bank accounts are among them, which the element does not show.
        let page = ObjectPage(kind: .methods(of: customer), limit: 100, cursor: nil)
        guard let records = try await reader.ask(.objects(page))?.items else { throw .unavailable }
        let methods = records.compactMap { PaymentMethod(record: $0) }
        return Array(methods.filter { $0.instrument.kind == .card }.prefix(cardCountMax))
    }
}

extension JSONWriter {
    /// The members of the `customer_session` that a frame gets.
    mutating func elements(of session: CustomerSession, cards: [PaymentMethod]) {
        member("payment_method_remove", session.features.contains(.remove))
        member("payment_method_save", session.features.contains(.save))
        member("payment_method_save_usage", session.saveUsage)
        array("payment_methods") { writer in
            for card in cards { writer.object { $0.paymentMethod(card) } }
        }
    }
}
