import Clearing
import Payments
import Primitives
import Records

/// A merchant under changing controls, which sells, refunds, and asks for all its money.
final class ControlledShop {
    let merchant: MerchantID
    let officer: RiskOfficer
    let shop: MoneyShop
    /// The controls that it may get. The first is a hold.
    let terms: [ControlTerms]
    private unowned let run: SimulationRun
    private let witness: PayoutWitness
    private var client: ShopClient { shop.client }
    private var refundable: [(id: PaymentID, cents: Int64)] = []
    /// The sales since the last look at the controls.
    private var fresh: [PaymentID] = []
    /// The sales that were certainly decided under a daily volume.
    private var limited: Set<PaymentID> = []
    /// The refusals since then by a control that was not known.
    private var surprises: [(kind: ControlKind, at: Duration)] = []
    private var found: [String] = []

    /// Apart from the amounts of other workloads.
    private static let amounts: ClosedRange<Int64> = 30_000...40_000
    /// One sale fits, and two do not.
    private static let dailyVolume: Int64 = 55_000
    private static let refusals: [String: ControlKind] = [
        "payments_paused": .pause, "daily_volume_exceeded": .dailyVolume,
    ]

    /// - Parameter isShared: whether other workloads need its payments and refunds to succeed.
    init(
        _ merchant: MerchantID, _ client: ShopClient, isShared: Bool, _ witness: PayoutWitness,
        _ run: SimulationRun
    ) {
        (self.merchant, self.witness, self.run) = (merchant, witness, run)
        (officer, shop) = (RiskOfficer(of: merchant, run), MoneyShop(client))
        func draw(_ range: ClosedRange<Int64>) -> Int64 {
            .random(in: range, using: &client.random)
        }
        let rolling = ReserveTerms.Rolling(basisPoints: draw(500...9000), dayCount: draw(2...4))!
        let all: [ControlTerms] =
            [
                .delay(dayCount: draw(1...3)), .rollingReserve(rolling),
                .fixedReserve([Self.dollars(draw(1000...45_000))]),
            ] + (isShared ? [] : [.pause, .dailyVolume(Self.dollars(Self.dailyVolume))])
        terms =
            [.hold(limitsRefunds: !isShared && draw(0...1) == 0)]
            + all.filter { _ in draw(0...1) == 0 }
    }

    private static func dollars(_ cents: Int64) -> Money {
        Money(minorUnits: cents, currency: Currency(code: "usd")!)
    }

    /// Does not wait.
    func sell(_ currency: String) {
        let (amount, controls) = (
            Int64.random(in: Self.amounts, using: &client.random), officer.known
        )
        let card = client.random.chance(1, in: 3) ? "visa" : "bypassPending"
        let sale =
            "amount=\(amount)&currency=\(currency)&confirm=true&payment_method=pm_card_\(card)"
        client.send("POST", "/v1/payment_intents", sale) { [self] answer in
            if let code = answer["error"]?["code"]?.text, let kind = Self.refusals[code] {
                run.count(code)
                if controls[kind] == nil { surprises.append((kind, run.world.elapsed)) }
            }
            guard let id = answer["id"]?.text.flatMap({ PaymentID($0) }) else { return }
            witness.sales[id] = controls
            fresh.append(id)
            if currency == "usd" { refundable.append((id, amount)) }
        }
    }

    /// Leaves a debt where they were paid out. Waits only under a hold that limits refunds.
    func refundDollars() throws {
        let sales = refundable
        refundable = []
        let probe = RefundProbe(merchant: merchant, client: client, officer: officer, run: run)
        for (id, cents) in sales {
            if !officer.known.limitsRefunds {
                client.send("POST", "/v1/refunds", "payment_intent=\(id)")
            } else if let fault = try probe.violation(refunding: id, of: Self.dollars(cents)) {
                found.append(fault)
            }
        }
    }

    /// Waits for all answers, and holds the sales against the controls.
    func rest() throws {
        try run.desk.wait("the shop's requests") { client.openCount == 0 }
        try officer.look()
        for id in fresh {
            func wasUnder(_ kind: ControlKind) -> Bool {
                officer.known[kind] != nil && witness.sales[id]?[kind] == officer.known[kind]
            }
            if wasUnder(.pause) { found.append("P2 \(id) was made under a pause") }
            if wasUnder(.dailyVolume) { limited.insert(id) }
        }
        for (kind, time) in surprises
        where officer.known[kind] == nil && !run.operations.mayHaveLost(answeredAt: time) {
            found.append("P7 a \(kind.rawValue) that \(merchant) does not have refused a sale")
        }
        (fresh, surprises) = ([], [])
    }

    /// Asks for a payout of each currency, and leaves some money to the schedule.
    func askForPayouts() throws {
        for funds in try client.get("/v1/balance")["available"]?.elements ?? [] {
            // In tens, unlike those of `retries`.
            let amount = (funds["amount"]?.integer ?? 0) / (client.pick([10, 20, 80]) ?? 10) * 10
            guard amount > 0, let currency = funds["currency"]?.text else { continue }
            client.send(
                "POST", "/v1/payouts", "amount=\(amount)&currency=\(currency)&description=all")
        }
    }

    func violations(in books: Books) throws -> [String] {
        var volumes: [CivilDay: Int64] = [:]
        for payment in books.payments where limited.contains(payment.id) && !payment.isAdopted {
            guard payment.terms.amount.currency.code == "usd", payment.attempts.count == 1 else {
                continue
            }
            let day = CivilDay(payment.attempts[0].trace.transmittedAt)
            volumes[day, default: 0] += payment.amountReceived
        }
        let beyond = volumes.filter { $0.value > Self.dailyVolume }.sorted(by: <).map {
            "P6 \(merchant) has sold \($1) on \($0), beyond its daily volume"
        }
        return try found + beyond + officer.violations + shop.violations()
    }
}
