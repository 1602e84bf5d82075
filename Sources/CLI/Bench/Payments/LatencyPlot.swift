import Glibc

/// The curves of a report as SVG: latency against offered rate, both on logarithmic axes.
struct LatencyPlot {
    /// Whole powers of ten, laid between two coordinates.
    private struct Axis {
        let powers: ClosedRange<Int>
        let start: Double
        let end: Double

        init(_ values: [Double], from start: Double, to end: Double) {
            let logarithms: [Double] = values.filter { $0 > 0 }.map { log10($0) }
            let lowest: Int = Int((logarithms.min() ?? 0).rounded(.down))
            powers = lowest...max(lowest + 1, Int((logarithms.max() ?? 0).rounded(.up)))
            self.start = start
            self.end = end
        }

        var ticks: [Double] {
            powers.dropLast().flatMap { power in [1, 2, 5].map { $0 * pow(10, Double(power)) } }
                + [pow(10, Double(powers.upperBound))]
        }

        func place(_ value: Double) -> Int {
            let decades: Double = value > 0 ? log10(value) - Double(powers.lowerBound) : 0
            return Int(start + (end - start) * decades / Double(powers.count - 1))
        }
    }

    private let curves: [BenchReport.Curve]
    private let rate: Axis
    private let latency: Axis

    /// Okabe and Ito's, which stay distinct for colour-blind readers.
    private static let colours: [String] = [
        "#0072b2", "#d55e00", "#009e73", "#000000", "#56b4e9", "#e69f00", "#cc79a7",
    ]
    private static let lines: [(percentile: String, dashes: String)] = [
        ("p99", "none"), ("p50", "4 4"),
    ]

    init(_ curves: [BenchReport.Curve]) {
        self.curves = curves
        let points: [BenchReport.Curve.Point] = curves.flatMap(\.points)
        rate = Axis(points.map(\.offeredPerSecond), from: 70, to: 660)
        latency = Axis(
            points.flatMap { point in Self.lines.compactMap { point.milliseconds[$0.percentile] } },
            from: 440, to: 40)
    }

    /// The names of curves are ours, and need no escaping.
    var svg: String {
        let parts: [String] = grid + curves.indices.flatMap(curve)
        return """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 880 500" role="img" \
            font-family="sans-serif" font-size="12">
            <title>Latency against rate, in an open loop</title>
            <rect width="880" height="500" fill="white"/>
            <text x="70" y="24" font-size="14">Latency in ms: p99 solid, p50 dashed</text>
            <text x="365" y="484" text-anchor="middle">requests offered a second</text>
            \(parts.joined(separator: "\n"))
            </svg>

            """
    }

    private var grid: [String] {
        rate.ticks.map { tick in
            """
            <path d="M\(rate.place(tick)) 40V440" stroke="#ddd"/>\
            <text x="\(rate.place(tick))" y="458" text-anchor="middle">\(label(tick))</text>
            """
        }
            + latency.ticks.map { tick in
                """
                <path d="M70 \(latency.place(tick))H660" stroke="#ddd"/>\
                <text x="62" y="\(latency.place(tick) + 4)" text-anchor="end">\(label(tick))</text>
                """
            }
    }

    private func label(_ tick: Double) -> String {
        BenchText.format(tick, max(0, -Int((log10(tick) + 0.01).rounded(.down))))
    }

    private func curve(_ number: Int) -> [String] {
        let colour: String = Self.colours[number % Self.colours.count]
        var parts: [String] = [
            """
            <path d="M680 \(46 + 20 * number)h20" stroke="\(colour)" stroke-width="3"/>\
            <text x="706" y="\(50 + 20 * number)">\(curves[number].name)</text>
            """
        ]
        for (percentile, dashes) in Self.lines {
            let places: [(x: Int, y: Int)] = curves[number].points.map {
                (rate.place($0.offeredPerSecond), latency.place($0.milliseconds[percentile] ?? 0))
            }
            parts.append(
                """
                <polyline points="\(places.map { "\($0.x),\($0.y)" }.joined(separator: " "))" \
                fill="none" stroke="\(colour)" stroke-width="1.5" stroke-dasharray="\(dashes)"/>
                """)
            parts += places.map {
                "<circle cx=\"\($0.x)\" cy=\"\($0.y)\" r=\"2\" fill=\"\(colour)\"/>"
            }
        }
        return parts
    }
}
