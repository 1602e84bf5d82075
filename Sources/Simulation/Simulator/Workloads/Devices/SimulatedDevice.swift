import MerchantAPI
import Payments
import Primitives
import Vault
import WebWire

/// A till and its shop's server. It uses the API alone.
///
///     start ─▶ terms ─▶ register ─▶ sell and upload ─ close ─▶ upload all again ─▶ audit
final class SimulatedDevice {
    private struct Sale {
        let number: UInt64
        let amount: Int64
        let text: String
        /// The first final answer: a payment's id, or the code of a refusal.
        var result: String?
        var answeredAt = Duration.zero
    }

    /// A sale without a charge, so far or for good.
    struct Uncharged {
        let amount: Int64
        /// The code of its refusal or its payment's error, or `needs_attention`.
        let reason: String
        let text: String
    }

    private struct Enrollment {
        let id: DeviceID
        let path: String
        let key: IntakeKey
        /// Civil time at the world's beginning.
        let epoch: Timestamp
    }

    private let front: any GatewayFront
    private let name: String
    private let secretKey: String
    private let source: SimulatedRandom
    private let signer: DeviceSigner
    private var random: SeededRandom
    private var enrollment: Enrollment?
    private var sales: [Sale] = []
    private var isClosed = false

    var isOffline = false
    /// Whether each batch goes to two nodes at once.
    var isTwice = false
    /// The number of largest batches that went so.
    private(set) var fullTwiceCount = 0
    /// True after `close`, once all sales were compared with their payments.
    private(set) var isDone = false
    private(set) var violations: [String] = []
    private(set) var uncharged: [Uncharged] = []
    /// The payments for whose outcome the audit waits.
    private(set) var awaited: [Uncharged] = []

    var isReady: Bool { enrollment != nil }
    var soldCount: Int { sales.count }
    var queuedCount: Int { sales.count { $0.result == nil } }
    var chargedCount: Int { isDone ? soldCount - uncharged.count : 0 }

    /// One line for each sale that keeps it from being done.
    var waiting: [String] {
        sales.filter { $0.result == nil }.map { "sale \($0.number) of \(name) is not uploaded" }
            + awaited.map(\.text)
    }

    /// The most that the gateway takes.
    private static let batchSize = 50
    private static let pause = Duration.milliseconds(700)

    init(_ front: any GatewayFront, name: String, seed: UInt64, secretKey: String? = nil) {
        self.front = front
        self.name = name
        self.secretKey = secretKey ?? front.secretKey
        random = SeededRandom(seed: seed)
        source = SimulatedRandom(SeededRandom(seed: derivedSeed(seed, "keys")))
        signer = DeviceSigner(source)
    }

    func start() {
        let terms =
            "enabled=true&accept_liability=true&defer_payments=false&max_age_seconds=259200"
            + "&limits[usd][max_amount]=99999&limits[usd][max_sum]=99999999"
        call("POST", "/v1/offline_settings", terms) { [self] _ in
            call("POST", "/v1/devices", "public_key=" + Base64URL.encoded(signer.publicKey), enroll)
        }
    }

    private func enroll(_ device: JSONText) {
        let path = device["upload_path"]?.text ?? ""
        let epoch = (device["created"]?.integer ?? 0) * 1000 - front.elapsed.wholeMilliseconds
        send(upload([], to: path)) { [self] answer in
            guard let id = DeviceID(device["id"]?.text ?? ""),
                let key = Base64URL.decoded(answer["intake_key"]?["public_key"]?.text ?? "")
            else { return front.fail("\(name) was not registered") }
            enrollment = Enrollment(
                id: id, path: path, key: IntakeKey(publicKey: key),
                epoch: Timestamp(milliseconds: epoch))
            drain(to: path)
        }
    }

    /// Queues one sale; nothing before it is ready.
    func sell(_ price: Int64? = nil) {
        guard let enrollment, !isClosed else { return }
        let number = UInt64(sales.count + 1)
        let amount = price ?? Int64.random(in: 100...5000, using: &random)
        let header = SaleHeader(
            device: enrollment.id, number: number,
            queueStart: (sales.last { $0.result != nil }?.number ?? 0) + 1,
            storedAt: enrollment.epoch.advanced(byMilliseconds: front.elapsed.wholeMilliseconds),
            amount: Money(minorUnits: amount, currency: Currency(code: "usd")!))
        let draft = SaleDraft(
            card: .typed(
                number: SensitiveBytes(copying: "5555555555554444".utf8), month: 12,
                year: CivilTime(header.storedAt).year + 1),
            metadata: [MetadataEntry(key: "order", value: "\(name)-sale-\(number)")])
        guard let form = try? draft.form(isLive: false, at: header.storedAt),
            let sealed = enrollment.key.seal(
                form.read { Array($0) }, for: .device, beside: header.encoded, random: source)
        else { return front.fail("\(name) could not seal a sale") }
        let signed = SealedSale(header: header, sealedForm: sealed).encoded
        let text = Base64URL.encoded(signed + signer.signature(of: signed))
        sales.append(Sale(number: number, amount: amount, text: text))
    }

    /// Queues the sales again whose results a restore may have lost.
    func forget(where isLost: (Duration) -> Bool) {
        for place in sales.indices where isLost(sales[place].answeredAt) {
            sales[place].result = nil
        }
    }

    /// Ends the selling, and brings the network back.
    func close() { isClosed = true }

    // MARK: Uploads

