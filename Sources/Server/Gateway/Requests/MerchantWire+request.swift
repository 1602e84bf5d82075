import Payments
public import Primitives

// The parts of an ask. Each change of one, or of a form in `Payments` within them, is a new version
// of `MerchantAsk`.

/// Limits for the parts of an ask.
private enum Limit {
    /// Bytes of a `Request-Id`: 18 today, with a reserve.
    static let requestIDByteCount = 64
    /// Bytes of a sealed card: about 150 today, with a reserve for longer keys.
    static let sealedCardByteCount = 1024
    /// Digits of a card verification code.
    static let verificationCodeDigits = 3...4
    /// Payments on a page.
    static let page = 1...100
}

extension MerchantRequest {
    /// Writes everything but the deadline and the verification code.
    func encode(to writer: inout ByteWriter) {
        writer.write(merchant)
        writer.write(isLive)
        writer.write(requestID)
        writer.write(claim)
        command.encode(to: &writer)
    }

    /// Reads the verification code, and then the output of `encode`.
    init(
        from reader: inout ByteReader, key: [UInt8]?, isReplayOnly: Bool, fault: OrderedFault?,
        deadline: MonotonicInstant
    ) throws(DecodingError) {
        keyDigest = key
        self.isReplayOnly = isReplayOnly
        let start = reader.offset
        let code = try reader.readVerificationCode()
        merchant = try reader.read()
        isLive = try reader.readBool()
        guard fault == nil || !isLive else {
            throw .invalid(what: "fault of live mode", offset: start)
        }
        self.fault = fault
        requestID = try reader.readRequestID()
        claim = try reader.read()
        command = try MerchantCommand(from: &reader, verificationCode: code)
        guard code == nil || command.newMethod != nil else {
            throw .invalid(what: "verification code without a card", offset: start)
        }
        self.deadline = deadline
    }
}

extension IdempotencyClaim: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(keyDigest)
        writer.write(fingerprint)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        keyDigest = try reader.readBytes()
        fingerprint = try reader.readBytes()
        // A caller's key or a minted one, and nothing in between: a caller must not take the place
        // of a minted key, nor have its own forgotten as early.
        switch (keyDigest.count, fingerprint.count) {
        case (16, 32), (12, 0): break
        default: throw .invalid(what: "idempotency claim", offset: start)
        }
    }
}

extension MerchantCommand {
    /// The new card of the command.
    var newMethod: NewPaymentMethod? {
        switch self {
        case .createPaymentMethod(let new): new
        case .createPayment(let payment): payment.method?.newMethod
        case .confirmPayment(_, let method, _), .updatePayment(_, _, let method),
            .object(.createCustomer(_, let method)):
            method?.newMethod
        case .object(.attachMethod(let method, _)): method.newMethod
        case .object(.setUp(let order)): order.method?.newMethod
        case .object(.checkout(.pay(_, let card))): card
        case .incrementPayment, .capturePayment, .cancelPayment, .createRefund, .cancelRefund,
            .updateRefund, .object, .authenticatePayment, .answerDispute:
            nil
        }
    }

    /// The verification code of the command, unless it was wiped.
    var verificationCode: SensitiveBytes? {
        guard let code = newMethod?.verificationCode, !code.isWiped else { return nil }
        return code
    }

    /// The payment that the command concerns; nil where it creates an object.
    var payment: PaymentID? {
        switch self {
        case .createPaymentMethod, .createPayment, .object: nil
        case .confirmPayment(let payment, _, _), .incrementPayment(let payment, _),
            .capturePayment(let payment, _, _), .cancelPayment(let payment, _),
            .createRefund(let payment, _, _, _, _), .cancelRefund(let payment, _),
            .updatePayment(let payment, _, _), .updateRefund(let payment, _, _),
            .authenticatePayment(let payment, _, _), .answerDispute(let payment, _, _):
            payment
        }
    }

