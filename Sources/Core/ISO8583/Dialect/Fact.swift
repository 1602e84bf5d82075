public import Primitives

/// A value that a dialect can put into a message, by its name in the file.
public enum Fact: String, Hashable, Sendable, CaseIterable {
    // Added by the link's owner.
    case cardNumber = "card_number"
    case cvc
    case acquirerID = "acquirer_id"

    /// The region of the link's owner.
    case station
    case stan
    case terminal
    /// The gateway's name of the attempt: twelve letters and digits.
    case reference

    case amount
    /// The part of the amount that a reversal leaves, and the part that it gives back.
    case remainingAmount = "remaining_amount"
    case releasedAmount = "released_amount"
    /// Three digits of ISO 4217, and its three letters.
    case currency
    case currencyCode = "currency_code"

    case merchantNumber = "merchant_number"
    case merchantCategory = "merchant_category"
    case merchantName = "merchant_name"
    case merchantStreet = "merchant_street"
    case merchantCity = "merchant_city"
    case merchantPostalCode = "merchant_postal_code"
    case merchantState = "merchant_state"
    /// Two letters of ISO 3166, its three letters, and its three digits.
    case merchantCountry = "merchant_country"
    case merchantCountryAlpha3 = "merchant_country_alpha3"
    case merchantCountryNumber = "merchant_country_number"
    case merchantTaxID = "merchant_tax_id"
    case statementText = "statement_text"

    case brand
    case eci
    case cryptogram
    case cryptogramHex = "cryptogram_hex"
    case directoryID = "directory_id"
    case initiator
    case recurring
    case exemption
    case networkTransactionID = "network_transaction_id"

    case originalType = "original.type"
    case originalSTAN = "original.stan"
    /// From the answer to the authorization.
    case hostReference = "host_reference"
    case approvalCode = "approval_code"
    case reversalReason = "reversal_reason"

    /// Whether only the link's owner knows it in a payment's message.
    public var isOfOwner: Bool { self == .cardNumber || self == .cvc || self == .acquirerID }

    /// Whether it is never shown.
    public var isSecret: Bool {
        self == .cardNumber || self == .cvc || self == .cryptogram || self == .cryptogramHex
    }

    /// Whether it is a description, which is cut to fit. A message that has no room for another
    /// fact is not sent.
    public var mayBeCut: Bool {
        switch self {
        case .station, .merchantName, .merchantStreet, .merchantCity, .merchantPostalCode,
            .merchantState, .merchantTaxID, .statementText:
            true
        default: false
        }
    }

    /// Whether every message that may have it does.
    public var isCertain: Bool {
        switch self {
        case .stan, .terminal, .reference, .amount, .remainingAmount, .releasedAmount, .currency,
            .merchantNumber, .merchantCategory, .brand, .originalType, .originalSTAN,
            .reversalReason:
            true
        default: false
        }
    }
}

/// The facts of one message.
public protocol FactSource {
    /// Appends a fact in ASCII; false, and nothing appended, when the message has none.
    func append(_ fact: Fact, to bytes: inout [UInt8]) -> Bool

    /// The moment, whatever the clock's zone; for `expiry` one within the month.
    func time(_ clock: TimePattern.Clock) -> Timestamp?
}

/// Facts in a dictionary, for messages that are rare or simulated.
public struct Facts: FactSource, Sendable {
    public var texts: [Fact: String]
    public var time: Timestamp?
    public var originalTime: Timestamp?
    public var expiry: Timestamp?

    public init(
        _ texts: [Fact: String] = [:], time: Timestamp? = nil, originalTime: Timestamp? = nil,
        expiry: Timestamp? = nil
    ) {
        self.texts = texts
        self.time = time
        self.originalTime = originalTime
        self.expiry = expiry
    }

    public func append(_ fact: Fact, to bytes: inout [UInt8]) -> Bool {
        guard let text = texts[fact] else { return false }
        bytes += text.utf8
        return true
    }

    public func time(_ clock: TimePattern.Clock) -> Timestamp? {
        switch clock {
        case .utc, .local: time
        case .originalUTC, .originalLocal: originalTime
        case .expiry: expiry
        }
    }
}
