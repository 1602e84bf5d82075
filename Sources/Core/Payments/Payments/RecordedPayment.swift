public import Primitives

// A payment as its shard stores it: the events that led to its present state, and not the state,
// which follows from them. So every earlier state can be shown again, as webhook events need.
//
//   form 1   the state alone: of payments that changed last before version 3 of the cluster
//   form 2   the state that the events begin with, unless they begin with the creation; the time of
//            the last event; the events
//
// Events older than 30 days are folded into the first state when the payment changes again.

/// A payment, and its earlier states.
public struct RecordedPayment: Hashable, Sendable {
    public private(set) var payment: Payment
    /// Nil where only the present state is known.
    private var history: History?

    private struct History: Hashable, Sendable {
        /// The state before the first event; nil when that is the creation.
        var base: Payment?
        var lastAt: Timestamp
        /// In their binary form, one behind the other.
        var events: [UInt8] = []
    }

    /// How long earlier states can be shown, in milliseconds: as long as the public API lists
    /// events.
    public static let historyMilliseconds: Int64 = 30 * 86_400_000

    /// From this size of its events on, a payment takes no more edits: every change writes its
    /// whole row. That is some 300 updates of the largest metadata, or 100,000 usual ones.
    public static let editedByteCountMax = 8 << 20
    /// Larger events are folded at once, as the store takes no row beyond 64 MiB. Only a log from
    /// before the bound on edits has so many.
    private static let eventByteCountMax = 48 << 20

    /// Whether the payment has room for another edit by its merchant.
    public func takesEdit(at stamp: Timestamp) -> Bool {
        guard let history else { return true }
        return history.events.count < Self.editedByteCountMax
            || stamp.milliseconds - history.lastAt.milliseconds > Self.historyMilliseconds
    }

    /// A payment whose earlier states are not kept.
    public init(_ payment: Payment) {
        self.payment = payment
    }

    /// A new payment, from its first event; nil for any other event.
    ///
    /// - Parameter bytes: as for `evolve`.
    public init?(
        first event: PaymentEvent, at stamp: Timestamp, keepsHistory: Bool,
        bytes: ArraySlice<UInt8>? = nil
    ) {
        guard let payment = Payment(first: event) else { return nil }
        self.payment = payment
        guard keepsHistory else { return }
        var events: [UInt8] = []
        events.reserveCapacity((bytes?.count ?? 160) + Self.answerByteCount)
        if let bytes { events += bytes } else { events.append(encoding: event) }
        history = History(lastAt: stamp, events: events)
    }

    /// Room for the issuer's answer, which follows nearly every creation.
    private static let answerByteCount = 48

    /// Applies one more event.
    ///
    /// - Parameter bytes: its binary form, where the caller has it. Of several events with one
    ///   stamp the first may bring the bytes of all, and the others none.
    public mutating func evolve(
        _ event: PaymentEvent, at stamp: Timestamp, keepsHistory: Bool,
        bytes: ArraySlice<UInt8>? = nil
    ) throws(Misfit) {
        let isOld =
            history.map {
                stamp.milliseconds - $0.lastAt.milliseconds > Self.historyMilliseconds
                    // The first event of an entry may have brought the bytes of the others.
                    || $0.events.count > Self.eventByteCountMax && bytes?.isEmpty != true
            } ?? keepsHistory
        if isOld { history = History(base: payment, lastAt: stamp) }
        try payment.evolve(event)
        guard history != nil else { return }
        history!.lastAt = max(history!.lastAt, stamp)
        if let bytes { history!.events += bytes } else { history!.events.append(encoding: event) }
    }

    /// The stamp of the last event; nil where only the state is known.
    public var changed: Timestamp? { history?.lastAt }

    /// The known events, the oldest first: all of them, unless older ones were folded.
    public var events: [PaymentEvent] {
        var reader = ByteReader(history?.events ?? [])
        var events: [PaymentEvent] = []
        while reader.remainingCount > 0, let event = try? reader.field(PaymentEvent.self) {
            events.append(event)
        }
        return events
    }

    /// The same states without personal data.
    public var erased: RecordedPayment {
        var copy = self
        copy.payment = payment.erased
        copy.history?.base = history?.base?.erased
        copy.history?.events = events.flatMap { $0.erased.encoded }
        return copy
    }

    /// The payment as it was at a version; nil when that is not known any more.
    public func state(at version: UInt64) -> Payment? {
        if version == payment.version { return payment }
        guard let history else { return nil }
        var reader = ByteReader(history.events)
        var state = history.base
        while state?.version != version, reader.remainingCount > 0 {
            guard let event = try? reader.field(PaymentEvent.self) else { return nil }
            if state == nil {
                state = Payment(first: event)
            } else {
                guard (try? state!.evolve(event)) != nil else { return nil }
            }
        }
        return state?.version == version ? state : nil
    }
}

extension RecordedPayment: BinaryCodable {
    private static let formWithEvents: UInt8 = 2

    public func encode(to writer: inout ByteWriter) {
        guard let history else { return writer.fields(payment) }
        writer.fields(Self.formWithEvents, history.base, history.lastAt, history.events)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        var ahead = reader
        let start = reader.offset
        guard try ahead.readByte() == Self.formWithEvents else {
            payment = try reader.field()
            return
        }
        reader = ahead
        let base: Payment? = try reader.field()
        let lastAt: Timestamp = try reader.field()
        let events: [UInt8] = try reader.field()
        var rest = ByteReader(events)
        var state = base
        while rest.remainingCount > 0 {
            let event: PaymentEvent = try rest.field()
            if state == nil {
                state = Payment(first: event)
            } else {
                do throws(Misfit) {
                    try state!.evolve(event)
                } catch {
                    throw .invalid(what: "event of a payment", offset: start)
                }
            }
        }
        guard let state else { throw .invalid(what: "payment without events", offset: start) }
        payment = state
        history = History(base: base, lastAt: lastAt, events: events)
    }
}
