public import Connectors
public import ISO8583
public import Primitives

extension ISO8583Connector {
    public var specification: MessageSpecification { dialect.specification }
}

extension Message {
    /// Adds the acquirer's id to DE 32, and to DE 90 for the original message, which had the same.
    public mutating func add(acquirerID: UInt64) {
        set(.acquiringInstitution, text: "\(acquirerID)")
        guard let original = originalDataElements else { return }
        originalDataElements = OriginalDataElements(
            messageType: original.messageType, trace: original.trace,
            transmissionTime: original.transmissionTime, acquiringInstitution: acquirerID)
    }

    /// Adds the card. From here on the message has to be wiped.
    public mutating func add(number: Secret<[UInt8]>, verificationCode: Secret<[UInt8]>?) {
        set(.primaryAccountNumber, secret: number)
        guard let verificationCode else { return }
        var element = VerificationCodeElement.encode(verificationCode)
        set(.privateData, secret: element)
        element.wipe()
    }

    /// Names the station in a sign-on.
    public mutating func add(station: String) {
        set(.privateData, text: StationElement.text(of: station))
    }
}

extension Message {
    /// Whether an answer that came too late has to be reversed.
    public var mayHoldMoney: Bool {
        responseCode.map { $0.isApproved || $0 == .partialApproval } ?? true
    }
}

extension UnmatchedApproval {
    /// Nil for a message that approves no attempt of this gateway.
    public init?(_ answer: Message, link: String) {
        guard answer.mayHoldMoney,
            answer.type == .authorizationResponse || answer.type == .financialResponse,
            let reference = answer.trimmedText(.retrievalReferenceNumber),
            let terminal = answer.trimmedText(.terminal), let trace = answer.trace
        else { return nil }
        self.init(
            link: link, reference: reference, isCharge: answer.type == .financialResponse,
            series: terminal, number: trace.rawValue)
    }
}
/// The card verification code as subelement 92 of DE 48: `92`, two digits of length, the digits.
enum VerificationCodeElement {
    static func encode(_ code: Secret<[UInt8]>) -> Secret<[UInt8]> {
        code.reveal { digits in
            let length = Array((digits.count < 10 ? "0\(digits.count)" : "\(digits.count)").utf8)
            return Secret(Array("92".utf8) + length + digits)
        }
    }
}

/// The station of a session, as subelement 91 of DE 48 of a sign-on: `91`, two digits of length,
/// the region's name. A host that allows one session for each station distinguishes them by it.
enum StationElement {
    static func text(of region: String) -> String {
        let name = region.unicodeScalars.filter { (0x21...0x7E).contains($0.value) }.prefix(99)
        let length = name.count < 10 ? "0\(name.count)" : "\(name.count)"
        return "91" + length + String(String.UnicodeScalarView(name))
    }
}
