public import Primitives

/// Finds the request of each response, on one link.
///
///                 register                match
///     (nothing) ───────────▶ in flight ──────────▶ answered ──memory over──▶ (nothing)
///                                │                    ▲  match: .duplicate
///                                │ expire             │
///                                ▼      match: .late  │
///                            timed out ───────────────┘
///                                └──memory over──▶ (nothing): a later answer is .unknown
///
/// The key is the response's type and the elements that it echoes, such as STAN and terminal. Each
/// token ends in exactly one of `match` → `.matched`, `expire`, or `withdraw`; an expired one may
/// return once as `.late`. Until `expire` has returned a token, its answer is in time, whatever the
/// clock reads, as the timeout had no effect yet.
public struct InFlightMatcher<Token: Sendable>: Sendable {
    /// The bounds of the matcher.
    public struct Limits: Hashable, Sendable {
        /// Requests without an answer. More are rejected, so that a slow host slows down the
        /// callers and does not fill the memory.
        public var inFlightCountMaximum: Int
        /// Requests in flight and timed out together: a timed-out one is never forgotten early, so
        /// that no late approval is missed; registering is rejected instead. As many answered
        /// requests are remembered as well, of which the oldest are forgotten first.
        public var rememberedCountMaximum: Int
        /// How long timed out and answered requests are remembered. A late answer after that is
        /// `.unknown`, which its receiver still sees.
        public var memory: Duration

        /// The defaults are about 400 requests a second of 10 s each, and 120 s of memory, as in
        /// jPOS.
        public init(
            inFlightCountMaximum: Int = 4096, rememberedCountMaximum: Int = 65_536,
            memory: Duration = .seconds(120)
        ) {
            precondition(0 < inFlightCountMaximum, "nothing may be in flight")
            precondition(inFlightCountMaximum <= rememberedCountMaximum, "less memory than flight")
            self.inFlightCountMaximum = inFlightCountMaximum
            self.rememberedCountMaximum = rememberedCountMaximum
            self.memory = memory
        }
    }

    /// The kind of an arriving message.
    public enum Match: Sendable {
        /// The answer to the request of this token.
        case matched(Token)
        /// The answer to a request that has timed out.
        case late(Token)
        /// An answer to a request that has its answer already.
        case duplicate
        /// No answer to anything that is remembered, or no answer at all.
        case unknown
    }

    /// Why a request was not registered. It must not be sent.
    public enum Refusal: Error, Hashable, Sendable {
        /// Nothing answers a message of this type.
        case notARequest(MessageType)
        /// The STAN is missing, or every other matching element.
        case noKey
        /// A request with the same key is in flight.
        case keyInFlight
        /// One of the limits is reached.
        case full
    }

    public let limits: Limits
    private let pairing: ResponsePairing
    private let fields: [FieldNumber]
    /// The sets of `fields` that requests have had, the larger ones first.
    private var selections: [ExchangeKey.Selection] = []
    /// The requests that are in flight or timed out.
    private var entries: [ExchangeKey: OpenExchange] = [:]
    /// By `OpenExchange.slot`. Apart from the entries, whose code is then not generic.
    private var tokens: [Token?] = []
    private var freeSlots: [Int] = []
    /// One live item for each entry, and stale ones whose sequence no entry has.
    private var deadlines = DeadlineHeap()
    private var answered: AnsweredKeys
    private var nextSequence: UInt64 = 0
    /// Requests without an answer yet.
    public private(set) var inFlightCount = 0
    /// Requests that timed out and whose answer may still come.
    public private(set) var timedOutCount = 0

    /// - Parameter fields: at most eight. Card data among them is left out, as keys are remembered.
    public init(
        limits: Limits = Limits(), pairing: ResponsePairing = .standard,
        matching fields: [FieldNumber] = [.systemTraceAuditNumber, .terminal]
    ) {
        precondition(fields.count <= ExchangeKey.Selection.bitWidth, "too many matching elements")
        self.fields = fields.filter { !$0.isSensitive }
        self.limits = limits
        self.pairing = pairing
        answered = AnsweredKeys(countMax: limits.rememberedCountMaximum)
    }

    /// When `expire` has something to do next, or earlier; nil when it never has.
    public var nextInstant: MonotonicInstant? { deadlines.first?.instant }

