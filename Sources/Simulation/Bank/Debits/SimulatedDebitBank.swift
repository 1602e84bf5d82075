package import Acquirer
package import BackOffice
import Clearing
import Connectors
import ISO20022
import Payments
package import Primitives
package import Processors
package import WebWire

/// A bank that collects SEPA debits, and pays their refunds.
///
///     pain.008 ─┬─ its day, or the payer pays ─▶ credited ─ the payer declines ─▶ returned
///               └─ the payer declines ─────────▶ rejected
///     pain.001 ─▶ debited
///
/// Each booking gets a camt.053 at once, and each rejection a pain.002. It executes every delivery
/// of an order, as real banks may.
package struct SimulatedDebitBank: SimulatedProcessor {
    private struct Order: Sendable {
        enum State: String { case waiting, paid, rejected, returned }

        let id: DebitReference
        let amount: Int64
        var state = State.waiting
    }

    package static let account = "DE02120300000000202051"
    package static let creditorID = "DE98ZZZ09999999999"
    /// At each end of a jump: longer than a window of doubt. The test clock can skip years.
    private static let skippedDayCountMax: Int64 = 14
    private static let style = MessageStyle(account: account)

    /// All that it has issued, the oldest first.
    package private(set) var files: [IssuedFile] = []
    private var orders: [Order] = []
    /// The places of the debits, by their attempts.
    private var debits: [String: Int] = [:]
    private var deliveries: Set<String> = []
    private var agenda = PayerAgenda<(place: Int, outcome: TestPayer.Outcome)>()
    private var books = AccountBooks(style)
    /// The bookings of the present input.
    private var unstated: [ClearingLine] = []
    private var day: CivilDay?
    /// A day whose statement gave way to the next day's first bookings, and comes a day late.
    private var owedDay: CivilDay?

    package init() {}

    package static func group(of request: WebRequest) -> MessageGroup { .all }

    package static func headers(
        of notification: [UInt8], for account: Processors.ProcessorAccount, at now: Timestamp
    ) -> WebHeaders { [] }

    package mutating func onRequest(
        _ request: WebRequest, fault: CallFault?, _ turn: inout ProcessorTurn
    ) -> WebResponse {
        defer { state(turn) }
        if request.method == "POST", request.path == DebitUpload.path {
            take(Dictionary(FormText.pairs(request.body).map { ($0.name, $0.value) }) { $1 }, &turn)
            return WebResponse(200)
        }
        let visit = PayerPage.visit(
            request, waiting: { orders.filter { $0.state == .waiting }.map(Self.bill) },
            bill: { place(of: $0).map { Self.bill(orders[$0]) } })
        switch visit {
        case nil: return SimulatedPage.message(404, "This bank has only /payer")
        case .answered(let response): return response
        case .act(let act, let reference):
            if let place = place(of: reference) {
                if act == .pay { pay(place, &turn) } else { undo(place, "MS02", &turn) }
            }
            return PayerPage.done(act)
        }
    }

    package mutating func onTime(_ turn: inout ProcessorTurn) {
        // A window of doubt needs a statement for each day, even one that the test clock skips.
        if day != turn.today, let owed = owedDay {
            state(on: owed, turn)
            owedDay = nil
        }
        var skipped = day ?? turn.today
        let middle = skipped.advanced(by: Self.skippedDayCountMax)
        while skipped < turn.today.advanced(by: -1) {
            state(on: skipped, turn)
            skipped = skipped.advanced(by: 1)
            if skipped == middle {
                skipped = max(skipped, turn.today.advanced(by: -Self.skippedDayCountMax))
            }
        }
        while let (place, outcome) = agenda.next(turn) {
            // Its page, or the command `settle`, has credited it early.
            if outcome == .disputes, orders[place].state == .paid { undo(place, "MD06", &turn) }
            guard orders[place].state == .waiting else { continue }
            if outcome == .pays || outcome == .disputes { pay(place, &turn) }
            if outcome != .pays { undo(place, outcome == .lacksFunds ? "AM04" : "MS03", &turn) }
        }
        // With the day's first bookings, so that a clock that waits for it waits for those too.
        if day != turn.today {
            let yesterday = turn.today.advanced(by: -1)
            if !unstated.isEmpty { owedDay = yesterday }
            state(on: yesterday, turn)
        }
        day = turn.today
        state(turn)
    }

    package mutating func onCommand(_ command: ProcessorCommand, _ turn: inout ProcessorTurn) -> Int
    {
        defer { state(turn) }
        switch command {
        case .dispute(let count), .returnRefunds(let count):
            let isRefund = command == .returnRefunds(count: count)
            let places = orders.indices.filter {
                orders[$0].state == .paid && orders[$0].id.isRefund == isRefund
            }.suffix(count)
            for place in places { undo(place, "AC04", &turn) }
            return places.count
        case .settle:
            let places = orders.indices.filter { orders[$0].state == .waiting }
            for place in places { pay(place, &turn) }
            return places.count
        case .failCaptures, .resend, .expireKeys: return 0
        }
    }

    private func place(of reference: String) -> Int? {
        ProcessorReference(reference).flatMap { debits[$0.attempt] }
    }

    private static func bill(_ order: Order) -> PayerBill {
        PayerBill(
            "\(order.id.reference)", method: "SEPA debit", amount: order.amount, currency: "eur",
            state: order.state.rawValue,
            acts: order.state == .waiting
                ? [.pay, .decline] : order.state == .paid ? [.decline] : []
        )
    }

    private mutating func take(_ form: [String: String], _ turn: inout ProcessorTurn) {
        guard deliveries.insert(form["delivery"] ?? "").inserted else { return }
        guard let id = DebitReference(in: form["id"] ?? ""), let account = form["account"],
            let amount = BankAmount(form["amount"] ?? "", currency: "EUR")?.money?.minorUnits,
            (1...DebitLine.amountMax).contains(amount),
            form["method"] == (id.isRefund ? "TRF" : "DD"), id.isRefund || form["mandate"] != nil,
            let due = id.isRefund ? turn.today : CivilDay(form["day"] ?? "")
        else {
            let words = "neither a debit with a mandate nor its refund"
            return issue("pain002", report(turn).bytes(refusing: form["id"], because: words))
        }
        let place = orders.count
        orders.append(Order(id: id, amount: amount))
        guard !id.isRefund else { return pay(place, &turn) }
        debits[id.reference.attempt] = place
        journal(.request, place, &turn)
        let payer = TestPayer(iban: account)
        let seconds = payer?.seconds ?? (due.start.milliseconds - turn.clock.milliseconds) / 1000
        agenda.add((place, payer?.outcome ?? .pays), after: max(1, seconds), turn)
    }

    private mutating func pay(_ place: Int, _ turn: inout ProcessorTurn) {
        let isRefund = orders[place].id.isRefund
        orders[place].state = .paid
        journal(isRefund ? .refund : .credit, place, &turn)
        unstated.append(line(isRefund ? .refund : .sale, place))
    }

    /// Rejects an order that waits, and returns one that is paid. A debit that is paid comes back
    /// only by its payer's claim, `MD06`.
    private mutating func undo(_ place: Int, _ reason: String, _ turn: inout ProcessorTurn) {
        guard orders[place].state == .paid else {
            orders[place].state = .rejected
            journal(.decline, place, &turn)
            return issue("pain002", report(turn).bytes(of: line(.payoutReturned, place, reason)))
        }
        orders[place].state = .returned
        if orders[place].id.isRefund {
            journal(.refundFailed, place, &turn)
            unstated.append(line(.refundReturned, place, reason))
        } else {
            journal(.dispute, place, &turn)
            journal(.disputeLost, place, &turn)
            unstated.append(line(.chargeback, place, "MD06"))
        }
    }

    private func line(_ kind: ClearingLine.Kind, _ place: Int, _ reason: String = "")
        -> ClearingLine
    {
        ClearingLine(
            kind, reference: "\(orders[place].id)", item: "", amount: orders[place].amount,
            currency: "eur", detail: reason)
    }

    private func journal(_ kind: ProcessorLine.Kind, _ place: Int, _ turn: inout ProcessorTurn) {
        let reference = orders[place].id.reference
        turn.lines.append(
            ProcessorLine(
                kind, account: turn.accounts.first?.name ?? "", payment: reference.attempt,
                reference: "\(reference)", amount: orders[place].amount, currency: "eur"))
    }

    private var nextID: String { String("\(100_000_001 + files.count)".dropFirst()) }

    private func report(_ turn: ProcessorTurn) -> StatusReport {
        StatusReport(id: nextID, created: turn.clock, style: Self.style, original: "pain.008")
    }

    /// Issues a statement: for a day that has ended, or else if there are bookings.
    private mutating func state(on ended: CivilDay? = nil, _ turn: ProcessorTurn) {
        guard ended != nil || !unstated.isEmpty else { return }
        let day = unstated.isEmpty ? ended ?? turn.today : turn.today
        let header = ClearingHeader(source: "", number: 0, day: day, cutOver: turn.now)
        books.add(ClearingFile(header, unstated))
        unstated = []
        issue("camt053", books.statement(id: nextID))
    }

    private mutating func issue(_ kind: String, _ bytes: [UInt8]) {
        files.append(IssuedFile(name: "\(nextID)_\(kind).xml", bytes: bytes))
    }
}
