import Admin
import CommandKit
import ConfigText
import Environment

/// A search for payments, as `sunny payments explain` has it.
struct PaymentSearch: Decodable {
    /// An id, an amount in the smallest unit, or metadata as KEY=VALUE.
    let text: String

    /// A key and a value of metadata.
    private static let byteCountMax = 4096

    private var parameter: String? {
        if text.contains("=") { return "metadata" }
        if Int64(text) != nil { return "amount" }
        return ["pi_", "ch_", "re_", "req_"].contains(where: text.hasPrefix) ? "id" : nil
    }

    func find(by watch: ClusterWatch, _ reader: AdminReader) throws -> PaymentStories {
        guard let parameter, text.utf8.count <= Self.byteCountMax else {
            throw ConsoleRefusal(
                400, "payments cannot be searched by this text",
                remedy: "enter an id such as pi_…, an amount such as 1099, or metadata as order=17")
        }
        let path = "/admin/payment?" + PercentCoding.query([(parameter, text)])
        // Amounts and metadata have no index: the node reads all of its payments.
        guard let answer = try reader.get(path, from: watch.node().address, seconds: 60),
            let found = JSON.decode(PaymentStories.self, answer.body)
        else {
            throw ConsoleRefusal(
                503, "the payments' shards do not answer", remedy: "start a majority of their nodes"
            )
        }
        return found
    }
}
