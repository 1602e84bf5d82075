public import Primitives
import Synchronization

/// The traces that are kept besides those with an error.
public struct Sampling: Hashable, Sendable {
    public struct Rule: Hashable, Sendable {
        /// Nil matches all.
        public let route: String?
        public let merchant: String?
        public let percent: Int

        public init(route: String?, merchant: String?, percent: Int) {
            self.route = route
            self.merchant = merchant
            self.percent = percent
        }
    }

    /// The first that matches counts, and `percent` without one.
    public var rules: [Rule] = []
    public var percent = 1
    public var slowerThan = Duration.seconds(1)

    public init() {}
}

/// A timeline that was kept.
public struct KeptTrace: Sendable {
    /// Of the first span; the others have the following ids.
    public let context: TraceContext
    /// The caller's span.
    public let parent: UInt64?
    public let payment: String?
    public let spans: [Span]
    /// Turns the times of spans into nanoseconds since 1970.
    public let clockOffset: Int64
}

/// Decides at a request's end whether its trace is kept. From any thread.
public final class Tracer: Sendable {
    private let sampling: Sampling
    private let kept = Mutex(Ring<KeptTrace>(countMax: Tracer.countMax))
    private let random: Mutex<SeededRandom>

    /// About 8 MB, and seconds of a busy node that keeps every trace.
    public static let countMax = 8192

    public init(_ sampling: Sampling, seed: UInt64) {
        self.sampling = sampling
        random = Mutex(SeededRandom(seed: seed))
    }

    /// A new span in the caller's trace, or else in that of `id`. The share goes by the trace, so a
    /// payment's requests are kept together.
    public func context(
        of id: String, below caller: TraceContext? = nil, route: String? = nil,
        merchant: String? = nil
    ) -> TraceContext {
        var context = caller ?? TraceContext(of: id)
        context.span = random.withLock { $0.next() } >> 1 + 1
        let rule = sampling.rules.first {
            $0.route ?? route == route && $0.merchant ?? merchant == merchant
        }
        context.isSampled =
            context.isSampled || context.low % 100 < rule?.percent ?? sampling.percent
        return context
    }

    /// Keeps an ended timeline that is sampled, slow or failed, and says whether it did.
    @discardableResult
    public func take(
        _ timeline: Timeline, as context: TraceContext, parent: UInt64? = nil, at now: Timestamp
    ) -> Bool {
        let first = timeline.spans[0]
        guard
            context.isSampled || .nanoseconds(first.end - first.start) >= sampling.slowerThan
                || timeline.spans.contains(where: \.isError)
        else { return false }
        let trace = KeptTrace(
            context: context, parent: parent, payment: timeline.payment, spans: timeline.spans,
            clockOffset: now.milliseconds &* 1_000_000 &- first.end)
        kept.withLock { $0.append(trace) }
        return true
    }

    public func traces(from number: Int, count: Int) -> Ring<KeptTrace>.Page {
        kept.withLock { $0.page(from: number, count: count) }
    }
}
