package import Payments
import Primitives

/// What a merchant's server was sent: whether anything is missing, doubled or untrue.
package final class EventBook {
    struct Told: Hashable {
        let type: String
        /// The id of the payment, refund or other object.
        let object: String

        init(_ event: JSONText) {
            type = event["type"]?.text ?? ""
            object = event["data"]?["object"]?["id"]?.text ?? ""
        }
    }

    /// One event, as it came first.
    struct Delivery {
        let told: Told
        /// The number of the event before it; 0 for the first.
        let previous: UInt64
        let body: [UInt8]
        var count = 1
    }

    private(set) var deliveries: [UInt64: Delivery] = [:]
    private(set) var faults: [String] = []
    /// The `charge.refunded` in front of each canceled hold, which only older API versions get.
    private var skipped: Set<UInt64> = []
    /// The lowest number in `deliveries`.
    private(set) var first: UInt64?

    package init() {}

    /// - Parameters:
    ///   - number: that of the message's header, as `previous`.
    package func receive(_ number: UInt64, _ previous: UInt64, _ body: [UInt8]) {
        if let known = deliveries[number] {
            deliveries[number]!.count += 1
            if known.body != body { faults.append("event \(number) came with another body") }
            return
        }
        guard let json = JSONText(body), let type = json["type"]?.text,
            let id = json["id"]?.text.flatMap({ EventID($0) }), id.number == number
        else { return faults.append("event \(number) cannot be read") }
        deliveries[number] = Delivery(
            told: Told(json), previous: previous,
            body: body)
        first = min(first ?? number, number)
        if type == "payment_intent.canceled", number > 2, previous == number - 2 {
            skipped.insert(number - 1)
        }
    }

    private func isMissing(_ number: UInt64) -> Bool {
        deliveries[number] == nil && !skipped.contains(number)
    }

    private func predecessor(of number: UInt64) -> UInt64 {
        skipped.contains(number - 1) && deliveries[number - 1] == nil ? number - 2 : number - 1
    }

    /// Whether no event is missing between the server's first and `newest`.
    package func isWhole(through newest: UInt64) -> Bool {
        guard let first, first <= newest, deliveries[first]?.previous == 0 else { return false }
        // Asked after every step, where counting mostly says enough. Later events count too.
        return deliveries.count + skipped.count >= Int(newest - first + 1)
            && !(first...newest).contains(where: isMissing)
    }

    /// What is wrong with the events at the end of a run.
    ///
    /// - Parameters:
    ///   - newest: the number of the merchant's newest event.
    ///   - payments: those that are newer than the server.
    package func violations(newest: UInt64, payments: [Payment]) -> [String] {
        var found = faults.map { "P8 \($0)" }
        guard let first else { return found + ["P8 no event came"] }
        let missing = (first...max(first, newest)).filter(isMissing)
        if !missing.isEmpty { found.append("P8 events \(missing.prefix(5)) never came") }
        for (number, delivery) in deliveries.sorted(by: { $0.key < $1.key })
        where delivery.previous != (number == first ? 0 : predecessor(of: number)) {
            found.append("P8 event \(number) names \(delivery.previous) as the one before it")
        }
        return found + Self.faults(of: deliveries.mapValues(\.told), payments)
    }

    /// Compares events, by their numbers, with the payments that they tell of.
    static func faults(of events: [UInt64: Told], _ payments: [Payment]) -> [String] {
        doubles(events) + gaps(events, payments)
    }

    /// Things that happen once, and were told under two ids.
    private static func doubles(_ events: [UInt64: Told]) -> [String] {
        let once: Set = [
            "payment_intent.created", "payment_intent.succeeded", "payment_intent.canceled",
            "refund.created", "customer.created",
        ]
        var seen: Set<Told> = []
        return events.sorted { $0.key < $1.key }.compactMap { number, delivery in
            guard once.contains(delivery.type) else { return nil }
            let isNew = seen.insert(delivery).inserted
            return isNew ? nil : "P8 \(delivery.type) of \(delivery.object) has two ids: \(number)"
        }
    }

    /// Payments of which less or more is told than happened.
    private static func gaps(_ events: [UInt64: Told], _ payments: [Payment]) -> [String] {
        var told: [String: Set<String>] = [:]
        for delivery in events.values {
            told[delivery.object, default: []].insert(delivery.type)
        }
        var found: [String] = []
        for payment in payments {
            let types = told["\(payment.id)"] ?? []
            var expected: Set = ["payment_intent.created"]
            switch payment.status {
            case .succeeded: expected.insert("payment_intent.succeeded")
            case .canceled: expected.insert("payment_intent.canceled")
            case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing,
                .deferred, .requiresCapture:
                break
            }
            let ends: Set = ["payment_intent.succeeded", "payment_intent.canceled"]
            if !expected.isSubset(of: types) || !types.intersection(ends).isSubset(of: expected) {
                found.append(
                    "P8 \(payment.id) is \(payment.status.name), and told as \(types.sorted())")
            }
            for refund in payment.refunds {
                let id = PartID(payment: payment.id, number: refund.number).text(prefix: "re_")
                if told[id]?.contains("refund.created") != true {
                    found.append("P8 \(id) was not told")
                }
            }
        }
        return found
    }
}
