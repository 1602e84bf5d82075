import Payments
import Primitives
import Records

extension Samples {
    static let owner = MerchantMode(merchant: Fixture.merchant, isLive: false)

    static func payout(_ amount: Int64 = 500, payable: Int64 = 500) -> Result<Payout, Refusal> {
        let terms = PayoutTerms(
            owner: owner, amount: Money(minorUnits: amount, currency: Fixture.usd),
            created: Fixture.start, bank: "bank", destination: PayoutPlan(owner: owner).accounts[0],
            period: 3, description: "rent")
        return Payout.create(PayoutID(stem: Fixture.stem), terms, metadata: [], payable: payable)
    }

    static let moneyRecords: [MoneyRecord] = [
        .payout(try! payout().get()), .plan(PayoutPlan(owner: owner)),
        .file(
            EvidenceFile(
                id: FileID(stem: Fixture.stem), owner: owner, created: Fixture.start, name: "a.pdf",
                format: .pdf, byteCount: 5000)),
        .balance(Balance(owner: owner, funds: [Balance.Funds(balances, in: Fixture.usd)])),
    ]

    static let clearingEvents: [PaymentEvent] = [
        .cleared(.sold(attempt: 0, at: Fixture.start)), .cleared(.unsold(attempt: 0)),
        .cleared(.fraudWarned(at: Fixture.start)),
        .cleared(.evidenceDue(dispute: 0, Fixture.start)), .disputeUpdated(number: 0, []),
        .settled(.returnedRefund(number: 0), at: Fixture.start),
    ]
}