    private func drain(to path: String) {
        let batch = Array(sales.filter { $0.result == nil }.prefix(Self.batchSize))
        if isClosed, batch.isEmpty { return replay(sales[...], to: path) }
        func next() { front.schedule(after: Self.pause) { self.drain(to: path) } }
        guard !batch.isEmpty, !isOffline || isClosed else { return next() }
        let message = upload(batch, to: path)
        if isTwice, batch.count == Self.batchSize { fullTwiceCount += 1 }
        if isTwice { ask(message) { self.note($0) } }
        ask(message) { answer in
            self.note(answer)
            next()
        }
    }

    private func replay(_ rest: ArraySlice<Sale>, to path: String) {
        guard !rest.isEmpty else { return audit([]) }
        send(upload(Array(rest.prefix(Self.batchSize)), to: path)) { [self] answer in
            note(answer)
            if answer["device"]?["gaps"] != .array([]) { violations.append("P1 \(name) has gaps") }
            replay(rest.dropFirst(Self.batchSize), to: path)
        }
    }

    private func note(_ answer: JSONText?) {
        for item in answer?["results"]?.elements ?? [] where item["status"]?.text != "retry" {
            let place = Int(item["number"]?.integer ?? 0) - 1
            guard sales.indices.contains(place),
                let result = item["payment_intent"]?.text ?? item["code"]?.text
            else { return front.fail("\(name) got the result \(item)") }
            if let first = sales[place].result, first != result {
                violations.append("P2 sale \(place + 1) of \(name) was \(first), and is \(result)")
            }
            if sales[place].result == nil { sales[place].answeredAt = front.elapsed }
            sales[place].result = result
        }
    }

    private func upload(_ batch: [Sale], to path: String) -> ClientMessage {
        let proof = Base64URL.encoded(signer.signature(of: Array(path.utf8)))
        return ClientMessage(
            method: "POST", path: path, query: "", headers: [],
            body: "proof=\(proof)" + batch.map { "&sales[]=\($0.text)" }.joined())
    }

    // MARK: The audit

    private func audit(_ found: [JSONText], cursor: String = "") {
        call("GET", "/v1/payment_intents", "limit=100\(cursor)") { [self] page in
            let items = page["data"]?.elements ?? []
            let own = items.filter { $0["offline"]?["device"]?.text == enrollment?.id.description }
            awaited = own.filter { $0["status"]?.text == "processing" }.map(describe)
            if !awaited.isEmpty {
                front.schedule(after: .seconds(3)) { self.audit(found, cursor: cursor) }
            } else if page["has_more"] == .bool(true), let last = items.last?["id"]?.text {
                audit(found + own, cursor: "&starting_after=\(last)")
            } else {
                compare(with: found + own)
            }
        }
    }

    private func compare(with payments: [JSONText]) {
        let byNumber = Dictionary(grouping: payments) { $0["offline"]?["number"]?.integer }
        for sale in sales {
            let (made, result) = (byNumber[Int64(sale.number)] ?? [], sale.result ?? "")
            let ids = made.compactMap { $0["id"]?.text }
            if ids != (PaymentID(result) == nil ? [] : [result])
                || made.contains(where: { $0["amount"]?.integer != sale.amount })
            {
                violations.append("P2 sale \(sale.number) of \(name) was \(result), and has \(ids)")
            }
            guard !made.contains(where: { $0["status"]?.text == "succeeded" }) else { continue }
            uncharged.append(
                made.first.map(describe)
                    ?? Uncharged(
                        amount: sale.amount, reason: result,
                        text: "sale \(sale.number) of \(name) has no payment: \(result)"))
        }
        isDone = true
    }

    private func describe(_ payment: JSONText) -> Uncharged {
        let (id, status) = (payment["id"]?.text ?? "", payment["status"]?.text ?? "")
        let number = payment["offline"]?["number"]?.integer ?? 0
        let reason =
            payment["offline"]?["needs_attention"] == .bool(true)
            ? "needs_attention" : payment["last_payment_error"]?["code"]?.text
        return Uncharged(
            amount: payment["amount"]?.integer ?? 0, reason: reason ?? status,
            text: "\(id), sale \(number) of \(name), is \(status)"
                + (reason.map { ": \($0)" } ?? ""))
    }

    // MARK: Requests

    private func call(
        _ method: String, _ path: String, _ form: String, _ answered: @escaping (JSONText) -> Void
    ) {
        let headers = [
            (name: "authorization", value: "Bearer \(secretKey)"),
            (name: "idempotency-key", value: name + path + Base62.random(8, from: source)),
        ]
        let isQuery = method == "GET"
        send(
            ClientMessage(
                method: method, path: path, query: isQuery ? form : "", headers: headers,
                body: isQuery ? "" : form), answered)
    }

    /// Until there is an answer.
    private func send(_ message: ClientMessage, _ answered: @escaping (JSONText) -> Void) {
        ask(message) { [self] answer in
            if let answer { return answered(answer) }
            front.schedule(after: Self.pause) { self.send(message, answered) }
        }
    }

    private func ask(_ message: ClientMessage, _ answered: @escaping (JSONText?) -> Void) {
        front.ask(front.pickNode(&random), message) { [self] response, _ in
            guard let response, ![409, 429, 502, 503, 504].contains(response.status) else {
                return answered(nil)
            }
            guard response.status == 200 else {
                let text = String(decoding: response.body.prefix(400), as: UTF8.self)
                return front.fail("\(name): \(message.path) got \(response.status) \(text)")
            }
            answered(JSONText(response.body))
        }
    }
}
