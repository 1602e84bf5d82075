public import Primitives

extension Effect: BinaryCodable {
    /// Stands before the state, with `refusedSince`.
    private static let refusedTag: UInt8 = 0x80

    public func encode(to writer: inout ByteWriter) {
        writer.fields(number)
        switch kind {
        case .reversal(let request): writer.fields(0, request)
        case .partialReversal(let attempt, let captured): writer.fields(1, attempt, captured)
        case .capture(let attempt, let number, let amount):
            writer.fields(2, attempt, number, amount)
        case .refund(let number): writer.fields(3, number)
        }
        writer.fields(trace)
        if let refusedSince { writer.fields(Self.refusedTag, refusedSince) }
        switch state {
        case .open: writer.fields(0)
        case .acknowledged(let at): writer.fields(1, at)
        case .refused(let responseCode, let at): writer.fields(2, responseCode, at)
        case .withdrawn(let at): writer.fields(3, at)
        case .accepted(let at): writer.fields(4, at)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.readIndex()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: kind = .reversal(try reader.field())
        case 1:
            kind = .partialReversal(
                attempt: try reader.readIndex(), captured: try reader.readAmount())
        case 2:
            kind = .capture(
                attempt: try reader.readIndex(), number: try reader.readIndex(),
                amount: try reader.readAmount())
        case 3: kind = .refund(number: try reader.readIndex())
        default: throw .invalid(what: "effect kind", offset: start)
        }
        trace = try reader.field()
        let stateStart = reader.offset
        var tag = try reader.readByte()
        refusedSince = tag == Self.refusedTag ? try reader.field(Timestamp.self) : nil
        if refusedSince != nil { tag = try reader.readByte() }
        switch tag {
        case 0: state = .open
        case 1: state = .acknowledged(at: try reader.field())
        case 2: state = .refused(responseCode: try reader.field(), at: try reader.field())
        case 3: state = .withdrawn(at: try reader.field())
        case 4: state = .accepted(at: try reader.field())
        default: throw .invalid(what: "effect state", offset: stateStart)
        }
    }
}

extension RefundFailure: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .refused(let responseCode): writer.fields(0, responseCode)
        case .returned: writer.fields(1)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .refused(responseCode: try reader.field())
        case 1: self = .returned
        default: throw .invalid(what: "refund failure", offset: start)
        }
    }
}

extension Refund: BinaryCodable {
    /// Stands before the state, with the identity.
    private static let identityTag: UInt8 = 0x80
    /// Stands before that, with `breakID`.
    private static let breakTag: UInt8 = 0x81

    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, amount, reason?.rawValue, metadata)
        writer.fields(created, trace)
        if let breakID { writer.fields(Self.breakTag, breakID) }
        if let identity { writer.fields(Self.identityTag, identity) }
        switch state {
        case .requested: writer.fields(0)
        case .succeeded(let at): writer.fields(1, at)
        case .failed(let failure, let at): writer.fields(2, failure, at)
        case .pending(let at): writer.fields(3, at)
        case .canceled(let at): writer.fields(4, at)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.readIndex()
        amount = try reader.readAmount()
        reason = try reader.readOptionalEnum()
        metadata = try reader.readMetadata()
        created = try reader.field()
        trace = try reader.field()
        breakID = try reader.readTag(Self.breakTag) ? try reader.field(String.self) : nil
        let start = reader.offset
        var tag = try reader.readByte()
        identity = tag == Self.identityTag ? try reader.field(RefundIdentity.self) : nil
        if identity != nil { tag = try reader.readByte() }
        switch tag {
        case 0: state = .requested
        case 1: state = .succeeded(at: try reader.field())
        case 2: state = .failed(try reader.field(), at: try reader.field())
        case 3: state = .pending(at: try reader.field())
        case 4: state = .canceled(at: try reader.field())
        default: throw .invalid(what: "refund state", offset: start)
        }
    }
}

extension Dispute: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, caseNumber, amount, reason.rawValue)
        writer.fields(opened, evidenceDue, status.rawValue, evidence)
        writer.fields(covered, submissionCount, metadata)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.readIndex()
        caseNumber = try reader.field()
        amount = try reader.readAmount()
        reason = try reader.readEnum()
        opened = try reader.field()
        evidenceDue = try reader.field()
        status = try reader.readEnum()
        evidence = try reader.readEvidence()
        let start = reader.offset
        covered = try reader.readAmount()
        guard covered <= amount else { throw .invalid(what: "covered amount", offset: start) }
        submissionCount = try reader.field()
        metadata = try reader.readMetadata()
    }
}

