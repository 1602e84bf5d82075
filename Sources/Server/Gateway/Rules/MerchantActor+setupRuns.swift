import Cluster
import Payments
import Primitives
import Risk

extension MerchantActor {
    /// The issuer's answer, or a decline without asking if the card continues a run of testing.
    func verifyUnlessTesting(
        _ verification: Verification, of intent: SetupIntent, proof: CardholderAuthentication?
    ) async -> SetupCommand {
        guard shard.host.clusterVersion.supports(.sharedRisk) else {
            return await verify(verification, of: intent, proof: proof)
        }
        let method = verification.method
        var (payer, customerEmail) = (verification.presence.screening?.payer, String?.none)
        if payer == nil { payer = await shard.payers.payer(of: method.id) }
        if let id = intent.facts.customer {
            customerEmail = await shard.replica.customer(id)?.details?.contact.email
        }
        let trail = Trail(
            of: intent.header.owner, instrument: method.instrument,
            customer: intent.facts.customer, payer: payer ?? Payer(),
            email: ScreenedPayment.email(nil, method, customerEmail))
        guard !(await shard.screener.blocks(setup: trail)) else {
            return .declined(number: verification.number, Decline(reason: .fraudulent))
        }
        let result = await verify(verification, of: intent, proof: proof)
        if case .declined(_, let decline) = result {
            await shard.screener.count(decline, ofSetup: trail)
        }
        return result
    }
}
