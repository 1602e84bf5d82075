import ISO8583
import Payments
import Primitives

/// A request of any dialect as the message that `AcquirerInstance` decides on. It is never encoded,
/// so that a terminal or a reference may be longer than the standard dialect allows.
struct StandardRequest {
    private(set) var message: Message
    private let facts: RequestFacts
    private let operation: Dialect.Operation

    /// Nil for a request that names a reference which the host has not assigned.
    init?(
        _ request: Message, _ operation: Dialect.Operation, by plan: MessagePlan,
        in dialect: Dialect, book: TransactionBook, now: Timestamp
    ) {
        self.operation = operation
        facts = RequestFacts(of: request, by: plan, in: dialect)
        message = Message(Self.type(of: operation))
        if request.type != plan.type, let repeated = message.type.repeated {
            message.type = repeated
        }
        message.trace = facts.trace(.stan)
        message.transmissionTime = facts.time(isOfOriginal: false, zone: dialect.zone, now: now)
        guard !operation.isNetwork else {
            addNetworkManagement()
            return
        }
        addPayment()
        if let trace = facts.trace(.originalSTAN) {
            let isOfSale =
                facts[.originalType] == dialect[.sale]?.type.description
                && dialect[.sale]?.type != dialect[.authorize]?.type
            message.originalDataElements = OriginalDataElements(
                messageType: isOfSale ? .financialRequest : .authorizationRequest, trace: trace,
                transmissionTime: facts.time(isOfOriginal: true, zone: dialect.zone, now: now))
        }
        guard let reference = reference(in: book, digitCount: dialect.referenceDigitCount) else {
            return nil
        }
        message.set(.retrievalReferenceNumber, text: reference)
        if operation == .release { addRemainingAmount(book) }
    }

    private static func type(of operation: Dialect.Operation) -> MessageType {
        switch operation {
        case .authorize, .increment, .verify: .authorizationRequest
        case .sale: .financialRequest
        case .capture, .refund: .financialAdvice
        case .reverse, .release: .reversalAdvice
        case .signOn, .signOff, .echo, .cutOver, .keyChange: .networkManagementRequest
        }
    }

    private mutating func addNetworkManagement() {
        message.networkManagementCode =
            operation == .signOn ? .signOn : operation == .signOff ? .signOff : .echoTest
        set(.privateData, ["91": facts[.station]])
    }

    private mutating func addPayment() {
        let currency =
            facts[.currency]
            ?? facts[.currencyCode].flatMap { Currency(code: $0) }
            .map { String(String(1000 + Int($0.number)).suffix(3)) }
        let amount = facts[.amount] ?? (operation == .verify ? "0" : facts[.releasedAmount])
        let texts: [FieldNumber: String?] = [
            .primaryAccountNumber: facts[.cardNumber], .amount: amount, .currency: currency,
            .processingCode: operation == .refund ? "200000" : "000000",
            .conditionCode: amount.flatMap { UInt64($0) } == 0 ? "51" : "59",
            .terminal: facts[.terminal], .merchant: facts[.merchantNumber],
        ]
        for case (let number, let text?) in texts { message.set(number, text: text) }
        // Only the length of a cryptogram is checked.
        let converted = facts[.cryptogramHex].map {
            String(repeating: "A", count: ($0.count + 5) / 6 * 4)
        }
        set(
            .additionalData,
            [
                "43": facts[.cryptogram] ?? converted,
                "47": facts[.initiator].map { $0 == "merchant" ? "M" : "C" },
                "63": facts[.networkTransactionID],
            ])
        set(.privateData, [CardVerificationElement.number: facts[.cvc]])
    }

    private mutating func set(_ number: FieldNumber, _ subelements: KeyValuePairs<String, String?>)
    {
        var text = ""
        for case (let tag, let value?) in subelements {
            text += tag + String(100 + min(value.count, 99)).suffix(2) + value.prefix(99)
        }
        if !text.isEmpty { message.set(number, text: text) }
    }

    /// The reference under which the book has the payment, or will have it. Empty for a message
    /// about an unknown original.
    private func reference(in book: TransactionBook, digitCount: Int?) -> String? {
        if let own = facts[.hostReference] { return book.references.gateways(for: own) }
        if let reference = facts[.reference] { return reference }
        guard let key = TransactionKey(message) else { return "" }
        let isFirst = [.authorize, .sale, .verify].contains(operation)
        let elements =
            isFirst ? OriginalDataElements(of: message) : message.originalDataElements
        let known = elements.flatMap { book.byTrace($0, $0.trace, key) }?.key.reference ?? ""
        return known.isEmpty && isFirst ? book.references.next(digitCount: digitCount ?? 12) : known
    }

    private mutating func addRemainingAmount(_ book: TransactionBook) {
        var remaining = facts.number(.remainingAmount)
        if remaining == nil, let released = facts.number(.releasedAmount),
            let key = TransactionKey(message)
        {
            let granted = book.originals(of: message, key: key).filter { $0.approval != nil }
                .reduce(0) { $0 + UInt64($1.amount) }
            let whole = facts.number(.amount) ?? granted
            remaining = whole - min(whole, released)
        }
        message.replacementAmounts = remaining.flatMap { ReplacementAmounts(transactionAmount: $0) }
    }
}

extension Dialect {
    /// The length of the references that the host assigns; nil when it uses the gateway's.
    var referenceDigitCount: Int? {
        guard let place = answers.hostReference else {
            return self[.authorize]?.uses(.reference) == true ? nil : 12
        }
        return place.definition.length == .fixed ? place.room : min(place.room, 12)
    }
}
