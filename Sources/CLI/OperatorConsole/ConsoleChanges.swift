import Admin
import CommandKit
import ConfigText
import Environment
import Synchronization

// A change in two steps: a node says what it would do, and the operator confirms that very plan.
//
//   asked ──▶ plan, with a ticket ── confirmed ──▶ planned again ── the same ──▶ signed, and sent
//                                                        └─ another ──▶ the new plan, a new ticket
//
// A ticket has one outcome: confirmed again, it gives the same answer and sends nothing.

/// Plans changes, and signs those that are confirmed.
final class ConsoleChanges: Sendable {
    /// All that the page can have signed.
    struct Change: Decodable, Sendable {
        enum Kind: String, Decodable {
            case drain, undrain, transfer, split, lift, rollback, skip, form
            case endBreak = "end_break"
            case setSchedule = "set_schedule"
            case revokeKey = "revoke_key"
            case setFeature = "set_feature"
            case unsetFeature = "unset_feature"
            case drainLink = "drain_link"
            case undrainLink = "undrain_link"
            case liftStops = "lift_stops"
            case resumeRenewals = "resume_renewals"
        }

        let kind: Kind
        let node: String?
        let shard: Int?
        let link: String?
        let region: String?
        let from: String?
        let until: String?
        let address: String?
        let flag: String?
        let value: String?
        let merchant: String?
        let mode: String?
        /// The number of a merchant's key.
        let key: Int?
        /// Of a break, or the account of a skip.
        let id: String?
        let action: String?
        let note: String?
        let payment: String?
        let amount: Int64?
        let currency: String?
        let again: Bool?
        /// Of a form: one of `formPaths`, and the parameters of that route.
        let path: String?
        let fields: [String: String]?

        private static let formPaths = [
            "merchants/create", "merchants/price", "controls/set", "controls/lift",
            "controls/set-default", "controls/lift-default", "debts/repaid", "debts/write-off",
        ]

        /// Nil when a part is missing.
        fileprivate var target: AdminTarget? {
            switch kind {
            case .drain, .undrain:
                return node.map {
                    AdminTarget(kind == .drain ? .drain : .resume, MemberInput(node: $0))
                }
            case .transfer:
                guard let shard, let node else { return nil }
                return AdminTarget(.transfer, TransferInput(shard: shard, to: node))
            case .split: return shard.map { AdminTarget(.split, ShardInput(shard: "\($0)")) }
            case .setFeature, .unsetFeature:
                let sets = kind == .setFeature
                guard let flag, value != nil || !sets else { return nil }
                let input = FeatureInput(
                    flag: flag, value: sets ? value : nil, region: region, merchant: merchant)
                return AdminTarget(sets ? .set : .unset, input)
            case .endBreak:
                guard let id, let note, let action = action.flatMap(BreakInput.Action.init) else {
                    return nil
                }
                let input = BreakInput(
                    id: id, note: note, payment: payment, merchant: merchant, amount: amount,
                    currency: currency, again: again ?? false)
                return AdminTarget(action, input)
            case .skip:
                guard let id, let value else { return nil }
                return AdminTarget(.skip, SkipInput(account: id, through: value))
            case .setSchedule:
                guard let merchant, let mode, let value else { return nil }
                let input = PayoutPlanInput(
                    merchant: merchant, mode: mode, schedule: value, account: nil, holder: nil,
                    currency: nil)
                return AdminTarget(.plan, input)
            case .revokeKey:
                guard let merchant, let key else { return nil }
                return AdminTarget(.revoke, KeyRevocationInput(merchant: merchant, number: key))
            case .resumeRenewals:
                guard let merchant, let note else { return nil }
                return AdminTarget(.resume, RenewalWaitInput(merchant: merchant, note: note))
            case .form:
                guard let path, let fields, Self.formPaths.contains(path) else { return nil }
                return AdminTarget(path: path, fields: fields)
            case .rollback: return AdminTarget(.rollback, ReleaseInput())
            case .lift: return address.map { AdminTarget(.lift, BanInput(address: $0)) }
            case .liftStops:
                guard let link, let from, let until else { return nil }
                return AdminTarget(.lift, StopLiftInput(link: link, from: from, until: until))
            case .drainLink, .undrainLink:
                guard let link, let region else { return nil }
                return AdminTarget(
                    kind == .drainLink ? .drain : .undrain, LinkInput(link: link, region: region))
            }
        }
    }

    struct Offer: Encodable, Sendable {
        let plan: PlanPage
        /// Nil for a change that would be refused.
        let ticket: String?
    }

