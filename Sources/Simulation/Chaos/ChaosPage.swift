// The report of a run as one page without any other file: the verdict first, then the load with the
// faults above it on one time line, then every promise, and last the command that plays it again.

extension ChaosVerdict {
    /// A complete HTML document.
    public var page: String {
        """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width">
        <title>\(Markup.text(scenario)): \(isPassed ? "passed" : "failed")</title>
        <style>\(ChaosStyle.sheet)</style>
        <main>
        <header class="\(isPassed ? "good" : "bad")">
        <p class="word">\(isPassed ? "Passed" : "Failed")</p>
        <h1>\(Markup.text(scenario))</h1>
        <p>\(Markup.text(about))</p>
        <p>\(Markup.text(headline))</p>
        </header>
        \(abortReason.map { "<p class=\"alarm\">Aborted: \(Markup.text($0)).</p>" } ?? "")
        \(brokenPromises)
        <section>
        <h2>What customers felt</h2>
        \(ChaosPlot(self).svg)
        <p class="note">\(requests) requests of \(payments) payments. A request is slow if its
        answer took more than a second, whatever number of tries it needed. Errors are tries without
        a definite answer, and payments that failed although their card is good.</p>
        </section>
        <section>
        <h2>What broke</h2>
        <table>
        <tr><th>step<th>target<th>when<th>felt for<th>proof that it took effect</tr>
        \(steps.map(row).joined(separator: "\n"))
        </table>
        <p class="note">Expected: \(Markup.text(expect))</p>
        </section>
        <section>
        <h2>Promises</h2>
        <ul class="checks">
        \(promises.map(item).joined(separator: "\n"))
        \(idleWorkloads.map { remark("the workload \($0) did nothing") }.joined())
        \(figures.map { figure in
            check(
                figure.isKept,
                "\(Markup.text(figure.what)): "
                    + "<b>\(Markup.text(figure.value ?? "not measured"))</b>")
        }.joined(separator: "\n"))
        </ul>
        </section>
        <section>
        <h2>Play it again</h2>
        <pre>\(Markup.text(replay))</pre>
        <p class="note">Back-end \(Markup.text(backend)), seed \(seed).</p>
        </section>
        </main>
        </html>

        """
    }

    /// The availability and the slowest answers, in a few words.
    public var headline: String {
        guard let availability, let p99Milliseconds else {
            return requests == 0 && !counts.isEmpty
                ? "no customers; cases seen: \(counts.count)" : "no request was answered"
        }
        return "\(ChaosText.figure(availability, .served)) served within a second, "
            + "p99 \(p99Milliseconds) ms"
    }

    private var brokenPromises: String {
        let broken = promises.filter { !$0.isKept }
        guard !broken.isEmpty else { return "" }
        let items = broken.map { promise in
            let details = promise.details.prefix(20).map { "<pre>\(Markup.text($0))</pre>" }
            return "<h3>Broken: \(Markup.text(promise.promise))</h3>\n" + details.joined()
        }
        return "<section class=\"alarm\">\n\(items.joined(separator: "\n"))\n</section>"
    }

    private func item(_ promise: Promise) -> String {
        guard promise.isKept, let reason = promise.notChecked else {
            return check(promise.isKept, Markup.text(promise.promise))
        }
        return remark("not checked: \(promise.promise): \(reason)")
    }

    private func remark(_ text: String) -> String { "<li><span>–</span> \(Markup.text(text))</li>" }

    private func check(_ isKept: Bool, _ markup: String) -> String {
        "<li class=\"\(isKept ? "good" : "bad")\"><span>\(isKept ? "✓" : "✗")</span> \(markup)</li>"
    }

    private func row(_ step: Step) -> String {
        func time(_ milliseconds: Int64?) -> String {
            milliseconds.map { ChaosText.time(.milliseconds($0 / 100 * 100)) } ?? "–"
        }
        let moment =
            step.beginMilliseconds == nil
            ? "never began"
            : step.beginMilliseconds == step.endMilliseconds
                ? "at \(time(step.beginMilliseconds))"
                : "\(time(step.beginMilliseconds)) to \(time(step.endMilliseconds))"
        return """
            <tr><td><b>\(Markup.text(step.fault))</b><td>\(Markup.text(step.subject ?? "–"))\
            <td>\(moment)<td>\(time(step.recoveryMilliseconds))\
            <td>\(Markup.text(step.evidence ?? "none: it had no effect"))</tr>
            """
    }
}

