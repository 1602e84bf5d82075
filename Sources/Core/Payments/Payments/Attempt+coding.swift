public import Primitives

extension AcquirerTrace: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        let flag = assigned == nil ? 0 : Self.assignedFlag
        writer.fields(link, UInt64(shard) | flag, sequence, transmittedAt)
        guard let assigned else { return }
        writer.fields(assigned.merchantNumber, assigned.category, assigned.terminal)
        writer.fields(UInt64(assigned.stan), assigned.notBefore)
    }

    /// Flag above the shard: the assigned terminal follows.
    private static let assignedFlag: UInt64 = 1 << 32

    public init(from reader: inout ByteReader) throws(DecodingError) {
        link = try reader.field()
        let start = reader.offset
        let flagged: UInt64 = try reader.field()
        guard flagged < Self.assignedFlag << 1 else { throw .invalid(what: "shard", offset: start) }
        shard = UInt32(truncatingIfNeeded: flagged)
        sequence = try reader.field()
        transmittedAt = try reader.field()
        guard flagged & Self.assignedFlag != 0 else {
            assigned = nil
            return
        }
        let found = AssignedTerminal(
            merchantNumber: try reader.field(), category: try reader.field(),
            terminal: try reader.field(), stan: try reader.readInteger(UInt32.self),
            notBefore: try reader.field())
        guard (1...UInt32(AssignedTerminal.stanMax)).contains(found.stan) else {
            throw .invalid(what: "STAN", offset: start)
        }
        assigned = found
    }
}

extension AcquirerRequest: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .authorization(let attempt): writer.fields(0, attempt)
        case .increment(let attempt, let number): writer.fields(1, attempt, number)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .authorization(attempt: try reader.readIndex())
        case 1: self = .increment(attempt: try reader.readIndex(), number: try reader.readIndex())
        default: throw .invalid(what: "acquirer request", offset: start)
        }
    }
}

extension Approval: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(code, at, verificationCodeCheck.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        code = try reader.field()
        at = try reader.field()
        verificationCodeCheck = try reader.readEnum()
    }
}

extension StoredCredential: BinaryCodable {
    private static let recurringFlag: UInt8 = 2

    public func encode(to writer: inout ByteWriter) {
        let flag = isRecurring ? Self.recurringFlag : 0
        writer.fields(initiator.rawValue | flag, networkTransactionID)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let first = try reader.readByte()
        guard let initiator = Initiator(rawValue: first & ~Self.recurringFlag) else {
            throw .invalid(what: "initiator", offset: start)
        }
        self.init(
            initiator: initiator, networkTransactionID: try reader.field(),
            isRecurring: first & Self.recurringFlag != 0)
    }
}

extension Redirect: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(inlineOrigin, returnURL)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        inlineOrigin = try reader.field()
        returnURL = try reader.field()
    }
}

extension ConfirmationContext: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // Bit 1 says that the redirect follows at the end: the first form has none. Bit 2 says so
        // of the screening, bit 3 of the request for a challenge, and bit 4 of the law.
        var more: UInt8 = (redirect == nil ? 0 : 2) | (screening == nil ? 0 : 4)
        if challengeRequest != nil { more |= 8 }
        if law != nil { more |= 16 }
        if isMailOrder { more |= 32 }
        if let offline { writer.fields(Deferral.mark, offline) }
        writer.writeRegionalPrefix(regional)
        let wishes: UInt8 =
            (declinesOnAction ? 1 : 0) | (keepsCard ? 2 : 0) | (delaysCapture ? 4 : 0)
        writer.fields((isOffSession ? 1 : 0) | more, wishes, authentication, credential)
        if let redirect { writer.fields(redirect) }
        if let screening { writer.fields(screening) }
        if let challengeRequest { writer.fields(challengeRequest.rawValue) }
        if let law { writer.fields(law) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let offline = try reader.readOfflinePrefix(OfflineFacts.self)
        let regional = try reader.readRegionalPrefix(RegionalConfirmation.self)
        let flags = try reader.readByte()
        let wishes = try reader.readByte()
        guard flags < 64, wishes < 8 else { throw .invalid(what: "presence", offset: start) }
        self.init(
            isOffSession: flags & 1 != 0, declinesOnAction: wishes & 1 != 0,
            authentication: try reader.field(), credential: try reader.field(),
            redirect: flags & 2 != 0 ? try reader.field(Redirect.self) : nil,
            screening: flags & 4 != 0 ? try reader.field(Screening.self) : nil)
        if flags & 8 != 0 { challengeRequest = try reader.readEnum() as ChallengeRequest }
        if flags & 16 != 0 { law = try reader.field(AppliedLaw.self) }
        isMailOrder = flags & 32 != 0
        (keepsCard, delaysCapture) = (wishes & 2 != 0, wishes & 4 != 0)
        self.regional = regional
        self.offline = offline
    }
}

