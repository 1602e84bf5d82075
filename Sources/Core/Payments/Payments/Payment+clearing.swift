public import Primitives

/// A fact from the files of an acquirer, or the books of a processor.
public enum ClearingEvent: Hashable, Sendable {
    /// A sale that is being reversed was settled: its reversal is withdrawn, and its approval
    /// follows in the same entry.
    case sold(attempt: Int, at: Timestamp)
    /// A sale that is being reversed is not in the file of its day. Its reversal is still sent.
    case unsold(attempt: Int)
    case fraudWarned(at: Timestamp)
    /// An escalated inquiry has a new deadline.
    case evidenceDue(dispute: Int, Timestamp)
    /// The capture of this effect has failed after it was posted, and is booked back. From version
    /// 9 of the cluster on.
    case captureReturned(effect: Int, code: String, at: Timestamp)
    /// A dispute that was opened without its case gets that. From version 20 of the cluster on.
    case caseNamed(dispute: Int, String)
    /// An order that was never sent repeats one that a restore has lost, and gets the trace of that
    /// one. From version 21 of the cluster on.
    indirect case retraced(effect: Int, AcquirerTrace)
    /// The merchant's share of a dispute falls to `total`, as a refund that a restore has lost had
    /// that money first. The refund follows in the same entry. From version 26 of the cluster on.
    case shareLowered(dispute: Int, total: Int64, at: Timestamp)
}

extension Payment {
    /// The sale whose outcome is unknown, and which a settlement file can decide.
    public var unknownSale: Attempt? {
        guard let attempt = attempts.last, attempt.capture == .automatic, !attempt.isRegional,
            case .reversing = attempt.state
        else { return nil }
        return attempt
    }

    mutating func clear(_ event: ClearingEvent) throws(Misfit) {
        switch event {
        case .sold(let number, let at):
            guard unknownSale?.number == number else { throw .unexpectedState }
            withdrawReversals(of: number, at: at)
            attempts[number].state = .pending
        case .unsold(let number):
            guard unknownSale?.number == number else { throw .unexpectedState }
            concludeReversal(of: .authorization(attempt: number))
        case .fraudWarned(let at):
            guard fraudWarning == nil, posted > 0 else { throw .unexpectedState }
            fraudWarning = at
        case .evidenceDue(let number, let due):
            guard disputes.indices.contains(number) else { throw .unexpectedNumber }
            disputes[number].evidenceDue = due
        case .captureReturned(let effect, let code, let at):
            try returnCapture(of: effect, code, at)
        case .caseNamed(let number, let name):
            guard disputes.indices.contains(number) else { throw .unexpectedNumber }
            disputes[number].caseNumber = name
        case .retraced(let number, let trace):
            guard effects.indices.contains(number), effects[number].isOpen else {
                throw .unexpectedState
            }
            effects[number].trace = trace
            if case .refund(let refund) = effects[number].kind { refunds[refund].trace = trace }
        case .shareLowered(let number, let total, let at):
            try lowerShare(number, total, at)
        }
    }

    mutating func withdrawReversals(of number: Int, at: Timestamp) {
        for effect in effects
        where effect.isOpen && effect.kind == .reversal(.authorization(attempt: number)) {
            effects[effect.number].state = .withdrawn(at: at)
        }
    }

    private mutating func returnCapture(of effect: Int, _ code: String, _ at: Timestamp)
        throws(Misfit)
    {
        guard effects.indices.contains(effect),
            case .capture(let attempt, let number, _) = effects[effect].kind,
            let owed = owed(for: .capture(attempt: attempt, number: number))
        else { throw .unexpectedState }
        let item = SettlementItem.capture(attempt: attempt, number: number)
        // The charge becomes available with its opposite, so that no line has to settle either.
        if !isSettled(item) {
            ledger.append(
                .settlement(
                    item, amount: 0, merchantShare: owed.merchantShare, to: .processorClearing,
                    at: at))
        }
        let capture = try changeHold(attempt) { hold throws(Misfit) in
            hold.captures[number].state = .refused(responseCode: code)
            return hold.captures[number]
        }
        effects[effect].state = .refused(responseCode: code, at: at)
        ledger.append(.captureReturned(attempt: attempt, capture, at: at))
    }
}

extension ClearingEvent: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .sold(let attempt, let at): writer.fields(0, attempt, at)
        case .unsold(let attempt): writer.fields(1, attempt)
        case .fraudWarned(let at): writer.fields(2, at)
        case .evidenceDue(let dispute, let due): writer.fields(3, dispute, due)
        case .captureReturned(let effect, let code, let at): writer.fields(4, effect, code, at)
        case .caseNamed(let dispute, let name): writer.fields(5, dispute, name)
        case .retraced(let effect, let trace): writer.fields(6, effect, trace)
        case .shareLowered(let dispute, let total, let at): writer.fields(7, dispute, total, at)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .sold(attempt: try reader.field(), at: try reader.field())
        case 1: self = .unsold(attempt: try reader.field())
        case 2: self = .fraudWarned(at: try reader.field())
        case 3: self = .evidenceDue(dispute: try reader.field(), try reader.field())
        case 4:
            self = .captureReturned(
                effect: try reader.readIndex(), code: try reader.field(), at: try reader.field())
        case 5: self = .caseNamed(dispute: try reader.readIndex(), try reader.field())
        case 6: self = .retraced(effect: try reader.readIndex(), try reader.field())
        case 7:
            self = .shareLowered(
                dispute: try reader.readIndex(), total: try reader.readAmount(),
                at: try reader.field())
        default: throw .invalid(what: "clearing event", offset: start)
        }
    }
}
