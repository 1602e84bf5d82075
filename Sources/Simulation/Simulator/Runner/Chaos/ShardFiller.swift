import MerchantAPI
import Primitives

/// Fills the shop's shard through the API, with customers that have all the metadata they may have.
package final class ShardFiller {
    private let front: any GatewayFront
    private var random = SeededRandom(seed: 0)
    private let total: Int
    private var begunCount = 0
    private var storedCount = 0

    /// 50 values of 500 characters, and as many in the event's copy: 20 customers are a megabyte.
    private static let body = (0..<50)
        .map { "metadata[k\($0)]=" + String(repeating: "x", count: 500) }.joined(separator: "&")
    private static let customersInMegabyte = 20
    private static let inFlightMax = 16

    package init(_ front: any GatewayFront, megabytes: Int) {
        self.front = front
        total = megabytes * Self.customersInMegabyte
        for _ in 0..<Self.inFlightMax { storeNext() }
    }

    package var isDone: Bool { storedCount == total }
    package var storedMegabytes: Int { storedCount / Self.customersInMegabyte }

    private func storeNext() {
        guard begunCount < total else { return }
        begunCount += 1
        send()
    }

    private func send() {
        let message = ClientMessage(
            method: "POST", path: "/v1/customers", query: "",
            headers: [("authorization", "Bearer \(front.secretKey)")], body: Self.body)
        front.ask(front.pickNode(&random), message) { [self] response, _ in
            guard response?.status == 200 else {
                return front.schedule(after: .milliseconds(500), send)
            }
            storedCount += 1
            front.schedule(after: .zero, storeNext)
        }
    }
}
