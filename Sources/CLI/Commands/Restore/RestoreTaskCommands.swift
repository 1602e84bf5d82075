import Admin
import ArgumentParser
import CommandKit
import ConfigText

struct RestoreStatusCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "List what a restore has left open, and how to end it.",
        discussion: """
            EXAMPLE:
              sunny restore status --admin 127.0.0.1:8081

            Work from the top: an earlier task may end later ones, or reveal more. Exit code 0 \
            when the list is empty, and 1 otherwise.
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let page: RestoreTasksPage = try node.page("restore-tasks")
        output.tell(page, page.text)
        guard page.tasks.isEmpty else { throw ExitCode(ExitStatus.failed.rawValue) }
    }
}

struct RestoreAssignCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "assign", abstract: "Give each lost sale to its merchant.",
        discussion: """
            EXAMPLE:
              sunny restore assign
              sunny restore assign acquirer:12:7 acquirer:12:9 --merchant "Corner Shop"

            Without arguments, the command shows each lost sale and asks for its merchant. Look \
            the sale up in the acquirer's portal, or ask the shops. The merchant gets the payment \
            and its money, which cannot be undone. Exit code 1 when a sale is refused.
            """)

    @Argument(help: "Lost sales, by their ids in sunny restore status or their references.")
    var sales: [String] = []
    @Option(help: "The id or the name of their merchant.")
    var merchant: String?
    @Option(help: "Your reason, for the audit log.")
    var note = "assigned after a restore"
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Assignment: Encodable {
        let sale: String
        let merchant: String
        var isAssigned = false
        var result = "it names no single open lost sale: see sunny restore status"
    }

    /// More do not fit a screen beside the sale.
    private static let offeredCountMax = 20

    func validate() throws {
        guard sales.isEmpty == (merchant == nil) else {
            throw ValidationError("name both the sales and their --merchant, or neither")
        }
    }

    func run() throws {
        let lost = try (node.page("restore-tasks") as RestoreTasksPage).tasks.filter {
            $0.kind == .lostSale
        }
        let merchants: MerchantsPage = try node.page("merchants")
        var done: [Assignment] = []
        if let merchant {
            let id = try merchants.id(of: merchant)
            done = try sales.map { try assign($0, among: lost, to: id) }
        } else {
            for sale in lost {
                guard let id = try askMerchant(of: sale, merchants) else { continue }
                done.append(try assign(sale.id, among: lost, to: id))
            }
        }
        let count = done.count(where: \.isAssigned)
        output.tell(
            done,
            "assigned \(Plural.text(count, "lost sale")); the list has \(lost.count - count) more")
        guard count == done.count else { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    private func assign(_ sale: String, among lost: [RestoreTask], to merchant: String) throws
        -> Assignment
    {
        var one = Assignment(sale: sale, merchant: merchant)
        let fitting = lost.filter { $0.id == sale || $0.reference == sale }
        if fitting.count == 1 {
            let input = BreakInput(id: fitting[0].id, note: note, merchant: merchant)
            do throws(CommandFailure) {
                one.result = try node.change(.adopt, input, remedy: "see sunny restore status").line
                one.isAssigned = true
            } catch {
                guard error.status == .tryAgain else { throw error }
                one.result = error.what
            }
        }
        // The node's answer counts in minor units, unlike the question.
        let payment = one.result.split { $0 == " " || $0 == ":" }.first { $0.hasPrefix("pi_") }
        let booked = payment.flatMap { one.isAssigned ? "it is now \($0) of \(merchant)" : nil }
        output.tellProgress("\(sale): \(booked ?? one.result)")
        return one
    }

    /// Nil if the operator skips the sale.
    private func askMerchant(of sale: RestoreTask, _ page: MerchantsPage) throws -> String? {
        let offered =
            page.merchants.count > Self.offeredCountMax
            ? ["  sunny merchants list shows the merchants"]
            : page.merchants.map { "  \($0.id)  \($0.name)" }
        let answer = try RestoreQuestions(output: output).ask(
            "Whose sale is \(sale.id)?",
            """
            \(sale.what)
            \(offered.joined(separator: "\n"))
            The merchant gets the payment and its money. This cannot be undone.
            """, prompt: "Type the merchant's name or id, or skip",
            option: "the sales of one merchant, and --merchant"
        ) { $0 == "skip" ? $0 : try? page.id(of: $0) }
        return answer == "skip" ? nil : answer
    }
}

struct RestoreRenewalsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume-renewals",
        abstract: "Let renewals go on without their merchant's confirmation.",
        discussion: """
            EXAMPLE:
              sunny restore resume-renewals --merchant "Corner Shop" --note "nothing was canceled"

            After a restore, renewals wait until the merchant has confirmed its notice, or for \
            three days. If you lift that wait, a customer whose cancellation was lost is charged. \
            An invoice that the original cluster may have charged still waits, or stays held.
            """)

    @Option(help: "The merchant's id or name.")
    var merchant: String?
    @Flag(help: "Lift the wait of all merchants.")
    var all = false
    @Option(help: "Your reason, for the audit log.")
    var note: String
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard all == (merchant == nil) else {
            throw ValidationError("give either --merchant or --all")
        }
    }

    func run() throws {
        let id = try merchant.map { try (node.page("merchants") as MerchantsPage).id(of: $0) }
        let answer = try node.change(
            .resume, RenewalWaitInput(merchant: id ?? "all", note: note),
            remedy: "sunny restore status lists the renewals that wait")
        output.tell(["merchant": id ?? "all", "result": answer.line], answer.line)
    }
}

extension RestoreTasksPage {
    var text: String {
        guard isRestored else { return "This cluster was not restored." }
        guard !tasks.isEmpty else { return "Nothing is open after the restore." }
        return tasks.map { "\($0.title)\n  \($0.what)\n  to end it: \($0.remedy)\n\n" }.joined()
            + (warning.map { "warning: \($0)\n\n" } ?? "")
            + "The restore has \(Plural.text(tasks.count, "open task"))."
    }
}

extension MerchantsPage {
    /// An id comes first, as a name may look like another merchant's id.
    fileprivate func id(of given: String) throws(CommandFailure) -> String {
        if merchants.contains(where: { $0.id == given }) { return given }
        let named = merchants.filter { !given.isEmpty && $0.name == given }
        guard named.count == 1 else {
            throw CommandFailure(
                .usage, "\(named.isEmpty ? "no" : "more than one") merchant is called \(given)",
                remedy: "give its id, from sunny merchants list")
        }
        return named[0].id
    }
}
