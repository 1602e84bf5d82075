import Chaos
import Linearizability
import MerchantAPI
import Primitives

// A merchant's program: makes payments one after the other and retries as the Stripe SDK does.
//
//   create ─▶ (unconfirmed or declined: confirm) ─▶ (manual: raise, capture in parts, cancel)
//       ─▶ (captured: refund, perhaps twice) ─▶ next payment
//
// Each request has a key and is retried with it until it has a definite answer. The answers are
// kept, and compared with the end of the run; all clients together write the histories that have to
// be linearizable.

/// A client's view of one payment.
struct PaymentRecord {
    let name: String
    let amount: Int64
    let isManual: Bool
    /// Whether the hold may be raised, captured in parts, and beyond its amount.
    let isFlexible: Bool
    /// Whether other programs of the merchant may do something to it.
    let isShared: Bool
    /// The last known amount of the hold.
    var authorized: Int64
    /// Set once a create was answered with the payment in it.
    var id: String?
    /// The statuses seen, in the order of the answers.
    var statuses: [String] = []
    /// Refund ids and amounts that a 2xx showed.
    var refunds: [String: Int64] = [:]
    var capturedAmount: Int64?
    var confirmCount = 0
    /// Whether its last request was given up, and may have been done or not.
    var isAbandoned = false

    /// The key of its create, which its metadata has too.
    var key: String { ClientRecorder.order(name) }
    /// Whether something may have been done to it after its last answer.
    var isOpenEnded: Bool { isShared || confirmCount > 0 }
}

