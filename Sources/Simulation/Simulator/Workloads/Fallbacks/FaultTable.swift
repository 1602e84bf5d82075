import Payments
import Primitives
import ProcessorHost
import Processors

/// Each bad answer of the first processor meets one sale, which has to have its documented outcome.
///
/// | fault of the hold          | first processor           | sale                          |
/// |----------------------------|---------------------------|-------------------------------|
/// | it acts, and answers badly | hold, cancel              | falls back                    |
/// | it acts, and is silent     | hold, cancel              | falls back, if there is time  |
/// | it never arrives, or late  | Stripe: no hold           | falls back, if there is time  |
/// |                            | Adyen: cancels a late one | fails: the close has no proof |
///
/// A capture or a refund is repeated, and acts once.
struct FaultTable {
    let run: SimulationRun
    let client: ShopClient
    private var amount: Int64 = 21_000
    private var found: [String] = []
    private var first: WorldProcessor { run.counterparts.processors[0] }

    private static let badAnswers = [
        "502", "500", "cut", "endless", "disconnect after", "other-amount", "unknown-status",
    ]
    /// The promise for an unknown outcome.
    private static let resolution = Duration.seconds(60)
    /// Beyond the answer's timeout, the quiet period and the close.
    private static let stallSeconds = 24

    init(_ run: SimulationRun, _ client: ShopClient) { (self.run, self.client) = (run, client) }

    /// Returns the violations.
    mutating func play() throws -> [String] {
        for fault in Self.badAnswers + ["silence", "503", "disconnect before", "stall"] {
            try hold(meets: fault)
            // They keep the breaker closed.
            for _ in 0..<2 { _ = try sell() }
        }
        for fault in ["502", "500", "503", "cut", "disconnect after", "429"] {
            try advices(meet: fault)
        }
        return found
    }

    private mutating func hold(meets fault: String) throws {
        // A notice would tell the outcome.
        first.tell("notices never authorization")
        let (isLate, start) = (fault == "stall", run.world.elapsed)
        first.tell("\(fault) authorization\(isLate ? " \(Self.stallSeconds)000" : "") count 1")
        run.world.schedule(after: .seconds(1)) { [first] in first.tell("reset") }
        let answer = try sell()
        var payment = answer
        try wait("\(fault): the outcome") {
            payment = try $0.client.get("/v1/payment_intents/\(answer["id"]?.text ?? "")")
            return payment["status"]?.text != "processing"
        }
        let end = start + .seconds(isLate ? Self.stallSeconds + 1 : 1)
        try run.world.run(for: max(.zero, end - run.world.elapsed))
        let isPaid = payment["status"]?.text == "succeeded"
        var (isRight, hasHold) = (isPaid || fault == "silence", true)
        if fault != "silence", !Self.badAnswers.contains(fault) {
            hasHold = first.kind == .adyen && isLate
            // No fallback begins once the caller has its answer.
            isRight =
                first.kind == .stripe
                ? isPaid || answer["status"]?.text == "processing"
                : payment["status"]?.text == "requires_payment_method"
                    && payment["last_payment_error"]?["code"]?.text == "processing_error"
        }
        if !isRight { found.append("P2 \(fault): the sale is \(payment["status"]?.text ?? "")") }
        try wait("\(fault): the journals") {
            (hasHold ? $0.kinds(at: 0) == [.hold, .cancel] : !$0.kinds(at: 0).contains(.hold))
                && $0.kinds(at: 1) == (isPaid ? [.hold, .capture] : [])
        }
    }

    private mutating func advices(meet fault: String) throws {
        first.tell("\(fault) advice count 1")
        let payment = try sell()
        let charge = "/v1/charges/\(payment["latest_charge"]?.text ?? "")"
        try wait("\(fault): the capture") {
            try $0.client.get(charge)["balance_transaction"]?.text != nil
        }
        first.tell("\(fault) advice count 1")
        let refund = try post(
            "/v1/refunds", "payment_intent=\(payment["id"]?.text ?? "")&amount=900")
        try wait("\(fault): the refund") {
            try $0.client.get("/v1/refunds/\(refund["id"]?.text ?? "")")["status"]?.text
                == "succeeded"
                && $0.kinds(at: 0) == [.hold, .capture, .refund]
        }
    }

    private mutating func sell() throws -> JSONText {
        amount += 1
        let sale = "amount=\(amount)&currency=usd&confirm=true&payment_method=pm_card_visa"
        let answer = try post("/v1/payment_intents", sale)
        return answer["error"]?["payment_intent"] ?? answer
    }

    private func post(_ path: String, _ form: String) throws -> JSONText {
        var answer = JSONText.null
        client.send("POST", path, form) { answer = $0 }
        try run.desk.wait(path) { client.openCount == 0 }
        return answer
    }

    /// All that a processor has done with the newest sale.
    private func kinds(at place: Int) -> [ProcessorLine.Kind] {
        let processor = run.counterparts.processors[place]
        processor.peek()
        return JournaledPayment.all(at: processor).filter { $0.lines[0].amount == amount }
            .flatMap(\.lines).map(\.kind)
    }

    private mutating func wait(_ what: String, _ isDone: (Self) throws -> Bool) throws {
        let end = run.world.elapsed + Self.resolution
        while try !isDone(self) {
            guard run.world.elapsed < end else {
                return found.append("P3 \(what) after a minute: \(kinds(at: 0)), \(kinds(at: 1))")
            }
            try run.world.run(for: .milliseconds(500))
        }
    }
}
