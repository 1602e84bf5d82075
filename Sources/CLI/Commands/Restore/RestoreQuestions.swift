import CommandKit
import ConfigText
import Glibc

/// Asks for the decisions of a restore, each with its consequence. None has a default answer.
struct RestoreQuestions {
    let output: OutputOption

    /// Returns the first answer that `read` accepts.
    ///
    /// - Parameter option: gives the answer on the command line.
    func ask<Answer>(
        _ question: String, _ consequence: String, prompt: String, option: String,
        read: (String) -> Answer?
    ) throws(CommandFailure) -> Answer {
        if isatty(STDIN_FILENO) == 1, output.format == .text {
            Console.complain("\n\(question)\n\(consequence)")
            while true {
                Console.write("\(prompt): ", to: STDERR_FILENO)
                guard let line = readLine() else { break }
                let words = line.split(whereSeparator: \.isWhitespace).joined(separator: " ")
                if let answer = read(words) { return answer }
                Console.complain("\"\(words)\" is none of the possible answers.")
            }
        }
        throw CommandFailure(
            .usage, "a decision is needed: \(question)",
            remedy: "\(consequence)\nRun the command again at a terminal, or add \(option)"
                .replacing("\n", with: "\n       "))
    }

    func nodes(like original: [String]) throws(CommandFailure) -> [String] {
        try ask(
            "Which nodes form the new cluster?",
            """
            The original's are: \(original.joined(separator: " "))
            Their machines must be empty, and reach the backups. Each is set up as root by
            ssh NAME; a node with a loopback address runs on this machine. With the same
            addresses, the load balancer needs no change.
            """, prompt: "Type same, or other nodes in that form",
            option: "--same-nodes, or --node for each node"
        ) { line in
            let nodes = line == "same" ? original : line.split(separator: " ").map(String.init)
            return !nodes.isEmpty && nodes.allSatisfy { NodeArgument(argument: $0) != nil }
                ? nodes : nil
        }
    }

    /// As an option of `sunny backup restore`.
    func moment() throws(CommandFailure) -> String {
        try ask(
            "Which point in time do you restore?",
            """
            The latest loses only what the original had not archived, usually seconds.
            An earlier one undoes later fraud rules and products, and holds later refunds and
            payouts that were not sent. Later payments stay. Choose it only to undo damage.
            """, prompt: "Type latest, or a time in UTC such as 2026-12-24 18:00",
            option: "--latest, or --at TIME"
        ) { line in
            line == "latest" ? "--latest" : TimeArgument(argument: line).map { _ in "--at=\(line)" }
        }
    }

    func confirmOriginalIsOff(restoredTo time: String) throws(CommandFailure) {
        try confirm(
            "Is the original cluster off for good?",
            """
            The copy has the data as of \(time), and is not open yet.
            Opening it cannot be undone. If the original can still reach an acquirer or a bank,
            both clusters move the same money. Stop it for good, or have its access blocked.
            If you stop here, the copy's nodes keep running, and the same command goes on later.
            """, by: "off", option: "--original-is-off")
    }

    func accept(_ conflicts: [String]) throws(CommandFailure) {
        try confirm(
            "Do you open the copy despite \(Plural.text(conflicts.count, "conflict"))?",
            conflicts.map { "conflict: \($0)\n" }.joined() + """
                If you accept, money that fits no payment becomes breaks, and the changes in
                unreadable parts of the archive are lost. To mend the archive first, stop here.
                """, by: "accept", option: "--accept-conflicts")
    }

    /// Takes a word, as a habitual "y" must not decide these.
    private func confirm(_ question: String, _ consequence: String, by word: String, option: String)
        throws(CommandFailure)
    {
        let isConfirmed = try ask(
            question, consequence, prompt: "Type \(word) to open the copy, or no to stop",
            option: option
        ) { [word: true, "no": false][$0] }
        guard !isConfirmed else { return }
        throw CommandFailure(
            .tryAgain, "the copy is not opened", remedy: "run the same command again to go on")
    }
}