/// Text within HTML and SVG.
enum Markup {
    static func text(_ text: String) -> String {
        text.reduce(into: "") { markup, character in
            switch character {
            case "&": markup += "&amp;"
            case "<": markup += "&lt;"
            case ">": markup += "&gt;"
            case "\"": markup += "&quot;"
            case "'": markup += "&#39;"
            default: markup.append(character)
            }
        }
    }
}

/// Requests and latency by the second, under the faults and the leaders.
private struct ChaosPlot {
    private let verdict: ChaosVerdict
    private let seconds: Int
    private static let (left, width) = (70, 880)
    private static let rowHeight = 22
    private static let plotHeight = 110

    init(_ verdict: ChaosVerdict) {
        self.verdict = verdict
        seconds = max(1, verdict.seconds.count)
    }

    private func x(_ milliseconds: Int64) -> Int {
        Self.left
            + Int(min(Int64(seconds) * 1000, max(0, milliseconds))) * Self.width / (seconds * 1000)
    }

    var svg: String {
        let faultsEnd = 8 + verdict.steps.count * Self.rowHeight
        let leadersEnd = faultsEnd + Self.rowHeight
        let errorsTop = leadersEnd + Self.rowHeight
        let requestsTop = errorsTop + Self.rowHeight + 24
        let latencyTop = requestsTop + Self.plotHeight + 34
        let height = latencyTop + Self.plotHeight + 30
        return """
            <svg viewBox="0 0 \(Self.left + Self.width + 20) \(height)" role="img" \
            aria-label="Requests and latency over time, under the faults">
            \(bands(through: height - 26))
            \(faults)
            \(leaders(at: faultsEnd))
            \(breakers(at: leadersEnd))
            \(errors(at: errorsTop))
            \(requests(at: requestsTop))
            \(latency(at: latencyTop))
            \(axis(at: latencyTop + Self.plotHeight))
            </svg>
            """
    }

    private func bands(through bottom: Int) -> String {
        verdict.steps.compactMap { step in
            guard let begin = step.beginMilliseconds else { return nil }
            let (from, to) = (x(begin), x(step.endMilliseconds ?? begin))
            return "<rect class=\"band\" x=\"\(from)\" y=\"0\" width=\"\(max(2, to - from))\" "
                + "height=\"\(bottom)\"/>"
        }.joined()
    }

    private var faults: String {
        verdict.steps.enumerated().map { row, step in
            let y = 8 + row * Self.rowHeight
            guard let begin = step.beginMilliseconds else { return "" }
            let (from, to) = (x(begin), x(step.endMilliseconds ?? begin))
            // A label that would leave the plot stands before its bar.
            let isLate = from > Self.left + Self.width * 2 / 3
            let label =
                "<text x=\"\(isLate ? from - 6 : max(to, from + 4) + 6)\" y=\"\(y + 13)\""
                + (isLate ? " text-anchor=\"end\"" : "") + ">"
                + Markup.text("\(step.fault) \(step.subject ?? "")") + "</text>"
            return "<rect class=\"fault\" x=\"\(from)\" y=\"\(y)\" width=\"\(max(4, to - from))\" "
                + "height=\"16\" rx=\"3\"/>" + label
        }.joined()
    }

    private func leaders(at top: Int) -> String {
        var markup = "<text class=\"name\" x=\"0\" y=\"\(top + 13)\">leader</text>"
        for (place, leader) in verdict.leaders.enumerated() {
            let from = x(leader.sinceMilliseconds)
            let next =
                verdict.leaders.indices.contains(place + 1)
                ? x(verdict.leaders[place + 1].sinceMilliseconds) : Self.left + Self.width
            guard next > from else { continue }
            markup +=
                "<rect class=\"leader\" x=\"\(from)\" y=\"\(top)\" "
                + "width=\"\(max(1, next - from - 2))\" height=\"16\" rx=\"3\"/>"
            if next - from > 40 {
                markup +=
                    "<text x=\"\(from + 6)\" y=\"\(top + 13)\">\(Markup.text(leader.node))</text>"
            }
        }
        return markup
    }

