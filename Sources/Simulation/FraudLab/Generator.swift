public import Primitives
import Risk

/// Makes payments with known fraud, day by day. The same seed gives the same payments.
///
/// Each cardholder has a usual amount, a pace, and sixty terminals nearby. Half of the payments are
/// online, from a household's device and address, a carrier's address, or a public computer. Good
/// payments have their oddities too: large amounts, new devices, new customers and declines.
public struct Generator: Sendable {
    /// A Monday.
    public static let start = Timestamp(milliseconds: 1_735_516_800_000)

    /// The kinds of fraud that begin from now on.
    public var scenarios = Set(Scenario.allCases)
    /// The accounts of the rings so far.
    public private(set) var ringAccounts: Set<UInt64> = []

    private struct Holder {
        let id: UInt64
        let usualAmount: Double
        /// Payments a day, at most 4.
        let pace: Double
        let home: Int
        var device: UInt64
        let address: UInt64
        var stolenUntil = 0
    }

    private struct Ring {
        let members: [Holder]
        let until: Int
    }

    private var chance: SeededRandom
    private var holders: [Holder] = []
    private var compromisedUntil: [Int]
    private var rings: [Ring] = []
    private var day = 0
    private var lastID: UInt64 = 1000
    private var made: [Transaction] = []

    /// The ids below these are those of hubs.
    private static let carrierCount: UInt64 = 20
    private static let publicDeviceCount: UInt64 = 5

    public init(seed: UInt64, cardCount: Int) {
        chance = SeededRandom(seed: seed)
        compromisedUntil = Array(repeating: 0, count: max(2 * cardCount, 1))
        while holders.count < max(cardCount, 1) {
            let (device, address) = (newID(), newID())
            // A household shares both.
            for _ in 0..<(happens(0.2) ? number(2...4) : 1) where holders.count < max(cardCount, 1)
            {
                holders.append(newHolder(device: device, address: address))
            }
        }
    }

    /// The payments of the next day, in the order of time.
    public mutating func nextDay() -> [Transaction] {
        beginFrauds()
        for place in holders.indices { payAsUsual(place) }
        for _ in 0..<events(perDay: 100) {
            pay(newHolder(device: newID(), address: newID()), nil)
        }
        for ring in rings where day < ring.until { pay(as: ring) }
        if scenarios.contains(.cardTesting) { for _ in 0..<events(perDay: 0.2) { testCards() } }
        if scenarios.contains(.robot) { for _ in 0..<events(perDay: 0.7) { buyAsRobot() } }
        day += 1
        defer { made = [] }
        return made.sorted { $0.at < $1.at }
    }

    // MARK: People

    private mutating func newHolder(device: UInt64, address: UInt64) -> Holder {
        Holder(
            id: newID(), usualAmount: 500 + 9500 * unit(), pace: 4 * unit(),
            home: number(0...compromisedUntil.count - 1), device: device, address: address)
    }

    private mutating func beginFrauds() {
        for _ in 0..<events(perDay: 3) where scenarios.contains(.stolenCard) {
            holders[number(0...holders.count - 1)].stolenUntil = day + 14
        }
        for _ in 0..<events(perDay: 2) where scenarios.contains(.terminal) {
            compromisedUntil[number(0...compromisedUntil.count - 1)] = day + 28
        }
        guard scenarios.contains(.ring), day % 14 == 3 else { return }
        let (devices, proxies) = ((0..<3).map { _ in newID() }, (0..<6).map { _ in newID() })
        let members = (0..<30).map { _ in
            newHolder(
                device: happens(0.4) ? devices[number(0...2)] : newID(),
                address: happens(0.5) ? proxies[number(0...5)] : carrier())
        }
        ringAccounts.formUnion(members.map { $0.id })
        rings = rings.filter { day < $0.until } + [Ring(members: members, until: day + 5)]
    }

    private mutating func payAsUsual(_ place: Int) {
        if happens(0.003) { holders[place].device = newID() }
        let holder = holders[place]
        for _ in 0..<8 where happens(holder.pace / 8) { pay(holder, nil) }
        guard day < holder.stolenUntil else { return }
        for _ in 0..<2 where happens(0.4) {
            pay(holder, .stolenCard)
            change { $0.observation.amount *= 5 }
        }
    }

