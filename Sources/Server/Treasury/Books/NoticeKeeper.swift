import Clearing
import Cluster
import Connectors
import Gateway
import Links
import Payments
import Primitives

/// Takes the notices that may change an available balance, or become a break.
///
///     notice ─▶ the treasury's lane ─▶ the payment's lane ─▶ one entry: events, or a break
struct NoticeKeeper {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    /// True once the notice's consequence is committed.
    func take(_ notice: ProcessorNotice, at place: PaymentIndexEntry, isOwn: Bool) async -> Bool {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        // The payment may have been removed during the wait for the lane.
        guard await replica.payment(place.payment) != nil else { return false }
        guard case (let actor, var clearing)? = try? await treasury.hold(place.payment) else {
            return false
        }
        let payment = clearing.payment
        let id = isOwn ? notice.breakID(in: payment) : "\(payment.id):other-account"
        let known = await replica.clearingBreak(id)
        var isVoid = false
        if case .captured(let capture) = notice.fact {
            isVoid = await hasFailed(capture: capture.id, of: payment.id)
        }
        var (rows, isTaken, awaitsCapture) = ([MoneyRow](), true, false)
        do throws(LineFault) {
            guard isOwn else {
                throw .broken(
                    .otherAcquirer, "an account that it did not go through tells of money")
            }
            // An operator, or the break of its line, has dealt with this money.
            if !isVoid, known?.resolution == nil || !notice.mayAdopt(into: payment) {
                try clearing.take(notice, attempt: place.number)
            }
            if !isVoid, case .captured(let capture) = notice.fact,
                clearing.isUnadoptedFailure(capture, attempt: place.number)
            {
                rows = [.break(failure(of: capture, in: payment, attempt: place.number))]
            }
        } catch {
            // A refund that has come back must not be adopted from its earlier break.
            let isUndone = notice.isOfFailure && known?.resolution == nil && known?.money != nil
            if case .broken(let kind, let detail) = error, known == nil || isOwn && isUndone {
                let link = payment.attempts[place.number].trace.link
                let found = ClearingBreak(
                    id: id, kind: kind, source: link, subject: "\(payment.id)", detail: detail,
                    since: shard.clock.now(isLive: payment.isLive))
                let currencies = shard.routing.links?.options(of: link)?.currencies ?? .standard
                let money = notice.amount?.money(in: currencies).map(BreakMoney.noted)
                rows = [.break(found.with(money, in: shard.host.clusterVersion))]
            }
            // The records of a restore will bring the capture, and no line repeats an inquiry.
            awaitsCapture =
                error == .broken(.state, PaymentClearing.earlyDispute)
                && payment.attempts[place.number].isUnresolved
                && shard.window.mayLackAttempts(
                    of: MerchantMode(merchant: payment.merchant, isLive: payment.isLive))
            isTaken = error != .tooEarly
        }
        if clearing.returnsSettlement, var kept = await keptBreak(of: payment) {
            let undone = await BreakDesk(treasury: treasury).undoingCapture(
                of: clearing, besides: [])
            if !undone.isEmpty { kept.explain("no line had brought the money") }
            rows.append(.break(kept))
        }
        let facts =
            await Bookkeeper(treasury: treasury).facts(of: [(actor, clearing)])
            + (rows.isEmpty ? [] : [.stored(rows)])
        if !facts.isEmpty {
            isTaken = await shard.proposeCertainly(facts)
            await treasury.wake()
        }
        await actor.release()
        return isTaken && !awaitsCapture && !shard.hasEnded
    }

    /// Whether a line is of a capture that has failed before its payment adopted it.
    func hasFailed(_ line: BookLine, in clearing: PaymentClearing, attempt: Int) async -> Bool {
        guard clearing.mayBeOfUnadoptedFailure(line, attempt: attempt) else { return false }
        return await hasFailed(capture: line.id, of: clearing.payment.id)
    }

    func hasFailed(capture id: String, of payment: PaymentID) async -> Bool {
        await replica.clearingBreak(ClearingBreak.id(ofFailedCapture: id, in: payment)) != nil
    }

    /// The record of such a failure: a break that has ended, as no money is at stake.
    private func failure(of capture: ProcessorMovement, in payment: Payment, attempt: Int)
        -> ClearingBreak
    {
        var found = ClearingBreak(
            id: ClearingBreak.id(ofFailedCapture: capture.id, in: payment.id), kind: .state,
            source: payment.attempts[attempt].trace.link, subject: "\(payment.id)",
            detail: "a capture that we did not order has failed",
            since: shard.clock.now(isLive: payment.isLive))
        found.resolution = "it is not adopted"
        return found
    }

    /// The break of a settled capture's failure, until its line comes; nil if it has had one.
    private func keptBreak(of payment: Payment) async -> ClearingBreak? {
        let id = ClearingBreak.id(ofKept: "\(payment.id)")
        guard shard.host.clusterVersion.supports(.breakActions), let last = payment.attempts.last,
            await replica.clearingBreak(id) == nil
        else { return nil }
        let money = Money(minorUnits: last.captured, currency: payment.terms.amount.currency)
        return ClearingBreak(
            id: id, kind: .state, source: last.trace.link, subject: "\(payment.id)",
            detail: "its capture has failed, and no line takes the money back",
            since: shard.clock.now(isLive: payment.isLive)
        ).with(.moved(money, nil), in: shard.host.clusterVersion)
    }