    struct Confirmation: Decodable {
        let ticket: String
    }

    struct Outcome: Encodable, Sendable {
        enum State: String, Encodable {
            case done, refused
            /// It was sent, and may take effect.
            case unknown
            /// Nothing was sent, as the plan is another now.
            case outdated
        }

        let state: State
        let text: String
        var warning: String?
        var offer: Offer?
    }

    private final class Ticket: Sendable {
        let signIn: ConsoleAccess.ID
        let change: Change
        let plan: PlanPage
        let end = ContinuousClock.now + ConsoleChanges.ticketLife
        /// Locked while the change is in flight, so that a second confirmation waits for the first.
        let outcome = Mutex<Outcome?>(nil)

        init(signIn: ConsoleAccess.ID, change: Change, plan: PlanPage) {
            self.signIn = signIn
            self.change = change
            self.plan = plan
        }
    }

    private let watch: ClusterWatch
    private let signer: OperatorFolder
    private let tickets = Mutex<[String: Ticket]>([:])

    /// The time to read a plan, and to ask a colleague.
    private static let ticketLife = Duration.seconds(600)
    /// More plans than a person reads in that time. The oldest one ends first.
    private static let ticketCountMax = 256

    init(_ watch: ClusterWatch, signer: OperatorFolder) {
        self.watch = watch
        self.signer = signer
    }

    func plan(_ change: Change, for signIn: ConsoleAccess.ID) throws -> Offer {
        offer(try plan(change, at: watch.node().address), of: change, to: signIn)
    }

    func perform(_ confirmation: Confirmation, for signIn: ConsoleAccess.SignIn) throws -> Outcome {
        guard let ticket = tickets.withLock({ $0[confirmation.ticket] }),
            ticket.signIn == signIn.id,
            .now < ticket.end
        else {
            throw ConsoleRefusal(410, "this plan has expired", remedy: "close it, and begin again")
        }
        return try ticket.outcome.withLock { outcome in
            if let outcome { return outcome }
            let found = try perform(ticket, for: signIn.person)
            outcome = found
            return found
        }
    }

    /// Throws only before anything is sent.
    private func perform(_ ticket: Ticket, for person: ConsolePerson?) throws -> Outcome {
        let node = try watch.node()
        let plan = try plan(ticket.change, at: node.address)
        guard plan == ticket.plan, let asked = ticket.change.target else {
            return Outcome(
                state: .outdated, text: "the cluster has changed since this plan was made",
                offer: offer(plan, of: ticket.change, to: ticket.signIn))
        }
        let target = (person.map { asked.onBehalf(of: $0.email, subject: $0.subject) } ?? asked)
            .text
        let headers = try signer.signature(of: target, for: node.page)
        defer { watch.noteChange() }
        guard let answer = try? LocalHTTP.post(target, to: node.address, headers: headers) else {
            return Outcome(state: .unknown, text: "\(node.page.node) did not answer")
        }
        let said = ChangeAnswer(received: answer.body)
        let state: Outcome.State =
            switch answer.status {
            case 200: .done
            case 400..<500: .refused
            default: .unknown
            }
        return Outcome(state: state, text: said.line, warning: said.warning)
    }

    private func plan(_ change: Change, at address: SocketAddress) throws -> PlanPage {
        guard let target = change.target else { throw ConsoleRefusal.unreadable }
        let answer = try? AdminReader(as: signer).get(target.plan, from: address, seconds: 15)
        guard answer?.status != 404 else {
            throw ConsoleRefusal(
                409, "the node runs an older release, which cannot preview changes",
                remedy: "make the change on the command line until the node is upgraded")
        }
        guard let plan = answer.flatMap({ JSON.decode(PlanPage.self, $0.body) }) else {
            throw ConsoleRefusal(
                503, "the node did not send a preview of the change", remedy: "try again")
        }
        return plan
    }

    private func offer(
        _ plan: PlanPage, of change: Change, to signIn: ConsoleAccess.ID
    ) -> Offer {
        guard plan.refusal == nil else { return Offer(plan: plan, ticket: nil) }
        let name = ConsoleAccess.secret()
        tickets.withLock { tickets in
            if tickets.count >= Self.ticketCountMax,
                let oldest = tickets.min(by: { $0.value.end < $1.value.end })
            {
                tickets[oldest.key] = nil
            }
            tickets[name] = Ticket(signIn: signIn, change: change, plan: plan)
        }
        return Offer(plan: plan, ticket: name)
    }
}
