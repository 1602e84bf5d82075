import Payments
import Primitives

/// A reason why the page asks for a card again.
enum PageProblem: String, Error, Sendable {
    case email, number, expiry, expired, code, name
    case declined, funds, retry, authentication, testCard, tooMany
    /// The result is not known: sending the same form again finds it.
    case busy

    /// The id of the field at fault; nil where it is none.
    var field: String? {
        switch self {
        case .email, .number, .expiry, .code, .name: rawValue
        case .expired: "expiry"
        case .testCard: "number"
        case .declined, .funds, .retry, .authentication, .tooMany, .busy: nil
        }
    }

    /// Lost and stolen cards are declined like any other: their holder must not learn more.
    init(_ reason: Decline.Reason) {
        switch reason {
        case .insufficientFunds: self = .funds
        case .expiredCard: self = .expired
        case .incorrectCVC: self = .code
        case .incorrectNumber: self = .number
        case .processingError, .issuerNotAvailable: self = .retry
        case .generic, .doNotHonor, .lostCard, .stolenCard, .velocityExceeded,
            .transactionNotAllowed, .authenticationRequired, .invalidAmount, .fraudulent:
            self = .declined
        }
    }

    fileprivate init(_ error: APIError) {
        switch (error.declineCode, error.code, error.param) {
        case ("test_mode_live_card", _, _), (_, nil, "card[number]"): self = .testCard
        case (.some, _, _): self = .declined
        case (_, _, "exp_month"), (_, _, "exp_year"): self = .expired
        case (_, _, "cvc"): self = .code
        case (_, _, "billing_details[email]"): self = .email
        case (_, _, "billing_details[name]"): self = .name
        default: self = .number
        }
    }
}

/// The fields of the page's form. Other fields are ignored: a browser has no say in the price.
struct CardEntry {
    private let fields: Parameters

    /// The length of a form's random name: 131 bits.
    static let nameLength = 22

    /// Nil for a body that no form of the page has sent. Wipes the body.
    init?(_ body: SensitiveBytes) {
        defer { body.wipe() }
        guard let fields = body.read({ try? FormDecoder.decode($0) }) else { return nil }
        self.fields = fields
        guard name.utf8.count == Self.nameLength,
            name.utf8.allSatisfy({ Base62.value(of: $0) != nil })
        else {
            wipe()
            return nil
        }
    }

    var name: String { text("form") }

    /// The timing of typing and pointer; empty without the page's script.
    var rhythm: String { text("rhythm") }

    /// The customer gives up the bank's question, to enter another card.
    var abandonsChallenge: Bool { fields.has("abandon") }

    func wipe() { fields.wipeSecrets() }

    /// Checks the card as the API does.
    ///
    /// - Parameter email: the address that the page has not asked for.
    func card(email: String?, in context: ReadingContext) throws(PageProblem) -> CardDraft {
        let (address, holder) = (email ?? text("email"), text("name"))
        guard !address.isEmpty else { throw .email }
        guard let number = digits("card[number]") else { throw .number }
        defer { number.wipe() }
        let (month, year) = try expiry()
        guard let code = digits("card[cvc]") else { throw .code }
        defer { code.wipe() }
        guard (1...200).contains(holder.unicodeScalars.count) else { throw .name }
        do throws(APIError) {
            var parameters = try Parameters([
                Parameters.Entry(path: ["type"], value: "card"),
                Parameters.Entry(path: ["card", "number"], secret: number),
                Parameters.Entry(path: ["card", "exp_month"], value: "\(month)"),
                Parameters.Entry(path: ["card", "exp_year"], value: "\(year)"),
                Parameters.Entry(path: ["card", "cvc"], secret: code),
                Parameters.Entry(path: ["billing_details", "email"], value: address),
                Parameters.Entry(path: ["billing_details", "name"], value: holder),
            ])
            try parameters.refuseCardNumbers(key: nil)
            return try CardDraft(&parameters, below: "", in: context)
        } catch { throw PageProblem(error) }
    }

    /// Without blanks at its ends.
    private func text(_ name: String) -> String {
        let value = fields.entries.first { $0.name == name }?.value ?? ""
        return String(
            value.drop { $0.isWhitespace }.reversed().drop { $0.isWhitespace }.reversed())
    }

    /// `4/31`, `04 / 2031`, `0431`, and the like.
    private func expiry() throws(PageProblem) -> (month: Int, year: Int) {
        var written: [UInt8] = []
        Self.westernize(Array(text("expiry").utf8)) { written.append($0) }
        var parts = written.split { !(0x30...0x39).contains($0) }
        if parts.count == 1, [4, 6].contains(parts[0].count) {
            parts = [parts[0].prefix(2), parts[0].dropFirst(2)]
        }
        let numbers = parts.compactMap { Int(String(decoding: $0, as: UTF8.self)) }
        guard parts.count == 2, numbers.count == 2, (1...12).contains(numbers[0]),
            [2, 4].contains(parts[1].count)
        else { throw .expiry }
        return (numbers[0], numbers[1])
    }

    /// A copy of a secret field in ASCII, without blanks; nil where that is empty.
    private func digits(_ name: String) -> SensitiveBytes? {
        guard let secret = fields.entries.first(where: { $0.name == name })?.secret else {
            return nil
        }
        let copy = SensitiveBytes(capacity: secret.count)
        secret.read { bytes in
            Self.westernize(bytes) { if $0 != 0x20 { copy.append(CollectionOfOne($0)) } }
        }
        return copy.isEmpty ? nil : copy
    }

    /// Passes on UTF-8 with ASCII in the place of the digits that Arabic, Persian and East Asian
    /// keyboards type.
    private static func westernize(_ bytes: some Collection<UInt8>, _ emit: (UInt8) -> Void) {
        let zeros: [(lead: [UInt8], zero: UInt8)] = [
            ([0xD9], 0xA0), ([0xDB], 0xB0), ([0xEF, 0xBC], 0x90),
        ]
        var rest = bytes[...]
        while let first = rest.first {
            var (byte, count) = (first, 1)
            for (lead, zero) in zeros where rest.starts(with: lead) {
                guard let last = rest.dropFirst(lead.count).first, last &- zero < 10 else { break }
                (byte, count) = (0x30 + (last - zero), lead.count + 1)
            }
            emit(byte)
            rest = rest.dropFirst(count)
        }
    }
}
