import Environment
import MerchantAPI
import Payments
import Primitives
import Records
import Requests

// Figures and logs: totals from the merchant's shard, the rest from the memory of all nodes.

/// One part of a merchant's activity at all nodes.
private struct Gathered<Line> {
    var lines: [(node: String, line: Line)] = []
    var nodeCount = 0
    var answerCount = 0

    func writeCounts(to writer: inout JSONWriter) {
        writer.member("nodes", Int64(nodeCount))
        writer.member("nodes_answered", Int64(answerCount))
    }
}

extension ConsoleService {
    private func gather<Line: BinaryField & Sendable>(
        _ part: MerchantActivity.Part, _: Line.Type, _ user: SignedIn, _ call: ConsoleCall
    ) async -> Gathered<Line> {
        let name = MerchantActivity.pageName(
            part, of: MerchantMode(merchant: user.merchant, isLive: call.isLive))
        let asks = await peers.nodes.map { node in
            (node, loop.spawn { await self.peers.page(name, of: node) })
        }
        var gathered = Gathered<Line>(nodeCount: asks.count)
        for (node, ask) in asks {
            var reader = ByteReader(await ask.value ?? [])
            guard let lines = try? [Line](from: &reader) else { continue }
            gathered.answerCount += 1
            gathered.lines += lines.map { (node, $0) }
        }
        return gathered
    }

    static func overview(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        // The hours of a bucket, and the number of buckets.
        let periods: [(String, (Int64, Int64))] = [
            ("day", (1, 24)), ("week", (24, 7)), ("month", (24, 30)),
        ]
        let (step, count) = try call.parameters.choice("period", of: periods) ?? periods[0].1
        try call.parameters.finish()
        let now = service.now
        let first = (HourTotals.hour(of: now) / step - count + 1) * step
        let hours = try await service.ask(
            .totals(fromHour: first), of: user.merchant, isLive: call.isLive, call)
        let byBucket = Dictionary(grouping: hours) { $0.hour / step * step }
        let traffic = await service.gather(.minutes, TrafficMinute.self, user, call)
        let last = now.seconds / 60
        let start = last - Int64(MerchantActivity.minuteCount) + 1
        var minutes = (start...last).map(TrafficMinute.init)
        for (_, one) in traffic.lines where (start...last).contains(one.minute) {
            minutes[Int(one.minute - start)].add(one)
        }
        return .console { writer in
            writer.member("step", step * 3600)
            writer.objects("buckets", (0..<count).map { first + $0 * step }) { writer, hour in
                writer.member("at", hour * 3600)
                writer.sum(of: byBucket[hour] ?? [])
            }
            writer.object("traffic") { writer in
                writer.member("step", 60)
                writer.objects("buckets", minutes) { $0.traffic($1) }
                traffic.writeCounts(to: &writer)
            }
        }
    }

    static func requests(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let isFailed = try call.parameters.boolean("failed") ?? false
        try call.parameters.finish()
        let found = await service.gather(
            isFailed ? .failures : .requests, LoggedRequest.self, user, call)
        let newest = found.lines.sorted { $0.line.at > $1.line.at }
        return .console(list: newest.prefix(MerchantActivity.lineCountMax), more: found.writeCounts)
        {
            writer, found in
            let (request, words) = (found.line, found.line.template.split(separator: " "))
            writer.member("id", request.id)
            writer.member("at", request.at.seconds)
            writer.member("method", words.first.map(String.init))
            writer.member("route", words.last.map(String.init))
            writer.member("object", request.object)
            writer.member("status", Int64(request.status))
            writer.member("error_code", request.errorCode)
            writer.milliseconds("duration_ms", request.microseconds)
            writer.member("node", found.node)
            writer.member("key", request.key)
        }
    }

    /// The events of one payment within a range of `created`, the newest first.
    static func paymentEvents(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let (from, through) = try call.parameters.creationRange()
        try call.parameters.finish()
        let query = ShardQuery.events(
            of: try PaymentID.named(call.id), from: from ?? 0, through: through ?? .max)
        let (events, hasMore) = try await service.ask(
            query, of: user.merchant, isLive: call.isLive, call)
        return .console(
            Answer(for: .member(user.member.role)) { writer in
                writer.objects("data", events.filter { $0.isTold(in: .newest) }) { $0.event($1) }
                writer.member("has_more", hasMore)
            })
    }

    /// The faults that a request of test mode can order.
    static func faults(
        _: isolated ConsoleService, _: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        return .console(list: OrderedFault.allCases) { writer, fault in
            writer.member("name", fault.rawValue)
            writer.member("summary", fault.summary)
        }
    }

    static func deliveries(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let text = try call.parameters.required("endpoint")
        try call.parameters.finish()
        guard let id = EndpointID(text),
            let (progress, end, waiting) = try await service.ask(
                .delivery(id), of: user.merchant, isLive: call.isLive, call)
        else { throw .noSuch("webhook endpoint", text, param: "endpoint", status: 404) }
        let found = await service.gather(.deliveries, DeliveryAttempt.self, user, call)
        let attempts = found.lines.map(\.line).filter { $0.endpoint == id }.sorted { $0.at > $1.at }
        return .console { writer in
            writer.objects("data", attempts.prefix(MerchantActivity.lineCountMax)) {
                $0.member("event", $1.event)
                $0.member("type", $1.type)
                $0.member("at", $1.at.seconds)
                $0.member("status", $1.status)
                $0.member("error", $1.failure)
                $0.member("duration_ms", $1.milliseconds)
                $0.member("try", Int64($1.number))
            }
            writer.objects("waiting", zip(waiting, progress.waiting)) { writer, one in
                writer.member("event", one.0)
                writer.member("tries", Int64(one.1.attemptCount))
                writer.member("next_try", one.1.due.seconds)
            }
            // Events that are not read yet count, wanted or not.
            let unread = Int64(clamping: end - min(end, progress.next))
            writer.member("backlog", Int64(progress.waiting.count) &+ unread)
            found.writeCounts(to: &writer)
        }
    }
}

extension JSONWriter {
    fileprivate mutating func sum(of hours: [HourTotals]) {
        member("approved", hours.reduce(0) { $0 &+ $1.approvedCount })
        member("declined", hours.reduce(0) { $0 &+ $1.declinedCount })
        let volumes = Dictionary(
            hours.flatMap(\.volumes).map { ($0.currency.code, $0.minorUnits) }, uniquingKeysWith: &+
        )
        object("volume") { writer in
            for (code, amount) in volumes.sorted(by: <) { writer.member(code, amount) }
        }
    }

    fileprivate mutating func traffic(_ minute: TrafficMinute) {
        member("at", minute.minute * 60)
        member("requests", minute.requestCount)
        member("refused", minute.refusedCount)
        member("errors", minute.errorCount)
        milliseconds("p50_ms", minute.microseconds(atPercentile: 50))
        milliseconds("p99_ms", minute.microseconds(atPercentile: 99))
    }

    /// A number with one decimal.
    fileprivate mutating func milliseconds(_ name: String, _ microseconds: Int64?) {
        guard let tenths = microseconds.map({ max(0, $0) / 100 }) else { return null(name) }
        member(name, written: Array("\(tenths / 10).\(tenths % 10)".utf8), indentation: 0)
    }
}
