public import Payments
public import Primitives

// An endpoint's delivery position.
//
//   feed ──▶ wanted by the endpoint ──▶ waiting ──▶ sent ─┬─ 2xx ─────────────────▶ done
//                                          ▲              └─ anything else ─┐
//                                          └── backoff, up to three days ◀──┘
//
// Only `waiting` and the two numbers are committed, in batches: what was sent since the last one is
// sent again by another leader.

/// The deliveries of one endpoint.
public struct DeliveryProgress: Hashable, Sendable {
    public struct Waiting: Hashable, Sendable {
        /// The event.
        public let number: UInt64
        /// The event before it that this endpoint was sent; 0 for the first.
        public let previous: UInt64
        public package(set) var attemptCount = 0
        public package(set) var due: Timestamp
        /// When it was tried first.
        public package(set) var begun: Timestamp
    }

    public let endpoint: EndpointID
    /// The next event to look at.
    public private(set) var next: UInt64
    /// The last event that was wanted.
    private var last: UInt64 = 0
    /// By rising number.
    public private(set) var waiting: [Waiting] = []
    /// Since when nothing got through; nil after a success.
    public private(set) var failingSince: Timestamp?

    /// Events that wait at a time: the feed keeps the others.
    public static let waitingCountMax = 256
    /// How long an event is retried, in milliseconds.
    public static let patience: Int64 = 3 * 86_400_000
    /// How long an endpoint may fail before it is disabled, in milliseconds.
    public static let failurePatience: Int64 = 5 * 86_400_000

    /// An endpoint begins with the events after its creation.
    public init(endpoint: EndpointID, next: UInt64) {
        self.endpoint = endpoint
        self.next = next
    }

    public var hasRoom: Bool { waiting.count < Self.waitingCountMax }
    /// Resent events go beyond `waitingCountMax`. With this many the row has some 100 KiB.
    public var hasRoomToResend: Bool { waiting.count < 16 * Self.waitingCountMax }

    /// Takes the next event of the feed.
    public mutating func take(isWanted: Bool, at now: Timestamp) {
        defer { next += 1 }
        guard isWanted else { return }
        waiting.append(Waiting(number: next, previous: last, due: now, begun: now))
        last = next
    }

    /// Skips events that the feed does not have any more, or that came while the endpoint was
    /// disabled. The next event names the last of them, so that the gap can be seen.
    public mutating func skip(to number: UInt64) {
        guard number > next else { return }
        next = number
        last = number - 1
    }

    /// Sends an event once more, whatever became of it.
    public mutating func resend(_ number: UInt64, at now: Timestamp) {
        if let place = waiting.firstIndex(where: { $0.number == number }) {
            waiting[place].due = now
            return
        }
        guard number < next else { return }
        let place = waiting.firstIndex { $0.number > number } ?? waiting.endIndex
        let before = waiting[..<place].last?.number ?? 0
        waiting.insert(Waiting(number: number, previous: before, due: now, begun: now), at: place)
    }

    public mutating func succeeded(_ number: UInt64) {
        waiting.removeAll { $0.number == number }
        failingSince = nil
    }

    /// The event is due later, or given up after three days.
    ///
    /// - Parameter chance: up to a quarter is added to the pause, so that retries spread.
    public mutating func failed(_ number: UInt64, at now: Timestamp, chance: UInt64) {
        failingSince = failingSince ?? now
        guard let place = waiting.firstIndex(where: { $0.number == number }) else { return }
        let age = now.milliseconds - waiting[place].begun.milliseconds
        guard age < Self.patience else {
            waiting.remove(at: place)
            return
        }
        let pause = Self.pause(after: waiting[place].attemptCount)
        waiting[place].attemptCount += 1
        waiting[place].due = now.advanced(
            byMilliseconds: pause + Int64(chance % UInt64(pause / 4 + 1)))
    }

    /// Events that are due later than any pause from now were given their times by a clock that has
    /// been set back since: they are due now. False if there is none.
    public mutating func correctTimes(at now: Timestamp) -> Bool {
        var isChanged = false
        for (place, one) in waiting.enumerated() {
            let pause = one.attemptCount == 0 ? 0 : Self.pause(after: one.attemptCount - 1)
            guard one.due > now.advanced(byMilliseconds: pause + pause / 4) else { continue }
            waiting[place].due = now
            waiting[place].begun = min(one.begun, now)
            isChanged = true
        }
        return isChanged
    }

    /// Ten seconds at first, and up to eight hours.
    static func pause(after attemptCount: Int) -> Int64 {
        let pauses: [Int64] = [10, 60, 300, 1800, 7200, 14_400, 28_800]
        return pauses[min(attemptCount, pauses.count - 1)] * 1000
    }

    public func isGivenUp(at now: Timestamp) -> Bool {
        failingSince.map { now.milliseconds - $0.milliseconds > Self.failurePatience } ?? false
    }
}

extension DeliveryProgress.Waiting: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, previous, UInt64(attemptCount), due)
        writer.fields(begun)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.field()
        previous = try reader.field()
        attemptCount = try reader.field()
        due = try reader.field()
        begun = try reader.field()
    }
}

extension DeliveryProgress: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(endpoint, next, last, waiting)
        writer.fields(failingSince)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        endpoint = try reader.field()
        next = try reader.field()
        last = try reader.field()
        waiting = try reader.field()
        failingSince = try reader.field()
    }
}
