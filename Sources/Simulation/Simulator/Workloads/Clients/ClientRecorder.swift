package import Linearizability
import MerchantAPI
import Payments
import Primitives

/// A payment that some client has begun to make.
package struct PaymentSubject {
    /// Names it in histories, from before it has an id.
    let name: String
    let isManual: Bool
    let isFlexible: Bool
    /// Whether others than its maker may do something to it.
    let isShared: Bool
    var id: String?
}

/// One request of a client, as it is sent, again and again if need be.
struct ClientRequest {
    /// The payment's name; empty for a page of payments.
    let payment: String
    let question: PaymentHistory.Question
    let path: String
    var body = ""

    /// The idempotency key, unless it only looks.
    var key: String? {
        if case .command(_, let key) = question { key } else { nil }
    }

    /// Whether it names a test card that the bank declines.
    var hasBadCard: Bool { body.contains("chargeDeclined") }

    static func retrieve(_ payment: String, id: String) -> ClientRequest {
        ClientRequest(
            payment: payment, question: .retrieve, path: "/v1/payment_intents/\(id)")
    }

    static var list: ClientRequest {
        ClientRequest(payment: "", question: .list, path: "/v1/payment_intents")
    }
}

/// The answers of all clients of a merchant: one history for each payment.
package final class ClientRecorder {
    private let world: any GatewayFront
    let secretKey: String
    private var recorded = PaymentHistory()
    package var history: PaymentHistory { revisions?.untouched(recorded) ?? recorded }
    var revisions: Revisions? { (world as? GatewayWorld)?.revisions }
    package private(set) var subjects: [PaymentSubject] = []
    private var places: [String: Int] = [:]
    private var firstAnswers: [String: [UInt8]] = [:]
    /// The commands that had an answer, each once.
    private(set) var answered: [ClientRequest] = []
    private(set) var isClosed = false

    /// - Parameter secretKey: of another merchant than the gateway's first.
    package init(_ world: any GatewayFront, secretKey: String? = nil) {
        self.secretKey = secretKey ?? world.secretKey
        self.world = world
    }

    /// Ends the history, as a restored copy answers from now on. Its clients stop after their open
    /// requests, whose payments the copy may lack.
    func close() { isClosed = true }

    func add(_ subject: PaymentSubject) {
        places[subject.name] = subjects.count
        subjects.append(subject)
    }

    /// The payment's metadata, which identifies the items of a page.
    static func order(_ payment: String) -> String { "\(payment)-create" }

    private var now: MonotonicInstant {
        MonotonicInstant(nanoseconds: world.elapsed.wholeNanoseconds)
    }

    /// The places in the history that wait for the answer: one for each payment that it may show.
    func begin(_ request: ClientRequest, by client: Int) -> [Int] {
        guard !isClosed else { return [] }
        let payments = request.question == .list ? subjects.map(\.name) : [request.payment]
        return payments.map {
            recorded.begin(client: client, payment: $0, request.question, at: now)
        }
    }

    /// Records an answer; nil when it is impossible for the request.
    func end(
        _ places: [Int], _ request: ClientRequest, _ response: APIResponse
    ) -> PaymentModel.Output? {
        if isClosed { return [200, 400, 402, 404].contains(response.status) ? .taken : nil }
        guard let json = JSONText(response.body) else { return nil }
        if request.question == .list { return endList(places, response.status, json) }
        guard let output = PaymentModel.Output(request.question, response.status, json) else {
            return nil
        }
        if let place = places.first { recorded.end(place, output, at: now) }
        note(output, of: request.payment)
        if let key = request.key {
            if firstAnswers[key] == nil { answered.append(request) }
            checkReplay(key, response)
        }
        return output
    }

    private func note(_ output: PaymentModel.Output, of payment: String) {
        guard let place = places[payment] else { return }
        switch output {
        case .shown(let snapshot), .declined(let snapshot): subjects[place].id = snapshot.id
        case .taken, .refund, .refused, .absent: break
        }
    }

    private func endList(_ places: [Int], _ status: Int, _ json: JSONText) -> PaymentModel.Output? {
        guard status == 200, case .array(let items)? = json["data"],
            case .bool(let hasMore)? = json["has_more"]
        else { return nil }
        var shown: [String: PaymentModel.Snapshot] = [:]
        let orders = Set(subjects.map { Self.order($0.name) })
        for item in items {
            // The merchant's other programs make payments too.
            guard let order = item["metadata"]?["order"]?.text, orders.contains(order) else {
                continue
            }
            guard let snapshot = PaymentModel.Snapshot(item) else { return nil }
            if shown.updateValue(snapshot, forKey: order) != nil {
                world.fail("a page has two payments of \(order)")
            }
        }
        for place in places {
            if let snapshot = shown[Self.order(recorded.requests[place].payment)] {
                recorded.end(place, .shown(snapshot), at: now)
            } else if !hasMore {
                recorded.end(place, .absent, at: now)
            }
        }
        return .taken
    }

    /// Answers under one key are equal to the byte.
    func checkReplay(_ key: String, _ response: APIResponse) {
        guard !isClosed else { return }
        if let first = firstAnswers[key] {
            guard first != response.body else { return }
            let parts = first.firstDifference(from: response.body)
            world.fail("P4 \(key): a replay with other bytes: \(parts)")
        } else {
            firstAnswers[key] = response.body
        }
    }
}

extension [UInt8] {
    /// The text around it, of both sides.
    func firstDifference(from other: [UInt8]) -> [String] {
        let same = zip(self, other).prefix { $0 == $1 }.count
        return [self, other].map {
            String(decoding: $0.dropFirst(Swift.max(0, same - 40)).prefix(100), as: UTF8.self)
        }
    }
}

extension PaymentModel.Output {
    /// The content of an answer; nil for one that is impossible for these clients' requests.
    fileprivate init?(_ question: PaymentHistory.Question, _ status: Int, _ json: JSONText) {
        let error = json["error"]
        switch status {
        case 200:
            if case .command(.refund, _) = question {
                guard let id = json["id"]?.text, let part = PartID(prefix: "re_", id),
                    let amount = json["amount"]?.integer
                else { return nil }
                self = .refund(number: part.number, amount: amount)
            } else {
                guard let snapshot = PaymentModel.Snapshot(json) else { return nil }
                self = .shown(snapshot)
            }
        case 402:
            guard let snapshot = error?["payment_intent"].flatMap(PaymentModel.Snapshot.init)
            else { return nil }
            self = .declined(snapshot)
        case 404: self = .absent
        case 400:
            guard let code = error?["code"]?.text else { return nil }
            self = .refused(
                code, error?["payment_intent"].flatMap(PaymentModel.Snapshot.init))
        default: return nil
        }
    }
}

extension PaymentModel.Snapshot {
    /// The content of a `payment_intent`.
    fileprivate init?(_ intent: JSONText) {
        guard let id = intent["id"]?.text,
            let status = intent["status"]?.text.flatMap(PaymentModel.Status.init),
            let amount = intent["amount"]?.integer,
            let capturable = intent["amount_capturable"]?.integer,
            let received = intent["amount_received"]?.integer
        else { return nil }
        let charge = status == .succeeded ? intent["latest_charge"] : nil
        let refunded = charge?["amount_refunded"]?.integer
        self.init(
            id: id, status: status, amount: amount, capturable: capturable, received: received,
            refunded: refunded)
    }
}
