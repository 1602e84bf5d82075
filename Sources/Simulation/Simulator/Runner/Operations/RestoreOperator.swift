import Acquirer
import Clearing
import Gateway
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Records
import Treasury

/// Ends the breaks that a restore leaves, with the commands of the manual. It asks a counterpart
/// about a line or an attempt, but refunds only what the gateway names as a double.
final class RestoreOperator {
    private unowned let run: SimulationRun
    private var gateway: GatewayWorld { run.gateway }
    private var others: Counterparts { run.counterparts }
    private var desk: SimulatedOperator { run.desk }
    private(set) var doubles: [ClearingBreak] = []
    private(set) var cases: [String] = []
    /// The ids of the payments and payouts whose cancel a shop has seen succeed.
    var canceled: Set<String> = []

    /// The day on which it has first seen each open window of test mode.
    private var openSince: [String: CivilDay] = [:]
    /// The doubles that have had their round for invoices.
    private var postponed: Set<String> = []

    init(_ run: SimulationRun) { self.run = run }

    /// The sources whose records have not passed the window.
    func doubts() throws -> [String] {
        var open: [String] = []
        for case .doubts(let all) in try desk.operate({
            try await MoneyOperations($0).ask(.window(.doubts(source: nil)))
        }) {
            open += all.filter(\.isOpen).map(\.source)
        }
        return open
    }

    /// Adyen makes no report for an account without new rows. Where a sale of another system can
    /// bring one, the window still has to close by itself. Elsewhere it is closed after a week.
    func attendToWindows(_ open: [String]) throws {
        openSince = openSince.filter { open.contains($0.key) }
        // The bank for debits states only two weeks at each end of a jump. The window of two
        // restores may span the days between, which need an operator as holidays do.
        for bank in others.processors where bank.kind == .sepa && open.contains(bank.link.name) {
            let (name, today) = (bank.link.name, run.calendar.today)
            let spansJump = try desk.operate {
                try await MoneyOperations($0).ask(.window(.doubts(source: name)))
            }.contains { answer in
                guard case .doubts(let all) = answer, let doubt = all.first else { return false }
                return doubt.firstDay.advanced(by: 28) < CivilDay(doubt.end)
                    && doubt.lastDay.advanced(by: 7) < today
            }
            guard spansJump else { continue }
            cases.append("window_closed_by_operator")
            _ = try desk.operate {
                try await MoneyOperations($0).ask(.window(.close(source: name, .operator)))
            }
        }
        for name in open {
            guard let source = BookSource(name),
                let adyen = others.processors.first(where: { $0.link.name == source.link }),
                adyen.kind == .adyen, !adyen.link.isLive
            else { continue }
            if adyen.link.hasExternalSettlement == nil { adyen.generateDailyReports() }
            let (today, since) = (run.calendar.today, openSince[name] ?? run.calendar.today)
            openSince[name] = since
            guard today > since.advanced(by: ProcessorTerms.holdDayCount) else { continue }
            let answers = try desk.operate {
                try await MoneyOperations($0).ask(.window(.obstacles))
            }
            var needsDays = false
            for case .breaks(let all) in answers where all.contains(where: { $0.source == name }) {
                needsDays = adyen.link.hasExternalSettlement == false
            }
            if !needsDays, adyen.link.takesCardNumbers,
                adyen.credential?.merchant == source.merchant
            {
                others.sellBesideGateway(at: adyen, 2_000_000, currency: "usd")
            } else {
                cases.append("window_closed_by_operator")
                _ = try desk.operate {
                    try await MoneyOperations($0).ask(.window(.close(source: name, .operator)))
                }
            }
        }
    }

    /// Returns what it has done.
    func endBreaks() throws -> [String] {
        let count = cases.count
        for found in try others.openBreaks() {
            // The end of one double changes the others of its order.
            let current =
                try found.isOfTwoCharges ? others.openBreaks().first { $0.id == found.id } : found
            if let current, let name = try end(current) { cases.append(name) }
        }
        return Array(cases[count...])
    }

