import Gateway
import Insight
import Node
import Payments
import Primitives
import Topology

/// `/admin/exposure?mode=live&only=warned&after=NEXT`: one page of merchants, the largest exposure
/// first. With `merchant=ID` it has that merchant alone.
package struct ExposurePage: Codable, Sendable {
    /// In minor units. Sales, refunds and disputes are those of the last `days`.
    package struct Funds: Codable, Sendable {
        package let currency: String
        /// False where the ranking counts a major unit as a euro.
        package let hasRate: Bool
        package let exposure, pending, available, reserve: Int64
        package let volume, refunded, disputed, paymentCount, disputeCount: Int64
        /// Of the volume, and of the number of payments; left out without sales.
        package let refundRate, disputeRate: Double?

        fileprivate init(_ funds: MerchantExposure.Funds) {
            func rate(_ part: Int64, of whole: Int64) -> Double? {
                whole > 0 ? Double(max(0, part)) / Double(whole) : nil
            }
            let sales = funds.sales
            (currency, hasRate, exposure) = (funds.currency.code, funds.hasRate, funds.exposure)
            (pending, available, reserve) = (funds.pending, funds.available, funds.reserve)
            (volume, refunded, disputed) = (sales.volume, sales.refunded, sales.disputed)
            (paymentCount, disputeCount) = (sales.paymentCount, sales.disputeCount)
            refundRate = rate(sales.refunded, of: sales.volume)
            disputeRate = rate(sales.disputeCount, of: sales.paymentCount)
        }
    }

    package struct Merchant: Codable, Sendable {
        package let id, name: String
        package let isClosed, holdsPayouts: Bool
        package let exposureEuroCents: Int64
        package let warnings: [String]
        /// The first counted day, where the period begins before it.
        package let countedFrom: String?
        package let funds: [Funds]

        fileprivate init(_ line: ExposureAsk.Line) {
            (id, name) = ("\(line.rank.merchant)", line.name)
            (isClosed, holdsPayouts) = (line.isClosed, line.holdsPayouts)
            exposureEuroCents = line.rank.cents
            warnings = line.exposure.signs.map { $0.rawValue }
            countedFrom = line.exposure.countedFrom?.description
            funds = line.exposure.funds.map(Funds.init)
        }
    }

    package private(set) var days = Turnover.dayCount
    package private(set) var merchants: [Merchant] = []
    /// The `after` of the next page; left out on the last.
    package private(set) var next: String?
    /// The reason why there is no list.
    package private(set) var refusal: String?

    /// Shards that are asked at a time.
    private static let batchSize = 32

    /// Nil when a shard does not answer.
    init?(_ node: Node, _ parameters: [String: String]) async {
        var ask = ExposureAsk(isLive: parameters["mode"] == "live")
        ask.merchant = parameters["merchant"].flatMap { MerchantID($0) }
        ask.after = parameters["after"].flatMap { ExposureRank($0) }
        ask.needsSign = parameters["only"] == "warned"
        let topology = await node.clusterStatus(ofShards: []).topology
        if !topology.version.supports(.turnover) {
            refusal = "the cluster counts exposure once its upgrade to this release is finished"
        } else if parameters["merchant"] != nil, ask.merchant == nil {
            refusal = AdminError.wrong("merchant").text
        } else if parameters["after"] != nil, ask.after == nil {
            refusal = AdminError.wrong("after").text
        }
        guard refusal == nil else { return }
        let lines =
            if let merchant = ask.merchant {
                await node.router.answer(ask, at: merchant.stem.slot)?.lines
            } else {
                await Self.gather(ask, topology.slots, node.router)
            }
        guard let lines else { return nil }
        let shown = lines.prefix(ExposureAsk.pageCount)
        merchants = shown.map(Merchant.init)
        if lines.count > shown.count { next = shown.last?.rank.description }
    }

    /// Nil unless the answers cover every slot, which a split can prevent for a moment.
    private static func gather(_ ask: ExposureAsk, _ slots: SlotMap, _ router: GatewayRouter) async
        -> [ExposureAsk.Line]?
    {
        var lines: [ExposureAsk.Line] = []
        for batch in slots.groups.compactMap({ slots.range(of: $0) }).chunks(of: batchSize) {
            let parts = await withTaskGroup(of: [ExposureAsk.Line]?.self) { group in
                for range in batch {
                    group.addTask {
                        let answer = await router.answer(ask, at: range.first)
                        return answer?.slots == range ? answer?.lines : nil
                    }
                }
                var parts: [[ExposureAsk.Line]] = []
                for await case let part? in group { parts.append(part) }
                return parts
            }
            guard parts.count == batch.count else { return nil }
            lines += parts.joined()
            lines = Array(lines.sorted { $0.rank < $1.rank }.prefix(ExposureAsk.pageCount + 1))
        }
        return lines
    }
}