    /// Remembers a request, before it is sent. A key that timed out or was answered may be used
    /// again, as a repeated advice does: from then on an answer is the new token's.
    public mutating func register(
        _ request: Message, token: Token, deadline: MonotonicInstant
    ) throws(Refusal) {
        guard let responseType = pairing.response(to: request.type) else {
            throw .notARequest(request.type)
        }
        guard let key = ExchangeKey(responseType, request: request, fields) else { throw .noKey }
        if !selections.contains(key.selection) {
            selections.append(key.selection)
            selections.sort { $0.nonzeroBitCount > $1.nonzeroBitCount }
        }
        let previous = entries[key]
        if let previous, previous.timedOutUntil == nil { throw .keyInFlight }
        let timedOutAfter = timedOutCount - (previous == nil ? 0 : 1)
        guard inFlightCount < limits.inFlightCountMaximum,
            inFlightCount + timedOutAfter < limits.rememberedCountMaximum
        else { throw .full }
        timedOutCount = timedOutAfter
        inFlightCount += 1
        let slot = previous?.slot ?? freeSlots.popLast() ?? tokens.count
        if slot == tokens.count { tokens.append(token) } else { tokens[slot] = token }
        entries[key] = OpenExchange(sequence: nextSequence, slot: slot)
        schedule(key, nextSequence, at: deadline)
        nextSequence += 1
    }

    /// Finds the request that `response` answers.
    public mutating func match(_ response: Message, now: MonotonicInstant) -> Match {
        for selection in selections {
            guard let key = ExchangeKey(response.type, response, fields, selection) else {
                continue
            }
            guard let entry = entries.removeValue(forKey: key) else {
                if answered.contains(key, at: now) { return .duplicate }
                continue
            }
            let token = release(entry)
            if let until = entry.timedOutUntil, until <= now { return .unknown }
            answered.add(key, until: now + limits.memory)
            return entry.timedOutUntil == nil ? .matched(token) : .late(token)
        }
        return .unknown
    }

    /// The tokens of requests whose deadline is at or before `now`, by deadline; forgets requests
    /// whose memory has expired.
    public mutating func expire(now: MonotonicInstant) -> [Token] {
        var expired: [Token] = []
        while let item = deadlines.pop(through: now) {
            let key = item.mark.key
            guard let entry = entries[key], entry.sequence == item.mark.sequence else { continue }
            guard let until = entry.timedOutUntil else {
                expired.append(markTimedOut(key, entry, now))
                schedule(key, entry.sequence, at: now + limits.memory)
                continue
            }
            if until > now {
                schedule(key, entry.sequence, at: until)
            } else {
                entries[key] = nil
                _ = release(entry)
            }
        }
        return expired
    }

    /// The tokens of all requests in flight, in the order of their registration, as if their
    /// deadline had come: the link is lost, and whether they arrived is unknown. Their answers may
    /// still come, as `.late`, over the next connection.
    public mutating func expireAll(now: MonotonicInstant) -> [Token] {
        let open = entries.filter { $0.value.timedOutUntil == nil }
            .sorted { $0.value.sequence < $1.value.sequence }
        return open.map { markTimedOut($0.key, $0.value, now) }
    }

    /// Forgets a request that was registered and of which provably no byte was sent. Nil when it is
    /// not in flight.
    public mutating func withdraw(_ request: Message) -> Token? {
        guard let responseType = pairing.response(to: request.type),
            let key = ExchangeKey(responseType, request: request, fields), let entry = entries[key],
            entry.timedOutUntil == nil
        else { return nil }
        entries[key] = nil
        return release(entry)
    }

    /// Takes the token of an entry that was removed.
    private mutating func release(_ entry: OpenExchange) -> Token {
        if entry.timedOutUntil == nil { inFlightCount -= 1 } else { timedOutCount -= 1 }
        freeSlots.append(entry.slot)
        return tokens[entry.slot].take()!
    }

    /// Leaves the entry's item as it is: one that comes early is put back at the right instant.
    private mutating func markTimedOut(
        _ key: ExchangeKey, _ entry: OpenExchange, _ now: MonotonicInstant
    ) -> Token {
        entries[key]?.timedOutUntil = now + limits.memory
        inFlightCount -= 1
        timedOutCount += 1
        return tokens[entry.slot]!
    }

    /// Adds an item, and drops the stale ones when they are most of the heap, so that the heap
    /// stays in proportion to the entries.
    private mutating func schedule(
        _ key: ExchangeKey, _ sequence: UInt64, at instant: MonotonicInstant
    ) {
        let mark = DeadlineHeap.Mark(key: key, sequence: sequence)
        deadlines.push(DeadlineHeap.Item(instant: instant, mark: mark))
        guard deadlines.count > 2 * entries.count + 64 else { return }
        deadlines.keep { entries[$0.mark.key]?.sequence == $0.mark.sequence }
    }
}

/// A request that is in flight or has timed out.
private struct OpenExchange: Sendable {
    let sequence: UInt64
    /// The place of its token.
    let slot: Int
    /// The end of its memory; nil while it is in flight.
    var timedOutUntil: MonotonicInstant?
}
