import Primitives

/// Times and figures in words.
public enum ChaosText {
    public static func time(_ duration: Duration) -> String {
        let milliseconds = duration.wholeMilliseconds
        if milliseconds == 0 { return "0 s" }
        if milliseconds % 1000 != 0 { return "\(milliseconds) ms" }
        let seconds = milliseconds / 1000
        if seconds % 86_400 == 0 { return "\(seconds / 86_400) d" }
        if seconds % 3600 == 0 { return "\(seconds / 3600) h" }
        return seconds % 60 == 0 ? "\(seconds / 60) min" : "\(seconds) s"
    }

    public static func figure(_ value: Double, _ probe: ChaosProbe) -> String {
        switch probe {
        case .answered, .prompt, .served:
            let tenths = Int((value * 10).rounded(.down))
            return tenths % 10 == 0 ? "\(tenths / 10) %" : "\(tenths / 10).\(tenths % 10) %"
        case .median, .p99: return "\(Int(value.rounded())) ms"
        }
    }

    /// Reads `20%`; nil for another text.
    static func percent(_ text: String, in range: ClosedRange<Int>) -> Int? {
        guard text.hasSuffix("%"), let number = Int(text.dropLast().filter { $0 != " " })
        else { return nil }
        return range.contains(number) ? number : nil
    }

    static func amount(_ amount: ChaosAmount) -> String {
        switch amount {
        case .time(let duration):
            duration < .zero ? "-" + time(.zero - duration) : time(duration)
        case .percent(let percent): "\(percent) %"
        case .factor(let factor): "\(factor) times"
        case .kilobytesPerSecond(let rate): "\(rate) KB/s"
        case .text(let text): "\"\(text)\""
        }
    }
}

extension ChaosProbe {
    public var words: String {
        switch self {
        case .answered: "requests with a definite answer"
        case .prompt: "requests answered within a second"
        case .served: "payments served within a second"
        case .median: "half of the answers come within"
        case .p99: "99 of 100 answers come within"
        }
    }
}

extension ChaosExpectation {
    public var words: String {
        let side = bound.side == .atLeast ? "at least" : "at most"
        let moment =
            switch phase {
            case .before: "before the first fault"
            case .during: "while something is broken"
            case .after: "once it has recovered"
            case .always: "over the whole load"
            case .continuous: "in every five seconds"
            }
        return "\(probe.words) \(side) \(ChaosText.figure(Double(bound.value), probe)) \(moment)"
    }
}

extension ChaosStep {
    /// The fault, its target and its time.
    public var words: String {
        let moment =
            switch start {
            case .at(let time): "After \(ChaosText.time(time))"
            case .after(_, .zero): "Then"
            case .after(_, let pause): "\(ChaosText.time(pause)) after that"
            case .payments(let count): "After \(count) payments"
            case .when(let condition): "On \"\(condition.rawValue)\""
            }
        let targets =
            switch fault.subject {
            case .nodes: " of \(target)"
            case .connections where target.isShape: " between \(target)"
            case .connections:
                " between \(target) and \(from)"
                    + (direction == .both
                        ? "" : ", \(direction == .out ? "from" : "towards") the first only")
            case .acquirer, .clients, .operators, .edges, .devices, .backOffice: ""
            }
        let measure = amount.map { " by \(ChaosText.amount($0))" } ?? ""
        let time =
            duration == .zero ? "" : " for \(isPermanent ? "ever" : ChaosText.time(duration))"
        let details: [String?] = [
            link.map { ", at \($0)" }, messages.map { ", messages: \($0)" },
            code.map { ", code \($0)" }, count.map { ", up to \($0) times" },
        ]
        return "\(moment): \(fault.rawValue)\(targets)\(measure)\(time)"
            + "\(details.compactMap { $0 }.joined()). It \(fault.summary)."
    }
}

extension ChaosScenario {
    /// The scenario in words, as `sunny chaos explain` prints it.
    public var explanation: String {
        let regions = cluster.places.map(\.region)
        var lines = [
            "\(name): \(about)", "", expect, "",
            "\(regions.count) \(regions.count == 1 ? "node" : "nodes") in "
                + "\(Set(regions).sorted().joined(separator: ", ")); "
                + "\(load.paymentsInTenSeconds) new payments in ten seconds for "
                + "\(ChaosText.time(load.duration)), each confirmed, and captured, refunded or "
                + "canceled later.",
        ]
        if cluster.links != [LinkPlan(.iso8583)] {
            lines.append("The links are \(cluster.links.map(\.name).joined(separator: ", ")).")
        }
        lines += cluster.files?.notes ?? []
        if cluster.edgeCount > 0 {
            lines.append("Every request passes an edge; the cluster has \(cluster.edgeCount).")
        }
        lines += load.particulars
        lines += steps.map { "  \($0.words)" }
        lines += ["", "What has to hold, beside every promise about money:"]
        lines += hypothesis.map { "  \($0.words)" }
        lines += cases.map { "  the case \($0) occurs" }
        if boundsRecovery {
            lines.append(
                "  customers are served again \(ChaosText.time(recovery)) after the "
                    + "end of each fault")
        }
        for abort in aborts {
            let side = abort.bound.side == .atLeast ? "at least" : "at most"
            lines.append(
                "It is aborted if not for \(ChaosText.time(abort.patience)): \(abort.probe.words) "
                    + "\(side) \(ChaosText.figure(Double(abort.bound.value), abort.probe))")
        }
        return lines.joined(separator: "\n")
    }
}

extension ChaosLoad {
    /// A sentence for each way in which it differs from the usual load.
    fileprivate var particulars: [String] {
        let sentences: [String?] = [
            merchantCount > 1 ? "Customers go to \(merchantCount) merchants in turn." : nil,
            mix.holds.map { "\($0) % of the payments are holds." },
            mix.refunds.map { "\($0) % of the captured payments are refunded." },
            mix.declines.map { "\($0) % of the cards are declined." },
            mix.replays.map { "\($0) % of the answered requests are sent again." },
            retryCount.map { "Clients give a request up after \($0) retries." },
            hasWebhooks ? nil : "The shop takes no webhooks.",
            storedMegabytes > 0 ? "The shop's shard has \(storedMegabytes) MB before." : nil,
            deviceCount > 0 ? "Each device sells once a second; the shop has \(deviceCount)." : nil,
            subscriptionCount > 0
                ? "At each day's end the shop renews subscriptions: \(subscriptionCount)." : nil,
        ]
        return sentences.compactMap { $0 }
            + workloads.map {
                "Merchant \($0.merchant), \($0.kind.rawValue): \($0.kind.spec.about)."
            }
    }
}