    /// That break, ended by the line of the failure; nil unless it still waits for one.
    func endKept(of subject: String) async -> ClearingBreak? {
        var kept = await replica.clearingBreak(ClearingBreak.id(ofKept: subject))
        // A notice from before version 20 has left none. A line fails a capture as "returned".
        if kept == nil, let id = PaymentID(subject), let payment = await replica.payment(id),
            case .refused(let code, _)? = payment.captureEffect?.state, code != Capture.undoneCode
        {
            kept = await keptBreak(of: payment)
        }
        guard kept?.booking == nil, kept?.money?.difference != nil else { return nil }
        kept?.explain("its line has come")
        return kept
    }

    /// Tells a payment once more of a refund that it could not take. The break lacks its state, so
    /// it is pending until a further notice or its line comes.
    func repeatRefund(of found: ClearingBreak, to payment: Payment) async {
        let prefix = ClearingBreak.prefix(ofRefundsOf: payment.id)
        guard found.id.hasPrefix(prefix), found.kind == .state || found.kind == .amount,
            case .noted(let money)? = found.money, let attempt = payment.attempts.last,
            attempt.trace.link == found.source, payment.amountReceived > 0,
            let units = try? attempt.scale.units(of: -money.minorUnits),
            let refund = ProcessorMovement(
                id: String(found.id.dropFirst(prefix.count)),
                amount: BookAmount(units, money.currency.code), state: .pending),
            case let owner = payment.isPaidToMerchant ? payment.merchant : nil,
            let place = await treasury.attempt(
                attempt.trace.reference, at: BookSource(link: found.source, merchant: owner))
        else { return }
        let reference = ProcessorReference(attempt, of: payment)
        _ = await take(ProcessorNotice(reference, .refunded(refund)), at: place, isOwn: true)
    }

    /// Leaves a refund or capture to the break of its line. The break of its notice ends, or is
    /// stored as ended, so that no later notice books money that an operator has booked.
    func handOver(_ line: BookLine, to found: ClearingBreak) async -> [MoneyRow] {
        guard found.money?.difference != nil,
            let payment = PaymentID(found.subject), found.kind != .duplicate,
            line.kind == .capture || line.kind == .refund
        else { return [] }
        let id = ClearingBreak.id(ofRefund: line.kind == .refund ? line.id : nil, in: payment)
        let known = await replica.clearingBreak(id)
        let captured = await replica.payment(payment)?.amountCaptured
        // The notice of a failed capture is barred by its id, and that of another must not be.
        let isVoid = await hasFailed(capture: line.id, of: payment)
        let mayBeAdopted =
            line.kind == .refund || !isVoid && captured != found.difference?.minorUnits
        guard known?.resolution == nil, known != nil || mayBeAdopted else { return [] }
        var ended =
            known
            ?? ClearingBreak(
                id: id, kind: found.kind, source: found.source, subject: found.subject,
                detail: found.detail, since: found.since)
        ended.resolution = "its line has come: \(found.id)"
        return [.break(ended)]
    }
}

extension ClearingBreak {
    /// The id for the notice of a refund that we did not order; with nil, of such a capture.
    static func id(ofRefund id: String?, in payment: PaymentID) -> String {
        id.map { prefix(ofRefundsOf: payment) + part($0) } ?? "\(payment):captured"
    }

    fileprivate static func id(ofFailedCapture id: String, in payment: PaymentID) -> String {
        "\(payment):failed-capture-\(part(id))"
    }

    static func prefix(ofRefundsOf payment: PaymentID) -> String {
        "\(payment):refunded-"
    }

    /// A processor's id as a part of ours. One that cannot be shown becomes a text that is no id.
    fileprivate static func part(_ id: String) -> String {
        id.isToken && CardNumber.masked(in: id) == id
            ? id : "crc.\(CRC32C.checksum(Array(id.utf8), from: 0))"
    }
}

extension ProcessorNotice {
    fileprivate func breakID(in payment: Payment) -> String {
        switch fact {
        case .disputed(let dispute): "\(payment.id):dispute-\(dispute.id.isToken ? dispute.id : "")"
        case .captured: ClearingBreak.id(ofRefund: nil, in: payment.id)
        case .unknown(let type, _): "\(payment.id):event-\(ClearingBreak.part(id ?? type))"
        default:
            refundID.map { ClearingBreak.id(ofRefund: $0, in: payment.id) }
                ?? "\(payment.id):capture-0"
        }
    }

    private var refundID: String? {
        switch fact {
        case .refunded(let refund): refund.id
        case .done, .refused, .returned: id
        default: nil
        }
    }

    fileprivate func mayAdopt(into payment: Payment) -> Bool {
        if case .captured(let capture) = fact {
            return capture.state == .done || payment.amountReceived == 0
        }
        return refundID.map { payment.refund(withID: $0) == nil } ?? false
    }

    fileprivate var isOfFailure: Bool {
        if case .refunded(let refund) = fact { refund.state == .failed } else { false }
    }

    /// Positive where the account gains.
    fileprivate var amount: BookAmount? {
        switch fact {
        case .refunded where isOfFailure: nil
        case .captured(let capture): capture.amount
        case .refunded(let refund): BookAmount(-refund.amount.units, refund.amount.currency)
        case .disputed(let dispute): BookAmount(0 &- dispute.amount.units, dispute.amount.currency)
        case .unknown(_, let amount): amount
        default: nil
        }
    }
}
