import Environment
package import Payments
import Primitives
import Synchronization

/// The recent requests and webhook deliveries of merchants at this node. They are in memory alone:
/// a row for each would cost as much as the payment. The console joins those of all nodes.
public final class MerchantActivity: Sendable {
    /// One kind of activity, as a node asks its peers for it.
    package enum Part: String, Sendable {
        case minutes, requests, failures, deliveries
    }

    private struct Recent: Sendable {
        var minutes: [TrafficMinute] = []
        var requests = Ring<LoggedRequest>()
        /// Apart, so that many good requests do not evict a rare error.
        var failures = Ring<LoggedRequest>()
        var deliveries = Ring<DeliveryAttempt>()
        var lastUse: UInt64 = 0

        mutating func use(_ count: UInt64, _ body: (inout Recent) -> Void) {
            lastUse = count
            body(&self)
        }
    }

    private let state = Mutex<(recent: [MerchantMode: Recent], useCount: UInt64)>(([:], 0))

    /// Up to 80 KiB each. A further one evicts the tenth that has been quiet longest.
    private static let merchantCountMax = 1000
    package static let minuteCount = 60
    /// Of each list.
    package static let lineCountMax = 100

    public init() {}

    package func add(_ request: LoggedRequest, of owner: MerchantMode) {
        change(owner) { recent in
            recent.requests.append(request)
            if request.status >= 400 { recent.failures.append(request) }
            let minute = request.at.seconds / 60
            if recent.minutes.last?.minute != minute {
                recent.minutes = recent.minutes.suffix(Self.minuteCount - 1)
                recent.minutes.append(TrafficMinute(minute))
            }
            recent.minutes[recent.minutes.count - 1].add(request)
        }
    }

    package func add(_ attempt: DeliveryAttempt, of owner: MerchantMode) {
        change(owner) { $0.deliveries.append(attempt) }
    }

    private func change(_ owner: MerchantMode, _ body: @Sendable (inout Recent) -> Void) {
        state.withLock { state in
            if state.recent.count >= Self.merchantCountMax, state.recent[owner] == nil {
                let limit = state.recent.values.map(\.lastUse).sorted()[Self.merchantCountMax / 10]
                state.recent = state.recent.filter { $0.value.lastUse >= limit }
            }
            state.useCount += 1
            let count = state.useCount
            state.recent[owner, default: Recent()].use(count, body)
        }
    }

    /// The name of a part among the pages that peers pass on.
    package static func pageName(_ part: Part, of owner: MerchantMode) -> String {
        "activity/\(part.rawValue)/\(owner.merchant)/\(owner.isLive ? "live" : "test")"
    }

    /// An array of `TrafficMinute`, `LoggedRequest` or `DeliveryAttempt`; nil for another name.
    package func page(_ name: String) -> [UInt8]? {
        let words = name.split(separator: "/").map(String.init)
        guard words.count == 4, let part = Part(rawValue: words[1]),
            let merchant = MerchantID(words[2])
        else { return nil }
        let owner = MerchantMode(merchant: merchant, isLive: words[3] == "live")
        let recent = state.withLock { $0.recent[owner] } ?? Recent()
        var writer = ByteWriter()
        switch part {
        case .minutes: writer.fields(recent.minutes)
        case .requests: writer.fields(recent.requests.elements)
        case .failures: writer.fields(recent.failures.elements)
        case .deliveries: writer.fields(recent.deliveries.elements)
        }
        return writer.bytes
    }
}

/// The last elements, in no order.
private struct Ring<Element: Sendable>: Sendable {
    private(set) var elements: [Element] = []
    private var next = 0

    mutating func append(_ element: Element) {
        if next == elements.count { elements.append(element) } else { elements[next] = element }
        next = (next + 1) % MerchantActivity.lineCountMax
    }
}
