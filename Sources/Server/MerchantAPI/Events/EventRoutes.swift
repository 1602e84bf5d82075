import Payments
import Primitives
import Records
import Requests

enum EventRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/events", .plain, list,
            key: .events, team: .read, feature: nil),
        .query(
            "GET", "/v1/events/:id", .plain, retrieve,
            key: .events, team: .read, feature: nil),
        .query(
            "POST", "/v1/events/:id/retry", .plain, resend,
            key: .events, team: .develop, feature: nil),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let event = try await call.reader.event(call.id)
        return Answer(for: call.viewer) { $0.event(event) }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        var (page, cursor) = try call.parameters.eventPage(of: call.caller)
        try call.parameters.finish()
        // The page comes first: after the check, a copy's new events could pass a lost cursor.
        var (events, hasMore) = try await call.reader.events(page, in: call.viewer.version)
        if let cursor, let last = try await call.reader.lastEvent(beforeLost: cursor) {
            page = EventPage(
                limit: page.limit, cursor: page.isBefore ? .before(last) : .after(last + 1),
                types: page.types, createdFrom: page.createdFrom,
                createdThrough: page.createdThrough)
            (events, hasMore) = try await call.reader.events(page, in: call.viewer.version)
        }
        return Answer(for: call.viewer, list: events, url: "/v1/events", hasMore: hasMore) {
            writer, event in
            writer.event(event)
        }
    }

    /// Sends an event to an endpoint once more, and answers with the event.
    private static func resend(_ call: inout APICall) async throws(APIError) -> Answer {
        let endpoint = try call.parameters.required("webhook_endpoint")
        try call.parameters.finish()
        let missing = APIError.noSuch(
            "webhook endpoint", endpoint, param: "webhook_endpoint", status: 400)
        guard let id = EndpointID(endpoint) else { throw missing }
        let event = try await call.reader.event(call.id)
        let service = call.reader.service
        try EndpointGuard(call.caller, in: service.gateway.clusterVersion)
            .checkResending(event.type)
        let reply = await service.gateway.perform(
            MerchantRequest(
                merchant: call.caller.merchant, isLive: call.caller.isLive, requestID: "resend",
                claim: .minted(from: service.random),
                command: .object(.resendEvent(event.id.number, to: id)),
                deadline: call.reader.deadline,
                keyDigest: call.caller.keyDigest))
        switch reply {
        case .failure(let failure):
            throw await service.error(failure, of: call.caller, key: nil)
        case .outcome(.refused, _): throw missing
        case .outcome: return Answer(for: call.viewer) { $0.event(event) }
        }
    }
}

extension MerchantReader {
    fileprivate func event(_ text: String) async throws(APIError) -> MerchantEvent {
        let missing = APIError.noSuch("event", text, param: "id", status: 404)
        guard let id = EventID(text), id.merchant == caller.merchant,
            id.isLive == caller.isLive
        else { throw missing }
        guard let event = try await ask(.event(id.number), requiring: .events), event.id == id
        else { throw missing }
        return event
    }

    /// The number of the last event before a restore that has lost this one, and given its number
    /// to another; nil for any other event.
    fileprivate func lastEvent(beforeLost id: EventID) async throws(APIError) -> UInt64? {
        guard let newest = try await newestEvent(through: nil), newest.follows(eraOf: id),
            var later = try await newestEvent(through: min(id.number, newest.number)),
            later.follows(eraOf: id)
        else { return nil }
        var last: UInt64 = service.gateway.clusterVersion.supports(.laterMoney) ? 0 : 1
        while last + 1 < later.number {
            let middle = (last + later.number) / 2
            if let found = try await newestEvent(through: middle), found.follows(eraOf: id) {
                later = found
            } else {
                last = middle
            }
        }
        return last
    }

    private func newestEvent(through number: UInt64?) async throws(APIError) -> EventID? {
        let page = EventPage(
            limit: 1, cursor: number.map { .after($0 + 1) }, types: [], createdFrom: nil,
            createdThrough: nil)
        return try await ask(.events(page), requiring: .events).items.first?.id
    }

    /// A page without the events that the version does not have, filled up from the next ones.
    fileprivate func events(
        _ page: EventPage, in version: APIVersion
    ) async throws(APIError) -> ([MerchantEvent], hasMore: Bool) {
        let isBackwards = page.isBefore
        var (told, next) = ([MerchantEvent](), page)
        while true {
            let (found, hasMore) = try await ask(.events(next), requiring: .events)
            let kept = found.filter { $0.isTold(in: version) }
            told = isBackwards ? kept + told : told + kept
            if told.count > page.limit {
                return (
                    Array(isBackwards ? told.suffix(page.limit) : told.prefix(page.limit)), true
                )
            }
            guard hasMore, kept.count < found.count, told.count < page.limit,
                let edge = (isBackwards ? found.first : found.last)?.id.number
            else { return (told, hasMore) }
            next = EventPage(
                limit: 100, cursor: isBackwards ? .before(edge) : .after(edge), types: page.types,
                createdFrom: page.createdFrom, createdThrough: page.createdThrough)
        }
    }
}

extension Parameters {
    fileprivate mutating func eventPage(of caller: Caller) throws(APIError) -> (
        EventPage, cursor: EventID?
    ) {
        let limit = try limit()
        let (after, before) = try cursor("event") { text in
            EventID(text).flatMap { id in
                id.merchant == caller.merchant && id.isLive == caller.isLive ? id : nil
            }
        }
        let (from, through) = try creationRange()
        let type = try text("type", characterCountMax: 100)
        let types = try takeArray("types")
        guard type == nil || types.isEmpty else {
            throw .invalid("You may only specify one of these parameters: type, types.")
        }
        guard types.count <= 20 else {
            throw .invalid("You can filter by up to 20 types.", param: "types")
        }
        let page = EventPage(
            limit: limit, cursor: .init(after: after?.number, before: before?.number),
            types: type.map { [$0] } ?? types, createdFrom: from, createdThrough: through)
        return (page, after ?? before)
    }
}
