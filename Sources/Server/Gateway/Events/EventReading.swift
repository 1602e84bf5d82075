package import Cluster
package import Payments
import Primitives
package import Records
import StateStore

// Events with their objects, out of the feed and the objects' histories.

extension Replica where Machine == GatewayMachine {
    /// Whether the shard has something that only clusters of the third version write: events, an
    /// account, or an endpoint. A node may lead the shard before it has heard of the version, which
    /// is decided elsewhere.
    var usesRecords: Bool {
        get async {
            let feeds = AggregateQuery(group: group, kind: .feed, owner: "", limit: 1)
            if !(await list(feeds).isEmpty) { return true }
            let accounts = AggregateQuery(
                group: group, kind: .account, owner: accountOwner, limit: 1)
            if !(await list(accounts).isEmpty) { return true }
            return !(await openAggregates(.endpoint).isEmpty)
        }
    }

    /// The last page of a feed.
    package func feed(_ owner: MerchantMode) async -> FeedPage {
        guard case .feed(let page)? = await fetch(.feed(owner, in: group)) else {
            return FeedPage()
        }
        return page
    }

    /// The page with an event; nil when it is no longer kept, or never was.
    package func page(with number: UInt64, of owner: MerchantMode) async -> FeedPage? {
        let last = await feed(owner)
        if number >= last.first { return number < last.next ? last : nil }
        let key = AggregateKey.feedPage(owner, FeedPage.index(of: number), in: group)
        guard case .feed(let page)? = await fetch(key) else { return nil }
        return page
    }

    package func event(_ number: UInt64, of owner: MerchantMode) async -> MerchantEvent? {
        var cursor = FeedPage.Cursor()
        guard let line = await page(with: number, of: owner)?.line(number, at: &cursor)
        else { return nil }
        return await event(line, number, of: owner)
    }

    /// An event with its object; nil when that cannot be shown any more.
    package func event(
        _ line: EventLine, _ number: UInt64, of owner: MerchantMode
    ) async -> MerchantEvent? {
        guard let subject = await subject(of: line, number, owner) else { return nil }
        let id = EventID(
            merchant: owner.merchant, isLive: owner.isLive, number: number, era: line.era)
        return MerchantEvent(id: id, line: line, subject: subject)
    }

    private func subject(
        of line: EventLine, _ number: UInt64, _ owner: MerchantMode
    ) async -> MerchantEvent.Subject? {
        switch line.subject {
        case .payment(let id, let version, let part):
            guard case .payment(let recorded)? = await fetch(.payment(id, in: group)),
                let payment = recorded.state(at: version)
            else { return nil }
            let before = line.type.isChange ? recorded.state(at: version - 1) : nil
            return .payment(payment, before: before, part: part)
        case .copy:
            let key = AggregateKey.eventCopy(owner, number, in: group)
            guard case .eventCopy(let copy)? = await fetch(key) else { return nil }
            return .record(copy.record, before: copy.before)
        }
    }

    /// Pages of the feed that one request looks through for a payment's events: 25,600 events.
    package static var searchedPageCountMax: Int { 200 }
}
