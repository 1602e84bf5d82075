import Chaos
import Primitives
import Processors
import WebWire

/// The faults that an aimed move meets within its calls to Stripe.
final class MoveFaults {
    /// The cases of the option `force`.
    enum Forced: String {
        case lateRegistration = "late_registration"
        case canceledBeforeMark = "canceled_before_mark"
        case failedRead = "failed_read"
        case changeBehind = "change_behind"
        case lostEvents = "lost_events"
    }

    private enum Fault: String, CaseIterable {
        case killAtCall = "kill_at_call"
        case killAfterCall = "kill_after_call"
        case lateCall = "late_call"
        case lostAnswer = "lost_answer"
        case storedError = "stored_error"
        case rateLimit = "rate_limit"
        case revokedKey = "revoked_key"
        case race
    }

    /// The faults that are left for the present step.
    var count = 0
    /// Keeps subscriptions behind.
    var failsCharges = false
    private let plan: WorkloadPlan
    private let office: BillingOffice
    private let shop: MovingShop
    private let stripe: WatchedStripe
    private let processor: WorldProcessor
    private var random: SeededRandom
    private var listingCount = 0
    private var failsReads = false
    /// Calls that turn the old endpoint, and arrive only after the next run has turned it back.
    private var lateCalls: (earlier: WebRequest?, present: WebRequest?)
    private var world: World { office.run.world }

    private static let stall = "stall 4000"

    init(
        _ plan: WorkloadPlan, _ office: BillingOffice, _ shop: MovingShop, _ stripe: WatchedStripe,
        _ processor: WorldProcessor
    ) {
        (self.plan, self.office, self.shop) = (plan, office, shop)
        (self.stripe, self.processor) = (stripe, processor)
        random = office.run.chance(for: plan, "faults")
        if plan.isAimed { stripe.willTake = { [unowned self] in disturb($0) } }
    }

    func forces(_ one: Forced) -> Bool { plan.options.words("force").contains(one.rawValue) }

    func deliverLateCall() throws {
        defer { lateCalls = (lateCalls.present, nil) }
        guard let request = lateCalls.earlier, lateCalls.present != nil else { return }
        let path = "webhook_endpoints/\(shop.oldEndpoint)"
        let status = stripe.call("GET", path)["status"]
        office.count(status == "enabled" ? "late_disabling" : "late_enabling")
        stripe.deliver(request)
        guard stripe.call("GET", path)["status"] == status else {
            throw WorldFailure.violated(
                "P4 a late call has turned the old endpoint", elapsed: world.elapsed)
        }
    }

    /// Stripe does not repeat an event that the shop has taken, so the gateway has to read again.
    func failReadsAfterEvent() throws {
        guard let id = shop.cancelOneThatStays() else { return }
        failsReads = true
        defer { failsReads = false }
        try office.run.desk.wait("the relay of an end") { shop.heardDeleted.contains(id) }
    }

    /// Draws a fault for a call that is about to act. A later kill meets the commits behind it.
    private func disturb(_ request: WebRequest) -> CallFault? {
        let object = request.path.split(separator: "/").last.map(String.init)
        if failsCharges, request.path == "/v1/payment_intents" { return .rateLimited }
        if failsReads, request.method == "GET" {
            office.count("read_failed_after_event")
            return .keyRevoked
        }
        if forces(.canceledBeforeMark), request.isOfMove,
            office.counts["canceled_later_at_stripe"] ?? 0 < 2
        {
            shop.actAtStripe(on: object, .cancelLater)
        }
        if request.method == "GET", request.path == "/v1/webhook_endpoints" {
            listingCount += 1
            // The registration follows the third listing, and then comes after its own retry.
            if listingCount == 3, forces(.lateRegistration) {
                office.count("late_registration")
                meetNextCall(with: Self.stall)
                return nil
            }
        }
        if plan.options["back"] == "all", lateCalls.present == nil,
            request.body.starts(with: "disabled=".utf8)
        {
            lateCalls.present = request
            return .rateLimited
        }
        guard count > 0, random.chance(1, in: request.isOfMove ? 6 : 40),
            let fault = Fault.allCases.randomElement(using: &random)
        else { return nil }
        // The shop could not tell what has become of a call of its own that gets an error.
        let isOwn = request.isOfMove || request.method == "GET" || request.path.hasSuffix("preview")
        guard isOwn || fault != .storedError && fault != .revokedKey else { return nil }
        count -= 1
        office.count(fault.rawValue + (request.isOfMove ? "_at_write" : ""))
        world.note("fault: \(fault) at \(request.method) \(request.path)")
        switch fault {
        case .killAtCall, .killAfterCall:
            let span = fault == .killAtCall ? 0 : random.chance(1, in: 2) ? 5000 : 50_000
            world.schedule(after: .microseconds(Int.random(in: 0...span, using: &random))) {
                [office] in office.run.injector.killLeader(of: office.scope.merchant)
            }
        case .lateCall: meetNextCall(with: Self.stall)
        case .lostAnswer: meetNextCall(with: "disconnect after")
        case .storedError: return .storedError
        case .rateLimit: return .rateLimited
        case .revokedKey: return .keyRevoked
        case .race:
            let previewed = FormText.pairs(request.body).first { $0.name == "subscription" }?.value
            shop.actAtStripe(on: previewed ?? object)
        }
        return nil
    }

    private func meetNextCall(with fault: String) {
        world.schedule(after: .zero) { [processor] in processor.tell("\(fault) count 1") }
    }
}