    private func end(_ found: ClearingBreak) throws -> String? {
        let (id, commands) = (found.id, found.commands)
        if found.kind == .double, !commands.contains(.adopt) {
            if !doubles.contains(where: { $0.id == id }) { doubles.append(found) }
            if try awaitsInvoices(found) { return "double_awaits_invoices" }
            // An issuer may return every refund. The shop then repays in another way.
            let isHopeless = try GatewaySnapshot.read(gateway).payments.contains { one in
                (one.id == found.twin || "\(one.id)" == found.subject)
                    && one.refunds.count {
                        if case .failed = $0.state { $0.reason == .duplicate } else { false }
                    } >= 3
            }
            if commands.contains(.refund), !isHopeless, try !hasEmptyHalf(found) {
                return try end(id, .refund, as: "double_refunded")
            }
            guard found.difference == nil else { return nil }
            _ = try desk.operate { try await MoneyOperations($0).ask(.resolve(id: id, note: "")) }
            return "double_named"
        }
        // The shops only ever repeat a refund of the same amount.
        if id.contains(":repeated-") {
            _ = try desk.operate { try await MoneyOperations($0).ask(.resolve(id: id, note: "")) }
            return "refund_was_repeated"
        }
        // These only ask for a look at adopted money, which the checks take.
        if [":canceled", ":owner", ":reopened", ":crossed", ":claimed", ":unclaimed"].contains(
            where: id.hasSuffix) || id.contains(":dropped-") || id.hasSuffix(":unreported")
        {
            _ = try desk.operate { try await MoneyOperations($0).ask(.resolve(id: id, note: "")) }
            return "adoption_confirmed"
        }
        if commands.contains(.adopt), let merchant = try merchant(of: found) {
            return try end(id, .adopt(merchant), as: "line_given_to_its_merchant")
        }
        if HeldOrder(breakID: id) != nil, canceled.contains(found.subject) {
            return try end(id, .fail, as: "lost_cancel_repeated")
        }
        if try isRefundWithoutKey(found) {
            // A refund that can still be sent goes within the outbox's longest pause.
            try gateway.world.run(for: .seconds(6))
            return try isRefundWithoutKey(found) ? end(id, .fail, as: "refund_outlived_key") : nil
        }
        if try isCaptureOfEndedHold(found) {
            try gateway.world.run(for: .seconds(6))
            return try isCaptureOfEndedHold(found)
                ? end(id, .fail, as: "capture_outlived_key") : nil
        }
        let isFailed =
            switch HeldOrder(breakID: id) {
            case .deferral?: try !isUnknown(found)
            case .refund(let payment, let number)? where found.detail.contains("no report"):
                try GatewaySnapshot.read(gateway).payments.contains {
                    $0.id == payment && !isUnmade(refund: number, of: $0)
                }
            case .refund?, .payout?: gateway.world.random.chance(1, in: 2)
            case nil: false
            }
        if isFailed {
            return try end(id, .fail, as: "held_order_failed")
        }
        guard try HeldOrder(breakID: id) != nil || commands.contains(.resend) && isUnknown(found)
        else { return nil }
        let answers = try desk.operate {
            [.resent(try await MoneyOperations($0).resend(id, note: "they have none"))]
        }
        return answers == [.resent(.mayBeCharged)] ? "resend_refused" : "order_sent_again"
    }

    /// Two lost charges may be two renewals. Their invoices get one round after the windows, and
    /// after the task `matching`.
    private func awaitsInvoices(_ found: ClearingBreak) throws -> Bool {
        guard run.operations.restoreCount > 1, !postponed.contains(found.id) else { return false }
        let payments = try GatewaySnapshot.read(gateway).payments
        guard let twin = payments.first(where: { $0.id == found.twin }), twin.isAdopted,
            payments.contains(where: {
                $0.merchant == twin.merchant && $0.terms.details.invoice != nil
            })
        else { return false }
        if try doubts().isEmpty,
            try !desk.ask({ await RenewalWaits($0).standing()?.isMatchingSales })
        {
            postponed.insert(found.id)
        }
        return true
    }

