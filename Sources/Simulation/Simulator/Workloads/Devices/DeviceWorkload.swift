import Chaos
import Clearing
import Links
import Payments
import Primitives
import Processors

/// A merchant's devices, each of which sells once a second. Each sale must have one payment,
/// however often it is uploaded.
final class DeviceWorkload: Workload {
    private unowned let run: SimulationRun
    private let merchant: MerchantID
    private let devices: [SimulatedDevice]
    /// Nil for those of `load.devices`, whose network only steps take.
    private let plan: WorkloadPlan?
    /// The faults of the steps in force.
    private var faults: Set<ChaosFault> = []
    /// Whether a clock has jumped while a sale was waiting.
    private var haveClocksJumped = false
    /// The sales that were charged after their five quick attempts.
    private var lateCount = 0

    private static let salesPerSize = 5
    /// Enough for a host's quiet period, and the backoff of six attempts.
    private static let sendingMax = Duration.seconds(240)
    /// Enough for the backoff of its first attempts, and the next look of its device.
    private static let releaseMax = Duration.seconds(20)

    convenience init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        self.init(run, count: 2, plan: plan)
    }

    init(_ run: SimulationRun, count: Int, plan: WorkloadPlan? = nil) {
        let owner = run.gateway.merchants[(plan?.merchant ?? 1) - 1]
        (self.run, self.plan, merchant) = (run, plan, owner.id)
        devices = (0..<count).map { number in
            let name = (plan.map { "\($0.name)." } ?? "device") + "\(number + 1)"
            return SimulatedDevice(
                run.gateway, name: name, seed: derivedSeed(run.world.seed, name),
                secretKey: owner.secretKey)
        }
    }

    private var soldCount: Int { devices.reduce(0) { $0 + $1.soldCount } }
    private var queuedCount: Int { devices.reduce(0) { $0 + $1.queuedCount } }

    var counts: [String: Int] {
        [
            "sale": soldCount, "sale_charged_late": lateCount,
            "charged_sale": devices.reduce(0) { $0 + $1.chargedCount },
            "full_batch_twice": devices.reduce(0) { $0 + $1.fullTwiceCount },
        ].filter { $0.value > 0 }
    }

    func open() throws {
        for device in devices { device.start() }
        try run.desk.wait("the registration") { devices.allSatisfy(\.isReady) }
    }

    func play() throws {
        guard let plan else {
            while !run.isLoadOver { try sell() }
            return
        }
        var random = run.chance(for: plan)
        for _ in 0..<plan.size * Self.salesPerSize {
            for device in devices {
                if random.chance(1, in: 6), !faults.contains(.devicesOffline) {
                    device.isOffline.toggle()
                }
                device.isTwice = random.chance(1, in: 2) || faults.contains(.devicesTwice)
            }
            try sell()
        }
    }

    /// The amounts differ, so that an adopted charge tells its sale.
    private func sell() throws {
        for device in devices {
            device.sell(Int64(20_000 + 4 * (soldCount % 2500) + (plan == nil ? 1 : 3)))
        }
        try run.world.run(for: .seconds(1))
    }

    func didRestore() {
        for device in devices { device.forget(where: run.operations.mayHaveLost(answeredAt:)) }
    }

    /// Sales that wait for an operator, or for a window of doubt, go on while the books close.
    func finish() throws {
        for device in devices { device.close() }
        try run.desk.wait("the uploads", why: { "\(waiting.prefix(3))" }) {
            devices.allSatisfy { $0.isDone || !$0.awaited.isEmpty }
        }
        if run.operations.restoreCount == 0 {
            try awaitSales(for: Self.sendingMax)
            try passLongPauses()
        }
        haveClocksJumped =
            run.calendar.lead > 0 || run.world.skippedTime > .zero || run.scenario.has(.clockJump)
    }

    /// The last attempts of a sale are hours apart.
    private func passLongPauses() throws {
        guard devices.flatMap(\.awaited).contains(where: { $0.reason != "needs_attention" }),
            let due = try GatewaySnapshot.read(run.gateway).payments
                .filter({ $0.merchant == merchant && $0.isDeferred && $0.unprovenAttempt == nil })
                .compactMap(\.deferredUntil).max(), due > run.calendar.now
        else { return }
        try run.calendar.pass(hours: (due.seconds - run.calendar.now.seconds) / 3600 + 1)
        try awaitSales(for: Self.sendingMax)
    }

    private func awaitSales(for time: Duration) throws {
        let end = run.world.elapsed + time
        while run.world.elapsed < end,
            devices.flatMap(\.awaited).contains(where: { $0.reason != "needs_attention" })
        {
            try run.world.run(for: .milliseconds(500))
        }
    }

    private var waiting: [String] { devices.flatMap(\.waiting) }

    func attend(_ books: Books) throws -> [String] {
        // A sale that the operator has just released would expire in the next jump of the clock.
        // So would one whose attempt is still being reversed. The bank's window keeps neither back.
        let isReversing = books.payments.contains { $0.isAtRisk && $0.nextEffect?.state == .open }
        let links = run.counterparts.links.map(\.name)
        if run.operations.restoreCount > 0, !waiting.isEmpty,
            try isReversing
                || !run.operations.doubts().contains(where: {
                    links.contains(BookSource($0)?.link ?? "")
                })
        {
            let end = run.world.elapsed + Self.releaseMax
            while run.world.elapsed < end, !waiting.isEmpty {
                try run.world.run(for: .milliseconds(500))
            }
        }
        let isSent = !books.payments.contains { $0.offline != nil && $0.statusName == .processing }
        if isSent { try run.desk.wait("the devices' audit") { devices.allSatisfy(\.isDone) } }
        return waiting
    }

    func violations(in books: Books) -> [String] {
        let charges = books.payments.filter {
            $0.merchant == merchant && $0.amountReceived > $0.amountRefunded
        }
        lateCount = charges.count {
            $0.offline != nil && $0.attempts.count(where: { $0.state != .notSent }) > 5
        }
        let adopted = Set(charges.filter(\.isAdopted).map(\.amountReceived))
        // A lost dispute gives a double back, as a refund does.
        let kept = charges.filter { one in
            !one.disputes.contains { $0.status == .lost && $0.amount == one.amountReceived }
        }
        let twins = Set(kept.filter(\.isAdopted).map(\.amountReceived))
        let doubles = kept.filter {
            $0.offline?.device != nil && !$0.isAdopted && twins.contains($0.amountReceived)
        }
        let lost = devices.flatMap(\.uncharged).filter {
            !adopted.contains($0.amount) && !isExcused($0, books)
        }
        return devices.flatMap(\.violations) + lost.map { "P1 not charged: \($0.text)" }
            + doubles.map { "P2 the sale of \($0.id) is also charged by an adopted payment" }
    }

    private func isExcused(_ sale: SimulatedDevice.Uncharged, _ books: Books) -> Bool {
        let ages = [SaleRefusal.clockWrong, .tooOld].map(\.rawValue) + ["offline_payment_expired"]
        if ages.contains(sale.reason) { return haveClocksJumped }
        let isAdopted = sale.reason == SaleRefusal.adopted.rawValue
        let own = books.compared.first {
            $0.payment.merchant == merchant && $0.payment.terms.amount.minorUnits == sale.amount
                && (isAdopted ? $0.payment.isAdopted : $0.payment.offline?.device != nil)
        }
        // On a hold's last day the copy's capture cannot wait, and is refused beside the lost one.
        // The processor's report brings that only after the device's audit.
        if run.operations.restoreCount > 0, let payment = own?.payment,
            payment.amountReceived == sale.amount,
            payment.attempts.last?.hold?.captures.first?.refusalCode != nil
        {
            return true
        }
        if let own, own.causes.contains(.failedCapture) {
            // A jump of days between the approval and the capture ends the hold.
            let hasLapsed = haveClocksJumped && own.theirs.last?.count(.expiry) ?? 0 > 0
            if hasLapsed || run.scenario.has(.acquirerRefusing) { return true }
        }
        // A processor's clock jumps first, so a hold may lapse before the cluster sees the age.
        if haveClocksJumped, let own, own.theirs.last?.count(.expiry) ?? 0 > 0,
            own.payment.attempts.last?.state == .declined(Decline(reason: .generic))
        {
            return true
        }
        // No issuer has judged the card, so the sale had to go on.
        if case .declined(let decline)? = own?.payment.attempts.last?.state, decline.isTransient {
            return false
        }
        let told = run.counterparts.processors.flatMap(\.told)
        return SaleRefusal(rawValue: sale.reason) == nil
            && (run.scenario.has(.acquirerDeclining) || told.contains { $0.hasPrefix("decline") })
    }

    // MARK: Steps

    func begin(_ fault: ChaosFault) -> FaultInjector.Probe {
        set(fault, isOn: true)
        return fault == .devicesOffline
            ? ChaosRun.probe("a sale was queued without a network") { self.soldCount }
            : ChaosRun.probe("sales were uploaded meanwhile") { self.soldCount - self.queuedCount }
    }

    func set(_ fault: ChaosFault, isOn: Bool) {
        if isOn { faults.insert(fault) } else { faults.remove(fault) }
        for device in devices {
            if fault == .devicesOffline { device.isOffline = isOn } else { device.isTwice = isOn }
        }
    }
}