extension DisputeCase: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(caseNumber, amount, reason.rawValue, isInquiry)
        writer.fields(evidenceDue)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        caseNumber = try reader.field()
        amount = try reader.field()
        reason = try reader.readEnum()
        isInquiry = try reader.field()
        evidenceDue = try reader.field()
    }
}

extension TermsDetails: BinaryCodable {
    private enum Flag {
        static let asynchronous: UInt8 = 1
        static let automaticMethods: UInt8 = 2
        static let isEnabled: UInt8 = 4
        static let allowsRedirects: UInt8 = 8
        /// Customer and shipping follow.
        static let hasMore: UInt8 = 16
        static let storesCard: UInt8 = 32
        static let isForOffSession: UInt8 = 64
        /// The session follows, last.
        static let hasSession: UInt8 = 128
        /// No flags are these alone: a judgement follows, and then the flags.
        static let judged = isEnabled
        /// Nor this one: it stands before all else, for a manual confirmation.
        static let manual = allowsRedirects
        /// Nor these: they stand even before that, and the request for a challenge follows.
        static let challenged = isEnabled | allowsRedirects
        /// Nor this one: it is the very first, and the origin of receipts follows.
        static let hasReceipts = isForOffSession
        /// Nor these: they mark an adopted payment, before all prefixes.
        static let adopted = asynchronous | allowsRedirects
    }

    public func encode(to writer: inout ByteWriter) {
        if isAdopted { writer.fields(Flag.adopted) }
        writer.writeBillingPrefix(invoice)
        writer.writeRegionalPrefix(methods)
        if let inlineReceiptOrigin { writer.fields(Flag.hasReceipts, inlineReceiptOrigin) }
        if let challengeRequest { writer.fields(Flag.challenged, challengeRequest.rawValue) }
        if confirmsManually { writer.fields(Flag.manual) }
        if judgement != .none {
            writer.fields(Flag.judged, judgement)
        }
        var flags = capturesAsynchronously ? Flag.asynchronous : 0
        if let automaticMethods {
            flags |= Flag.automaticMethods
            flags |= automaticMethods.isEnabled ? Flag.isEnabled : 0
            flags |= automaticMethods.allowsRedirects ? Flag.allowsRedirects : 0
        }
        switch futureUsage {
        case nil: break
        case .onSession: flags |= Flag.storesCard
        case .offSession: flags |= Flag.storesCard | Flag.isForOffSession
        }
        if session != nil { flags |= Flag.hasSession }
        let hasMore = customer != nil || shipping != nil
        writer.fields(flags | (hasMore ? Flag.hasMore : 0), inlineStatementText)
        if hasMore {
            writer.fields(customer, shipping)
        }
        if let session { writer.fields(session) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let isAdopted = try reader.readTag(Flag.adopted)
        let invoice = try reader.readBillingPrefix(InvoiceID.self)
        let methods = try reader.readRegionalPrefix(MethodTerms.self)
        var (flags, judgement) = (try reader.readByte(), Judgement.none)
        var receiptOrigin: InlineText?
        if flags == Flag.hasReceipts {
            receiptOrigin = try reader.field(InlineText.self)
            flags = try reader.readByte()
        }
        var challengeRequest: ChallengeRequest?
        if flags == Flag.challenged {
            challengeRequest = try reader.readEnum() as ChallengeRequest
            flags = try reader.readByte()
        }
        let confirmsManually = flags == Flag.manual
        if confirmsManually { flags = try reader.readByte() }
        if flags == Flag.judged { (judgement, flags) = (try reader.field(), try reader.readByte()) }
        let saysOfMethods = flags & (Flag.isEnabled | Flag.allowsRedirects) != 0
        let storesCard = flags & Flag.storesCard != 0
        let isForOffSession = flags & Flag.isForOffSession != 0
        guard flags & Flag.automaticMethods != 0 || !saysOfMethods, storesCard || !isForOffSession
        else {
            throw .invalid(what: "details of terms", offset: start)
        }
        self.init(
            capturesAsynchronously: flags & Flag.asynchronous != 0,
            automaticMethods: flags & Flag.automaticMethods == 0
                ? nil
                : AutomaticMethods(
                    isEnabled: flags & Flag.isEnabled != 0,
                    allowsRedirects: flags & Flag.allowsRedirects != 0),
            futureUsage: storesCard ? (isForOffSession ? .offSession : .onSession) : nil)
        inlineStatementText = try reader.field()
        self.judgement = judgement
        (self.methods, self.invoice, self.isAdopted) = (methods, invoice, isAdopted)
        inlineReceiptOrigin = receiptOrigin
        self.confirmsManually = confirmsManually
        self.challengeRequest = challengeRequest
        if flags & Flag.hasMore != 0 {
            customer = try reader.field()
            shipping = try reader.field()
        }
        if flags & Flag.hasSession != 0 { session = try reader.field(SessionID.self) }
        guard self != .none else { throw .invalid(what: "details of terms", offset: start) }
    }
}

extension PaymentTerms: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(parts.value) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        parts = Box(try reader.field())
    }
}