    /// Adds a payment in the holder's manner.
    private mutating func pay(_ holder: Holder, _ scenario: Scenario?, isOnline: Bool = false) {
        let terminal = (holder.home + number(0...59)) % compromisedUntil.count
        let amount = holder.usualAmount * max(1 + bell() / 2, 0.1) * (happens(0.002) ? 3 : 1)
        var seen = Observation(amount: Int64(amount), card: holder.id, merchant: UInt64(terminal))
        if isOnline || happens(0.5) {
            seen.customer = holder.id
            seen.device =
                happens(0.005) ? chance.next() % Self.publicDeviceCount : holder.device
            seen.address = happens(0.3) ? carrier() : holder.address
            seen.rhythm = happens(0.3) ? typing(gap: 180, spread: 90) : nil
        }
        let scenario = scenario ?? (day < compromisedUntil[terminal] ? .terminal : nil)
        var payment = Transaction(
            at: time(Int(46_800 + 14_000 * bell())), observation: seen, isFraud: scenario != nil)
        payment.scenario = scenario
        payment.isDeclined = happens(0.03)
        made.append(payment)
    }

    // MARK: Rings and robots

    private mutating func pay(as ring: Ring) {
        for member in ring.members where happens(0.5) { pay(member, nil, isOnline: true) }
        for _ in 0..<3 {
            let (second, terminal) = (number(0...86_000), anyTerminal())
            for member in ring.members where happens(0.3) {
                pay(member, .ring, isOnline: true)
                let at = time(second + number(0...90))
                change { ($0.at, $0.observation.merchant) = (at, terminal) }
            }
        }
    }

    private mutating func testCards() {
        let (address, terminal) = (newID(), anyTerminal())
        var second = number(0...80_000)
        for _ in 0..<number(25...60) {
            second += number(2...40)
            let seen = Observation(
                amount: 100, card: newID(), address: address, device: newID(), merchant: terminal,
                rhythm: typing(gap: 10, spread: 2))
            add(seen, .cardTesting, at: second, isDeclined: happens(0.7))
        }
    }

    private mutating func buyAsRobot() {
        let (device, terminal) = (newID(), anyTerminal())
        // Some scripts imitate a hand.
        let spread: Double = happens(0.3) ? 60 : 5
        var second = number(0...80_000)
        for _ in 0..<number(4...12) {
            second += number(30...400)
            let seen = Observation(
                amount: Int64(number(4000...15_000)), card: newID(), customer: newID(),
                address: carrier(), device: happens(0.5) ? device : newID(), merchant: terminal,
                rhythm: typing(gap: 120, spread: spread))
            add(seen, .robot, at: second, isDeclined: happens(0.2))
        }
    }

    private mutating func add(_ seen: Observation, _ kind: Scenario, at: Int, isDeclined: Bool) {
        made.append(Transaction(at: time(at), observation: seen, isFraud: true))
        change { ($0.scenario, $0.isDeclined) = (kind, isDeclined) }
    }

    private mutating func typing(gap: Double, spread: Double) -> Int? {
        Rhythm(gaps: (0..<15).map { _ in Int(gap + spread * bell()) }, steps: []).robotLikeness
    }

    // MARK: Chance

    private mutating func change(_ body: (inout Transaction) -> Void) {
        body(&made[made.count - 1])
    }

    private func time(_ second: Int) -> Timestamp {
        Self.start.advanced(byMilliseconds: Int64(day * 86_400 + (second + 86_400) % 86_400) * 1000)
    }

    private mutating func newID() -> UInt64 {
        lastID += 1
        return lastID
    }

    private mutating func carrier() -> UInt64 { chance.next() % Self.carrierCount }
    private mutating func anyTerminal() -> UInt64 { UInt64(number(0...compromisedUntil.count - 1)) }
    private mutating func unit() -> Double { Double(chance.next() >> 11) / Double(1 << 53) }
    private mutating func happens(_ probability: Double) -> Bool { unit() < probability }

    private mutating func number(_ range: ClosedRange<Int>) -> Int {
        range.lowerBound + Int(chance.next() % UInt64(range.count))
    }

    /// About normal, with the mean 0 and the deviation 1.
    private mutating func bell() -> Double { 2 * (unit() + unit() + unit()) - 3 }

    /// - Parameter rate: for 5,000 cards.
    private mutating func events(perDay rate: Double) -> Int {
        Int(rate * Double(holders.count) / 5000 + unit())
    }
}
