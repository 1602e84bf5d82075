import Primitives

/// What became of the customers' requests. Times count from the first customer.
public struct TrafficLog: Sendable {
    public struct Request: Sendable {
        public let begun: Duration
        /// Whether its customer has come for it: it is no poll, replay or later step.
        public let isPayment: Bool
        /// Nil until a definite answer came, of whichever try.
        public internal(set) var latency: Duration?
        /// Whether a payment was answered without its right outcome.
        public internal(set) var isFailed = false
        /// Tries that ended with 409, 429, 503 or a broken connection.
        public internal(set) var errorCount = 0

        var isPrompt: Bool { latency.map { $0 <= TrafficLog.promptly } ?? false }
        var isServed: Bool { isPayment && isPrompt && !isFailed }
    }

    /// In the order of their beginnings.
    public private(set) var requests: [Request] = []
    /// How many customers have come; each pays once.
    public var paymentCount = 0

    /// As long as a customer waits without noticing.
    public static let promptly = Duration.seconds(1)

    public init() {}

    public var count: Int { requests.count }

    /// Notes a request; returns its number.
    public mutating func begin(at time: Duration, isPayment: Bool = true) -> Int {
        requests.append(Request(begun: time, isPayment: isPayment, latency: nil))
        return requests.count - 1
    }

    public mutating func end(_ number: Int, at time: Duration, isFailed: Bool = false) {
        requests[number].latency = time - requests[number].begun
        requests[number].isFailed = isFailed
    }

    public mutating func noteError(of number: Int) { requests[number].errorCount += 1 }

    /// A figure of the last seconds, without the very last: its requests may still be prompt.
    public func recent(_ probe: ChaosProbe, at now: Duration) -> Double? {
        let range = max(.zero, now - .seconds(4))..<max(.zero, now - Self.promptly)
        return figure(probe, in: [range], at: now)
    }

    func hasRequests(from begin: Duration, until end: Duration) -> Bool {
        place(of: begin) < place(of: end)
    }

    /// The requests that were begun within one of the ranges.
    private func requests(in ranges: [Range<Duration>]) -> [Request] {
        let begin = ranges.map(\.lowerBound).min() ?? .zero
        let end = ranges.map(\.upperBound).max() ?? .zero
        return requests[place(of: begin)..<place(of: end)]
            .filter { request in ranges.contains { $0.contains(request.begun) } }
    }

    /// The first request that was not begun before this time.
    private func place(of time: Duration) -> Int {
        var (low, high) = (0, requests.count)
        while low < high {
            let middle = (low + high) / 2
            if requests[middle].begun < time { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// A figure over some time; nil where no request was made.
    ///
    /// - Parameter now: a request without an answer counts as having taken until then.
    public func figure(
        _ probe: ChaosProbe, in ranges: [Range<Duration>], at now: Duration
    ) -> Double? {
        let made = requests(in: ranges).filter { $0.isPayment || probe != .served }
        guard !made.isEmpty else { return nil }
        func share(_ isGood: (Request) -> Bool) -> Double {
            Double(made.count(where: isGood)) * 100 / Double(made.count)
        }
        func percentile(_ percent: Int) -> Double {
            let latencies = made.map { $0.latency ?? now - $0.begun }.sorted()
            let place = min(latencies.count - 1, latencies.count * percent / 100)
            return Double(latencies[place].wholeMilliseconds)
        }
        switch probe {
        case .answered: return share { $0.latency != nil }
        case .prompt: return share(\.isPrompt)
        case .served: return share(\.isServed)
        case .median: return percentile(50)
        case .p99: return percentile(99)
        }
    }

    /// How long after a moment requests were still slow, or payments failed: the end of the last
    /// bad quarter of a second before `end`; zero if there was none.
    public func recovery(since begin: Duration, until end: Duration) -> Duration {
        let slice = Duration.milliseconds(250)
        let places = place(of: begin)..<max(place(of: begin), place(of: end))
        let times = [lastSlow(in: places), lastFailed(in: places)].compactMap { $0?.begun }
        guard let last = times.max() else { return .zero }
        return slice * Int((last - begin) / slice + 1)
    }

    /// The last failed payment that is not alone: another of the four before it has failed.
    /// Quick declines and the polls beside them must not pass for a recovery.
    private func lastFailed(in places: Range<Int>) -> Request? {
        let payments = requests[places].filter(\.isPayment)
        return payments.indices.last { place in
            payments[place].isFailed && payments[..<place].suffix(4).contains(where: \.isFailed)
        }.map { payments[$0] }
    }

    /// The last slow request that is not alone: of those that were begun within half a second of
    /// it, less than four in five were prompt.
    private func lastSlow(in places: Range<Int>) -> Request? {
        func isSlow(_ place: Int) -> Bool { !requests[place].isPrompt }
        var window = places.upperBound..<places.upperBound
        var slowCount = 0
        for place in places.reversed() {
            let moment = requests[place].begun
            while window.lowerBound > places.lowerBound,
                requests[window.lowerBound - 1].begun >= moment - .milliseconds(500)
            {
                window = (window.lowerBound - 1)..<window.upperBound
                if isSlow(window.lowerBound) { slowCount += 1 }
            }
            while requests[window.upperBound - 1].begun > moment + .milliseconds(500) {
                window = window.lowerBound..<(window.upperBound - 1)
                if isSlow(window.upperBound) { slowCount -= 1 }
            }
            if isSlow(place), slowCount * 5 > window.count { return requests[place] }
        }
        return nil
    }
}