    /// Looks a line up in the host's portal.
    private func merchant(of found: ClearingBreak) throws -> MerchantID? {
        guard let number = try gateway.acquirerJournal.merchantNumbers()[found.subject] else {
            return nil
        }
        let assigned = gateway.identities[found.source]?.merchants
        return gateway.merchants.map(\.id).first {
            assigned?[$0]?.merchantNumber == number || $0.stem.text.hasPrefix(number)
        }
    }

    /// Whether one half of a double has expired since, or is refunded or disputed in full. It
    /// awaits only a host's decision, as that of a processor may never arrive.
    private func hasEmptyHalf(_ found: ClearingBreak) throws -> Bool {
        try GatewaySnapshot.read(gateway).payments.contains {
            ($0.id == found.twin || "\($0.id)" == found.subject)
                && !($0.attempts.last?.arrangement == nil
                    ? $0.mayKeepPayersMoney : $0.hasPayersMoney)
        }
    }

    /// Whether Adyen lacks a refund that has waited for a window. If an earlier leader may have
    /// sent it, it is not sent once its key has expired.
    private func isRefundWithoutKey(_ found: ClearingBreak) throws -> Bool {
        guard found.source == "adyen", found.id.contains(":unconfirmed-"), try doubts().isEmpty,
            let payment = try GatewaySnapshot.read(gateway).payments.first(where: {
                "\($0.id)" == found.subject
            }),
            let effect = payment.nextEffect, effect.state == .open,
            case .refund(let number) = effect.kind,
            found.id == "\(payment.id):unconfirmed-\(number)"
        else { return false }
        return isUnmade(refund: number, of: payment)
    }

    /// Whether its processor has only those refunds of this amount that have their answers.
    private func isUnmade(refund number: Int, of payment: Payment) -> Bool {
        let amount = payment.refunds[number].amount
        let answeredCount = payment.effects.count {
            !$0.isOpen && payment.movement(of: $0) == -amount
        }
        return answeredCount
            >= others.processors.flatMap(JournaledPayment.all(at:))
            .filter { $0.attempt == payment.attempts.last?.trace.reference }.flatMap(\.lines)
            .count { $0.kind == .refund && $0.amount == amount }
    }

    /// The same for a capture. Days pass at once here, so its hold's last day is missed too.
    private func isCaptureOfEndedHold(_ found: ClearingBreak) throws -> Bool {
        guard found.source == "adyen", found.id.hasSuffix(":unconfirmed"), try doubts().isEmpty,
            let payment = try GatewaySnapshot.read(gateway).payments.first(where: {
                "\($0.id)" == found.subject
            }),
            payment.nextEffect?.state == .open
        else { return false }
        return others.processors.flatMap(JournaledPayment.all(at:)).contains {
            $0.attempt == payment.attempts.last?.trace.reference && $0.captured == 0
                && $0.count(.expiry) + $0.count(.cancel) > 0
        }
    }

    /// Whether the bank has no such order, or no counterpart has money of the payment's order.
    private func isUnknown(_ found: ClearingBreak) throws -> Bool {
        guard let id = PaymentID(found.subject) else {
            return try !others.bankLines().contains { $0.reference == found.subject }
        }
        let books = try GatewaySnapshot.read(gateway)
        let own = books.payments.first { $0.id == id }
        // Another merchant's workload may use the same amounts.
        let foreign = books.payments.filter { $0.merchant != own?.merchant }.flatMap(\.attempts)
        let all =
            others.processors.flatMap(JournaledPayment.all(at:))
            + JournaledPayment.all(atHost: books.transactions)
        return !all.contains { charge in
            charge.captured > 0 && charge.lines[0].amount == own?.terms.amount.minorUnits
                && !foreign.contains { $0.trace.reference == charge.attempt }
        }
    }

    private func end(_ id: String, _ action: BreakAction, as name: String) throws -> String? {
        let answers = try desk.operate {
            [.break(try await MoneyOperations($0).end(id, action, note: "after the restore"))]
        }
        gateway.note("\(id): \(answers)")
        return if case .break(.done)? = answers.first { name } else { nil }
    }
}