extension TermsParts: BinaryCodable {
    /// Flag in the byte of the capture method: details follow at the end. Older forms have none.
    private static let detailsFlag: UInt8 = 0x80

    func encode(to writer: inout ByteWriter) {
        let hasDetails = details != .none
        writer.fields(amount, capture.rawValue | (hasDetails ? Self.detailsFlag : 0))
        writer.fields(description, receiptEmail, statementDescriptor, statementDescriptorSuffix)
        writer.fields(metadata, holdOptions)
        if hasDetails { writer.fields(details) }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        amount = try reader.field()
        guard (0...Money.chargeMaximum).contains(amount.minorUnits) else {
            throw .invalid(what: "amount", offset: start)
        }
        let captureStart = reader.offset
        let flags = try reader.readByte()
        guard let capture = CaptureMethod(rawValue: flags & ~Self.detailsFlag) else {
            throw .invalid(what: "enumeration", offset: captureStart)
        }
        self.capture = capture
        description = try reader.field()
        receiptEmail = try reader.field()
        statementDescriptor = try reader.field()
        statementDescriptorSuffix = try reader.field()
        metadata = try reader.readMetadata()
        holdOptions = try reader.field()
        details = flags & Self.detailsFlag == 0 ? .none : try reader.field()
    }
}

extension Challenge: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, method, presence, attempt)
        writer.fields(created)
    }

    public convenience init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            number: try reader.field(), method: try reader.field(), presence: try reader.field(),
            attempt: try reader.field(Bool.self) ? try reader.readIndex() : nil,
            created: try reader.field())
    }
}

extension PaymentFailure: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .attempt(let number): writer.fields(0, number)
        case .authentication(let method): writer.fields(1, method)
        case .deferral(let end): writer.fields(2, end.rawValue)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .attempt(try reader.readIndex())
        case 1: self = .authentication(try reader.field())
        case 2: self = .deferral(try reader.readEnum())
        default: throw .invalid(what: "payment failure", offset: start)
        }
    }
}

extension PaymentStatus: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .requiresPaymentMethod(let lastFailure): writer.fields(0, lastFailure)
        case .requiresConfirmation(nil): writer.fields(1)
        case .requiresConfirmation(let challenge?): writer.fields(7, challenge)
        case .processing(let attempt): writer.fields(2, attempt)
        case .requiresCapture(let attempt): writer.fields(3, attempt)
        case .succeeded(let attempt): writer.fields(4, attempt)
        case .canceled(let at, let reason): writer.fields(5, at, reason?.rawValue)
        case .requiresAction(let challenge): writer.fields(6, challenge)
        case .deferred: writer.fields(8)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .requiresPaymentMethod(lastFailure: try reader.field())
        case 1: self = .requiresConfirmation(passed: nil)
        case 2: self = .processing(attempt: try reader.readIndex())
        case 3: self = .requiresCapture(attempt: try reader.readIndex())
        case 4: self = .succeeded(attempt: try reader.readIndex())
        case 5: self = .canceled(at: try reader.field(), reason: try reader.readOptionalEnum())
        case 6: self = .requiresAction(try reader.field())
        case 7: self = .requiresConfirmation(passed: try reader.field(Challenge.self))
        case 8: self = .deferred
        default: throw .invalid(what: "payment status", offset: start)
        }
    }
}

extension PaymentCreated: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, merchant, isLive, at)
        writer.fields(terms, inlineSecret, method)
    }

    public convenience init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            id: try reader.field(), merchant: try reader.field(), isLive: try reader.field(),
            at: try reader.field(), terms: try reader.field(),
            inlineSecret: try reader.field(), method: try reader.field())
    }
}

extension Payment: BinaryCodable {
    /// The version of the binary form.
    public static let formatVersion: UInt8 = 1
    /// The same with a fraud warning at its end; 2 is `RecordedPayment`'s.
    private static let warnedVersion: UInt8 = 3

