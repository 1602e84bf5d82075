public import Primitives

/// Something that counts against an address. The order of the cases is sent between nodes.
public enum Offence: String, CaseIterable, Sendable {
    case unknownKey = "unknown_key"
    case failedSignIn = "failed_sign_in"
    case cardTesting = "card_testing"
    case attack
    case decoy

    /// The less likely it is an honest mistake, the more.
    public var points: Int64 {
        switch self {
        case .unknownKey: 2
        case .failedSignIn: 20
        case .cardTesting: 25
        case .attack: 220
        case .decoy: AddressScore.banPoints
        }
    }

    fileprivate var bit: UInt8 { 1 << (Self.allCases.firstIndex(of: self) ?? 0) }
}

/// The reputation of one address.
///
/// A score loses a point a second, and is kept as the time at which it reaches zero. So decay needs
/// no work, and two copies merge by their maximum, in any order and any number of times.
public struct AddressScore: Hashable, Sendable {
    public let subscriber: Subscriber
    // Milliseconds of civil time; 0 for never.
    private var clearAt: Int64 = 0
    private var bannedUntil: Int64 = 0
    /// A copy that has missed a lift loses against one that has it.
    private(set) var liftedAt: Int64 = 0
    private var causeBits: UInt8 = 0

    public static let banPoints: Int64 = 1000
    /// Addresses change hands, and an attack that goes on renews its ban.
    private static let banTime: Int64 = 3_600_000
    /// Longer than any ban that it has ended, and than CrowdSec's usual four hours.
    private static let liftTime = CivilDay.milliseconds
    /// Lower scores stay on their node: a million addresses with a wrong key each cause no gossip.
    private static let sharedPoints: Int64 = 10
    /// The lead of a peer's clock that is tolerated.
    private static let skewMax: Int64 = 60_000

    init(_ subscriber: Subscriber) { self.subscriber = subscriber }

    public func points(at now: Timestamp) -> Int64 {
        max(0, clearAt - now.milliseconds + 999) / 1000
    }

    public func banEnd(at now: Timestamp) -> Timestamp? {
        bannedUntil > now.milliseconds ? Timestamp(milliseconds: bannedUntil) : nil
    }

    public func isLifted(at now: Timestamp) -> Bool { liftEnd > now.milliseconds }

    public var causes: [Offence] { Offence.allCases.filter { causeBits & $0.bit != 0 } }

    private var liftEnd: Int64 { liftedAt == 0 ? 0 : liftedAt + Self.liftTime }

    /// From then on it says nothing.
    var expiry: Int64 { max(clearAt, bannedUntil, liftEnd) }

    func isShared(at now: Timestamp) -> Bool {
        max(clearAt - 1000 * Self.sharedPoints, bannedUntil, liftEnd) > now.milliseconds
    }

    /// False for a copy from a clock that is far ahead, whose ban would last too long.
    func isPlausible(at now: Timestamp) -> Bool {
        let latest = now.milliseconds + Self.skewMax
        return clearAt <= latest + 1000 * Self.banPoints && bannedUntil <= latest + Self.banTime
            && liftedAt <= latest
    }

    /// Without the parts that have ended.
    func aged(to now: Timestamp) -> AddressScore {
        var aged = max(clearAt, bannedUntil) > now.milliseconds ? self : AddressScore(subscriber)
        aged.liftedAt = isLifted(at: now) ? liftedAt : 0
        return aged
    }

    mutating func add(_ offence: Offence, at now: Timestamp) {
        let full = now.milliseconds + 1000 * Self.banPoints
        let raised = max(clearAt, now.milliseconds) + 1000 * offence.points
        clearAt = max(clearAt, min(full, raised))
        causeBits |= offence.bit
        if raised >= full { bannedUntil = max(bannedUntil, now.milliseconds + Self.banTime) }
    }

    mutating func lift(at now: Timestamp) {
        (clearAt, bannedUntil, causeBits) = (0, 0, 0)
        liftedAt = max(liftedAt + 1, now.milliseconds)
    }

    func merged(with other: AddressScore) -> AddressScore {
        guard liftedAt == other.liftedAt else { return liftedAt > other.liftedAt ? self : other }
        var merged = self
        merged.clearAt = max(clearAt, other.clearAt)
        merged.bannedUntil = max(bannedUntil, other.bannedUntil)
        merged.causeBits |= other.causeBits
        return merged
    }
}

extension AddressScore: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(subscriber, causeBits)
        writer.fields(clearAt, bannedUntil, liftedAt)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        subscriber = try reader.field()
        causeBits = try reader.field()
        clearAt = try reader.field()
        bannedUntil = try reader.field()
        liftedAt = try reader.field()
        guard [clearAt, bannedUntil, liftedAt].allSatisfy({ $0 >= 0 && $0 < 1 << 60 }) else {
            throw .invalid(what: "time of a score", offset: reader.offset)
        }
    }
}
