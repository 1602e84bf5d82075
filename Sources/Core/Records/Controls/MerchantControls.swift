public import Payments
public import Primitives

/// A control in force.
public struct Control: Hashable, Sendable {
    public let terms: ControlTerms
    /// For operators only.
    public let reason: String
    /// By real time. A change of its terms or reason keeps it.
    public let since: Timestamp
    /// Of its last change.
    public let maker: Maker?
}

/// The payouts that a hold came too late for: the bank may have their orders.
public struct BegunOrders: Hashable, Sendable {
    /// Live ones first, and the largest first.
    public private(set) var named: [PayoutID] = []
    /// Those beyond `namedCountMax`.
    public private(set) var furtherCount = 0

    /// They are part of the account's row, which every payment reads.
    public static let namedCountMax = 100

    public init(_ payouts: [Payout] = []) {
        func rank(_ payout: Payout) -> (Int, Int64, IdentifierStem) {
            (payout.terms.owner.isLive ? 1 : 0, payout.terms.amount.minorUnits, payout.id.stem)
        }
        named = payouts.sorted { rank($0) > rank($1) }.prefix(Self.namedCountMax).map { $0.id }
        furtherCount = payouts.count - named.count
    }
}

/// The operators' controls over one merchant. They apply to both modes, each with its own money.
/// Needs `ClusterFeature.merchantControls`.
public struct MerchantControls: Hashable, Sendable {
    /// In the order of `ControlKind`.
    public private(set) var all: [Control] = []
    /// Of the present hold.
    public internal(set) var begun = BegunOrders()
    /// The end of the last hold, by real time.
    public private(set) var released: Timestamp?
    /// The end of the last pause or daily volume, by real time.
    private var resumed: Timestamp?

    public init() {}

    public subscript(kind: ControlKind) -> Control? { all.first { $0.terms.kind == kind } }

    public var holdsPayouts: Bool { self[.hold] != nil }
    /// Whether refunds may not exceed the balance.
    public var limitsRefunds: Bool { self[.hold]?.terms == .hold(limitsRefunds: true) }
    public var pausesPayments: Bool { self[.pause] != nil }

    public var dailyVolume: Money? {
        if case .dailyVolume(let amount)? = self[.dailyVolume]?.terms { amount } else { nil }
    }

    /// Whether a pause or a daily volume is in force.
    public var limitsPayments: Bool { pausesPayments || dailyVolume != nil }

    /// Whether a control may have filled the queue, so that a sale has aged on its device.
    public func mayHaveDelayed(saleAt time: Timestamp) -> Bool {
        limitsPayments || resumed.map { time <= $0 } == true
    }

    public var reserveTerms: ReserveTerms {
        var found = ReserveTerms()
        for control in all {
            switch control.terms {
            case .delay(let dayCount): found.delayDayCount = dayCount
            case .rollingReserve(let rolling): found.rolling = rolling
            case .fixedReserve(let amounts): found.fixed = amounts
            case .hold, .pause, .dailyVolume: break
            }
        }
        return found
    }

    /// Terms beyond their bounds change nothing, as no replica could read them.
    public func applying(_ change: ControlChange, at now: Timestamp, by maker: Maker? = nil)
        -> MerchantControls
    {
        var next = self
        switch change {
        case .set(let terms, let reason):
            guard terms.isWithinBounds else { return self }
            let since = self[terms.kind]?.since ?? now
            let new = Control(terms: terms, reason: reason, since: since, maker: maker)
            next.all = ControlKind.allCases.compactMap { $0 == terms.kind ? new : self[$0] }
        case .lift(let kind):
            next.all.removeAll { $0.terms.kind == kind }
            if kind == .hold, holdsPayouts { (next.begun, next.released) = (BegunOrders(), now) }
            if limitsPayments, !next.limitsPayments { next.resumed = now }
        }
        return next
    }
}

extension Control: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(terms, reason, since, maker) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        terms = try reader.field()
        reason = try reader.field()
        since = try reader.field()
        maker = try reader.field()
    }
}

extension BegunOrders: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(named, furtherCount) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        named = try reader.field()
        furtherCount = try reader.field()
    }
}

extension MerchantControls: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(all, begun, released, resumed) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        all = try reader.field()
        begun = try reader.field()
        released = try reader.field()
        resumed = try reader.field()
    }
}