    private func breakers(at top: Int) -> String {
        let changes = [ChaosVerdict.Breaker(isOpen: false, sinceMilliseconds: 0)] + verdict.breakers
        let ends = changes.dropFirst().map(\.sinceMilliseconds) + [.max]
        var markup = "<text class=\"name\" x=\"0\" y=\"\(top + 13)\">breakers</text>"
        for (change, end) in zip(changes, ends) {
            let from = x(change.sinceMilliseconds)
            let (style, word) = change.isOpen ? ("fault", "open") : ("leader", "closed")
            markup +=
                "<rect class=\"\(style)\" x=\"\(from)\" y=\"\(top)\" "
                + "width=\"\(max(0, x(end) - from - 2))\" height=\"16\" rx=\"3\"/>"
            guard x(end) - from > 45 else { continue }
            markup += "<text class=\"state\" x=\"\(from + 6)\" y=\"\(top + 13)\">\(word)</text>"
        }
        return markup
    }

    private func errors(at top: Int) -> String {
        let most = max(1, verdict.seconds.map(\.errors).max() ?? 1)
        let total = verdict.seconds.reduce(0) { $0 + $1.errors }
        var markup = "<text class=\"name\" x=\"0\" y=\"\(top + 13)\">errors: \(total)</text>"
        for (second, load) in verdict.seconds.enumerated() where load.errors > 0 {
            let height = max(2, load.errors * 16 / most)
            markup +=
                "<rect class=\"slow\" x=\"\(x(Int64(second) * 1000))\" y=\"\(top + 16 - height)\" "
                + "width=\"\(max(1, Self.width / seconds - 2))\" height=\"\(height)\"/>"
        }
        return markup
    }

    /// Bars of the requests of each second; those without a prompt answer in red.
    private func requests(at top: Int) -> String {
        let most = max(1, verdict.seconds.map(\.requests).max() ?? 1)
        var markup =
            "<text class=\"name\" x=\"0\" y=\"\(top + 10)\">requests</text>"
            + "<text class=\"name\" x=\"0\" y=\"\(top + 26)\">a second</text>"
            + "<text class=\"scale\" x=\"\(Self.left - 6)\" y=\"\(top + 42)\">\(most)</text>"
        let step = max(1, Self.width / seconds)
        for (second, load) in verdict.seconds.enumerated() {
            let good = load.prompt * Self.plotHeight / most
            let all = load.requests * Self.plotHeight / most
            let place = x(Int64(second) * 1000)
            markup +=
                "<rect class=\"prompt\" x=\"\(place)\" y=\"\(top + Self.plotHeight - good)\" "
                + "width=\"\(max(1, step - 2))\" height=\"\(good)\"/>"
            guard all > good else { continue }
            markup +=
                "<rect class=\"slow\" x=\"\(place)\" y=\"\(top + Self.plotHeight - all)\" "
                + "width=\"\(max(1, step - 2))\" height=\"\(all - good)\"/>"
        }
        return markup
    }

    /// Median and 99th percentile, from 1 ms to 100 s, by their number of digits.
    private func latency(at top: Int) -> String {
        func y(_ milliseconds: Int) -> Int {
            var (value, place) = (max(1, min(milliseconds, 100_000)), 0)
            while value >= 10 {
                value /= 10
                place += 1
            }
            // Between two powers of ten the way is straight, which is near enough for the eye.
            let power = (0..<place).reduce(1) { power, _ in power * 10 }
            let part = (milliseconds - power) * 20 / max(1, 9 * power)
            return top + Self.plotHeight - min(100, place * 20 + max(0, part)) * Self.plotHeight
                / 100
        }
        func line(_ name: String, _ values: [Int?]) -> String {
            var path = ""
            var isDown = false
            for (second, value) in values.enumerated() {
                guard let value else {
                    isDown = false
                    continue
                }
                path += "\(isDown ? "L" : "M")\(x(Int64(second) * 1000 + 500)) \(y(value))"
                isDown = true
            }
            return "<path class=\"\(name)\" d=\"\(path)\"/>"
        }
        let marks = [(1, "1 ms"), (100, "100 ms"), (1000, "1 s"), (10_000, "10 s")].map {
            value, name in
            "<text class=\"scale\" x=\"\(Self.left - 6)\" y=\"\(y(value) + 4)\">\(name)</text>"
                + "<path class=\"grid\" d=\"M\(Self.left) \(y(value))H\(Self.left + Self.width)\"/>"
        }
        return marks.joined() + line("p99", verdict.seconds.map(\.p99Milliseconds))
            + line("median", verdict.seconds.map(\.medianMilliseconds))
            + "<text class=\"name\" x=\"\(Self.left)\" y=\"\(top - 8)\">latency: "
            + "<tspan class=\"median\">median</tspan>, "
            + "<tspan class=\"p99\">99 of 100</tspan></text>"
    }

