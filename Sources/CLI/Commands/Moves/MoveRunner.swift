import CommandKit
import ConfigText
import Glibc

/// Starts a run of a move, and waits for its end.
struct MoveRunner {
    let merchant: MerchantOption
    let output: OutputOption
    let kind: ShownMove.Kind
    /// Nil for a copy.
    var share: ShownMove.Share?

    /// Outlasts an election and a node's restart.
    private static let silenceMax = Duration.seconds(60)

    /// Prints the report. Fails if the run has stopped before its end.
    func run(isDry: Bool, _ form: [(String, String)]) throws(CommandFailure) {
        try tell(try finish(isDry: isDry, form), showsNextStep: true)
    }

    /// Shows a dry run, and asks. A run that is under way has been confirmed.
    func isConfirmed(_ form: [(String, String)]) throws(CommandFailure) -> Bool {
        if isRunning(in: try merchant.move(), isDry: false) { return true }
        let move = try finish(isDry: true, form)
        try tell(move, showsNextStep: false)
        let count = move.run?.report.first { $0.type == "customer" }?.changed ?? 0
        let customers = Plural.text(count, move.livemode ? "live customer" : "test customer")
        let question = kind == .back ? "Move \(customers) back" : "Cut \(customers) over"
        Console.write("\n\(question)? [y/N] ", to: STDERR_FILENO)
        return ["y", "yes"].contains(readLine()?.lowercased() ?? "")
    }

    private func tell(_ move: ShownMove, showsNextStep: Bool) throws(CommandFailure) {
        guard let run = move.run, let reason = run.stopMessage else {
            return try merchant.tell(move, to: output, showsNextStep: showsNextStep)
        }
        try merchant.tell(move, to: output, showsNextStep: false)
        let remedy =
            switch run.stopCode {
            case "other_endpoint", "no_old_endpoint":
                "name the shop's endpoint at Stripe with --old-endpoint we_…"
            case "no_endpoint":
                "create the shop's endpoint here with the old URL, or name it with --endpoint"
            default: "the same command resumes it"
            }
        throw CommandFailure(.failed, "the run has stopped: \(reason)", remedy: remedy)
    }

    private func isRunning(in move: ShownMove, isDry: Bool) -> Bool {
        guard let run = move.run, run.status == .running else { return false }
        return run.kind == kind && run.share == share && run.dryRun == isDry
    }

    /// Joins the same run if it is under way, as after Ctrl-C.
    private func finish(isDry: Bool, _ form: [(String, String)]) throws(CommandFailure) -> ShownMove
    {
        var move = try merchant.move()
        if !isRunning(in: move, isDry: isDry) {
            let customers = (share?.customers ?? []).map { ("share[customers][]", $0) }
            move = try merchant.object(
                "POST", "/v1/moves",
                [
                    "kind": kind.rawValue, isDry ? "dry_run" : "confirm": "true",
                    "share[percent]": share?.percent?.description,
                ], customers + form)
        }
        defer { show(progress: "") }
        let number = move.run?.number
        var (pauseMicroseconds, answered) = (50_000 as UInt32, ContinuousClock.now)
        while let run = move.run, run.status == .running {
            show(progress: run.progress)
            usleep(pauseMicroseconds)
            pauseMicroseconds = min(pauseMicroseconds * 3 / 2, 1_000_000)
            do {
                move = try merchant.move()
                answered = .now
            } catch {
                guard [.unavailable, .tryAgain].contains(error.status),
                    ContinuousClock.now - answered < Self.silenceMax
                else {
                    throw CommandFailure(
                        error.status, error.what, at: error.place,
                        remedy: "the run goes on in the cluster; see sunny move status")
                }
            }
            guard move.run?.number == number else {
                throw CommandFailure(
                    .failed, "another run has taken the place of this one",
                    remedy: "see sunny move status")
            }
        }
        return move
    }

    /// Replaces the terminal's last line.
    private func show(progress line: String) {
        guard Console.isInteractive, output.format == .text else { return }
        Console.write("\r\u{1B}[K\(line)", to: STDERR_FILENO)
    }
}

extension MerchantOption {
    func move() throws(CommandFailure) -> ShownMove { try object("GET", ShownMove.path, [:]) }

    func tell(
        _ move: ShownMove, to output: OutputOption, showsNextStep: Bool = true
    ) throws(CommandFailure) {
        guard output.format == .text else { return output.tell(move, "") }
        struct Page: Decodable {
            let data: [ShownFinding]
            let hasMore: Bool
        }
        let page: Page = try object("GET", ShownFinding.path, [:])
        let place = dir.map { " --dir \($0)" } ?? ""
        var parts = move.paragraphs
        if !page.data.isEmpty { parts.append(ShownFinding.table(page.data)) }
        if page.hasMore { parts.append("List all findings: sunny move findings\(place)") }
        if showsNextStep, let step = move.nextStep(place) { parts.append(step) }
        Console.print(parts.joined(separator: "\n\n"))
    }
}
