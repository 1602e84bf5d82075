public import Primitives

extension LedgerBalances: BinaryCodable {
    /// Added to the count where all accounts have a pending sum. Before version 12 of the cluster
    /// the later accounts have none.
    private static let wholeForm = 90
    /// Comes before the count, with the opening sums.
    private static let openedForm = 1

    public func encode(to writer: inout ByteWriter) {
        if let opened { writer.fields(Self.openedForm, opened) }
        var count = LedgerAccount.count
        while count > LedgerAccount.firstCount, posted[count - 1] == 0, pending[count - 1] == 0 {
            count -= 1
        }
        if count > LedgerAccount.firstCount { count = max(count, LedgerAccount.secondCount) }
        let isWhole = pending[LedgerAccount.firstCount..<count].contains { $0 != 0 }
        writer.fields(UInt64(isWhole ? Self.wholeForm + count : count))
        for sum in posted[..<count] { writer.fields(sum) }
        for sum in pending[..<(isWhole ? count : LedgerAccount.firstCount)] { writer.fields(sum) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init()
        let start = reader.offset
        var form = try reader.readInteger(Int.self)
        if form == Self.openedForm {
            opened = try reader.field([Int64].self)
            form = try reader.readInteger(Int.self)
        }
        let count = form > Self.wholeForm ? form - Self.wholeForm : form
        guard
            form == LedgerAccount.firstCount
                || (LedgerAccount.secondCount...LedgerAccount.count).contains(count)
        else { throw .invalid(what: "ledger accounts", offset: start) }
        for index in 0..<count { posted[index] = try reader.field() }
        for index in 0..<(form == count ? LedgerAccount.firstCount : count) {
            pending[index] = try reader.field()
        }
    }
}

extension SettlementItem: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .capture(let attempt, let number): writer.fields(0, UInt64(attempt), UInt64(number))
        case .refund(let number): writer.fields(1, UInt64(number))
        case .dispute(let number): writer.fields(2, UInt64(number))
        case .returnedRefund(let number): writer.fields(3, number)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .capture(attempt: try reader.readIndex(), number: try reader.readIndex())
        case 1: self = .refund(number: try reader.readIndex())
        case 2: self = .dispute(number: try reader.readIndex())
        case 3: self = .returnedRefund(number: try reader.readIndex())
        default: throw .invalid(what: "settlement item", offset: start)
        }
    }
}

extension LedgerEntry.Cause {
    /// The largest posting of such an entry, in minor units.
    fileprivate var debitMaximum: Int64 {
        switch self {
        case .charge, .refund, .refundReturned, .dispute, .disputeWon, .disputeLost, .settlement,
            .disputeCovered, .disputeCorrected, .captureReturned:
            Money.movementMaximum
        // A payout covers many payments: a quarter of the range, so that four can be added.
        case .payout, .batchLine: .max / 4
        }
    }
}

extension LedgerEntry.Cause: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .charge(let attempt, let capture): writer.fields(0, attempt, UInt64(capture))
        case .refund(let number): writer.fields(1, number)
        case .refundReturned(let number): writer.fields(2, number)
        case .dispute(let number): writer.fields(3, number)
        case .disputeWon(let number): writer.fields(4, number)
        case .disputeLost(let number): writer.fields(5, number)
        case .settlement(let item): writer.fields(6, item)
        case .payout(let step): writer.fields(7, Int(step.rawValue))
        case .disputeCovered(let number, let total): writer.fields(8, number, total)
        case .disputeCorrected(let number, let total): writer.fields(9, number, total)
        case .captureReturned(let attempt, let capture): writer.fields(10, attempt, capture)
        case .batchLine: writer.fields(11)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .charge(attempt: try reader.readIndex(), capture: try reader.readIndex())
        case 1: self = .refund(number: try reader.readIndex())
        case 2: self = .refundReturned(number: try reader.readIndex())
        case 3: self = .dispute(number: try reader.readIndex())
        case 4: self = .disputeWon(number: try reader.readIndex())
        case 5: self = .disputeLost(number: try reader.readIndex())
        case 6: self = .settlement(try reader.field())
        case 7: self = .payout(try reader.readEnum())
        case 8:
            self = .disputeCovered(number: try reader.readIndex(), total: try reader.readAmount())
        case 9:
            self = .disputeCorrected(number: try reader.readIndex(), total: try reader.readAmount())
        case 10:
            self = .captureReturned(
                attempt: try reader.readIndex(), capture: try reader.readIndex())
        case 11: self = .batchLine
        default: throw .invalid(what: "ledger cause", offset: start)
        }
    }
}

extension LedgerEntry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(cause, phase.rawValue, at, UInt64(postings.count))
        for posting in postings {
            writer.fields(posting.account.rawValue, posting.debit)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        cause = try reader.field()
        phase = try reader.readEnum()
        at = try reader.field()
        postings = try Self.readPostings(from: &reader, debitMaximum: cause.debitMaximum)
        guard postings.sum == 0 else { throw .invalid(what: "ledger balance", offset: start) }
    }

    /// Two to four, each of another account and none above `debitMaximum`: their sum cannot wrap
    /// around to zero.
    private static func readPostings(
        from reader: inout ByteReader, debitMaximum: Int64
    ) throws(DecodingError) -> LedgerPostings {
        let countStart = reader.offset
        let count = try reader.readInteger(Int.self)
        guard (2...LedgerPostings.countMax).contains(count) else {
            throw .invalid(what: "count of postings", offset: countStart)
        }
        var postings = LedgerPostings()
        for _ in 0..<count {
            let start = reader.offset
            let account = try reader.readEnum(LedgerAccount.self)
            guard !postings.contains(where: { $0.account == account }) else {
                throw .invalid(what: "account of a posting", offset: start)
            }
            let debit: Int64 = try reader.field()
            guard debit.magnitude <= debitMaximum.magnitude else {
                throw .invalid(what: "amount of a posting", offset: start)
            }
            postings.append(account, debit: debit)
        }
        return postings
    }
}

extension FeeSchedule: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(basisPoints, fixedMinorUnits, disputeMinorUnits)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let basisPoints: Int64 = try reader.field()
        let fixed: Int64 = try reader.field()
        let dispute: Int64 = try reader.field()
        let amounts = 0...Money.chargeMaximum
        guard (0...10_000).contains(basisPoints), amounts.contains(fixed), amounts.contains(dispute)
        else { throw .invalid(what: "fees", offset: start) }
        self.init(basisPoints: basisPoints, fixedMinorUnits: fixed, disputeMinorUnits: dispute)
    }
}
