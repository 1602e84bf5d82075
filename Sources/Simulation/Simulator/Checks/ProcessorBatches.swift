import Clearing
import Links
import Payments
import Primitives
import ProcessorHost
import Processors
import Records
import WebWire

/// The batches of a processor's accounts that the gateway reads.
struct ProcessorBatches {
    let processor: WorldProcessor

    /// Larger than the amount of any order, so that no operator takes such a sale for one.
    private static let saleAmount: Int64 = 2_000_000

    private var accounts: [(account: ProcessorAccount, source: BookSource)] {
        ([(account: processor.account, credential: processor.credential)] + processor.others)
            .compactMap { account, credential in
                credential.map { (account, BookSource(link: $0.link, merchant: $0.merchant)) }
            }
    }

    /// Stripe and Paystack pay out no negative balance, so a sale of another system brings the
    /// last rows into a batch.
    func coverDebts(in world: World) throws {
        guard processor.kind == .stripe || processor.kind == .paystack else { return }
        processor.peek()
        let journaled = JournaledPayment.all(at: processor)
        for (account, _) in accounts {
            var balances: [String: Int64] = [:]
            for one in journaled where one.lines[0].account == account.name {
                balances[one.lines[0].currency, default: 0] += one.batched - one.fees
            }
            // Rows may add up to nothing, like a refund and its return.
            var unpaid: Set<String> = []
            for line in processor.lines where line.account == account.name {
                if line.kind == .refund { unpaid.insert(line.currency) }
                guard line.kind == .payout else { continue }
                balances[line.currency, default: 0] -= line.amount
                unpaid.remove(line.currency)
            }
            for (currency, balance) in balances.sorted(by: <)
            where balance < 0 || balance == 0 && unpaid.contains(currency) {
                let count = min(49, 1 - 2 * balance / Self.saleAmount)
                try sell(count * Self.saleAmount, currency, at: account, world)
            }
        }
    }

    private func sell(
        _ amount: Int64, _ currency: String, at account: ProcessorAccount, _ world: World
    )
        throws
    {
        let headers = [("Authorization", "Bearer \(account.apiKey)")]
        if processor.kind == .stripe {
            let form = "amount=\(amount)&currency=\(currency.lowercased())&confirm=true"
            let path = "/v1/payment_intents?payment_method=pm_card_visa&" + form
            processor.take(WebRequest("POST", path, headers: headers))
        } else {
            let reference = "till-\(processor.lines.count)-\(currency)"
            let phone = (currency == "KES" ? "+254" : "+233") + "710000000"
            let charge: JSONValue = [
                "email": "till@shop.example", "amount": JSONValue(amount),
                "currency": .string(currency), "reference": .string(reference),
                "mobile_money": ["provider": "atl", "phone": .string(phone)],
            ]
            processor.take(WebRequest("POST", "/charge", headers: headers, body: charge.bytes))
            try world.run(for: .milliseconds(1))
            let page = PayerPage.url(of: reference, at: "")
            processor.take(WebRequest("POST", page, body: Array("act=pay".utf8)))
        }
        try world.run(for: .milliseconds(1))
    }

    /// Whether every shard has read the last batch of each account.
    func areRead(by shards: [BookAccount], on today: CivilDay) -> Bool {
        processor.peek()
        return accounts.allSatisfy { account, source in
            let payout = processor.lines.last { $0.kind == .payout && $0.account == account.name }
            // Each day is a batch of Pix.
            guard let last = processor.kind == .pix ? "\(today.advanced(by: -1))" : payout?.payment
            else { return true }
            let names = shards.filter { $0.cursor.source == "\(source)" }.map(\.last)
            // Adyen's later batches may owe money, and so have no payout.
            let read = names.filter {
                $0 == last || $0.flatMap { Int($0) } ?? 0 > Int(last) ?? .max
            }
            // A split leaves the account of a merchant behind in its former shard.
            return !read.isEmpty && (source.merchant != nil || read.count == names.count)
        }
    }
}
