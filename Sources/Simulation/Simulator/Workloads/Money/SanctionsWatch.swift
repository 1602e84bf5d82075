import Gateway
import Node
import Packs
import Payments
import Primitives
import Records
import Sanctions
import Treasury
import Vault

/// A list that names the holder of a shop's account while faults go on, and the check of the hold.
// Proof: a world and all its loops run on one thread.
final class SanctionsWatch: @unchecked Sendable {
    /// The name of no other workload's merchant.
    static let holder = "Zorvak"

    private unowned let run: SimulationRun
    private var desk: SimulatedOperator { run.desk }
    private let merchant: MerchantID
    /// The test clock's day when an operator first saw the hit.
    private var heldOn: CivilDay?
    private var hitCount = 0
    /// The payouts that were due while the nodes lacked the list.
    private(set) var waitedCount = 0

    init(_ merchant: MerchantID, _ run: SimulationRun) {
        (self.merchant, self.run) = (merchant, run)
    }

    /// The copy may lack the list.
    func didRestore() { heldOn = nil }

    /// Before the faults: an account that is in use.
    func begin() throws {
        let plan = PayoutPlan(owner: MerchantMode(merchant: merchant, isLive: false))
        _ = try desk.operate {
            _ = try await MoneyOperations($0).change(
                plan, schedule: nil, account: ("110000000/000123456789", Self.holder, nil))
            return []
        }
        try BookClosing(run).passDay(BankAccount.waitingDayCount)
    }

    /// Tries to install a further list, and to look at the hits.
    func act(at step: Int) {
        let party = ListedParty(
            number: 1, kind: .organization, programs: "\(step)", names: [Self.holder.uppercased()])
        desk.begin { node in
            let pack = try PackFile(
                .sanctions, date: CivilDay(node.now), entryCount: 1,
                content: SanctionsList.content(of: [party]), sha256: sha256Digest)
            let id = pack.head.id(sha256: sha256Digest)
            let staged = ShelvedPack(pack.head, id: id, signer: "operator", at: node.now)
            _ = try await PackStore(node).packShelf(.sanctions, after: .stage(staged))
            try await PackStore(node).storePiece(pack.pieces[0], at: 0, of: .sanctions)
            try await PackStore(node).installPack(id, of: .sanctions)
        }
        desk.begin { node in
            let cases = try await MoneyOperations(node).sanctions(.cases(of: self.merchant))
                .flatMap(\.cases)
            guard let found = cases.first else { return }
            self.hitCount = max(self.hitCount, found.hits.count { $0.name == Self.holder })
            self.heldOn = self.heldOn ?? self.run.calendar.today
        }
    }

    /// After the faults: the violations of the hold, which it then ends.
    func end(_ shop: ShopClient) throws -> [String] {
        try desk.wait("the screening") {
            act(at: 0)
            return heldOn != nil
        }
        try BookClosing(run).passDay(4)
        run.listWatchCount += 1
        let missing = try installWithoutContent()
        try clearHits()
        // The faults may have delayed a change of the account until today.
        try BookClosing(run).passDay(BankAccount.waitingDayCount)
        var found = hitCount == 1 ? [] : ["one name has \(hitCount) hits"]
        let lastArrival = heldOn?.advanced(by: 1).start.seconds ?? 0
        // The original has ordered an adopted payout, whose day of arrival may be a guess.
        for payout in try shop.list("/v1/payouts")
        where payout["metadata"]?[MetadataEntry.adoptedKey] == nil
            && !["pending", "canceled"].contains(payout["status"]?.text)
            && payout["arrival_date"]?.integer ?? .max > lastArrival
        {
            found.append("\(payout["id"]?.text ?? "") was ordered under a hit, or without the list")
        }
        waitedCount = try shop.list("/v1/payouts", "status=pending").count
        run.listWatchCount -= 1
        try desk.wait("the other shops' checks") { run.listWatchCount == 0 }
        _ = try desk.operate {
            _ = try await PackStore($0).packShelf(
                .sanctions, after: .rollBack(from: missing, at: $0.now))
            return []
        }
        // A copy's payouts also wait for its window, so `MoneyShop.endPayouts` awaits them.
        guard run.operations.restoreCount == 0 else { return found }
        try desk.wait("the held payouts") { try shop.list("/v1/payouts", "status=pending").isEmpty }
        return found
    }

    /// Makes a list the current one that no node can load.
    private func installWithoutContent() throws -> PackID {
        // Earlier installations end.
        try desk.gateway.world.run(for: .seconds(5))
        let head = try PackFile(
            .sanctions, date: CivilDay(Timestamp(milliseconds: 0)), entryCount: 1, content: [0],
            sha256: sha256Digest
        ).head
        let id = head.id(sha256: sha256Digest)
        _ = try desk.operate { node in
            let staged = ShelvedPack(head, id: id, signer: "operator", at: node.now)
            let version = try await PackStore(node).packShelf(.sanctions, after: .stage(staged))
                .version
            let shelf = try await PackStore(node).packShelf(
                .sanctions, after: .install(id, checked: version, at: node.now))
            guard shelf.current?.id == id else { throw PackFailure.notStaged }
            return []
        }
        // Every node learns of it.
        try desk.gateway.world.run(for: .seconds(5))
        return id
    }

    private func clearHits() throws {
        _ = try desk.operate { node in
            let decision = SanctionsHit.Decision(
                clears: true, operatorName: "operator", note: "another shop", at: node.now)
            let cases = try await MoneyOperations(node).sanctions(.cases(of: self.merchant))
                .flatMap(\.cases)
            for hit in cases.flatMap(\.hits) {
                _ = try await MoneyOperations(node).sanctions(
                    .decide(self.merchant, hit: hit.number, decision))
            }
            return []
        }
    }
}
