import Cluster
import Gateway
package import Node
import Primitives
import Records

/// Lifts the card stops that a link's declines have caused within a period, for all merchants.
package struct StopLiftInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case lift = "lift-stops" }
    package static let route = ChangeRoute("links", rule: .business, audit: AuditPolicy(.staff))

    let link: String
    /// Days with times, in UTC unless they have an offset.
    let from: String
    let until: String

    package init(link: String, from: String, until: String) {
        (self.link, self.from, self.until) = (link, from, until)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let count = try await run(on: call.node, onlyCounts: false)
        return ChangeAnswer(
            "lifted the stops of \(Self.cards(count))", warning: count == 0 ? noneFound : nil)
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        do throws(AdminError) {
            let count = try await run(on: node, onlyCounts: true)
            guard count > 0 else { return PlanPage(refusal: noneFound) }
            var plan = PlanPage()
            plan.warnings = [
                "this lifts the stops of \(Self.cards(count)), including genuine ones"
            ]
            return plan
        } catch { return PlanPage(refusal: error.text) }
    }

    private var noneFound: String { "no card has a stop from this link in this period" }

    private static func cards(_ count: Int) -> String { count == 1 ? "1 card" : "\(count) cards" }

    private func run(on node: Node, onlyCounts: Bool) async throws(AdminError) -> Int {
        let (start, end) = (try Self.time(from, "from"), try Self.time(until, "until"))
        guard start < end else { throw .invalid("the period must end after its start") }
        let ask = StopLift(link: link, from: start, until: end, onlyCounts: onlyCounts)
        do { return try await MoneyOperations(node).lift(ask) } catch {
            if case .tooOld(let name) = error { throw .tooOld(name) }
            throw AdminError(503, "a shard does not answer: repeat the command")
        }
    }

    private static func time(_ text: String, _ name: String) throws(AdminError) -> Timestamp {
        guard let written = try? WrittenTime(text), written.clock != nil, written.zone != .unknown
        else { throw .invalid("\(name) must be a day with a time, such as 2026-03-01T08:00:00Z") }
        return written.instant()
    }
}
