import Clearing
import Payments
import Records
import Settings

/// One piece of work that a restore has left open, with the way to end it.
package struct RestoreTask: Codable, Sendable {
    /// In the order in which an operator works through them: an adopted sale may explain a held
    /// order, or reveal a double.
    package enum Kind: String, Codable, Sendable, CaseIterable {
        case closed, window
        case lostSale = "lost_sale"
        case heldOrder = "held_order"
        case double, matching, question, renewals
        case heldInvoice = "held_invoice"
        case unlisted
    }

    package let kind: Kind
    /// A break, an invoice, a source, or a merchant with its mode.
    package let id: String
    package let what: String
    package let remedy: String
    /// Left out where no merchant is known.
    package var merchant: String?
    package var merchantName: String?
    /// The counterpart's reference of a lost sale.
    package var reference: String?

    /// Its kind, id and merchant in one line.
    package var title: String {
        "\(kind.rawValue) \(id)" + (merchantName.map { " (\($0))" } ?? "")
    }
}

extension RestoreTask {
    static let closed = RestoreTask(
        kind: .closed, id: "cluster", what: "the restored cluster is closed, and takes no payments",
        remedy: "stop the original for good; then repeat sunny restore, or run sunny reconcile "
            + "--adopt")

    static let matching = RestoreTask(
        kind: .matching, id: "sales",
        what: "Sunny looks for the invoices and Checkout sessions of adopted sales",
        remedy: "wait 10 to 30 minutes; each sale without one becomes a question")

    static let unlisted = RestoreTask(
        kind: .unlisted, id: "breaks", what: "a shard has more open breaks than it lists",
        remedy: "end some of those in sunny settlement breaks, and the next ones appear")

    /// The ends of the ids of the breaks in which a restore asks about a payment or a payout.
    private static let questions: Set<Substring> = [
        "canceled", "claimed", "crossed", "dropped", "owner", "reopened", "repeated", "unclaimed",
        "unreported",
    ]

    /// Nil for a window that is closed.
    init?(_ doubt: DoubtEntry) {
        guard let awaits = doubt.awaits else { return nil }
        self.init(
            kind: .window, id: doubt.source,
            what: "money may have moved there from \(doubt.from) until \(doubt.until); payouts, "
                + "and refunds and captures of older payments, may wait for \(awaits)",
            remedy: "wait for its records. If none will come, ask it what has moved, and run "
                + "sunny backup close-window \(doubt.source) --note TEXT")
    }

    init(_ wait: RenewalWait) {
        let merchant = "\(wait.owner.merchant)"
        self.init(
            kind: .renewals, id: "\(merchant):\(wait.owner.isLive ? "live" : "test")",
            what: "renewals wait until \(CivilText.text(wait.until)), as cancellations may be lost",
            remedy: "have the merchant repeat them, and confirm the notice in its console; or run "
                + "sunny restore resume-renewals --merchant \(merchant) --note TEXT",
            merchant: merchant)
    }

    init(held invoice: InvoiceID) {
        self.init(
            kind: .heldInvoice, id: "\(invoice)",
            what: "the invoice is not collected, as it may have been charged or canceled",
            remedy: "have the merchant void it, charge it or mark it as paid in its console, or by "
                + "POST /v1/invoices/\(invoice)/void or /pay")
    }

    /// Nil for a break that no restore has caused.
    init?(_ found: ClearingBreak) {
        let (id, commands) = (found.id, found.commands)
        func run(_ command: BreakCommand) -> String {
            "sunny settlement \(command.rawValue) \(id) --note TEXT"
        }
        let (kind, remedy): (Kind, String)
        let suffix = id.split(separator: ":").last?.prefix { $0 != "-" } ?? ""
        if let line = found.line, commands.contains(.adopt), !line.isRefund {
            self.init(
                kind: .lostSale, id: id, what: Self.text(ofSale: line, found),
                remedy: "find its merchant, and run sunny restore assign \(id) --merchant NAME",
                reference: found.subject)
            return
        } else if HeldOrder(breakID: id) != nil {
            kind = .heldOrder
            remedy = "if the merchant still wants it, run \(run(.resend)); if not, \(run(.fail))"
        } else if found.isOfTwoCharges {
            kind = .double
            remedy =
                "if the merchant has one order, run \(run(.refund)); if two, \(run(.resolve))"
        } else if suffix == "unclaimed" {
            kind = .question
            remedy =
                "sunny payments explain \(found.subject) shows it. Once it is delivered or "
                + "refunded, also as a double, run \(run(.resolve))"
        } else if commands.contains(.adopt) {
            kind = .question
            remedy =
                "assign the sale that this line refunds; without one, run "
                + "\(run(.charge)) --merchant ID"
        } else if found.kind == .double || found.line != nil
            || found.kind == .unproven && Self.questions.contains(suffix)
        {
            kind = found.kind == .double ? .double : .question
            remedy =
                "settle it with the merchant, and run "
                + commands.map(run).joined(separator: ", or ")
        } else {
            return nil
        }
        self.init(kind: kind, id: id, what: found.detail, remedy: remedy)
    }

    /// Has all that helps to find the sale in an acquirer's portal or among a shop's orders.
    private static func text(ofSale line: LostLine, _ found: ClearingBreak) -> String {
        var clues = [("reference", found.subject)]
        if case .host(let own) = line {
            clues += [
                ("approval code", own.particulars.code), ("card ending", own.particulars.lastFour),
                ("merchant number", own.particulars.merchant),
                ("terminal", MessageName(own)?.terminal ?? ""),
            ]
        }
        let known = clues.filter { !$0.1.isEmpty }.map { "\($0) \($1)" }.joined(separator: ", ")
        let sum = found.money.map { " of \($0.amount.formatted)" }
        // A plain line's detail begins with its amount again.
        let notes = found.detail.split(separator: "; ").filter { !$0.hasPrefix("a sale of ") }
        return "a sale\(sum ?? "") has no merchant (\(known))" + notes.map { "; \($0)" }.joined()
    }
}
