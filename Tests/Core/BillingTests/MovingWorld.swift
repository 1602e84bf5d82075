import Billing
import Moving
import Payments
import Primitives
import Records
import Testing
import WebWire

/// A customer with monthly subscriptions from 1 April, as Stripe has it and as its mirror here.
final class MovingWorld {
    /// A subscription at Stripe.
    struct There {
        var terms: Subscription
        var marker: String?
        var isEnding = false
        var isHeld = false
        var ended: Timestamp?
        var lines: [JSONValue] = []

        var json: JSONValue {
            let item: JSONValue = [
                "current_period_start": JSONValue(terms.period.start.seconds),
                "current_period_end": JSONValue(terms.period.end.seconds),
            ]
            return [
                "id": "\(terms.id)", "object": "subscription", "items": ["data": [item]],
                "status": ended == nil ? "active" : "canceled",
                "ended_at": ended.map { JSONValue($0.seconds) } ?? .null,
                "cancel_at_period_end": .bool(isEnding),
                "metadata": marker.map { [Marker.key: .string($0)] } ?? [:],
            ]
        }
    }

    let world = World()
    var there: [There] = []
    var handover: Handover
    var balance: Int64 = 0
    var debt: StayReason?
    /// Both sides agree on those that are not listed.
    var invoices: [SubscriptionID: NextInvoices] = [:]
    /// Stripe rejects the writes to this object.
    var rejected: String?
    private(set) var writes: [SourceWrite] = []
    private(set) var reasons: [StayReason] = []
    var transactions: [JSONValue] = []
    private var sent: [SourceWrite: BothSides.Outcome] = [:]

    var id: SubscriptionID { there[0].terms.id }
    var here: Subscription { world[id] }

    init(count: Int = 1) throws {
        handover = Handover(customer: world.customerID, owner: world.owner, created: world.now)
        let (rows, price) = (world.rows, world.price(1000))
        for _ in 0..<count {
            var terms = world[try world.subscribe(price)]
            world.rows[RecordID(.subscription, terms.id.stem)] = nil
            (terms.custody, terms.latestInvoice, terms.version) = (.source, nil, 1)
            there.append(There(terms: terms))
        }
        world.rows = world.rows.filter { $0.key.kind != .invoice }.merging(rows) { $1 }
        var details = try #require(world.customer.details)
        (details.billing.isAtSource, details.billing.currency) = (true, world.currency)
        var move = BillingMove(world.customer.amending(details))
        move.mirrors = there.map(\.terms)
        world.events = []
        try world.give(.move(move))
        try world.advance(days: 10)
    }

    var sides: BothSides {
        var source = SourceSide(foreign: "cus_1")
        (source.details, source.debt) = (world.customer.details, debt)
        var evidence = BalanceEvidence(world.owner)
        for one in transactions { evidence.add(one, by: nil) }
        (source.balance, source.ownSum) = (balance, evidence.sum)
        source.balanceDoubt = evidence.doubt(storedSum: nil)
        source.currency = world.currency
        source.subscriptions = there.map { one in
            let json = Marker(world.owner).hidden(in: one.json)
            var copy = one.terms
            if json["cancel_at_period_end"] == true {
                copy.cancellation = .init(
                    at: copy.period.end, isAtPeriodEnd: true, requested: world.now)
            }
            if json["status"] == "canceled" { copy.status = .canceled(at: one.ended!) }
            let judged = one.isHeld ? Marker.holding(one.json) : one.json
            var made = SourceSide.Subscription(id: copy.id, json: judged, copy: copy)
            made.lines = one.lines
            return made
        }
        for one in source.subscriptions {
            source.invoices[one.id] = invoices[one.id] ?? NextInvoices(here: .never, there: .never)
        }
        var sides = BothSides(handover, world.customer, source, now: world.now)
        for one: Subscription in world.all() { sides.here[one.id] = one }
        sides.sent = sent
        return sides
    }

    func commit(_ change: HandoverChange) throws {
        try world.give(.move(change.move))
        handover = change.handover
        reasons += change.findings.map(\.stay.reason)
    }

    /// Takes steps as one leader, which may end after some.
    /// - Returns: false if it has to wait.
    @discardableResult
    func advance(stepCount: Int? = nil) throws -> Bool {
        sent = [:]
        for _ in 0..<(stepCount ?? 20) {
            switch HandoverStep(sides) {
            case .rest: return true
            case .wait: return false
            case .commit(let change): try commit(change)
            case .write(let all): (stepCount == nil ? all : [all[0]]).forEach(perform)
            }
        }
        #expect(stepCount != nil, "the steps never end")
        return false
    }

    func cutOver() throws {
        try commit(Marking(sides).beginning)
        try advance()
    }

    func goBack() throws {
        try #require(Returning(sides).obstacle == nil)
        try commit(Returning(sides).beginning)
        try advance()
    }

    /// Lets the periods end on both sides, and the first hours of the next pass.
    func reach(_ day: String) throws {
        try world.advance(to: date(day).advanced(byMilliseconds: 7_200_000))
        for (place, one) in there.enumerated()
        where one.ended == nil && one.isEnding && one.terms.period.end <= world.now {
            there[place].ended = one.terms.period.end
        }
        try advance()
        try world.advance(hours: 2)
    }

    func perform(_ write: SourceWrite) {
        sent[write] = write.object == rejected ? .rejected : .accepted
        guard write.object != rejected else { return }
        writes.append(write)
        let form = Dictionary(
            uniqueKeysWithValues: FormText.pairs(write.form.utf8).map { ($0.name, $0.value) })
        let marker = form["metadata[\(Marker.key)]"]
        if write.action == .balance, let amount = form["amount"].flatMap({ Int64($0) }) {
            balance += amount
            transactions.append([
                "amount": JSONValue(amount), "metadata": [Marker.key: JSONValue(marker)],
                "type": "adjustment", "description": JSONValue(form["description"]),
            ])
        }
        guard let place = there.firstIndex(where: { "\($0.terms.id)" == write.object }) else {
            return
        }
        if write.action == .cancel { there[place].ended = world.now }
        if let marker { there[place].marker = marker.isEmpty ? nil : marker }
        if let flag = form["cancel_at_period_end"] { there[place].isEnding = flag == "true" }
    }

    /// The periods that were billed here.
    var periods: [Period] { world.invoices.flatMap(\.lines).map(\.billed.period) }
}
