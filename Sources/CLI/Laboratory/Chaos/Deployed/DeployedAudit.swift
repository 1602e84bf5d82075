import Admin
import CommandKit
import ConfigText
import Payments
import Primitives

/// One reading of a run's merchant through the API and the admin ports, and the promises that it
/// shows broken. It reads no other merchant's payments.
struct DeployedAudit {
    private struct Intent: Decodable, Identifiable {
        let id: String
        let status: String
        let amountReceived: Int64
        let metadata: [String: String]
    }

    private(set) var violations: [String] = []
    /// Each begins with the number of its promise.
    private(set) var unchecked: [String] = []
    private let merchant: ChaosMerchant

    /// No reading can show these.
    static let limits = [
        "P2 the acquirer's journal; compare it with sunny reconcile",
        "P5 other rows than the run's payments",
        "P6 other books than those of the run's merchants",
        "P8 the delivery of webhooks; the events were read through the API",
    ]

    init(_ merchant: ChaosMerchant, _ cluster: DeployedCluster, _ admin: AdminOption) {
        self.merchant = merchant
        do throws(CommandFailure) {
            let intents: [Intent] = try merchant.list("/v1/payment_intents")
            checkOrders(intents)
            try checkEvents(intents)
            let records = try compareReplicas(of: intents.map(\.id), cluster, admin)
            for record in records { checkAttempts(record) }
            try checkBalance(intents)
        } catch {
            let reason = [error.place, error.what].compactMap { $0 }.joined(separator: ": ")
            violations.append("the payments could not be read: \(reason)")
            unchecked += ["P2", "P3", "P5", "P6", "P8"].map { "\($0) the reading failed" }
        }
    }

    private mutating func checkOrders(_ intents: [Intent]) {
        var seen: [String?: String] = [:]
        for intent in intents {
            if let other = seen.updateValue(intent.id, forKey: intent.metadata["order"]) {
                violations.append("P2 \(intent.id) and \(other) are of one order")
            }
            if intent.status == "processing" { violations.append("P3 \(intent.id) is processing") }
        }
    }

    private mutating func checkAttempts(_ record: PaymentRecord) {
        if record.attempts.count(where: { [.authorized, .captured].contains($0.state) }) > 1 {
            violations.append("P2 \(record.id) has several attempts that hold money")
        }
        if record.attempts.contains(where: { [.pending, .reversing].contains($0.state) })
            || record.effects.contains(where: { $0.state == .open })
        {
            violations.append("P3 \(record.id) has a message that the acquirer has not answered")
        }
    }

    /// Returns one replica's records.
    private mutating func compareReplicas(
        of ids: [String], _ cluster: DeployedCluster, _ admin: AdminOption
    ) throws(CommandFailure) -> [PaymentRecord] {
        var first: (node: String, records: [String: PaymentRecord])?
        for name in try admin.page().shard(serving: merchant.id.stem.slot)?.replicas ?? [] {
            guard let node = cluster.nodes.first(where: { $0.name == name }),
                let records = try Self.records(ids, at: node, admin.reader)
            else {
                unchecked.append("P5 \(name), which is new or runs a release before 0.5.0")
                continue
            }
            for id in ids {
                if records[id] == nil {
                    violations.append("P5 \(name) does not have \(id)")
                } else if let first, let other = first.records[id], other != records[id] {
                    violations.append("P5 \(id) differs between \(first.node) and \(name)")
                }
            }
            first = first ?? (name, records)
        }
        if first == nil { unchecked += ["P2", "P3"].map { "\($0) the payments' attempts" } }
        return ids.compactMap { first?.records[$0] }
    }

    /// Nil from a node without that page.
    private static func records(
        _ ids: [String], at node: DeployedCluster.Member, _ reader: AdminReader
    ) throws(CommandFailure) -> [String: PaymentRecord]? {
        var records: [String: PaymentRecord] = [:]
        for start in stride(from: 0, to: ids.count, by: ReplicaPage.paymentCountMax) {
            let part = ids[start...].prefix(ReplicaPage.paymentCountMax).joined(separator: ",")
            let answer = try reader.get(
                "/admin/replica?payments=" + part, from: node.admin, seconds: 30)
            if answer?.status == 404 { return nil }
            guard let page = answer.flatMap({ JSON.decode(ReplicaPage.self, $0.body) }) else {
                throw CommandFailure(
                    .unavailable, "it is down, or behind its peers", at: node.name,
                    remedy: "look at it: sunny cluster status")
            }
            for record in page.payments { records[record.id] = record }
        }
        return records
    }

    private mutating func checkBalance(
        _ intents: [Intent]
    ) throws(CommandFailure) {
        struct Line: Decodable, Identifiable {
            let id, type: String
            let amount, net: Int64
        }
        struct Balance: Decodable {
            struct Part: Decodable { let amount: Int64 }
            let available, pending: [Part]
        }
        let lines: [Line] = try merchant.list("/v1/balance_transactions")
        let balance: Balance = try merchant.get("/v1/balance")
        let shown = (balance.available + balance.pending).reduce(0) { $0 &+ $1.amount }
        let net = lines.reduce(0) { $0 &+ $1.net }
        if shown != net { violations.append("P6 the balance is \(shown), and its lines \(net)") }
        // The merchant has no account at a processor, so all its money passes its balance.
        let charged = lines.filter { $0.type == "charge" }.reduce(0) { $0 &+ $1.amount }
        let received = intents.reduce(0) { $0 &+ $1.amountReceived }
        if charged != received {
            violations.append("P6 payments have received \(received), and \(charged) is booked")
        }
    }

    private mutating func checkEvents(_ intents: [Intent]) throws(CommandFailure) {
        struct Event: Decodable, Identifiable {
            struct Object: Decodable { let id: String }
            struct Content: Decodable { let object: Object }
            let id: String
            let data: Content
        }
        for word in ["created", "succeeded", "canceled"] {
            let type = "payment_intent.\(word)"
            let events: [Event] = try merchant.list("/v1/events", [("type", type)])
            let counts = Dictionary(events.map { ($0.data.object.id, 1) }, uniquingKeysWith: +)
            for intent in intents {
                let count = counts[intent.id] ?? 0
                guard count != (word == "created" || word == intent.status ? 1 : 0) else {
                    continue
                }
                violations.append("P8 \(intent.id) is \(intent.status), with \(count) × \(type)")
            }
        }
    }
}