extension HoldOptions: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // The default lifetime is not written: older forms have none.
        let hasLifetime = lifetimeSeconds != Hold.lifetimeSeconds
        let flags: UInt8 =
            (allowsIncrements ? 1 : 0) | (allowsMulticapture ? 2 : 0)
            | (allowsPartialApproval ? 4 : 0) | (hasLifetime ? 8 : 0)
        writer.fields(flags, UInt64(overcapturePercent))
        if hasLifetime { writer.fields(UInt64(lifetimeSeconds)) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let flags = try reader.readByte()
        let percent: UInt64 = try reader.field()
        guard flags < 16, percent <= 100 else {
            throw .invalid(what: "hold options", offset: start)
        }
        var lifetime = Hold.lifetimeSeconds
        if flags & 8 != 0 {
            lifetime = try reader.readInteger(UInt32.self)
            guard lifetime > 0, lifetime < Hold.lifetimeSeconds else {
                throw .invalid(what: "lifetime of a hold", offset: start)
            }
        }
        self.init(
            allowsIncrements: flags & 1 != 0, allowsMulticapture: flags & 2 != 0,
            allowsPartialApproval: flags & 4 != 0, overcapturePercent: Int64(percent),
            lifetimeSeconds: lifetime)
    }
}

extension Capture: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, amount, fee, at)
        switch state {
        case .pending: writer.fields(0)
        case .posted(let at): writer.fields(1, at)
        case .refused(let responseCode): writer.fields(2, responseCode)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.readIndex()
        amount = try reader.readAmount()
        fee = try reader.readAmount()
        at = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: state = .pending
        case 1: state = .posted(at: try reader.field())
        case 2: state = .refused(responseCode: try reader.field())
        default: throw .invalid(what: "capture state", offset: start)
        }
    }
}

extension Increment: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, trace, amount, created)
        switch state {
        case .pending: writer.fields(0)
        case .approved(let approval): writer.fields(1, approval)
        case .declined(let decline): writer.fields(2, decline)
        case .notSent: writer.fields(3)
        case .reversing(let reason): writer.fields(4, reason.rawValue)
        case .reversed(let reason): writer.fields(5, reason.rawValue)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.readIndex()
        trace = try reader.field()
        amount = try reader.readAmount()
        created = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: state = .pending
        case 1: state = .approved(try reader.field())
        case 2: state = .declined(try reader.field())
        case 3: state = .notSent
        case 4: state = .reversing(try reader.readEnum())
        case 5: state = .reversed(try reader.readEnum())
        default: throw .invalid(what: "increment state", offset: start)
        }
    }
}

extension Hold: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(approval, authorized, options, expires)
        writer.fields(captures, increments)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        approval = try reader.field()
        authorized = try reader.readAmount()
        options = try reader.field()
        expires = try reader.field()
        captures = try reader.field()
        increments = try reader.field()
    }
}