package final class SimulatedClient {
    let sender: RequestSender
    private let world: any GatewayFront
    private let recorder: ClientRecorder
    /// Whether other programs do something to the same payments.
    private let contends: Bool
    /// Random numbers for events that only happen where clients contend.
    private var contention: SeededRandom

    var mix = ChaosMix()
    /// False where links grant no hold that is raised or captured in parts.
    var asksForFlexibleHolds = true
    /// False in a world that does not last until holds expire.
    var forgetsHolds = true
    /// Leaves its next new hold that no rival shares to expire.
    var forgetsNextHold = false
    /// Divides the pauses between its requests.
    var haste = 1
    /// After so many tries of a request the client abandons its payment.
    var triesMax = Int.max
    /// The ids of payments whose outcome it does not wait for.
    var unpolled: [String] = []

    private(set) var records: [PaymentRecord] = []
    private var remaining: Int
    private var refundCount = 0
    private var holdStepCount = 0
    /// The last request, for other clients to send as well.
    private(set) var currentRequest: ClientRequest?
    /// When each definite answer came.
    private(set) var answerTimes: [Duration] = []
    /// Whether a restore replaced the cluster amid its last payment.
    private(set) var wasCutShort = false
    /// True once every payment was made.
    package private(set) var isDone = false

    package init(
        _ sender: RequestSender, paymentCount: Int, contends: Bool, contentionSeed: UInt64
    ) {
        self.sender = sender
        world = sender.front
        self.contends = contends
        recorder = sender.recorder
        remaining = paymentCount
        contention = SeededRandom(seed: contentionSeed)
    }

    /// Its open request and its payment's last status; nil once it is done.
    var openWork: String? {
        currentRequest.map { "\($0.key ?? $0.path), \(records.last?.statuses.last ?? "new")" }
    }

    package func start() {
        beginPayment()
    }

    // MARK: The script

    private func beginPayment() {
        guard remaining > 0, !recorder.isClosed else {
            isDone = true
            currentRequest = nil
            return
        }
        remaining -= 1
        refundCount = 0
        holdStepCount = 0
        let amount = draw(100...90_000)
        let isManual = happens(mix.holds, elseOneIn: 3)
        let isFlexible = isManual && asksForFlexibleHolds && sender.random.chance(2, in: 3)
        let card = drawCard()
        let isShared = contends && contention.chance(1, in: 2)
        let confirms = !contends || contention.chance(4, in: 5)
        let record = PaymentRecord(
            name: "\(sender.name)-\(records.count)", amount: amount, isManual: isManual,
            isFlexible: isFlexible, isShared: isShared, authorized: amount)
        records.append(record)
        recorder.add(
            PaymentSubject(
                name: record.name, isManual: isManual, isFlexible: isFlexible,
                isShared: isShared))
        var body =
            "amount=\(amount)&currency=usd&confirm=\(confirms)&payment_method=\(card)"
            + "&metadata[order]=\(record.key)"
            + "&capture_method=\(isManual ? "manual" : "automatic")"
        if isFlexible {
            for option in ["incremental_authorization", "multicapture", "overcapture"] {
                body += "&payment_method_options[card][request_\(option)]=if_available"
            }
        }
        let command = PaymentModel.Command.create(
            amount: amount, isManual: isManual, isFlexible: isFlexible, confirms: confirms)
        send(
            ClientRequest(
                payment: record.name, question: .command(command, key: record.key),
                path: "/v1/payment_intents", body: body))
    }

    private func drawCard() -> String {
        let cards = [
            "pm_card_visa", "pm_card_mastercard", "pm_card_visa", "pm_card_amex",
            "pm_card_visa_chargeDeclined", "pm_card_visa_chargeDeclinedInsufficientFunds",
        ]
        let range =
            mix.declines == nil ? 0..<6 : happens(mix.declines, elseOneIn: 3) ? 4..<6 : 0..<4
        return cards[Int.random(in: range, using: &sender.random)]
    }

    private func happens(_ percent: Int?, elseOneIn usual: UInt64) -> Bool {
        guard let percent else { return sender.random.chance(1, in: usual) }
        return sender.random.chance(UInt64(percent), in: 100)
    }

    private func draw(_ range: ClosedRange<Int64>) -> Int64 {
        Int64.random(in: range, using: &sender.random)
    }

    private func advance() {
        let record = records[records.count - 1]
        guard let last = record.statuses.last else { return beginPayment() }
        switch last {
        case "requires_capture":
            actOnHold(record)
        case "succeeded" where refundCount < 2 && happens(mix.refunds, elseOneIn: 2):
            refundCount += 1
            let captured = record.capturedAmount ?? record.amount
            let left = captured - record.refunds.values.reduce(0, +)
            guard left > 0 else { return beginPayment() }
            let amount = draw(1...left)
            request(
                .refund(amount: amount), "refund\(refundCount)",
                "payment_intent=\(record.id ?? "")&amount=\(amount)")
        case "processing" where !unpolled.contains(record.id ?? ""):
            look("retrieve")
        case "requires_confirmation", "requires_payment_method":
            confirm(record)
        default:
            beginPayment()
        }
    }

    private func confirm(_ record: PaymentRecord) {
        guard contends, record.confirmCount < 3, contention.chance(2, in: 3) else {
            return beginPayment()
        }
        records[records.count - 1].confirmCount += 1
        let card = contention.chance(1, in: 2) ? "pm_card_visa" : "pm_card_visa_chargeDeclined"
        request(
            .confirm, "confirm\(record.confirmCount + 1)", "payment_method=\(card)", to: "confirm")
    }

    private func actOnHold(_ record: PaymentRecord) {
        // Some holds are forgotten, and end by time.
        if forgetsNextHold, !record.isShared {
            forgetsNextHold = false
            return beginPayment()
        }
        if forgetsHolds, sender.random.chance(1, in: 5) { return beginPayment() }
        holdStepCount += 1
        let left = record.authorized - (record.capturedAmount ?? 0)
        let isFlexible = record.isFlexible && holdStepCount <= 4
        if isFlexible, sender.random.chance(1, in: 3) {
            let total = record.authorized + draw(1...5000)
            request(
                .increment(total: total), "increment\(holdStepCount)", "amount=\(total)",
                to: "increment_authorization")
        } else if sender.random.chance(1, in: 4) || left <= 0 {
            request(.cancel, "cancel\(holdStepCount)", "", to: "cancel")
        } else {
            let isFinal = !isFlexible || sender.random.chance(1, in: 2)
            // With the 15 % that the link grants, now and then more than the hold.
            let most = record.isFlexible && isFinal ? left + record.authorized * 15 / 100 : left
            let amount = sender.random.chance(1, in: 2) ? left : draw(1...most)
            request(
                .capture(amount: amount, isFinal: isFinal), "capture\(holdStepCount)",
                "amount_to_capture=\(amount)&final_capture=\(isFinal)", to: "capture")
        }
    }

    private func request(
        _ command: PaymentModel.Command, _ label: String, _ body: String, to action: String = ""
    ) {
        let record = records[records.count - 1]
        let path =
            action.isEmpty ? "/v1/refunds" : "/v1/payment_intents/\(record.id ?? "")/\(action)"
        let request = ClientRequest(
            payment: record.name, question: .command(command, key: "\(record.name)-\(label)"),
            path: path, body: body)
        schedule(0...400) { $0.send(request) }
    }

    /// Looks at the payment, by way of any node.
    private func look(_ label: String) {
        let record = records[records.count - 1]
        let request = ClientRequest.retrieve(record.name, id: record.id ?? "")
        schedule(0...400) { $0.send(request, isOnlyToVerify: label == "verify") }
    }

    private func schedule(
        _ milliseconds: ClosedRange<Int64>, _ action: @escaping (SimulatedClient) -> Void
    ) {
        sender.schedule(.milliseconds(draw(milliseconds)) / haste) { [unowned self] in action(self)
        }
    }

    // MARK: Answers

    private func send(_ request: ClientRequest, isOnlyToVerify: Bool = false) {
        currentRequest = request
        sender.send(request, triesMax: triesMax) { [unowned self] response in
            wasCutShort = recorder.isClosed
            guard let response, !wasCutShort else {
                records[records.count - 1].isAbandoned = true
                return beginPayment()
            }
            answerTimes.append(world.elapsed)
            world.note("\(request.key ?? request.path) \(response.status)")
            take(response, to: request, isOnlyToVerify: isOnlyToVerify)
        }
    }

    private func take(
        _ response: APIResponse, to request: ClientRequest, isOnlyToVerify: Bool
    ) {
        guard let json = JSONText(response.body) else {
            return world.fail("\(request.path): an answer that is no JSON")
        }
        switch response.status {
        case 200, 402: break
        default:
            // Another client, or expiry, was first.
            let isExplained = records[records.count - 1].isShared || isExpired(json, request)
            // Only the end shows whether a counterpart was. If not, the model rejects the answer.
            if !isExplained, recorder.revisions == nil {
                world.fail("\(request.path): unexpected \(response.status)")
            }
            return beginPayment()
        }
        if isOnlyToVerify { return schedule(0...2000) { $0.advance() } }
        note(json, response.status, request)
        // Now and then the same request once more: the answer must be the same to the byte.
        if happens(mix.replays, elseOneIn: 8), request.key != nil {
            sender.schedule(.milliseconds(10)) { [unowned self] in send(request) }
        } else if request.key == nil {
            sender.schedule(.seconds(1)) { [unowned self] in advance() }
        } else if records[records.count - 1].id != nil, sender.random.chance(1, in: 3) {
            look("verify")
        } else {
            schedule(0...2000) { $0.advance() }
        }
    }

    /// Whether an error reports that the hold has expired: it can whenever it is not captured in
    /// time. Its captured part is the payment's then.
    private func isExpired(_ json: JSONText, _ request: ClientRequest) -> Bool {
        guard let error = json["error"], let intent = error["payment_intent"],
            error["code"]?.text == "payment_intent_unexpected_state"
        else { return false }
        switch request.question {
        case .command(.increment, _), .command(.capture, _), .command(.cancel, _): break
        case .command(.create, _), .command(.confirm, _), .command(.refund, _), .retrieve, .list:
            return false
        }
        switch intent["status"]?.text {
        case "canceled": return intent["cancellation_reason"]?.text == "expired"
        case "succeeded": return records.last?.capturedAmount != nil
        default: return false
        }
    }

    private func note(_ json: JSONText, _ status: Int, _ request: ClientRequest) {
        let index = records.count - 1
        if case .command(.refund(let amount), _) = request.question {
            if let id = json["id"]?.text { records[index].refunds[id] = amount }
            return
        }
        let intent = status == 402 ? json["error"]?["payment_intent"] : json
        guard let id = intent?["id"]?.text, let word = intent?["status"]?.text else {
            return world.fail("\(request.path): an answer without a payment")
        }
        records[index].id = id
        records[index].statuses.append(word)
        switch request.question {
        case .command(.increment, _):
            if let amount = intent?["amount"]?.integer { records[index].authorized = amount }
        case .command(.capture, _):
            records[index].capturedAmount = intent?["amount_received"]?.integer
        case .command, .retrieve, .list: break
        }
    }
}
