import CommandKit
import ConfigText
import NIOCore

import struct Environment.SocketAddress

/// Fills a merchant's shard with customers and their subscriptions, through the API.
final class SubscriptionShop {
    private let key: String
    private let addresses: [SocketAddress]
    private var price = ""
    /// Further parameters, each after an `&`.
    var (customerForm, subscriptionForm) = ("", "")

    private static let connectionCount = 128
    /// Requests between two lines of progress.
    private static let partCount = 50_000
    private static let card =
        "payment_method=pm_card_visa&invoice_settings[default_payment_method]=pm_card_visa"

    init(_ key: String, at addresses: [SocketAddress]) throws {
        (self.key, self.addresses) = (key, addresses)
        let form = "currency=usd&unit_amount=900&recurring[interval]=month&product_data[name]=News"
        price = try create(1, at: "/v1/prices", prefix: "price_") { _ in form }[0]
    }

    /// Their trials end at that time, in seconds since the Unix epoch.
    func subscribe(_ count: Int, perCustomer: Int, trialEnd: Int) throws {
        let customerCount = (count + perCustomer - 1) / perCustomer
        let customers = try create(customerCount, at: "/v1/customers", prefix: "cus_") {
            [customerForm] _ in
            Self.card + customerForm
        }
        _ = try create(count, at: "/v1/subscriptions", prefix: "sub_") {
            [price, subscriptionForm] in
            "customer=\(customers[$0 % customers.count])&items[0][price]=\(price)"
                + "&trial_end=\(trialEnd)" + subscriptionForm
        }
    }

    /// Sends requests until so many have succeeded, and returns the ids.
    private func create(
        _ count: Int, at path: String, prefix: String, _ form: @escaping (Int) -> String
    ) throws -> [String] {
        var (ids, sentCount) = ([String](), 0)
        while ids.count < count {
            let part = min(Self.partCount, count - ids.count)
            let traffic = LoadTraffic(
                addresses: addresses, connectionCount: min(part, Self.connectionCount),
                makeClient: { [key] in
                    CreatingClient(prefix: prefix, created: { ids.append($0) }) {
                        sentCount += 1
                        let body = form(sentCount)
                        return "POST \(path) HTTP/1.1\r\nHost: localhost\r\n"
                            + "Authorization: Bearer \(key)\r\n"
                            + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)"
                    }
                })
            let result = LoadGenerator.run(traffic, for: .requests(part))
            guard result.doneCount > 0 else {
                throw CommandFailure(
                    .failed, "POST \(path) fails: \(result.firstFailure ?? "no answer")",
                    remedy: "run with --dir, which keeps the logs")
            }
            if count > 1 {
                Console.progress("\(path): \(ids.count) of \(count), \(Int(result.perSecond))/s")
            }
        }
        return ids
    }
}

/// One connection that creates objects.
private final class CreatingClient: LoadClient {
    private let field: [UInt8]
    private let prefix: String
    private let created: (String) -> Void
    private let request: () -> String

    init(prefix: String, created: @escaping (String) -> Void, request: @escaping () -> String) {
        field = Array("\"id\": \"\(prefix)".utf8)
        (self.prefix, self.created, self.request) = (prefix, created, request)
    }

    func writeRequest(into bytes: inout ByteBuffer) { bytes.writeString(request()) }

    func readAnswer(from bytes: inout ByteBuffer, reply: inout ByteBuffer) -> Bool? {
        HTTPBytes.readAnswer(from: &bytes) { body in
            guard let start = HTTPBytes.end(of: field, in: body) else { return false }
            let stem = body[start...].prefix { $0 != UInt8(ascii: "\"") }
            created(prefix + String(decoding: stem, as: UTF8.self))
            return true
        }
    }
}