    private func axis(at y: Int) -> String {
        let step = [1, 2, 5, 10, 20, 30, 60, 120].first { seconds / $0 <= 12 } ?? 300
        return stride(from: 0, through: seconds, by: step).map { second in
            "<text class=\"tick\" x=\"\(x(Int64(second) * 1000))\" y=\"\(y + 18)\">"
                + "\(second) s</text>"
        }.joined()
    }
}

private enum ChaosStyle {
    static let sheet = """
        :root{color-scheme:light dark;--ink:#1d2433;--dim:#667085;--back:#fff;--card:#f6f7f9;
        --good:#12805c;--bad:#c4320a;--soft:#b9e6d3;--blue:#3b6fd4;--band:#c4320a14}
        @media(prefers-color-scheme:dark){:root{--ink:#e6e9ef;--dim:#98a2b3;--back:#12151c;
        --card:#1b202a;--good:#3ccb95;--bad:#ff7a50;--soft:#1f5a45;--blue:#7aa5f8;--band:#ff7a501c}}
        body{font:16px/1.5 system-ui,sans-serif;color:var(--ink);background:var(--back);margin:0}
        main{max-width:60rem;margin:0 auto;padding:2rem 1rem 4rem}
        header{border-left:.5rem solid;padding:.25rem 0 .25rem 1.25rem;margin-bottom:2rem}
        header.good{border-color:var(--good)}header.bad{border-color:var(--bad)}
        header .word{font-size:2.25rem;font-weight:700;margin:0;line-height:1.1}
        .good .word{color:var(--good)}.bad .word{color:var(--bad)}
        h1{font-size:1.25rem;margin:.25rem 0;font-weight:600}header p{margin:0}
        h2{font-size:1.125rem;margin:2.5rem 0 .75rem}h3{font-size:1rem;margin:0 0 .5rem}
        .note{color:var(--dim);font-size:.875rem}
        .alarm{border:1px solid var(--bad);border-radius:.5rem;padding:1rem;margin:1rem 0}
        pre{background:var(--card);border-radius:.375rem;padding:.75rem;white-space:pre-wrap;
        overflow-wrap:anywhere;font-size:.8125rem;margin:.5rem 0}
        table{border-collapse:collapse;width:100%;font-size:.875rem}
        th{color:var(--dim);font-weight:500}th,td{text-align:left;vertical-align:top;
        padding:.375rem .75rem .375rem 0;border-bottom:1px solid var(--card)}
        .checks{list-style:none;padding:0}.checks li{padding:.2rem 0}
        .checks span{display:inline-block;width:1.25rem;font-weight:700}
        .checks .good span{color:var(--good)}.checks .bad{color:var(--bad)}
        svg{width:100%;height:auto;font-size:11px}svg text{fill:var(--ink)}
        .name,.scale,.tick{fill:var(--dim)!important}
        .scale{text-anchor:end}.tick{text-anchor:middle}
        .fault+.state{fill:var(--back)}
        .band{fill:var(--band)}.fault{fill:var(--bad)}.leader{fill:var(--soft)}
        .prompt{fill:var(--good)}.slow{fill:var(--bad)}
        path{fill:none}.grid{stroke:var(--card)}path.median,path.p99{stroke-width:2}
        path.median{stroke:var(--blue)}path.p99{stroke:var(--bad)}
        tspan.median{fill:var(--blue)}tspan.p99{fill:var(--bad)}
        """
}
