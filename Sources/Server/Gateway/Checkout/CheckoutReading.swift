import Cluster
import Payments
import Primitives
import StateStore

// The rows of sessions and links, and the answers that a replica gives out of them.

extension AggregateKind {
    static let session = AggregateKind(rawValue: 36)
    static let paymentLink = AggregateKind(rawValue: 37)
    /// As `due`, for sessions.
    static let sessionDue = AggregateKind(rawValue: 38)
}

extension CheckoutSubject {
    func key(in group: GroupID) -> AggregateKey {
        switch self {
        case .session(let id):
            AggregateKey(group: group, kind: .session, name: AggregateName(id.stem))
        case .link(let id):
            AggregateKey(group: group, kind: .paymentLink, name: AggregateName(id.stem))
        }
    }
}

extension Replica where Machine == GatewayMachine {
    /// The rows that one request looks through for those that pass its filters.
    private static var searchedCountMax: Int { 5000 }

    /// Nil also for that of another merchant or mode.
    func record(_ subject: CheckoutSubject, of owner: MerchantMode) async -> CheckoutRecord? {
        guard case .record(.checkout(let record))? = await fetch(subject.key(in: group)),
            record.owner == owner
        else { return nil }
        return record
    }

    func session(_ id: SessionID) async -> CheckoutSession? {
        let key = CheckoutSubject.session(id).key(in: group)
        guard case .record(.checkout(.session(let session)))? = await fetch(key) else { return nil }
        return session
    }

    func link(_ id: PaymentLinkID, of owner: MerchantMode) async -> PaymentLink? {
        if case .link(let link)? = await record(.link(id), of: owner) { link } else { nil }
    }

    func answer(_ query: CheckoutQuery, of owner: MerchantMode) async -> QueryReply {
        switch query {
        case .record(let subject):
            return .object(await record(subject, of: owner).map { .checkout($0) })
        case .view(let subject):
            guard let record = await record(subject, of: owner) else { return .object(nil) }
            return .checkout(await view(of: record))
        case .list(let page): return await answer(page, of: owner)
        }
    }

    private func view(of record: CheckoutRecord) async -> CheckoutView {
        var view = CheckoutView(record)
        if let settings = await account(record.owner.merchant)?.settings {
            (view.merchantName, view.limits) = (settings.name, settings.limits)
        }
        view.knownEmail = record.terms.email
        switch record {
        case .link(let link): view.takesCards = link.isActive
        case .session(let session):
            let now = host.clusterTime.timestamp
            if let id = session.setup, let intent = await setupIntent(id) {
                view.progress = CheckoutProgress(intent.settled(at: now))
            } else if let id = session.payment {
                view.progress = CheckoutProgress(await payment(id))
            }
            var lead: Int64 = 0
            if !session.owner.isLive, case .shard(let facts)? = await fetch(.shard(group)) {
                lead = facts.testLead ?? 0
            }
            view.takesCards =
                session.takesCards(at: now.advanced(byMilliseconds: lead)) && !session.isErased
            if let id = session.link, await link(id, of: session.owner)?.isActive != true {
                view.takesCards = false
            }
            guard let id = session.terms.customer else { break }
            let details = await customer(id)?.details
            view.knownEmail = view.knownEmail ?? details?.contact.email
            if details == nil { view.takesCards = false }
        }
        return view
    }

    private func answer(_ page: CheckoutPage, of owner: MerchantMode) async -> QueryReply {
        var place: ListPosition?
        if let stem = page.cursor {
            let subject: CheckoutSubject =
                page.isOfLinks ? .link(PaymentLinkID(stem: stem)) : .session(SessionID(stem: stem))
            guard let record = await record(subject, of: owner) else { return .noSuchObject }
            place = record.place
        }
        if let id = page.payment {
            guard place == nil, let session = await payment(id)?.terms.details.session,
                let record = await record(.session(session), of: owner), page.wants(record)
            else { return .objects([], hasMore: false) }
            return .objects([.checkout(record)], hasMore: false)
        }
        var found: [MerchantRecord] = []
        var (count, searchedCount) = (page.limit + 1, 0)
        while searchedCount < Self.searchedCountMax {
            let rows = await rows(of: page, owner, from: place, count: count)
            let wanted = rows.filter(page.wants).map { MerchantRecord.checkout($0) }
            found = page.isBefore ? wanted + found : found + wanted
            guard found.count <= page.limit, rows.count == count else {
                let (part, hasMore) = found.page(page.limit, isBefore: page.isBefore)
                return .objects(part, hasMore: hasMore)
            }
            place = (page.isBefore ? rows.first : rows.last)?.place
            searchedCount += count
            count = 200
        }
        return found.isEmpty ? .failure(.searchTooWide) : .objects(found, hasMore: true)
    }

    private func rows(
        of page: CheckoutPage, _ owner: MerchantMode, from place: ListPosition?, count: Int
    ) async -> [CheckoutRecord] {
        let query = AggregateQuery(
            group: group, kind: page.isOfLinks ? .paymentLink : .session, owner: owner.listText,
            cursor: place.map { page.isBefore ? .before($0) : .after($0) },
            createdFrom: page.createdFrom?.multipliedOrSaturated(by: 1000),
            createdThrough: page.createdThrough?.multipliedOrSaturated(by: 1000, plus: 999),
            limit: count)
        return await list(query).compactMap {
            if case .record(.checkout(let record)) = $0 { record } else { nil }
        }
    }
}

extension CheckoutRecord {
    fileprivate var place: ListPosition {
        ListPosition(created: created.milliseconds, id: stem.text)
    }
}

extension CheckoutPage {
    fileprivate func wants(_ record: CheckoutRecord) -> Bool {
        guard status == nil || status == Status(record),
            record.created.seconds >= createdFrom ?? .min,
            record.created.seconds <= createdThrough ?? .max
        else { return false }
        guard case .session(let session) = record else { return true }
        return (customer == nil || customer == session.terms.customer)
            && (link == nil || link == session.link)
            && (email == nil || email == session.payer.email ?? session.terms.email)
    }
}

extension GatewayMachine {
    /// Keeps the line that has a session expire.
    static func schedule(_ session: CheckoutSession, _ group: GroupID, _ table: inout Table) {
        let object = ExpiringObject.session(session.id, isLive: session.owner.isLive)
        table.set(
            .due(object, in: group),
            .due(object, at: session.status == .open ? session.expires : nil))
    }
}
