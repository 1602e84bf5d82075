public import Primitives

// Limits for the whole cluster, without a message on the way of a request. Nodes publish their
// demand for each limit, and fill a token bucket of their own at
//
//     max(limit - the others' demand, limit × own demand / all demand)
//
// Under overload these rates add up to the limit, and every node refuses the same share.

/// The requests that one node gets for its busiest limits.
public struct Demand: Hashable, Sendable {
    struct Rate: Hashable, Sendable {
        let key: String
        /// Requests in a thousand seconds.
        let scaled: UInt64
    }

    public let member: MemberID
    /// Rises with each round, also over restarts.
    public let round: Int64
    let rates: [Rate]

    /// Some kilobytes a round.
    static let rateCountMax = 256
}

/// One node's part of the limits for the whole cluster. A value.
public struct SharedBuckets: Sendable {
    private struct Bucket {
        var limit: Double
        var tokens: Double
        var filledAt: MonotonicInstant
        var usedAt: MonotonicInstant
        /// Requests since the last round, refused ones too.
        var count = 0.0
        /// Requests a second, smoothed.
        var demand = 0.0
    }

    private var buckets: [String: Bucket] = [:]
    private var heard: [MemberID: (demand: Demand, at: MonotonicInstant)] = [:]
    /// The sums of `heard`, scaled as there.
    private var othersDemand: [String: UInt64] = [:]
    private var roundAt = MonotonicInstant(nanoseconds: 0)
    private var round: Int64 = 0

    public static let roundTime = Duration.milliseconds(250)
    /// The share of a silent node returns to the others after this.
    private static let demandLifetime = Duration.seconds(2)
    /// Each round visits all. A busy address soon finds a place that an idle one has left.
    private static let strangerCountMax = 8192
    /// Four times the largest cluster.
    private static let memberCountMax = 1024

    public init() {}

    /// Whether rounds have nothing to do.
    public var isIdle: Bool { buckets.isEmpty && heard.isEmpty }

    /// Counts a request, and returns whether it is within its limit of requests a second.
    public mutating func take(
        _ key: String, limit: Int, isStranger: Bool, at now: MonotonicInstant
    ) -> Bool {
        if isIdle { roundAt = now }
        let (limit, known) = (Double(limit), buckets[key])
        if known == nil, isStranger, buckets.count >= Self.strangerCountMax { return true }
        var bucket = known ?? Bucket(limit: limit, tokens: limit, filledAt: now, usedAt: now)
        (bucket.limit, bucket.usedAt) = (limit, now)
        fill(&bucket, of: key, at: now)
        bucket.count += 1
        let isWithin = bucket.tokens >= 1
        if isWithin { bucket.tokens -= 1 }
        buckets[key] = bucket
        return isWithin
    }

    private func fill(_ bucket: inout Bucket, of key: String, at now: MonotonicInstant) {
        let (limit, own) = (bucket.limit, bucket.demand)
        let others = Double(othersDemand[key] ?? 0) / 1000
        let rate = others == 0 ? limit : max(limit - others, limit * own / (own + others))
        // It holds the tokens of a second, and has room for fractions beside a whole one.
        bucket.tokens = min(rate + 1, bucket.tokens + rate * Self.seconds(now - bucket.filledAt))
        bucket.filledAt = now
    }

    /// Ends a round when it is due, and returns the demand that peers have to know, if any.
    public mutating func endRound(
        of member: MemberID, nodeCount: Int, at now: MonotonicInstant, time: Timestamp
    ) -> Demand? {
        guard now - roundAt >= Self.roundTime else { return nil }
        let seconds = Self.seconds(now - roundAt)
        (roundAt, round) = (now, max(round + 1, time.milliseconds))
        for (peer, last) in heard where now - last.at > Self.demandLifetime { forget(peer) }
        for (key, var bucket) in buckets {
            // At the rate of this round: after a pause the next request would find a lower one.
            fill(&bucket, of: key, at: now)
            bucket.demand += (bucket.count / seconds - bucket.demand) / 3
            bucket.count = 0
            buckets[key] = now - bucket.usedAt > Self.demandLifetime ? nil : bucket
        }
        // The demand that all nodes leave out is below 2 % of a limit.
        let rates = buckets.map { (use: $1.demand / $1.limit, key: $0, demand: $1.demand) }
            .filter { $0.use * Double(nodeCount) >= 0.02 }
            .sorted { ($0.use, $0.key) > ($1.use, $1.key) }.prefix(Demand.rateCountMax)
            .map { Demand.Rate(key: $0.key, scaled: UInt64($0.demand * 1000)) }
        return rates.isEmpty ? nil : Demand(member: member, round: round, rates: rates)
    }

    /// Takes another node's demand, and returns whether it is news.
    public mutating func hear(_ demand: Demand, at now: MonotonicInstant) -> Bool {
        let last = heard[demand.member]?.demand.round
        guard last.map({ $0 < demand.round }) ?? (heard.count < Self.memberCountMax) else {
            return false
        }
        if isIdle { roundAt = now }
        forget(demand.member)
        heard[demand.member] = (demand, now)
        for rate in demand.rates { othersDemand[rate.key, default: 0] += rate.scaled }
        return true
    }

    private mutating func forget(_ member: MemberID) {
        for rate in heard.removeValue(forKey: member)?.demand.rates ?? [] {
            let rest = othersDemand[rate.key, default: 0] - rate.scaled
            othersDemand[rate.key] = rest == 0 ? nil : rest
        }
    }

    private static func seconds(_ time: Duration) -> Double {
        Double(max(0, time.wholeNanoseconds)) / 1e9
    }
}

extension Demand: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(member, round, rates) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        member = try reader.field()
        round = try reader.field()
        rates = try reader.field()
        guard rates.count <= Self.rateCountMax,
            rates.allSatisfy({ $0.scaled < 1 << 40 && $0.key.utf8.count <= 64 })
        else { throw .invalid(what: "demand", offset: reader.offset) }
    }
}

extension Demand.Rate: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(key, scaled) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        key = try reader.field()
        scaled = try reader.field()
    }
}