extension Attempt.State: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .pending: writer.fields(0)
        case .authorized(let hold): writer.fields(1, hold)
        case .captured(let hold): writer.fields(2, hold)
        case .declined(let decline): writer.fields(3, decline)
        case .notSent: writer.fields(4)
        case .reversing(let reason): writer.fields(5, reason.rawValue)
        case .reversed(let reason): writer.fields(6, reason.rawValue)
        case .voided(let hold): writer.fields(7, hold)
        case .accepted(let acceptance): writer.fields(8, acceptance)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .pending
        case 1: self = .authorized(try reader.field())
        case 2: self = .captured(try reader.field())
        case 3: self = .declined(try reader.field())
        case 4: self = .notSent
        case 5: self = .reversing(try reader.readEnum())
        case 6: self = .reversed(try reader.readEnum())
        case 7: self = .voided(try reader.field())
        case 8: self = .accepted(try reader.field())
        default: throw .invalid(what: "attempt state", offset: start)
        }
    }
}

extension Attempt: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, trace, amount, method)
        // The default scale is not written: older forms have none.
        let routeFlag: UInt8 = start.route == nil ? 0 : Self.routeFlag
        var flags = routeFlag | (arrangement == nil ? 0 : Self.arrangementFlag)
        if hostFacts != nil { flags |= Self.hostFlag }
        if refusal != nil { flags |= Self.refusalFlag }
        if seeksCard { flags |= Self.searchFlag }
        writer.fields(capture.rawValue | (scale == .same ? 0 : Self.scaleFlag) | flags)
        if scale != .same { writer.fields(scale) }
        if let route = start.route { writer.fields(route) }
        if let arrangement { writer.fields(arrangement, processor, wasChallenged) }
        if let hostFacts { writer.fields(hostFacts) }
        writer.fields(presence, created, state)
        if let refusal { writer.fields(refusal) }
    }

    /// Flag in the byte of the capture method: a scale follows.
    private static let scaleFlag: UInt8 = 0x80
    /// The same for a route.
    private static let routeFlag: UInt8 = 0x40
    /// The same for an arrangement, and the processor's facts.
    private static let arrangementFlag: UInt8 = 0x20
    /// The same for the facts of an ISO 8583 host.
    private static let hostFlag: UInt8 = 0x10
    /// A processor's refusal follows at the end.
    private static let refusalFlag: UInt8 = 0x08
    /// Its card is sought.
    private static let searchFlag: UInt8 = 0x04

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let number = try reader.readIndex()
        let trace: AcquirerTrace = try reader.field()
        let amount = try reader.readAmount()
        let method: PaymentMethodSnapshot = try reader.field()
        let captureStart = reader.offset
        let flags = try reader.readByte()
        let known = Self.scaleFlag | Self.routeFlag | Self.arrangementFlag | Self.hostFlag
        let rest = flags & ~(known | Self.refusalFlag | Self.searchFlag)
        guard let capture = CaptureMethod(rawValue: rest) else {
            throw .invalid(what: "enumeration", offset: captureStart)
        }
        var scale = AcquirerScale.same
        if flags & Self.scaleFlag != 0 { scale = try reader.readOtherScale() }
        var route: Route?
        if flags & Self.routeFlag != 0 { route = try reader.field(Route.self) }
        var arranged: (Arrangement, facts: ProcessorFacts?, wasChallenged: Bool)?
        if flags & Self.arrangementFlag != 0 {
            arranged = (try reader.field(), try reader.field(), try reader.field())
        }
        var facts = arranged?.facts
        if flags & Self.hostFlag != 0 {
            guard arranged == nil else { throw .invalid(what: "enumeration", offset: captureStart) }
            facts = try reader.field(ProcessorFacts.self)
        }
        let presence: ConfirmationContext = try reader.field()
        let start = AttemptStarted(
            number: number, trace: trace, method: method, presence: presence,
            at: try reader.field(), scale: scale, route: route, arrangement: arranged?.0)
        self.init(start, amount: amount, capture: capture, state: try reader.field())
        processor = facts
        wasChallenged = arranged?.wasChallenged ?? false
        seeksCard = flags & Self.searchFlag != 0
        guard !seeksCard || arrangement?.usesPage == true else {
            throw .invalid(what: "enumeration", offset: captureStart)
        }
        if flags & Self.refusalFlag != 0 { refusal = try reader.field(ProcessorRefusal.self) }
    }
}
