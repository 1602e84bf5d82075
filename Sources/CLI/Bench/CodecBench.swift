import Connectors
import Dialects
import ISO8583
import ISO8583Connector
import Payments
import Primitives

/// ISO 8583 in nanoseconds a message: an authorization of 18 elements and 193 bytes, and its answer
/// of 16 and 115.
struct CodecBench {
    struct Row {
        let name: String
        let nanoseconds: Double
        /// The encoded message, or nil.
        let bytes: [UInt8]?
    }

    private static let batchCount = 40
    private static let rounds = 2_000

    /// Each at the median of 40 batches.
    func run() throws -> [Row] {
        try rows("0100", Self.request()) + rows("0110", Self.answer())
            + Dialect.shippedNames.map { try exchange(in: Dialect.load($0)) }
    }

    /// All that a sale costs in a dialect: the shard's message, the owner's with the card, and the
    /// answer at both. Without frame and MAC.
    private func exchange(in dialect: Dialect) throws -> Row {
        let (connector, operation) = (ISO8583Connector(dialect), try Self.sale())
        let (number, code) = (Secret(Array("4242424242424242".utf8)), Secret(Array("123".utf8)))
        func request() throws -> Message {
            try connector.request(
                connector.message(for: operation) ?? LinkMessage([]), acquirerID: 123_456,
                number: number, verificationCode: code)
        }
        guard let approval = dialect[.sale]?.codes.approval,
            var answer = dialect.response(to: try request(), code: approval)
        else { preconditionFailure("a sale is answered") }
        answer.set(.retrievalReferenceNumber, text: operation.authorization.reference)
        answer.set(.approvalCode, text: "A1B2C3")
        let bytes = try Codec.encode(answer, specification: dialect.specification)
        let nanoseconds = try measure {
            keep(try Codec.encode(request(), specification: dialect.specification))
            let answer = try Codec.decode(bytes, specification: dialect.specification)
            let reading = connector.read(
                connector.linkMessage(of: answer, bytes[...]), to: operation)
            guard case .approved = reading else { preconditionFailure("\(dialect.name) declines") }
        }
        return Row(name: "exchange \(dialect.name)", nanoseconds: nanoseconds, bytes: nil)
    }

    private static func sale() throws -> LinkOperation {
        guard let stem = IdentifierStem("0001Payment123456"), let currency = Currency(code: "eur"),
            let expiry = CardExpiry(month: 12, year: 2030)
        else { preconditionFailure("a constant is refused") }
        let now = Timestamp(milliseconds: 1_767_571_200_000)
        let card = CardFacts(
            brand: .visa, lastFour: "4242", expiry: expiry, funding: .credit, fingerprint: "f",
            hasVerificationCode: true)
        let terms = PaymentTerms(
            amount: Money(minorUnits: 2000, currency: currency), capture: .automatic,
            description: nil, receiptEmail: nil, statementDescriptor: nil,
            statementDescriptorSuffix: nil, metadata: [],
            details: TermsDetails(statementText: "SUNNY BOOKS"))
        var payment = Payment(
            PaymentCreated(
                id: PaymentID(stem: stem), merchant: MerchantID(stem: stem), isLive: false, at: now,
                terms: terms, clientSecret: "",
                method: PaymentMethodSnapshot(
                    id: PaymentMethodID(stem: stem), instrument: .card(card),
                    billing: BillingDetails())))
        var traces = TraceAllocator(shard: 1, next: 1)
        let context = DecisionContext(
            now: now, link: "host", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
        for event in try payment.decide(.confirm(method: nil), in: context, traces: &traces).get() {
            try payment.evolve(event)
        }
        guard let operation = LinkOperation(.authorization(attempt: 0), of: payment) else {
            preconditionFailure("an attempt has no operation")
        }
        return operation
    }

    private func rows(_ name: String, _ message: Message) throws -> [Row] {
        let specification = Dialect.standard.specification
        let bytes = try Codec.encode(message, specification: specification)
        return [
            Row(
                name: "encode \(name)",
                nanoseconds: try measure {
                    try Codec.encode(message, specification: specification).count
                }, bytes: bytes),
            Row(
                name: "decode \(name)",
                nanoseconds: try measure {
                    try Codec.decode(bytes, specification: specification).type.packed
                }, bytes: nil),
        ]
    }

    private static func request() throws -> Message {
        var message = Message(.authorizationRequest)
        message.set(.primaryAccountNumber, text: "4242424242424242")
        message.set(.processingCode, text: "000000")
        try message.set(.amount, number: 2000, width: 12)
        message.transmissionTime = TransmissionTime(Timestamp(milliseconds: 1_767_571_200_000))
        message.trace = TraceNumber(123)
        message.set(.localTime, text: "184845")
        message.set(.localDate, text: "1123")
        message.set(.expiryDate, text: "3012")
        message.set(.merchantType, text: "5999")
        message.set(.entryMode, text: "812")
        message.set(.conditionCode, text: "59")
        message.set(.acquiringInstitution, text: "123456")
        message.set(.retrievalReferenceNumber, text: "632718000123")
        message.set(.terminal, text: "T0000001")
        message.set(.merchant, text: "MERCHANT0000001")
        message.set(
            .merchantNameAndLocation, text: "SUNNY BOOKS            BERLIN        DE", width: 40)
        message.set(.privateData, text: "920312345")
        message.set(.currency, text: "978")
        return message
    }

    private static func answer() throws -> Message {
        guard var message = try request().response(.approved) else {
            preconditionFailure("a request is answered")
        }
        message.set(.approvalCode, text: "A1B2C3")
        message.set(.additionalResponseData, text: "M")
        return message
    }

    private func measure<Output>(_ body: () throws -> Output) rethrows -> Double {
        let clock = ContinuousClock()
        var batches: [Double] = []
        for _ in 0..<Self.batchCount {
            let begun = clock.now
            for _ in 0..<Self.rounds { keep(try body()) }
            batches.append(
                Double((clock.now - begun).wholeNanoseconds) / Double(Self.rounds))
        }
        return batches.sorted()[Self.batchCount / 2]
    }

    @inline(never)
    private func keep<Value>(_ value: Value) {}
}
