import Connectors
import ISO8583
import Payments
import Primitives
import WebWire

extension Dialect.Operation {
    /// Nil for an operation that ISO 8583 lacks.
    init?(_ operation: LinkOperation) {
        switch operation.kind {
        case .authorize: self = operation.capture == .manual ? .authorize : .sale
        case .increment: self = .increment
        case .verify: self = .verify
        case .capture: self = .capture
        case .refund: self = .refund
        case .reverse: self = .reverse
        case .release: self = .release
        case .prepare, .lookUp, .resume: return nil
        }
    }
}

/// The facts that a payment's shard knows of an operation. A class, as each copy of an operation
/// counts dozens of references.
final class OperationFacts: FactSource {
    let operation: LinkOperation
    let dialect: Dialect

    init(operation: LinkOperation, dialect: Dialect) {
        self.operation = operation
        self.dialect = dialect
    }

    /// "No currency" in ISO 4217, for a verification.
    private static let noCurrency: UInt64 = 999
    /// Miscellaneous and specialty retail.
    private static let usualCategory = "5999"

    func append(_ fact: Fact, to bytes: inout [UInt8]) -> Bool {
        func text(_ text: String?) -> Bool {
            guard let text, !text.isEmpty else { return false }
            bytes += text.utf8
            return true
        }
        func digits(_ number: (some BinaryInteger)?, count: Int? = nil) -> Bool {
            guard let number else { return false }
            bytes.append(digitsOf: UInt64(clamping: number), count: count)
            return true
        }
        // A longer amount keeps all its digits, and fits no field.
        func amount(_ units: Int64) -> Bool {
            digits(units, count: units < 1_000_000_000_000 ? 12 : nil)
        }
        return switch fact {
        case .cardNumber, .cvc, .acquirerID, .station: false
        case .stan: digits(operation.trace.stan, count: 6)
        case .terminal: text(operation.trace.terminal)
        case .reference: text(operation.authorization.reference)
        case .amount: amount(operation.amount)
        case .remainingAmount: amount(remainingAmount)
        case .releasedAmount: amount(operation.amount - remainingAmount)
        case .currency:
            digits(operation.currency.map { UInt64($0.number) } ?? Self.noCurrency, count: 3)
        case .currencyCode: text(operation.currency?.code.uppercased() ?? "XXX")
        case .merchantNumber: text(operation.merchantNumber)
        case .merchantCategory: text(operation.merchantCategory ?? Self.usualCategory)
        case .merchantName: text(LatinText.ascii(operation.merchantName))
        case .merchantStreet: text(LatinText.ascii(operation.profile.line1))
        case .merchantCity: text(LatinText.ascii(operation.profile.city))
        case .merchantPostalCode: text(LatinText.ascii(operation.profile.postalCode))
        case .merchantState: text(LatinText.ascii(operation.profile.state))
        case .merchantCountry: text(operation.profile.country?.code)
        case .merchantCountryAlpha3: text(operation.profile.country?.alpha3)
        case .merchantCountryNumber: digits(operation.profile.country?.number, count: 3)
        case .merchantTaxID: text(operation.profile.taxID)
        case .statementText: text(operation.statementText)
        case .brand: text(operation.method.instrument.brand.name)
        case .eci: digits(operation.presence.authentication?.indicator, count: 2)
        case .cryptogram: text(operation.presence.authentication?.verificationValue)
        case .cryptogramHex: text(cryptogramDigits)
        case .directoryID: text(operation.presence.authentication?.transactionID)
        case .exemption: text(operation.exemption?.name)
        case .initiator:
            text(
                operation.presence.credential.map {
                    $0.initiator == .merchant ? "merchant" : "cardholder"
                })
        case .recurring: text(placeInSeries)
        case .networkTransactionID: text(networkTransactionID)
        case .originalType: text(originalType?.description)
        case .originalSTAN: digits(original.stan, count: 6)
        case .hostReference: text(operation.processor?.id)
        case .approvalCode: text(operation.approvalCode)
        case .reversalReason: text(operation.hasHold && !undoesIncrement ? "cancel" : "timeout")
        }
    }

    func time(_ clock: TimePattern.Clock) -> Timestamp? {
        switch clock {
        case .utc, .local: return operation.trace.transmittedAt
        case .originalUTC, .originalLocal: return original.transmittedAt
        case .expiry:
            guard case .card(let card) = operation.method.instrument else { return nil }
            // The middle of the month, by the mean lengths of years and months.
            let months = Int64(card.expiry.year - 1970) * 12 + Int64(card.expiry.month - 1)
            return Timestamp(milliseconds: months * 2_629_746_000 + 14 * CivilDay.milliseconds)
        }
    }

    /// The request that the operation is about: the reversal of an increment names the increment.
    private var original: AcquirerTrace {
        if case .reverse(let request) = operation.kind { request } else { operation.authorization }
    }

    private var undoesIncrement: Bool { original.sequence != operation.authorization.sequence }

    private var originalType: MessageType? {
        dialect[undoesIncrement ? .increment : operation.capture == .manual ? .authorize : .sale]?
            .type
    }

    private var remainingAmount: Int64 {
        if case .release(let captured) = operation.kind { captured } else { 0 }
    }

    private var placeInSeries: String? {
        guard let credential = operation.presence.credential, credential.isRecurring else {
            return nil
        }
        return credential.initiator == .merchant ? "later" : "first"
    }

    /// That of the approval; for a first request, that with which the card was stored.
    private var networkTransactionID: String? {
        let isFirst = operation.kind == .authorize || operation.kind == .verify
        return isFirst
            ? operation.presence.credential?.networkTransactionID
            : operation.processor?.networkTransactionID
    }

    private var cryptogramDigits: String? {
        guard let text = operation.presence.authentication?.verificationValue,
            let bytes = Base64.decoded(Array(text.utf8))
        else { return nil }
        return bytes.map { String(0x100 + Int($0), radix: 16, uppercase: true).dropFirst() }
            .joined()
    }
}

/// The facts that the link's owner adds.
struct OwnerFacts: FactSource {
    let acquirerID: UInt64?
    let number: Secret<[UInt8]>?
    let verificationCode: Secret<[UInt8]>?

    func append(_ fact: Fact, to bytes: inout [UInt8]) -> Bool {
        if fact == .acquirerID, let acquirerID {
            bytes.append(digitsOf: acquirerID)
            return true
        }
        guard let secret = fact == .cardNumber ? number : fact == .cvc ? verificationCode : nil
        else { return false }
        secret.reveal { bytes += $0 }
        return true
    }

    func time(_ clock: TimePattern.Clock) -> Timestamp? { nil }
}
