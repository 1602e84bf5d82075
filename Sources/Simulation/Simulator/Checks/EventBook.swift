package import Payments
import Primitives
import Records

/// What a merchant's server was sent: whether anything is missing, doubled or untrue.
package final class EventBook {
    struct Told {
        let id: String
        let type: String
        /// The id of the payment, refund or other object.
        let object: String

        init(_ event: JSONText) {
            id = event["id"]?.text ?? ""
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
    }

    private(set) var deliveries: [UInt64: Delivery] = [:]
    /// By the events' ids.
    private(set) var bodies: [String: [UInt8]] = [:]
    /// Numbers that came under a second id, which only a restored copy may give them.
    private var reused: [UInt64] = []
    private(set) var faults: [String] = []
    /// The `charge.refunded` in front of each canceled hold, which only older API versions get.
    private var skipped: Set<UInt64> = []
    /// The lowest number in `deliveries`.
    private(set) var first: UInt64?

    /// The events that an object has at most once.
    static let singleTypes = [
        "payment_intent.created", "payment_intent.succeeded", "payment_intent.canceled",
        "refund.created", "customer.created",
    ]

    private static let endTypes = ["payment_intent.succeeded", "payment_intent.canceled"]

    package init() {}

    /// - Parameters:
    ///   - number: that of the message's header, as `previous`.
    ///   - mayBeErased: whether a person may be erased between two deliveries of an event.
    package func receive(
        _ number: UInt64, _ previous: UInt64, _ body: [UInt8], mayBeErased: Bool = false
    ) {
        guard deliveries[number]?.body != body else { return }
        guard let json = JSONText(body), let type = json["type"]?.text, let id = json["id"]?.text,
            EventID(id)?.number == number
        else { return faults.append("event \(number) cannot be read") }
        if let known = bodies.updateValue(body, forKey: id) {
            guard known != body else { return }
            // A former leader's message may come last.
            if mayBeErased, let old = JSONText(known),
                json.isErasure(of: old) || old.isErasure(of: json)
            {
                return
            }
            let parts = known.firstDifference(from: body)
            return faults.append("event \(number) came with another body: \(type), \(parts)")
        }
        if deliveries[number] != nil { reused.append(number) }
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
        var found = faults.map { "P8 \($0)" } + reused.map { "P8 two events have the number \($0)" }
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
    ///
    /// - Parameter isInDoubt: whether a restore may have lost a payment's capture.
    static func faults(
        of events: [UInt64: Told], _ payments: [Payment],
        isInDoubt: (Payment) -> Bool = { _ in false }
    ) -> [String] {
        var told: [String: [String]] = [:]
        var found: [String] = []
        for (number, event) in events.sorted(by: { $0.key < $1.key })
        where singleTypes.contains(event.type) {
            let earlier = told[event.object] ?? []
            if endTypes.contains(event.type)
                ? earlier.last == event.type : earlier.contains(event.type)
            {
                found.append("P8 \(event.type) of \(event.object) has two ids: \(number)")
            }
            told[event.object] = earlier + [event.type]
        }
        for payment in payments {
            let types = told["\(payment.id)"] ?? []
            let ends = types.filter(endTypes.contains)
            let end = endTypes.first { $0 == "payment_intent.\(payment.statusName)" }
            let isTrue =
                payment.isRevisedByProcessor || isInDoubt(payment)
                ? end == nil || ends.last == end : ends.count <= 1 && ends.last == end
            if !isTrue || !types.contains("payment_intent.created") {
                found.append("P8 \(payment.id) is \(payment.status.name), and told as \(types)")
            }
            for refund in payment.refunds {
                let id = PartID(payment: payment.id, number: refund.number).text(prefix: "re_")
                if told[id] == nil { found.append("P8 \(id) was not told") }
            }
        }
        return found
    }
}

extension JSONText {
    /// Whether the only differences are values that have become null or empty, or are gone.
    fileprivate func isErasure(of old: JSONText) -> Bool {
        switch self {
        case old, .null, .string(""): true
        case .array(let items):
            items.count <= old.elements.count
                && zip(items, old.elements).allSatisfy { $0.isErasure(of: $1) }
        case .object(let members):
            members.allSatisfy {
                $0.name == "deleted" || $0.value.isErasure(of: old[$0.name] ?? .null)
            }
        case .bool, .number, .string: false
        }
    }
}
