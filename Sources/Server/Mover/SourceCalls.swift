import Connectors
import Environment
import Gateway
import Links
import Moving
import Payments
import Primitives
import Records
import StripeConnector
import WebWire

/// The reason why a step has no result.
enum SourceFault: Error, Hashable, Sendable {
    /// Stripe or the log has not answered. A write may have happened, and the step is repeated.
    case silent
    case stop(Move.Stop)
}

/// Calls Stripe with the merchant's credential. No call is urgent, so the link's rate limit paces
/// them all. Paths have no `/v1`. Loop only.
struct SourceCalls: Sendable {
    typealias Form = [(String, String?)]

    let source: Source

    static let version = "Stripe-Version: \(StripeConnector.version)"
    /// Of a call that was not sent, or got 429. The link pauses by itself after a 429.
    private static let attemptCountMax = 8
    /// No list of one customer comes near it.
    private static let pageCountMax = 1000

    /// Returns an answer of any status. Repeats only a call that has certainly done nothing.
    func send(_ call: WebCall) async throws(SourceFault) -> WebAnswer {
        let (shard, loop) = (source.shard, source.loop)
        var call = call
        call.merchant = source.owner.merchant
        let order = LinkOrder(
            link: source.link, message: call.message, fence: shard.fence,
            kind: .advice(undoes: nil, card: nil))
        for _ in 0..<Self.attemptCountMax {
            guard let links = shard.routing.links, !shard.hasEnded else { break }
            let begun = loop.now
            let reply = await links.send(order, sendBy: begun + shard.options.sendWithin) {
                shard.mayAct
            }
            switch reply {
            case .answered(let message, _):
                guard let answer = WebAnswer(message) else { throw .silent }
                await source.note(latency: loop.now - begun)
                if await mayBeOfOtherAccount(answer, to: call) { throw .stop(.keyRefused) }
                if answer.status != 429 { return answer }
            case .notSent: await loop.sleep(for: .milliseconds(250))
            case .unanswered: throw .silent
            }
        }
        throw .silent
    }

    /// Another account's key finds no object, which must not read as a deletion.
    private func mayBeOfOtherAccount(_ answer: WebAnswer, to call: WebCall) async -> Bool {
        guard call.name != "move_pass", answer.status >= 400,
            let error = JSONValue(parsing: answer.body)?["error"],
            error["code"] == "resource_missing", error["param"] != "starting_after",
            ["customers", "subscriptions"].contains(call.segments.first)
                || ["customer", "subscription"].contains(error["param"].text)
        else { return false }
        return await mayHaveOtherKey()
    }

    /// Whether the link's key may be of another account than the move.
    func mayHaveOtherKey() async -> Bool {
        let memory = source.shard.routing.directory.credentials
            .credential(of: source.link, merchant: source.owner.merchant)?.memory
        guard let memory, memory.isInDoubt else { return false }
        guard let move = await source.move() else { return true }
        let lead = source.owner.isLive ? 0 : source.shard.clock.testLead
        return !memory.reaches(storedAt: move.created, lead: lead)
    }

    static func reading(_ path: String, _ query: Form) -> WebCall {
        let target = query.isEmpty ? path : path + "?" + FormText.text(query)
        return WebCall("move_read", "GET", target, headers: [version])
    }

    /// Nil where Stripe lacks the object, or a list's cursor.
    ///
    /// - Parameter isOptional: whether a list that the key may not read counts as empty.
    func get(_ path: String, _ query: Form = [], isOptional: Bool = false) async throws(SourceFault)
        -> JSONValue?
    {
        let answer = try await send(Self.reading(path, query))
        if isOptional, answer.status == 403 { return ["object": "list"] }
        let (status, json) = try Self.read(answer)
        if status == 200 { return json }
        if json["error"]["code"] == "resource_missing" { return nil }
        throw status < 500 && status != 409 ? .stop(.callRefused) : .silent
    }

    /// All objects of a list, newest first.
    func all(_ path: String, _ query: Form = [], isOptional: Bool = false) async throws(SourceFault)
        -> [JSONValue]
    {
        var found: [JSONValue] = []
        for _ in 0..<Self.pageCountMax {
            let place: Form = [("limit", "100"), ("starting_after", found.last?.sourceID)]
            let page = try await get(path, query + place, isOptional: isOptional)
            guard let page, page["object"] == "list" else { throw .silent }
            found += page["data"].elements
            guard page["has_more"] == true else { return found }
        }
        throw .stop(.callRefused)
    }

    private static func read(_ answer: WebAnswer) throws(SourceFault) -> (Int, JSONValue) {
        if answer.status == 401 || answer.status == 403 { throw .stop(.keyRefused) }
        guard let json = JSONValue(parsing: answer.body) else { throw .silent }
        return (answer.status, json)
    }
}
