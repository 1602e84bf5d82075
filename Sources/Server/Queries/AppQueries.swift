import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import StateStore

extension AppView {
    /// The time reserved for sending the answer to the caller.
    private static let margin = Duration.seconds(1)

    /// Nil for a query whose answer is the same for all callers.
    func answer(
        _ query: MerchantQuery, of owner: MerchantMode, _ scan: ListScan
    ) async -> QueryReply? {
        let merchant = MerchantAsker(merchant: owner.merchant, isLive: owner.isLive)
        switch query {
        case .record(let id) where Self.privateKinds.contains(id.kind):
            guard case .object(let record?) = await replica.answer(id, of: owner),
                await shows(record)
            else { return .object(nil) }
            return .object(record)
        case .event(let number):
            guard let event = await replica.event(number, of: owner), await shows(event) else {
                return .events([], hasMore: false)
            }
            return .events([event], hasMore: false)
        case .objects(let page) where Self.privateKinds.contains(page.kind.recordKind):
            var filtered = FilteredPage<RecordList, MerchantRecord>(page)
            while true {
                let reply = await replica.answer(filtered.next, of: owner)
                guard case .objects(let found, let hasMore) = reply else { return reply }
                var visible: [MerchantRecord] = []
                for record in found where await shows(record) { visible.append(record) }
                filtered.add(visible, of: found.compactMap(\.stem), hasMore: hasMore)
                if let (shown, hasMore) = filtered.result {
                    return .objects(shown, hasMore: hasMore)
                }
                if isLate(scan) { return .failure(.unavailable) }
            }
        case .events(let page):
            var filtered = FilteredPage<EventList, MerchantEvent>(page)
            while true {
                let reply = await replica.answer(.events(filtered.next), by: merchant, scan)
                guard case .events(let found, let hasMore) = reply else { return reply }
                var visible: [MerchantEvent] = []
                for event in found where await shows(event) { visible.append(event) }
                filtered.add(visible, of: found.map(\.id.number), hasMore: hasMore)
                if let (shown, hasMore) = filtered.result {
                    return .events(shown, hasMore: hasMore)
                }
                if isLate(scan) { return .failure(.unavailable) }
            }
        default: return nil
        }
    }

    private func isLate(_ scan: ListScan) -> Bool {
        replica.host.loop.now + Self.margin >= scan.deadline
    }
}
