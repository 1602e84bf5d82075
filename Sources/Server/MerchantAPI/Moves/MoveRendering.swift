import Payments
import Primitives
import Records

extension Move: APIObject {
    var resource: APIResource { .moves }
    var shownID: String? { nil }

    func write(to writer: inout JSONWriter, _: Expansion) {
        writer.move(self, isLive: owner.isLive)
    }
}

extension MoveFinding: APIObject {
    var resource: APIResource { .moves }
    var shownID: String? { nil }

    func write(to writer: inout JSONWriter, _: Expansion) {
        writer.member("id", stem.text(prefix: MoveRoutes.findings.prefix))
        writer.member("object", "move_finding")
        writer.member("created", created.seconds)
        writer.member("detail", detail)
        writer.member("livemode", owner.isLive)
        writer.member("message", reason.text)
        writer.member("reason", reason.rawValue)
        writer.member("run", run.map { Int64($0) })
        writer.member("stripe_id", foreign)
        writer.member("type", object.rawValue)
    }
}

extension JSONWriter {
    /// Nil before the first run.
    mutating func move(_ move: Move?, isLive: Bool) {
        member("object", "move")
        array("finished") { writer in
            for finished in move?.finished ?? [] {
                writer.object {
                    $0.member("finished_at", finished.at.seconds)
                    $0.kind(finished.kind)
                    $0.report(finished.report)
                }
            }
        }
        member("link", move?.link)
        member("livemode", isLive)
        object("relay") { $0.relay(move?.relay ?? .off) }
        if let move { object("run") { $0.run(move.run) } } else { null("run") }
    }

    private mutating func relay(_ relay: Move.Relay) {
        let row: (status: String, names: Move.Relay.Names?, own: String?) =
            switch relay {
            case .off: ("off", nil, nil)
            case .registering(let names): ("starting", names, nil)
            case .disabling(let names, let own): ("starting", names, own.id)
            case .on(let names, let own): ("on", names, own.id)
            case .enabling(let names, let own): ("ending", names, own.id)
            }
        member("endpoint", row.names?.here.description)
        member("old_endpoint", row.names?.old)
        member("relay_endpoint", row.own)
        member("status", row.status)
    }

    private mutating func run(_ run: Move.Run) {
        let row: (status: String, stop: Move.Stop?, end: Timestamp?) =
            switch run.state {
            case .running: ("running", nil, nil)
            case .stopped(let stop): ("stopped", stop, nil)
            case .done(let end): ("done", nil, end)
            }
        member("dry_run", run.order.isDry)
        member("finished_at", row.end?.seconds)
        kind(run.order.kind)
        member("number", Int64(run.number))
        member("phase", row.end == nil ? run.phase.rawValue : nil)
        report(run.report)
        member("started_at", run.started.seconds)
        member("status", row.status)
        member("stop_code", row.stop?.rawValue)
        member("stop_message", row.stop?.text)
    }

    private mutating func kind(_ kind: Move.Kind) {
        member("kind", kind.name)
        switch kind {
        case .copy: null("share")
        case .cutOver(.percent(let percent)), .back(.percent(let percent)):
            object("share") { $0.member("percent", Int64(percent)) }
        case .cutOver(.customers(let ids)), .back(.customers(let ids)):
            object("share") { $0.array("customers") { list in ids.forEach { list.element($0) } } }
        }
    }

    /// One element for each kind of object that the run has met.
    private mutating func report(_ report: MoveReport) {
        array("report") { writer in
            for kind in MovedKind.allCases {
                let lines = report.lines.filter { $0.kind == kind }
                if !lines.isEmpty { writer.object { $0.counts(lines, of: kind) } }
            }
        }
    }

    private mutating func counts(_ lines: [MoveReport.Line], of kind: MovedKind) {
        func count(_ outcome: MoveReport.Outcome) -> Int64 {
            Int64(lines.first { $0.outcome == outcome }?.count ?? 0)
        }
        let reasons = StayReason.allCases.filter { count(.stays($0)) > 0 }
        member("type", kind.rawValue)
        member("new", count(.new))
        member("changed", count(.changed))
        member("unchanged", count(.unchanged))
        member("staying", reasons.map { count(.stays($0)) }.reduce(0, +))
        array("reasons") { writer in
            for reason in reasons {
                writer.object {
                    $0.member("count", count(.stays(reason)))
                    $0.member("message", reason.text)
                    $0.member("reason", reason.rawValue)
                }
            }
        }
    }
}
