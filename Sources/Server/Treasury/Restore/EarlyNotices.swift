import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import WebWire

/// Applies a host's disputes, fraud warnings and returned refunds that a restored shard has read
/// before their lost payments were adopted. A merchant who never sees a dispute loses it.
///
///     the line ─▶ a break, and a row with the line ─▶ the adoption, in any shard ─▶ a trial there
///        ├─ a notice ─▶ that shard's entry ─▶ the break ends
///        └─ money ────▶ a booking, as an operator's (`BreakDesk`)
///
/// A notice may be repeated. A booking is entered once, and excludes any other decision.
struct EarlyNotices {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    private static let list = "/early"
    static let taken = "its payment has taken it"
    private static let unknownPayment = BreakAnswer.refused("its payment is unknown")

    // MARK: In the break's shard

    /// The fact that keeps such a line beside its break.
    func keeping(_ line: @autoclosure () -> EarlyLine?, of found: ClearingBreak) -> [ShardEvent] {
        guard shard.window[found.source] != nil, shard.host.clusterVersion.supports(.adoptionFacts),
            found.kind == .missingWithUs || found.kind == .state, let line = line()
        else { return [] }
        let label = Base64.encoded(line.encoded)
        return [.stored([.inbox(.mark(source: Self.list, key: found.id, label: label))])]
    }

    func line(of found: ClearingBreak) async -> EarlyLine? {
        guard shard.window[found.source] != nil, found.isOfLine, found.line == nil,
            case .mark(_, _, let text)? = await replica.inboxRow(
                InboxRow.id(found.id, of: Self.list))
        else { return nil }
        return Base64.decoded(Array(text.utf8)).flatMap { try? EarlyLine(encoded: $0) }
    }

    /// In the order of the files, so that a case opens before it closes.
    func waiting() async -> [(found: ClearingBreak, line: EarlyLine)] {
        guard !shard.window.all.isEmpty else { return [] }
        var all: [(found: ClearingBreak, line: EarlyLine, turn: [Int64])] = []
        for found in await shard.openBreaks() {
            guard let line = await line(of: found) else { continue }
            var turn = found.id.split(separator: ":").compactMap { Int64($0) }
            // Mapped files have no numbers.
            if case .mapped(let row) = line {
                turn = [row.day?.number ?? 0, found.since.milliseconds] + turn.suffix(1)
            }
            all.append((found, line, turn))
        }
        return all.sorted { $0.turn.lexicographicallyPrecedes($1.turn) }.map { ($0.found, $0.line) }
    }

    func apply() async {
        guard !shard.window.all.isEmpty else { return }
        let (all, open) = await (waiting(), shard.openBreaks())
        for source in treasury.sources {
            await EarlyRefunds(treasury: treasury, source: source.name).adopt(among: open)
            let own = all.filter { $0.found.source == source.name }
            guard !own.isEmpty else { continue }
            let locator = LineLocator(
                source: source.name, isBank: false, view: shard.place.directory.view)
            // A payment may be adopted amid its lines, and the end of a case must not come first.
            var unknown: Set<ClearingLine> = []
            for (one, place) in zip(own, await locator.places(of: own.map(\.line.lookup)) ?? [])
            where !unknown.contains(one.line.lookup) {
                guard !shard.hasEnded,
                    let trial = await ask(
                        .offer(one.line, isTrial: true), of: place, about: source.name)
                else { break }
                if trial == Self.unknownPayment { unknown.insert(one.line.lookup) }
                guard case .done(let text) = trial, let payment = PaymentID(text) else { continue }
                guard await apply(one.line, of: one.found, to: payment, at: place, open) else {
                    break
                }
            }
        }
    }

    /// False without an answer: later lines must not overtake this one.
    private func apply(
        _ line: EarlyLine, of given: ClearingBreak, to payment: PaymentID, at place: Int,
        _ open: [ClearingBreak]
    ) async -> Bool {
        guard await !isDecided(line, of: payment, at: given.source),
            await replica.clearingBreak(given.id) == given
        else { return true }
        // The payment may have come just now, and its refunds precede a dispute or their return.
        let refunds = EarlyRefunds(treasury: treasury, source: given.source)
        guard await refunds.adopt(among: open, of: line.lookup.reference) else { return false }
        guard given.difference == nil else {
            let booking = BreakAsk.end(
                id: given.id, .book(payment), amount: nil, note: Self.taken, isTrial: false)
            return await BreakDesk(treasury: treasury).answer(booking) != nil
        }
        let answer = await ask(.offer(line, isTrial: false), of: place, about: given.source)
        guard case .done? = answer else { return answer != nil }
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        guard var found = await replica.clearingBreak(given.id), found == given else { return true }
        found.explain(Self.taken)
        return await treasury.store([.break(found)])
    }

    /// Whether an operator has put the case's money elsewhere. This line would move it again.
    private func isDecided(_ own: EarlyLine, of payment: PaymentID, at source: String) async -> Bool
    {
        let opening = shard.window[source]?.oldestEnd
        let since = opening?.advanced(byMilliseconds: -Doubt.marginMilliseconds)
        for ended in await replica.allBreaks(areOpen: false, since: since)
        where ended.booking.map({ $0.action != .book(payment) }) == true {
            if await line(of: ended)?.mayShareCase(with: own) == true { return true }
        }
        return false
    }

    /// Asks a shard, which may be this one.
    func ask(_ ask: EarlyAsk, of place: Int, about source: String) async -> BreakAnswer? {
        if place == Int(shard.group.rawValue) { return await answer(ask, about: source) }
        return await shard.place.directory.view.ask(ask, about: source, of: place)
    }

    // MARK: In the payment's shard

    /// Nil when it has to be sent again.
    func answer(_ ask: EarlyAsk, about source: String) async -> BreakAnswer? {
        guard await !shard.isClosed else { return nil }
        switch ask {
        case .disown(let lines):
            let isDone = await LineClaims(treasury: treasury, source: source).disown(lines)
            return isDone ? .done("") : .refused("the lines have to be located again")
        case .offer(let line, let isTrial): return await take(line, at: source, isTrial: isTrial)
        case .merchant(let line, let hadNoRoom):
            return await EarlyRefunds(treasury: treasury, source: source).merchant(
                of: line, hadNoRoom: hadNoRoom)
        case .enter(let booking, let line, let isTrial):
            return await Adjuster(treasury: treasury).enter(booking, line, isTrial: isTrial)
        }
    }

    private func take(_ line: EarlyLine, at source: String, isTrial: Bool) async -> BreakAnswer? {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        guard let place = await treasury.attempt(of: line.lookup, at: source),
            case (let actor, var clearing)? = try? await treasury.hold(place.payment)
        else { return Self.unknownPayment }
        var answer: BreakAnswer? = .done("\(place.payment)")
        do {
            _ = try line.apply(to: &clearing, attempt: place.number)
            if !isTrial, !clearing.events.isEmpty {
                let facts = await Bookkeeper(treasury: treasury).facts(of: [(actor, clearing)])
                if await !shard.proposeCertainly(facts) { answer = nil }
                // The end of its case may wait in this shard.
                await treasury.wake()
            }
        } catch { answer = BreakAnswer(error) }
        await actor.release()
        return answer
    }
}
