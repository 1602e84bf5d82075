public import Primitives

/// A processor's error for one call, without its message, which may quote a key or an account.
public struct ProcessorRefusal: Hashable, Sendable {
    /// The party that can end the error.
    public enum Cause: UInt8, Sendable, CaseIterable {
        /// It passes by itself, as a rate limit does: a retry can help.
        case temporary = 0
        /// The operator has to change the credential, the account or the link's settings.
        case account
        /// The shop has to change the payment. It learns these three, in Stripe's words.
        case amountTooSmall, amountTooLarge, currencyNotSupported
    }

    /// Stripe's longest parameter that a connector sends has about 80 characters.
    public static let tokenLengthMax = 100

    /// In the processor's words: `parameter_unknown`, `905_1`. Without one, `http_400`.
    public let code: String
    public let parameter: String?
    public let cause: Cause

    /// Drops a code or parameter that is no token, so any text of an answer may be passed.
    public init(status: Int, code: String?, parameter: String? = nil, cause: Cause) {
        self.code = Self.token(code) ?? "http_\(status)"
        self.parameter = Self.token(parameter)
        self.cause = cause
    }

    /// Whether the same call can succeed later, with nothing changed.
    public var isTemporary: Bool { cause == .temporary }

    /// The failure that the shop is told. Only a temporary one asks for a retry.
    public var declineReason: Decline.Reason {
        switch cause {
        case .temporary: .processingError
        case .account: .processorRefused
        case .amountTooSmall: .amountTooSmall
        case .amountTooLarge: .amountTooLarge
        case .currencyNotSupported: .currencyNotSupported
        }
    }

    /// As logs and pages show it: `parameter_unknown (mit_exemption)`.
    public var text: String { parameter.map { "\(code) (\($0))" } ?? code }

    /// At most eight digits in all: too few for the number of a card, an account or a phone.
    private static func token(_ text: String?) -> String? {
        guard let bytes = text?.utf8, (1...tokenLengthMax).contains(bytes.count),
            bytes.allSatisfy({ Base62.value(of: $0) != nil || "_-.[]".utf8.contains($0) }),
            bytes.count(where: { (0x30...0x39).contains($0) }) <= 8
        else { return nil }
        return text
    }
}

extension ProcessorRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(code, parameter, cause.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        code = try reader.field()
        parameter = try reader.field()
        cause = try reader.readEnum()
        guard Self.token(code) == code, Self.token(parameter) == parameter else {
            throw .invalid(what: "processor's refusal", offset: start)
        }
    }
}