    /// Writes everything but the verification code.
    fileprivate func encode(to writer: inout ByteWriter) {
        switch self {
        case .createPaymentMethod(let new):
            writer.write(UInt8(0))
            new.encode(to: &writer)
        case .createPayment(let payment):
            writer.write(UInt8(1))
            writer.write(payment.terms)
            writer.writeOptional(payment.method) { $1.encode(to: &$0) }
            // 2 for a confirmation with its circumstances.
            writer.write(UInt8(payment.presence != nil ? 2 : payment.confirm ? 1 : 0))
            if let presence = payment.presence { writer.write(presence) }
        case .confirmPayment(let payment, let method, let presence):
            writer.write(UInt8(presence == nil ? 2 : 11))
            writer.write(payment)
            writer.writeOptional(method) { $1.encode(to: &$0) }
            if let presence { writer.write(presence) }
        case .incrementPayment(let payment, let total):
            writer.write(UInt8(3))
            writer.write(payment)
            writer.writeSigned(total)
        case .capturePayment(let payment, let amount, let isFinal):
            writer.write(UInt8(4))
            writer.write(payment)
            writer.writeOptionalSigned(amount)
            writer.write(isFinal)
        case .cancelPayment(let payment, let reason):
            writer.write(UInt8(5))
            writer.write(payment)
            writer.writeOptionalEnum(reason)
        case .createRefund(let payment, let charge, let amount, let reason, let metadata):
            writer.write(UInt8(6))
            writer.write(payment)
            writer.writeOptional(charge) { $0.writePartNumber($1) }
            writer.writeOptionalSigned(amount)
            writer.writeOptionalEnum(reason)
            writer.writeArray(metadata)
        case .cancelRefund(let payment, let number):
            writer.write(UInt8(7))
            writer.write(payment)
            writer.writePartNumber(number)
        case .updatePayment(let payment, let update, let method):
            writer.write(UInt8(8))
            writer.write(payment)
            writer.write(update)
            writer.writeOptional(method) { $1.encode(to: &$0) }
        case .updateRefund(let payment, let number, let metadata):
            writer.write(UInt8(9))
            writer.write(payment)
            writer.writePartNumber(number)
            writer.write(metadata)
        case .object(let command):
            writer.write(UInt8(10))
            command.encode(to: &writer)
        case .authenticatePayment(let payment, let challenge, let authentication):
            writer.write(UInt8(12))
            writer.write(payment)
            writer.writeVarint(challenge)
            writer.writeOptional(authentication)
        case .answerDispute(let payment, let number, let answer):
            writer.fields(13, payment, number, answer)
        }
    }

    fileprivate init(
        from reader: inout ByteReader, verificationCode code: SensitiveBytes?
    ) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .createPaymentMethod(try NewPaymentMethod(from: &reader, code))
        case 1:
            let terms = try reader.read(PaymentTerms.self)
            let method = try reader.readOptionalSource(code)
            let place = reader.offset
            let confirm = try reader.readByte()
            guard confirm < 3 else { throw .invalid(what: "confirmation", offset: place) }
            self = .createPayment(
                NewPayment(
                    terms: terms, method: method, confirm: confirm > 0,
                    presence: confirm == 2 ? try reader.read() : nil))
        case 2:
            self = .confirmPayment(
                try reader.read(), method: try reader.readOptionalSource(code), nil)
        case 3: self = .incrementPayment(try reader.read(), total: try reader.readSigned())
        case 4:
            self = .capturePayment(
                try reader.read(), amount: try reader.readOptionalSigned(),
                isFinal: try reader.readBool())
        case 5:
            self = .cancelPayment(try reader.read(), reason: try reader.readOptionalEnum())
        case 6:
            self = .createRefund(
                try reader.read(),
                charge: try reader.readBool() ? try reader.readPartNumber() : nil,
                amount: try reader.readOptionalSigned(), reason: try reader.readOptionalEnum(),
                metadata: try reader.readArray())
        case 7: self = .cancelRefund(try reader.read(), number: try reader.readPartNumber())
        case 8:
            self = .updatePayment(
                try reader.read(), try reader.read(), method: try reader.readOptionalSource(code))
        case 9:
            self = .updateRefund(
                try reader.read(), number: try reader.readPartNumber(), try reader.read())
        case 10: self = .object(try ObjectCommand(from: &reader, code))
        case 11:
            self = .confirmPayment(
                try reader.read(), method: try reader.readOptionalSource(code),
                try reader.read(ConfirmationContext.self))
        case 12:
            self = .authenticatePayment(
                try reader.read(), challenge: try reader.readVarint(), try reader.readOptional())
        case 13:
            self = .answerDispute(try reader.read(), number: try reader.field(), try reader.read())
        default: throw .invalid(what: "command", offset: start)
        }
    }
}

extension MethodSource {
    fileprivate var newMethod: NewPaymentMethod? {
        switch self {
        case .stored: nil
        case .new(let new): new
        }
    }

    func encode(to writer: inout ByteWriter) {
        switch self {
        case .stored(let id):
            writer.write(UInt8(0))
            writer.write(id)
        case .new(let new):
            writer.write(UInt8(1))
            new.encode(to: &writer)
        }
    }
}

extension NewPaymentMethod {
    /// Writes everything but the verification code.
    func encode(to writer: inout ByteWriter) {
        writer.write(id)
        writer.write(instrument)
        writer.write(sealedCard)
        writer.write(billing)
        writer.writeArray(metadata)
    }

    init(
        from reader: inout ByteReader, _ code: SensitiveBytes?
    ) throws(DecodingError) {
        id = try reader.read()
        instrument = try reader.read()
        let start = reader.offset
        sealedCard = try reader.readBytes()
        guard sealedCard.count <= Limit.sealedCardByteCount else {
            throw .invalid(what: "size of a sealed card", offset: start)
        }
        billing = try reader.read()
        metadata = try reader.readArray()
        verificationCode = code
    }
}