    public func encode(to writer: inout ByteWriter) {
        if let deferral { writer.fields(Deferral.mark, deferral) }
        if let conversion { writer.fields(Conversion.mark, conversion) }
        writer.writeRegionalPrefix(surpluses.isEmpty ? nil : surpluses)
        writer.fields(fraudWarning == nil ? Self.formatVersion : Self.warnedVersion, facts, version)
        writer.fields(status, method, attempts, refunds)
        writer.fields(disputes, effects, ledger)
        if let fraudWarning { writer.fields(fraudWarning) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let deferral = try reader.readOfflinePrefix(Deferral.self)
        let conversion = try Conversion.readPrefix(from: &reader)
        let surpluses = try reader.readRegionalPrefix([Surplus].self)
        let format = try reader.readByte()
        guard format == Self.formatVersion || format == Self.warnedVersion else {
            throw .unsupportedVersion(found: UInt64(format), offset: start)
        }
        self.init(
            PaymentParts(
                facts: try reader.field(), version: try reader.field(),
                status: try reader.field(), method: try reader.field(),
                attempts: try reader.field(), refunds: try reader.field(),
                disputes: try reader.field(), effects: try reader.field(),
                ledger: try reader.field()))
        if format == Self.warnedVersion { fraudWarning = try reader.field(Timestamp.self) }
        self.conversion = conversion
        self.deferral = deferral
        if let surpluses { self.surpluses = surpluses }
        guard isConsistent, surpluses?.isEmpty != true else {
            throw .invalid(what: "payment", offset: start)
        }
    }

    /// True when every number names an existing part in a fitting state, which `evolve` maintains
    /// and relies on.
    private var isConsistent: Bool {
        guard version < 1 << 62, attempts.count <= PartID.countMax,
            refunds.count <= PartID.countMax, disputes.count <= PartID.countMax,
            effects.count <= Payment.effectCountMax, ledger.count <= Payment.ledgerCountMax,
            surpluses.count <= Surplus.countMax, statusFits
        else { return false }
        for (index, attempt) in attempts.enumerated() where !attempt.fits(index) { return false }
        for (index, refund) in refunds.enumerated() where refund.number != index { return false }
        for (index, dispute) in disputes.enumerated() where dispute.number != index {
            return false
        }
        for (index, surplus) in surpluses.enumerated() {
            guard surplus.number == index, surplus.attempt < attempts.count else { return false }
        }
        for (index, effect) in effects.enumerated() {
            guard effect.number == index, names(effect.kind) else { return false }
        }
        return ledger.allSatisfy { names($0.cause) }
    }

    private var statusFits: Bool {
        switch status {
        case .requiresPaymentMethod(.attempt(let number)?):
            attempts.indices.contains(number)
        case .deferred:
            deferral != nil
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .canceled:
            true
        case .processing(let number):
            attempts.indices.contains(number) && attempts[number].isUnresolved
        case .requiresCapture(let number):
            attempts.indices.contains(number) && attempts[number].isAuthorized
        case .succeeded(let number):
            attempts.indices.contains(number) && attempts[number].isCaptured
        }
    }

    /// True when the effect's part exists.
    private func names(_ kind: Effect.Kind) -> Bool {
        switch kind {
        case .reversal(.authorization(let attempt)), .partialReversal(let attempt, _):
            return attempts.indices.contains(attempt)
        case .reversal(.increment(let attempt, let number)):
            return increment(attempt, number) != nil
        case .capture(let attempt, let number, _):
            return hasCapture(number, of: attempt)
        case .refund(let number):
            return refunds.indices.contains(number)
        }
    }

    /// True when the entry's part exists. Payouts belong to no payment.
    private func names(_ cause: LedgerEntry.Cause) -> Bool {
        switch cause {
        case .charge(let attempt, let number), .settlement(.capture(let attempt, let number)),
            .captureReturned(let attempt, let number):
            hasCapture(number, of: attempt)
        case .refund(let number), .refundReturned(let number), .settlement(.refund(let number)),
            .settlement(.returnedRefund(let number)):
            refunds.indices.contains(number)
        case .dispute(let number), .disputeWon(let number), .disputeLost(let number),
            .disputeCovered(let number, _), .disputeCorrected(let number, _),
            .settlement(.dispute(let number)):
            disputes.indices.contains(number)
        case .payout, .batchLine:
            false
        }
    }

    private func hasCapture(_ number: Int, of attempt: Int) -> Bool {
        guard attempts.indices.contains(attempt), let hold = attempts[attempt].hold else {
            return false
        }
        return hold.captures.indices.contains(number)
    }
}

extension Attempt {
    fileprivate func fits(_ index: Int) -> Bool {
        guard number == index else { return false }
        guard let hold else { return true }
        guard hold.captures.count <= Capture.countMax,
            hold.increments.count <= Increment.countMax
        else { return false }
        for (place, capture) in hold.captures.enumerated() where capture.number != place {
            return false
        }
        for (place, increment) in hold.increments.enumerated() where increment.number != place {
            return false
        }
        return true
    }

    fileprivate var isCaptured: Bool {
        if case .captured = state { true } else { false }
    }
}
