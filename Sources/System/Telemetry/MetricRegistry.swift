import Primitives
import Synchronization

/// Label values of one series, in the order of the metric's label names.
public typealias LabelValues = [String]

/// The metrics of a process, as Prometheus reads them (text exposition format 0.0.4).
///
/// Every metric is declared once, with its labels; a series appears with its first value. How many
/// series a metric may have is bounded, so that no input can grow the registry.
public final class MetricRegistry: Sendable {
    /// A counter: only rises.
    public struct Counter: Sendable {
        fileprivate let metric: Metric

        public func add(_ amount: Int64 = 1, _ labels: String...) {
            metric.change(labels) { $0.value += amount }
        }
    }

    /// A gauge: is set.
    public struct Gauge: Sendable {
        fileprivate let metric: Metric

        public func set(_ value: Int64, _ labels: String...) {
            metric.change(labels) { $0.value = value }
        }
    }

    /// A histogram of durations with fixed buckets.
    public struct Histogram: Sendable {
        fileprivate let metric: Metric

        /// Adds one observation, in microseconds.
        public func observe(microseconds: Int64, _ labels: String...) {
            let bounds = MetricRegistry.bucketsMicroseconds
            let bucket = bounds.firstIndex { microseconds <= $0 } ?? bounds.count
            metric.change(labels) {
                $0.counts[bucket] += 1
                $0.value += microseconds
            }
        }
    }

    /// The upper bounds of a histogram's buckets: 100 µs, where a local answer lies, to the ingress
    /// deadline.
    public static let bucketsMicroseconds: [Int64] = [
        100, 250, 500, 1000, 2500, 5000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000,
        1_000_000, 2_500_000, 5_000_000, 10_000_000, 25_000_000,
    ]

    /// The most series of one metric; further ones are counted as `other`.
    public static let seriesCountMax = 256

    private let metrics = Mutex<[String: Metric]>([:])

    public init() {}

    /// Declares a counter; `name` ends in `_total`.
    public func counter(_ name: String, _ help: String, labels: String...) -> Counter {
        Counter(metric: declare(name, Metric(help: help, kind: .counter, labels: labels)))
    }

    public func gauge(_ name: String, _ help: String, labels: String...) -> Gauge {
        Gauge(metric: declare(name, Metric(help: help, kind: .gauge, labels: labels)))
    }

    /// Declares a metric with the values of this moment, in a registry that serves one reading.
    public func report(_ name: String, _ help: String, by label: String, _ values: [String: Int]) {
        let metric = Metric(
            help: help, kind: name.hasSuffix("_total") ? .counter : .gauge,
            labels: label.isEmpty ? [] : [label])
        declare(name, metric).series.withLock { series in
            series = values.map { Series(labels: label.isEmpty ? [] : [$0], value: Int64($1)) }
        }
    }

    public func report(_ name: String, _ help: String, _ value: some BinaryInteger) {
        report(name, help, by: "", ["": Int(clamping: value)])
    }

    public func report(_ name: String, _ help: String, _ isTrue: Bool) {
        report(name, help, isTrue ? 1 : 0)
    }

    /// Declares a histogram; `name` ends in `_seconds`.
    public func histogram(_ name: String, _ help: String, labels: String...) -> Histogram {
        Histogram(metric: declare(name, Metric(help: help, kind: .histogram, labels: labels)))
    }

    /// The value of one series of a counter or a gauge; zero when it has none.
    public func value(_ name: String, _ labels: String...) -> Int64 {
        let series = metrics.withLock { $0[name] }?.series.withLock { $0 }
        return series?.first { $0.labels == labels }?.value ?? 0
    }

    private func declare(_ name: String, _ metric: Metric) -> Metric {
        metrics.withLock { metrics in
            precondition(metrics[name] == nil, "the metric \(name) is declared twice")
            metrics[name] = metric
        }
        return metric
    }

    // MARK: Exposition

    /// All metrics as text, sorted by name and labels.
    public func exposition() -> String {
        let snapshot = metrics.withLock { $0 }
        var text = ""
        for (name, metric) in snapshot.sorted(by: { $0.key < $1.key }) {
            text += "# HELP \(name) \(metric.help)\n# TYPE \(name) \(metric.kind.rawValue)\n"
            let all = metric.series.withLock { $0 }
            for series in all.sorted(by: { $0.labels.joined() < $1.labels.joined() }) {
                text +=
                    metric.kind == .histogram
                    ? Self.text(name, metric.labels, series)
                    : "\(name)\(Self.labelText(metric.labels, series.labels)) \(series.value)\n"
            }
        }
        return text
    }

    private static func text(_ name: String, _ labels: [String], _ series: Series) -> String {
        let values = series.labels
        var text = ""
        var cumulative: Int64 = 0
        for (index, count) in series.counts.enumerated() {
            cumulative += count
            let bound =
                index < bucketsMicroseconds.count ? seconds(bucketsMicroseconds[index]) : "+Inf"
            text +=
                "\(name)_bucket\(labelText(labels + ["le"], values + [bound])) \(cumulative)\n"
        }
        text += "\(name)_sum\(labelText(labels, values)) \(seconds(series.value))\n"
        text += "\(name)_count\(labelText(labels, values)) \(cumulative)\n"
        return text
    }

    /// Microseconds as seconds with six decimals, without floating point.
    private static func seconds(_ microseconds: Int64) -> String {
        let fraction = String(microseconds % 1_000_000 + 1_000_000).dropFirst()
        return "\(microseconds / 1_000_000).\(fraction)"
    }

    private static func labelText(_ labels: [String], _ values: LabelValues) -> String {
        guard !labels.isEmpty else { return "" }
        let pairs = zip(labels, values).map { "\($0)=\"\(escape($1))\"" }
        return "{\(pairs.joined(separator: ","))}"
    }

    private static func escape(_ value: String) -> String {
        var text = ""
        for character in value {
            switch character {
            case "\\": text += "\\\\"
            case "\"": text += "\\\""
            case "\n": text += "\\n"
            default: text.append(character)
            }
        }
        return text
    }
}

private struct Series {
    let labels: LabelValues
    /// Of a histogram, the sum in microseconds.
    var value: Int64 = 0
    /// By bucket; empty but for a histogram.
    var counts: [Int64] = []
}

private final class Metric: Sendable {
    enum Kind: String {
        case counter, gauge, histogram
    }

    let help: String
    let kind: Kind
    let labels: [String]
    /// There are few, and comparing them takes less time than hashing their labels.
    let series = Mutex<[Series]>([])

    init(help: String, kind: Kind, labels: [String]) {
        self.help = help
        self.kind = kind
        self.labels = labels
    }

    func change(_ labels: LabelValues, _ body: (inout Series) -> Void) {
        series.withLock { all in
            let place = all.firstIndex { $0.labels == labels } ?? add(labels, to: &all)
            body(&all[place])
        }
    }

    /// A new series is `other` once the bound is reached.
    private func add(_ wanted: LabelValues, to all: inout [Series]) -> Int {
        let labels =
            all.count < MetricRegistry.seriesCountMax ? wanted : wanted.map { _ in "other" }
        if let place = all.firstIndex(where: { $0.labels == labels }) { return place }
        let bucketCount = kind == .histogram ? MetricRegistry.bucketsMicroseconds.count + 1 : 0
        all.append(Series(labels: labels, counts: Array(repeating: 0, count: bucketCount)))
        return all.count - 1
    }
}