extension MerchantQuery: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let id):
            writer.write(UInt8(0))
            writer.write(id)
        case .paymentMethod(let id):
            writer.write(UInt8(1))
            writer.write(id)
        case .payments(let page):
            writer.write(UInt8(2))
            writer.write(page)
        case .key(let digest):
            writer.write(UInt8(3))
            writer.write(digest)
        case .account:
            writer.write(UInt8(4))
        case .customer(let id):
            writer.write(UInt8(5))
            writer.write(id)
        case .endpoint(let id):
            writer.write(UInt8(6))
            writer.write(id)
        case .objects(let page):
            writer.write(UInt8(7))
            writer.write(page)
        case .event(let number):
            writer.write(UInt8(8))
            writer.writeVarint(number)
        case .events(let page):
            writer.write(UInt8(9))
            writer.write(page)
        case .parts(let page):
            writer.write(UInt8(10))
            writer.write(page)
        case .console(let query): writer.fields(40, query)
        case .search(let page):
            writer.write(UInt8(11))
            writer.write(page)
        case .setupIntent(let id):
            writer.write(UInt8(12))
            writer.write(id)
        case .money(let query): writer.fields(13, query)
        case .checkout(let query): writer.fields(14, query)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .payment(try reader.read())
        case 1: self = .paymentMethod(try reader.read())
        case 2: self = .payments(try reader.read())
        case 3: self = .key(try reader.readBytes())
        case 4: self = .account
        case 5: self = .customer(try reader.read())
        case 6: self = .endpoint(try reader.read())
        case 7: self = .objects(try reader.read())
        case 8: self = .event(try reader.readVarint())
        case 9: self = .events(try reader.read())
        case 10: self = .parts(try reader.read())
        case 40: self = .console(try reader.read())
        case 11: self = .search(try reader.read())
        case 12: self = .setupIntent(try reader.read())
        case 13: self = .money(try reader.read())
        case 14: self = .checkout(try reader.read())
        default: throw .invalid(what: "query", offset: start)
        }
    }
}

extension PaymentPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeSigned(Int64(limit))
        switch cursor {
        case nil:
            writer.write(UInt8(0))
        case .after(let id):
            writer.write(UInt8(1))
            writer.write(id)
        case .before(let id):
            writer.write(UInt8(2))
            writer.write(id)
        }
        writer.writeOptionalSigned(createdFrom)
        writer.writeOptionalSigned(createdThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        limit = try reader.readPageLimit()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: cursor = nil
        case 1: cursor = .after(try reader.read())
        case 2: cursor = .before(try reader.read())
        default: throw .invalid(what: "cursor of a page", offset: start)
        }
        createdFrom = try reader.readOptionalSigned()
        createdThrough = try reader.readOptionalSigned()
    }
}

extension ByteWriter {
    mutating func writePartNumber(_ number: Int) {
        writeSigned(Int64(number))
    }
}

extension ByteReader {
    mutating func readPageLimit() throws(DecodingError) -> Int {
        let start = offset
        let limit = Int(exactly: try readSigned())
        guard let limit, Limit.page.contains(limit) else {
            throw .invalid(what: "limit of a page", offset: start)
        }
        return limit
    }

    /// The number of a charge or refund, within the range of ids.
    mutating func readPartNumber() throws(DecodingError) -> Int {
        let start = offset
        let number = try readSigned()
        guard (0..<Int64(PartID.countMax)).contains(number) else {
            throw .invalid(what: "part number", offset: start)
        }
        return Int(number)
    }

    mutating func readRequestID() throws(DecodingError) -> String {
        let start = offset
        let text = try readString()
        guard text.utf8.count <= Limit.requestIDByteCount else {
            throw .invalid(what: "size of a request id", offset: start)
        }
        return text
    }

    mutating func readOptionalSource(
        _ code: SensitiveBytes?
    ) throws(DecodingError) -> MethodSource? {
        guard try readBool() else { return nil }
        let start = offset
        switch try readByte() {
        case 0: return .stored(try read())
        case 1: return .new(try NewPaymentMethod(from: &self, code))
        default: throw .invalid(what: "source of a method", offset: start)
        }
    }

    /// Reads a count and as many ASCII digits, into a buffer of their own; nil for none.
    fileprivate mutating func readVerificationCode() throws(DecodingError) -> SensitiveBytes? {
        let start = offset
        let digits = try readSlice()
        guard !digits.isEmpty else { return nil }
        guard Limit.verificationCodeDigits.contains(digits.count),
            digits.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) })
        else { throw .invalid(what: "verification code", offset: start) }
        return SensitiveBytes(copying: digits)
    }
}
