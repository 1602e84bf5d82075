import Cluster
package import Environment
package import Gateway
package import Payments
import Primitives
package import Records
import StateStore

// Works on a shard's open redaction jobs and exports, one at a time, for one term.
//
// Only a job's states are stored. A new leader begins the step again: erased rows keep their ids
// and their customer, so its search reaches the rest.
package actor PrivacyService: ShardService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }
    private let eraser: ErasureService
    /// The first is being worked on.
    private var queue: [(stem: IdentifierStem, owner: MerchantMode)] = []
    private var hasResumed = false

    /// The time for acquirers to confirm a job's cancellations, during which other jobs wait.
    private static let cancelPatience = Duration.seconds(30)

    package init(_ shard: ShardGateway) {
        (self.shard, loop, eraser) = (shard, shard.loop, ErasureService(shard))
    }

    package func refusal(of record: MerchantRecord) async -> Refusal? {
        guard case .privacy(let job) = record else { return nil }
        return await refusal(of: job).map { .object(.privacy($0)) }
    }

    private func refusal(of job: PrivacyJob) async -> PrivacyRefusal? {
        guard job.isOpen else { return nil }
        guard queue.count(where: { $0.owner == job.owner }) < PrivacyJob.openCountMax else {
            return .jobsExhausted
        }
        guard job.version == 1 else { return nil }
        for object in job.objects where await person(of: object, job.owner) == nil {
            return .noSuchObject(id: object.description)
        }
        let (owner, since) = (job.owner, job.created.milliseconds - CivilDay.milliseconds)
        let recent = AggregateQuery(
            group: replica.group, kind: AggregateKind(PrivacyJob.kind), owner: owner.listText,
            createdFrom: since, limit: PrivacyJob.dailyCountMax)
        let count = await replica.list(recent, unwritten: { $0.record?.owner == owner }) {
            $0.count
        }
        return count ?? 0 < recent.limit ? nil : .jobsExhausted
    }

    /// Resumes the jobs that earlier leaders have left open.
    package func doChores() async {
        guard !hasResumed, shard.host.clusterVersion.supports(.privacy) else { return }
        hasResumed = true
        let open = await replica.openAggregates(AggregateKind(PrivacyJob.kind))
        for case .record(.privacy(let job)) in open
        where !queue.contains(where: { $0.stem == job.stem }) { take(job) }
    }

    package nonisolated func committed(_ events: [ShardEvent]) {
        for case .recordChanged(.privacy(let job), _) in events { onLoop { $0.take(job) } }
    }

    private func take(_ job: PrivacyJob) {
        guard job.isOpen else { return }
        queue.append((job.stem, job.owner))
        if queue.count == 1 {
            loop.spawn { await shard.run(job: "redaction") { await self.work() } }
        }
    }

    private func work() async {
        while let first = queue.first, !shard.hasEnded {
            if let job: PrivacyJob = await replica.stored(first.stem), job.isOpen,
                await !advance(job)
            {
                queue.append(first)
                await loop.sleep(for: .milliseconds(100))
            }
            queue.removeFirst()
        }
    }

    /// False when the job is still open.
    private func advance(_ job: PrivacyJob) async -> Bool {
        guard var state = await nextState(of: job) else { return false }
        if case .failed(let all) = state {
            state = .failed(Array(all.prefix(PrivacyJob.obstacleCountMax)))
        }
        let next = job.with(state)
        let fact = ShardEvent.recordChanged(.privacy(next), told: next.announcement)
        guard await shard.proposeCertainly([fact]) else { return false }
        if state != .ready { shard.metrics.privacyJobEnded(next) }
        return true
    }

    /// Nil when the step has to be repeated.
    private func nextState(of job: PrivacyJob) async -> PrivacyJob.State? {
        var (scope, unnamed) = await scope(of: job)
        guard unnamed.isEmpty else { return .failed(unnamed) }
        if job.purpose == .export {
            return await eraser.survey(&scope, of: job.owner).map { Self.export($0, of: job.owner) }
        }
        guard let found = await obstacles(in: &scope, of: job.owner) else { return nil }
        // A run waits for messages in flight: an earlier leader may have canceled these payments.
        let lasting = found.filter {
            !($0.reason == .uncaptured && job.fixes
                || $0.reason == .unfinished && job.state == .redacting)
        }
        guard lasting.isEmpty else { return .failed(lasting) }
        guard job.state == .redacting else { return .ready }
        await resolve(found, of: job.owner)
        if case .erased(_, _, _, _, let kept)? = await eraser.erase(scope, of: job.owner) {
            return kept.map { .redactedExcept($0) } ?? .redacted
        }
        return await obstacles(in: &scope, of: job.owner).flatMap { $0.isEmpty ? nil : .failed($0) }
    }

    private func obstacles(
        in scope: inout ErasureScope, of owner: MerchantMode
    ) async -> [PrivacyObstacle]? {
        guard let findings = await eraser.survey(&scope, of: owner) else { return nil }
        let isHeld = await replica.isHeld(findings.stems, of: owner.merchant)
        return (isHeld ? [PrivacyObstacle(.legalHold)] : []) + findings.open
    }

    /// A customer's objects and cards go only with that customer.
    private func scope(of job: PrivacyJob) async -> (ErasureScope, unnamed: [PrivacyObstacle]) {
        let named = job.objects.filter { $0.kind == .record(.customer) }.map {
            CustomerID(stem: $0.stem)
        }
        var scope = ErasureScope(customers: Set(named), objects: [])
        var owners: [CustomerID?] = []
        for object in job.objects {
            // Retention may have removed it since.
            guard let person = await person(of: object, job.owner) else { continue }
            scope.objects.formUnion(person.objects)
            owners.append(person.customer)
            for stem in person.objects {
                owners.append(await replica.method(PaymentMethodID(stem: stem))?.customer)
            }
        }
        let unnamed = Set(owners.compactMap { $0 }).subtracting(named).sorted().map {
            PersonalObject(.record(.customer), $0.stem, isLive: job.owner.isLive)
        }
        return (scope, unnamed.map { PrivacyObstacle(.unnamedCustomer, $0) })
    }

    /// Nil unless the owner has the object.
    private func person(of object: PersonalObject, _ owner: MerchantMode) async -> DataSubject? {
        if case .record(let kind) = object.kind {
            guard object == PersonalObject(object.kind, object.stem, isLive: owner.isLive),
                let record = await replica.record(RecordID(kind, object.stem)),
                record.owner == owner
            else { return nil }
            return record.header.person
        }
        guard let payment = await replica.payment(PaymentID(stem: object.stem)),
            payment.merchant == owner.merchant, payment.isLive == owner.isLive,
            PartID(prefix: "ch_", object.description)?.number ?? -1 < payment.attempts.count
        else { return nil }
        return payment.person
    }

    /// Cancels uncaptured payments as their merchant would, and waits for open messages.
    private func resolve(_ obstacles: [PrivacyObstacle], of owner: MerchantMode) async {
        func payments(_ obstacles: [PrivacyObstacle]) -> [PaymentID] {
            obstacles.compactMap(\.object).map { PaymentID(stem: $0.stem) }
        }
        let end = loop.now + Self.cancelPatience
        for id in payments(obstacles.filter { $0.reason == .uncaptured }) {
            _ = await shard.passToMerchant(
                MerchantRequest(
                    merchant: owner.merchant, isLive: owner.isLive,
                    requestID: "op_" + Base62.random(14, from: shard.random),
                    claim: .minted(from: shard.random),
                    command: .cancelPayment(id, reason: .requestedByCustomer), deadline: end))
        }
        for id in payments(obstacles) {
            while !shard.hasEnded, loop.now < end,
                await replica.payment(id)?.hasUnfinishedWork == true
            { await loop.sleep(for: .milliseconds(50)) }
        }
    }

    private static func export(
        _ findings: ErasureScope.Findings, of owner: MerchantMode
    ) -> PrivacyJob.State {
        let files = findings.files.sorted().map {
            PersonalObject(.record(.file), $0.stem, isLive: owner.isLive)
        }
        let (objects, events) = (findings.members + files, findings.events.sorted())
        guard objects.count + events.count <= PrivacyJob.exportedCountMax else {
            return .failed([PrivacyObstacle(.tooManyObjects)])
        }
        return .exported(objects, events: events)
    }
}
