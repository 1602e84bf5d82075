import DequeModule
import NIOCore

/// The requests of one merchant, and the payments that wait for their next step. It is used by one
/// load at a time.
final class BenchShop {
    /// `pi_` and its stem, packed so that keeping one allocates nothing.
    struct Payment {
        fileprivate let words: (UInt64, UInt64, UInt32)
        fileprivate static let byteCount: Int = 20
    }

    /// The bytes of a request, with gaps for what differs, and what its answer has to say.
    fileprivate struct Template {
        let step: PaymentStep
        let bytes: [UInt8]
        let paymentGap: Int?
        let keyGap: Int?
        let status: [UInt8]
    }

    let key: String
    fileprivate let templates: [Template]
    /// By the step that they wait for.
    fileprivate var waiting: [Deque<Payment>] = PaymentStep.allCases.map { _ in [] }
    private var number: UInt64 = .random(in: 0..<1 << 62)

    /// Enough that no two connections want the same payment.
    private static let waitingCountMax: Int = 4096
    /// Letters only: a run of digits could be taken for a card number, and be rejected.
    private static let keyByteCount: Int = 16
    private static let statusField: [UInt8] = Array("\"status\": \"".utf8)

    init(key: String) {
        self.key = key
        templates = PaymentStep.allCases.map { Self.template(of: $0, key: key) }
    }

    /// Makes the clients of one load, which go through `mix` together.
    func clients(_ mix: PaymentMix) -> () -> any LoadClient {
        let cycle: [Int] = mix.cycle.map(\.index)
        var turn: Int = 0
        return {
            PaymentClient(shop: self) {
                turn = (turn + 1) % cycle.count
                return cycle[turn]
            }
        }
    }

    static func get(_ target: String, key: String) -> String {
        "GET \(target) HTTP/1.1\r\n\(fields(key))\r\n"
    }

    /// With asterisks in the place of its idempotency key.
    static func post(_ target: String, _ body: String, key: String) -> String {
        "POST \(target) HTTP/1.1\r\n\(fields(key))"
            + "Content-Type: application/x-www-form-urlencoded\r\n"
            + "Idempotency-Key: bench-\(String(repeating: "*", count: keyByteCount))\r\n"
            + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)"
    }

    func writeNewIdempotencyKey(into bytes: inout ByteBuffer, at gap: Int) {
        number += 1
        // Scattered, as the random keys of an SDK are; an odd factor keeps them distinct.
        let key: UInt64 = number &* 0x9E37_79B9_7F4A_7C15
        for digit in 0..<Self.keyByteCount {
            bytes.setInteger(UInt8(ascii: "a") + UInt8(key >> (4 * digit) & 15), at: gap + digit)
        }
    }

    static func hasStatus(_ status: [UInt8], _ body: UnsafeRawBufferPointer) -> Bool {
        guard let place = HTTPBytes.end(ofLast: statusField, in: body) else { return false }
        return HTTPBytes.has(status, at: place, in: body)
    }

    private static func fields(_ key: String) -> String {
        "Host: localhost\r\nAuthorization: Bearer \(key)\r\n"
    }

    private static func template(of step: PaymentStep, key: String) -> Template {
        let payment: String = String(repeating: "#", count: Payment.byteCount)
        func post(_ target: String, _ body: String) -> String {
            Self.post(target, body, key: key)
        }
        let all: String = "/v1/payment_intents"
        let terms: String = "amount=1000&currency=usd&payment_method=pm_card_visa"
        let (text, status): (String, String) =
            switch step {
            case .pay: (post(all, terms + "&confirm=true"), "succeeded")
            case .create: (post(all, terms + "&capture_method=manual"), "requires_confirmation")
            case .confirm: (post("\(all)/\(payment)/confirm", ""), "requires_capture")
            case .capture: (post("\(all)/\(payment)/capture", ""), "succeeded")
            case .refund: (post("/v1/refunds", "payment_intent=\(payment)"), "succeeded")
            case .retrieve: (get("\(all)/\(payment)", key: key), "succeeded")
            case .list: (get(all + "?limit=10", key: key), "\"object\": \"list\"")
            }
        let bytes: [UInt8] = Array(text.utf8)
        return Template(
            step: step, bytes: bytes, paymentGap: bytes.firstIndex(of: UInt8(ascii: "#")),
            keyGap: bytes.firstIndex(of: UInt8(ascii: "*")), status: Array(status.utf8))
    }

    fileprivate func keep(_ payment: Payment, for step: PaymentStep) {
        let index: Int = step.index
        if waiting[index].count == Self.waitingCountMax { waiting[index].removeFirst() }
        waiting[index].append(payment)
    }
}

extension PaymentStep {
    private static let all: [PaymentStep] = allCases

    fileprivate var index: Int { Self.all.firstIndex(of: self) ?? 0 }
}

/// One connection of a shop.
private final class PaymentClient: LoadClient {
    private let shop: BenchShop
    private let nextIndex: () -> Int
    /// The template of the request in flight.
    private var index: Int = 0

    private static let paymentPrefix: [UInt8] = Array("pi_".utf8)

    init(shop: BenchShop, nextIndex: @escaping () -> Int) {
        self.shop = shop
        self.nextIndex = nextIndex
    }

    func writeRequest(into bytes: inout ByteBuffer) {
        index = nextIndex()
        // A step that has no payment to work on makes one instead.
        while shop.waiting[index].isEmpty, let source = shop.templates[index].step.source {
            index = source.index
        }
        let template: BenchShop.Template = shop.templates[index]
        bytes.writeBytes(template.bytes)
        if let gap = template.paymentGap, let payment = shop.waiting[index].popFirst() {
            bytes.setInteger(payment.words.0, at: gap, endianness: .host)
            bytes.setInteger(payment.words.1, at: gap + 8, endianness: .host)
            bytes.setInteger(payment.words.2, at: gap + 16, endianness: .host)
            if template.step == .retrieve { shop.keep(payment, for: .retrieve) }
        }
        if let gap = template.keyGap { shop.writeNewIdempotencyKey(into: &bytes, at: gap) }
    }

    func readAnswer(from bytes: inout ByteBuffer, reply: inout ByteBuffer) -> Bool? {
        HTTPBytes.readAnswer(from: &bytes) { body in
            let template: BenchShop.Template = shop.templates[index]
            if template.step == .list { return HTTPBytes.end(of: template.status, in: body) != nil }
            guard BenchShop.hasStatus(template.status, body), let payment = Self.payment(in: body)
            else { return false }
            switch template.step {
            case .create: shop.keep(payment, for: .confirm)
            case .confirm: shop.keep(payment, for: .capture)
            case .pay, .capture:
                shop.keep(payment, for: .refund)
                shop.keep(payment, for: .retrieve)
            case .refund, .retrieve, .list: break
            }
            return true
        }
    }

    private static func payment(in body: UnsafeRawBufferPointer) -> BenchShop.Payment? {
        guard let end = HTTPBytes.end(of: paymentPrefix, in: body),
            case let start = end - paymentPrefix.count,
            start + BenchShop.Payment.byteCount <= body.count
        else { return nil }
        return BenchShop.Payment(
            words: (
                body.loadUnaligned(fromByteOffset: start, as: UInt64.self),
                body.loadUnaligned(fromByteOffset: start + 8, as: UInt64.self),
                body.loadUnaligned(fromByteOffset: start + 16, as: UInt32.self)
            ))
    }
}
