import Gateway
package import Node
import Packs
import Payments
import Primitives
import Records
import Treasury

/// `GET /admin/sanctions`: the hits that hold payouts; with `merchant=ID`, all of one merchant.
package struct SanctionsPage: Codable, Sendable {
    package struct List: Codable, Sendable {
        package let id: String
        package let date: String
        package let entries: Int
    }

    package struct Match: Codable, Sendable {
        package let entry: Int
        package let name: String
        package let programs: String
        package let score: Int

        package init(entry: Int, name: String, programs: String, score: Int) {
            (self.entry, self.name, self.programs, self.score) = (entry, name, programs, score)
        }
    }

    package struct Hit: Codable, Sendable {
        package let id: String
        package let merchant: String
        package let role: String
        package let name: String
        /// `open`, `cleared` or `confirmed`.
        package let state: String
        /// In milliseconds since 1970.
        package let found: Int64
        package let list: String
        /// The numbers of all entries that a decision covers, and the closest of them.
        package let entries: [Int]
        package let matches: [Match]
        package let decidedBy: String?
        package let decidedAt: Int64?
        package let note: String?

        fileprivate init(_ hit: SanctionsHit, of owner: MerchantID) {
            (id, merchant) = ("\(owner):\(hit.number)", "\(owner)")
            (role, name, list) = (hit.role.rawValue, hit.name, "\(hit.list)")
            state = hit.decision.map { $0.clears ? "cleared" : "confirmed" } ?? "open"
            (found, entries) = (hit.found.milliseconds, hit.entries)
            matches = hit.matches.map {
                Match(entry: $0.entry, name: $0.name, programs: $0.programs, score: $0.score)
            }
            (decidedBy, note) = (hit.decision?.operatorName, hit.decision?.note)
            decidedAt = hit.decision?.at.milliseconds
        }
    }

    package var list: List?
    /// Whether every merchant has been compared with the list.
    package var isScreened = false
    package var undecided = 0
    package var confirmed = 0
    /// The oldest first.
    package var hits: [Hit] = []
    package var hasMore = false

    /// Nil when a shard does not answer.
    package init?(_ node: Node, _ parameters: [String: String]) async {
        let pack: ShelvedPack?
        do { pack = try await PackStore(node).packShelf(.sanctions).current } catch {
            if case .tooOld = error { return }
            return nil
        }
        list = pack.map {
            List(id: "\($0.id)", date: "\($0.head.date)", entries: $0.head.entryCount)
        }
        // A text that is no id has no hits, as the operators have none.
        let merchant = parameters["merchant"].map { MerchantID($0) ?? .operators }
        guard let shards = try? await MoneyOperations(node).sanctions(.cases(of: merchant)) else {
            return nil
        }
        isScreened = pack != nil && shards.allSatisfy { $0.screened == pack?.id }
        undecided = shards.reduce(0) { $0 + $1.undecidedCount }
        confirmed = shards.reduce(0) { $0 + $1.confirmedCount }
        hits = shards.flatMap(\.cases).flatMap { found in
            found.hits.filter { merchant != nil || $0.holdsPayouts }
                .map { Hit($0, of: found.merchant) }
        }.sorted { $0.found < $1.found }
        hasMore = hits.count < undecided + confirmed
    }
}

/// An operator's decision about a sanctions hit, such as `acct_…:1`.
package struct HitInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case clear, confirm }
    package static let route = ChangeRoute(
        "sanctions", rule: .business, audit: AuditPolicy(.compliance))

    let hit: String
    let note: String

    package init(hit: String, note: String) {
        (self.hit, self.note) = (hit, note)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard note.contains(where: { !$0.isWhitespace }), note.isShortLine else {
            throw .invalid("a note must be one line of up to 100 characters")
        }
        let unknown = AdminError(404, "there is no such hit, such as acct_…:1")
        let parts = hit.split(separator: ":")
        guard parts.count == 2, let merchant = MerchantID(parts[0]),
            let number = Int32(parts[1]).map({ Int($0) }), number > 0
        else { throw unknown }
        let decision = SanctionsHit.Decision(
            clears: action == .clear, operatorName: call.operatorName, note: note,
            at: await call.node.now)
        let shards = try await call.money { money throws(MoneyObstacle) in
            try await money.sanctions(.decide(merchant, hit: number, decision))
        }
        guard let found = shards.flatMap(\.cases).first,
            let hit = found.hits.first(where: { $0.number == number })
        else { throw unknown }
        let shown = SanctionsPage.Hit(hit, of: merchant)
        let effect = found.holdsPayouts ? "are held" : "are released"
        return ChangeAnswer("\(shown.id) is \(shown.state); the merchant's payouts \(effect)")
    }
}
