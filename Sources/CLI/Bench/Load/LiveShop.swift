import NIOCore
import Simulator

/// The requests of a merchant whose customers each time pay with a new card. It is used by one load
/// at a time.
final class LiveShop {
    /// The ids of those that were created.
    private(set) var customers: [[UInt8]] = []
    private let shop: BenchShop
    private var saleCount: Int = 0

    /// `cus_` and its stem.
    private static let customerByteCount: Int = 21
    private static let customerPrefix: [UInt8] = Array("cus_".utf8)
    private static let succeeded: [UInt8] = Array("succeeded".utf8)

    init(_ shop: BenchShop) { self.shop = shop }

    /// Makes clients that create customers.
    func creatingCustomers() -> () -> any LoadClient {
        clients("/v1/customers", "name=Ada") { _, _ in
        } isExpected: { [self] body in
            guard let end = HTTPBytes.end(of: Self.customerPrefix, in: body) else { return false }
            let start: Int = end - Self.customerPrefix.count
            guard start + Self.customerByteCount <= body.count else { return false }
            customers.append(Array(body[start..<start + Self.customerByteCount]))
            return true
        }
    }

    /// Makes clients that pay for the customers in turn. There has to be one.
    func paying() -> () -> any LoadClient {
        // The gaps end the request. Ten euros are exempt from authentication.
        let between: String = "&payment_method_data[card][number]="
        let form: String =
            "amount=1000&currency=eur&confirm=true&payment_method_data[type]=card"
            + ["[exp_month]=12", "[exp_year]=2044", "[cvc]=123"]
            .map { "&payment_method_data[card]" + $0 }.joined()
            + "&customer=" + String(repeating: "#", count: Self.customerByteCount) + between
            + String(repeating: "#", count: InventedCards.digitCount)
        return clients("/v1/payment_intents", form) { [self] bytes, end in
            let card: Int = end - InventedCards.digitCount
            let customer: Int = card - between.utf8.count - Self.customerByteCount
            saleCount += 1
            bytes.setBytes(customers[saleCount % customers.count], at: customer)
            bytes.setBytes(InventedCards.digits(saleCount), at: card)
        } isExpected: { body in
            BenchShop.hasStatus(Self.succeeded, body)
        }
    }

    /// - Parameter fill: gets each request, and the place of its end.
    private func clients(
        _ target: String, _ form: String, fill: @escaping (inout ByteBuffer, Int) -> Void,
        isExpected: @escaping (UnsafeRawBufferPointer) -> Bool
    ) -> () -> any LoadClient {
        let request: [UInt8] = Array(BenchShop.post(target, form, key: shop.key).utf8)
        let keyGap: Int = request.prefix { $0 != UInt8(ascii: "*") }.count
        return { [shop] in
            FormClient(isExpected: isExpected) { bytes in
                bytes.writeBytes(request)
                shop.writeNewIdempotencyKey(into: &bytes, at: keyGap)
                fill(&bytes, request.count)
            }
        }
    }
}

private final class FormClient: LoadClient {
    private let isExpected: (UnsafeRawBufferPointer) -> Bool
    private let write: (inout ByteBuffer) -> Void

    init(
        isExpected: @escaping (UnsafeRawBufferPointer) -> Bool,
        write: @escaping (inout ByteBuffer) -> Void
    ) {
        self.isExpected = isExpected
        self.write = write
    }

    func writeRequest(into bytes: inout ByteBuffer) { write(&bytes) }

    func readAnswer(from bytes: inout ByteBuffer, reply: inout ByteBuffer) -> Bool? {
        HTTPBytes.readAnswer(from: &bytes, isExpected: isExpected)
    }
}
