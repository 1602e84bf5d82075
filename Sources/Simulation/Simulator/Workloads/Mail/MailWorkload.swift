import Chaos
import Payments
import Primitives
import Topology

/// A merchant of its own sells and sends invoices while the relay comes and goes. Each cause has to
/// end with one mail, and none may go out about the past, to a stranger or to an erased payer.
final class MailWorkload: Workload {
    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private let shop: MailShop
    private let relay: SimulatedRelay

    /// The outcomes that the mail of an object may have, where `none` stands for no mail.
    private var expected: [(source: String, outcomes: [String], copy: Int)] = []
    /// The restored copy in which the present round began.
    private var copy = 0
    private var roundCount = 0
    /// Each erased address, with its sale and the time at which the shop saw the erasure's end.
    private var erasures: [(address: String, sale: String, at: Duration)] = []
    private(set) var counts: [String: Int] = [:]

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.run, self.plan, relay) = (run, plan, SimulatedRelay(run.gateway))
        let (id, key) = run.gateway.merchants[run.gateway.merchants.count - 1]
        let client = ShopClient(
            run.gateway, origin: WorldBalancer.origin, secretKey: key, name: "mail")
        client.refusals += [404, 409]
        shop = MailShop(merchant: id, client: client, desk: run.desk)
        relay.isForbidden = { [unowned self] in $0 == "stranger@example.com" || isErased($0) }
    }

    func play() throws {
        try run.desk.wait("the upgrade") { run.gateway.topology.version.supports(.mail) }
        try run.awaitVersion()
        relay.losesAnswers = true
        for _ in 0...plan.size { try round() }
    }

    func finish() throws {
        // A restore voids the expectations before it.
        if copy != run.gateway.copyCount { try round() }
        (relay.isDown, relay.losesAnswers) = (false, false)
        try run.desk.wait("the mail", why: { try faults().joined(separator: "; ") }) {
            try faults().isEmpty
        }
        counts["mail_accepted"] = relay.acceptedCounts.count
        counts["mail_repeated"] = relay.acceptedCounts.values.count { $0 > 1 }
    }

    func violations(in books: Books) throws -> [String] { try faults() }

    private func round() throws {
        (copy, roundCount) = (run.gateway.copyCount, roundCount + 1)
        let erased = "full\(roundCount)@example.com"
        if roundCount == 1 { expect(try shop.sell("receipt_email=ada@example.com"), "none") }
        for name in ["ada", "slow", "gone"] { try shop.enroll("\(name)@example.com") }
        try shop.enroll(erased)
        _ = try shop.post("/v1/mail_settings", "enabled=true")
        for name in ["ada", "ada", "slow", "gone", "stranger"].shuffled(using: &shop.client.random)
        {
            relay.isDown = shop.client.random.chance(1, in: 3)
            let sale = try shop.sell("receipt_email=\(name)@example.com")
            switch name {
            case "gone": expect(sale, "address_refused", "address_blocked")
            case "stranger": expect(sale, "not_in_team")
            default: expect(sale, "sent")
            }
            try run.world.run(
                for: .milliseconds(Int.random(in: 1...900, using: &shop.client.random)))
        }
        try sendInvoice()
        try erasePayer(at: erased)
    }

    private func sendInvoice() throws {
        let customer = try shop.create("/v1/customers", "email=ada@example.com")
        let id = try shop.create(
            "/v1/invoices",
            "customer=\(customer)&currency=usd&collection_method=send_invoice&days_until_due=30")
        _ = try shop.post(
            "/v1/invoiceitems", "customer=\(customer)&invoice=\(id)&amount=900&currency=usd")
        expect(try shop.post("/v1/invoices/\(id)/send")["id"]?.text, "sent")
        expect(try shop.post("/v1/credit_notes", "invoice=\(id)&amount=900")["id"]?.text, "sent")
    }

    /// The relay defers the receipt, so the erasure meets it in the queue, or before.
    private func erasePayer(at address: String) throws {
        let jobs = "/v1/privacy/redaction_jobs"
        let customer = try shop.create("/v1/customers", "email=\(address)")
        guard let sale = try shop.sell("customer=\(customer)") else { return }
        let job = "\(jobs)/\(try shop.create(jobs, "objects[customers][]=\(customer)"))"
        var status: String?
        try run.desk.wait("the erasure") {
            status = try shop.client.list(jobs).first?["status"]?.text
            if status == "ready" { _ = try shop.post(job + "/run") }
            return copy != run.gateway.copyCount || ["succeeded", "failed"].contains(status)
        }
        guard status == "succeeded", copy == run.gateway.copyCount else { return }
        erasures.append((address, sale, run.world.elapsed))
        expect(sale, "none", "erased", "obsolete")
        counts["mail_erasure", default: 0] += 1
    }

    /// A restore loses an erasure that the archive lacks, together with its job.
    private func isErased(_ address: String) -> Bool {
        erasures.contains {
            $0.address == address && !run.operations.mayHaveLost(answeredAt: $0.at)
        }
    }

    private func expect(_ source: String?, _ outcomes: String...) {
        if let source { expected.append((source, outcomes, copy)) }
    }

    private func faults() throws -> [String] {
        let mails = try shop.outcomes()
        return expected.compactMap { source, allowed, copy in
            let found = mails[source] ?? []
            guard found.count <= 1 else { return "mail: \(source) has \(found.count) mails" }
            let outcome = found.first?.outcome ?? "none"
            if outcome == "sent", relay.acceptedCounts[found[0].id] == nil {
                return "mail: the relay lacks the sent mail of \(source)"
            }
            // The relay goes on deferring that mail.
            if erasures.contains(where: { $0.sale == source && !isErased($0.address) }) {
                counts["mail_erasure_lost", default: 0] += 1
                return nil
            }
            let isFine =
                copy == run.gateway.copyCount ? allowed.contains(outcome) : outcome != "queued"
            return isFine ? nil : "mail: that of \(source) is \(outcome), not one of \(allowed)"
        }
    }
}
