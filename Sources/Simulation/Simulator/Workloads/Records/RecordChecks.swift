/// Compares a merchant's records at rest with its answers and its events. The events give the one
/// order in which the racing commands have to make sense.
struct RecordChecks {
    struct Redaction {
        let customer: String
        /// Stands in the texts of the person's objects, and in no others.
        let name: String
        /// Nil for a job that has failed, which may have erased some of them.
        var doneAt: Duration?
    }

    private let shop: RacingShop
    /// The oldest first.
    private let events: [JSONText]
    /// The shop's objects, but for the customers whose first events have expired.
    private var ids: Set<String>
    private var customers: Set<String> = []
    /// The customer of each attached card.
    private var owners: [String: String] = [:]

    /// An object has at most one event of each group.
    private static let onceOnly = [
        ["payment_method.attached"], ["payment_method.detached"], ["customer.deleted"],
        ["checkout.session.completed", "checkout.session.expired"], ["device.revoked"],
        ["payment_intent.succeeded"], ["setup_intent.succeeded"],
    ]

    init(_ shop: RacingShop, hasAllEvents: Bool) throws {
        self.shop = shop
        events = try shop.client.list("/v1/events").reversed()
        let created = events.filter { $0["type"]?.text == "customer.created" }
            .map { $0["data"]?["object"]?["id"]?.text }
        ids = shop.ids.filter { hasAllEvents || !$0.hasPrefix("cus_") || created.contains($0) }
        var marks: [String: Set<String>] = [:]
        var happened: Set<[String]> = []
        for event in events {
            guard let type = event["type"]?.text, let object = event["data"]?["object"],
                let id = object["id"]?.text, ids.contains(id) || isOfOwnCustomer(object)
            else { continue }
            ids.insert(id)
            if let group = Self.onceOnly.first(where: { $0.contains(type) }) {
                shop.expect(happened.insert(group + [id]).inserted, "\(type) comes second: \(id)")
                shop.counts[type, default: 0] += 1
            }
            if case .object(let members)? = object["metadata"] {
                let keys = Set(members.map(\.name))
                shop.expect(keys.isSuperset(of: marks[id] ?? []), "an event goes back: \(id)")
                marks[id] = keys
            }
            follow(type, id, object)
        }
    }

    private func isOfOwnCustomer(_ object: JSONText) -> Bool {
        ids.contains(object["customer"]?.text ?? "")
    }

    private mutating func follow(_ type: String, _ id: String, _ object: JSONText) {
        switch type {
        case "customer.created": customers.insert(id)
        case "customer.deleted": customers.remove(id)
        case "customer.updated":
            shop.expect(customers.contains(id), "a deleted customer is updated: \(id)")
            let card = object["invoice_settings"]?["default_payment_method"]?.text
            shop.expect(card.map { owners[$0] == id } ?? true, "a default is not attached: \(id)")
        case "payment_method.attached" where isOfOwnCustomer(object):
            let customer = object["customer"]?.text ?? ""
            shop.expect(customers.contains(customer), "a deleted customer gets a card: \(id)")
            owners[id] = customer
        case "payment_method.detached": owners[id] = nil
        default: break
        }
    }

    /// - Parameter refused: the payments whose capture a processor has refused after their success.
    func check(redactions: [Redaction], refused: Set<String>) throws {
        for (path, keys) in Dictionary(grouping: shop.marks, by: \.path).sorted(by: {
            $0.key < $1.key
        }) {
            // A deleted object has no metadata.
            guard let metadata = try shop.ask("GET", path)["metadata"] else { continue }
            shop.expect(keys.allSatisfy { metadata[$0.key] != nil }, "an update is lost: \(path)")
        }
        try checkCustomers(except: Set(redactions.map(\.customer)))
        let intents = try ["payment_intents", "setup_intents"].flatMap {
            try shop.client.list("/v1/" + $0)
        }
        let sessions = try shop.client.list("/v1/checkout/sessions")
        for session in sessions where shop.ids.contains(session["id"]?.text ?? "") {
            guard let id = session["payment_intent"]?.text ?? session["setup_intent"]?.text else {
                continue
            }
            // A deferred payment completes its session, whatever comes of it.
            let isPaid = intents.contains {
                $0["id"]?.text == id
                    && ($0["status"]?.text == "succeeded" || $0["offline"]?["stored_at"] != nil)
            }
            let isComplete = session["status"]?.text == "complete"
            shop.expect(
                (isPaid || refused.contains(id)) == isComplete,
                "a session is \(session["status"]?.text ?? ""), unlike its intent \(id)")
        }
        for redaction in redactions where redaction.doneAt != nil {
            let cards = try owners.filter { $0.value == redaction.customer }.keys.sorted().map {
                try shop.client.get("/v1/payment_methods/\($0)")
            }
            shop.expect(
                cards.allSatisfy { $0["card"]?["fingerprint"]?.text == "" },
                "an erased customer has a card: \(redaction.customer)")
            let customer = try shop.client.get("/v1/customers/\(redaction.customer)")
            let left = (intents + sessions + cards + [customer] + events).first {
                $0.has(redaction.name)
            }
            shop.expect(left == nil, "an erased name is left: \(left?["id"]?.text ?? "")")
        }
    }

    private func checkCustomers(except redacted: Set<String>) throws {
        func ids(_ objects: [JSONText]) -> [String] {
            objects.compactMap { $0["id"]?.text }.sorted()
        }
        let judged = self.ids.subtracting(redacted)
        let listed = try shop.client.list("/v1/customers").filter {
            judged.contains($0["id"]?.text ?? "")
        }
        shop.expect(
            ids(listed) == customers.subtracting(redacted).sorted(),
            "the listed customers differ from events")
        for customer in listed {
            let id = customer["id"]?.text ?? ""
            let cards = ids(try shop.client.list("/v1/customers/\(id)/payment_methods"))
            shop.expect(
                cards == owners.filter { $0.value == id }.keys.sorted(),
                "the listed cards differ from events: \(id)")
            let card = customer["invoice_settings"]?["default_payment_method"]?.text
            shop.expect(card.map(cards.contains) ?? true, "a default is not attached: \(id)")
        }
    }
}

extension JSONText {
    fileprivate func has(_ wanted: String) -> Bool {
        guard case .object(let members) = self else {
            return text == wanted || elements.contains { $0.has(wanted) }
        }
        return members.contains { $0.value.has(wanted) }
    }
}
