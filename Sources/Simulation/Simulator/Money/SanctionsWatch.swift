import Gateway
import Node
import Packs
import Payments
import Primitives
import Sanctions
import Vault

/// A list that names the holder of a shop's account while faults go on, and the check of the hold.
// Proof: a world and all its loops run on one thread.
final class SanctionsWatch: @unchecked Sendable {
    private let desk: SimulatedOperator
    private let days: BusinessDays
    private let merchant: MerchantID
    /// The test clock's day when an operator first saw the hit.
    private var heldOn: CivilDay?
    private var hitCount = 0

    init(_ gateway: GatewayWorld, _ days: BusinessDays) {
        (desk, self.days, merchant) = (SimulatedOperator(gateway: gateway), days, gateway.merchant)
    }

    /// Before the faults: an account that is in use.
    func begin() throws {
        let plan = PayoutPlan(owner: MerchantMode(merchant: merchant, isLive: false))
        _ = try desk.operate {
            _ = try await $0.change(
                plan, schedule: nil, account: ("110000000/000123456789", "Shop", nil))
            return []
        }
        try days.pass(days: BankAccount.waitingDayCount)
    }

    /// Tries to install a further list, and to look at the hits.
    func act(at step: Int) {
        let party = ListedParty(
            number: 1, kind: .organization, programs: "\(step)", names: ["SHOP"])
        desk.begin { node in
            let pack = try PackFile(
                .sanctions, date: CivilDay(node.now), entryCount: 1,
                content: SanctionsList.content(of: [party]), sha256: sha256Digest)
            let id = pack.head.id(sha256: sha256Digest)
            let staged = ShelvedPack(pack.head, id: id, signer: "operator", at: node.now)
            _ = try await node.packShelf(.sanctions, after: .stage(staged))
            try await node.storePiece(pack.pieces[0], at: 0, of: .sanctions)
            try await node.installPack(id, of: .sanctions)
        }
        desk.begin { node in
            let cases = try await node.sanctions(.cases(of: self.merchant)).flatMap(\.cases)
            guard let found = cases.first else { return }
            self.hitCount = max(self.hitCount, found.hits.count { $0.name == "Shop" })
            self.heldOn = self.heldOn ?? CivilDay(node.now).advanced(by: self.days.dayCount)
        }
    }

    /// After the faults: the violations of the hold, which it then ends.
    func end(_ shop: ShopClient) throws -> [String] {
        try desk.wait("the screening") {
            act(at: 0)
            return heldOn != nil
        }
        try days.pass(days: 4)
        var found = hitCount == 1 ? [] : ["one name has \(hitCount) hits"]
        let lastArrival = heldOn?.advanced(by: 1).start.seconds ?? 0
        for payout in try shop.list("/v1/payouts", "")
        where !["pending", "canceled"].contains(payout["status"]?.text)
            && payout["arrival_date"]?.integer ?? .max > lastArrival
        {
            found.append("\(payout["id"]?.text ?? "") was ordered during a hold")
        }
        _ = try desk.operate { node in
            let decision = SanctionsHit.Decision(
                clears: true, operatorName: "operator", note: "another shop", at: node.now)
            let cases = try await node.sanctions(.cases(of: self.merchant)).flatMap(\.cases)
            for hit in cases.flatMap(\.hits) {
                _ = try await node.sanctions(.decide(self.merchant, hit: hit.number, decision))
            }
            return []
        }
        return found
    }
}
