public import Acquirer
public import Primitives
public import WebWire

/// A processor with an HTTP API, as a pure value. `ProcessorHost` serves it.
///
/// The host rebuilds it after a restart by replaying its inputs. So equal inputs have to give equal
/// outputs: nothing may depend on the order of a dictionary or a set.
public protocol SimulatedProcessor: Sendable {
    init()

    /// The group of faults that a call belongs to: `authorization` asks the issuer, `advice`
    /// captures or refunds, `reversal` cancels, and every other call is only in `all`.
    static func group(of request: WebRequest) -> MessageGroup

    /// Answers a call of the API, or a browser.
    mutating func onRequest(_ request: WebRequest, fault: CallFault?, _ turn: inout ProcessorTurn)
        -> WebResponse

    /// Does what is due: expires holds and keys, and closes each day before `turn.today`. It runs
    /// before every other input and ten times a second, so it has to be cheap. It may draw chance
    /// only when it journals, notifies or sets `hasChanged`, or on a new day.
    mutating func onTime(_ turn: inout ProcessorTurn)

    /// Returns the number of things that it has changed.
    mutating func onCommand(_ command: ProcessorCommand, _ turn: inout ProcessorTurn) -> Int

    /// Acts on its own on the payment with this `ProcessorLine.payment`, and journals and notifies
    /// as the real one would. False, without any change, if that is not possible; so by default.
    /// An act that `isOnCard` gets the id of one of `savedCards`.
    mutating func onAct(_ act: ProcessorAct, payment: String, _ turn: inout ProcessorTurn) -> Bool

    /// The cards of all accounts, with the removed ones; of each account the oldest first. By
    /// default none.
    var savedCards: [SimulatedSavedCard] { get }

    /// A webhook endpoint that a caller has made; nil while it is disabled, and by default.
    func endpoint(_ id: String) -> (url: String, secret: String)?

    /// The headers of one delivery of a notification, such as its type and a signature of the time.
    static func headers(of notification: [UInt8], for account: ProcessorAccount, at now: Timestamp)
        -> WebHeaders

    /// The path that it appends to an account's URL for notifications; by default none.
    static var noticePath: String { get }

    /// Whether no `GET` changes it, so that a replay needs none; by default false.
    static var hasPureReads: Bool { get }
}

extension SimulatedProcessor {
    public static var noticePath: String { "" }
    public static var hasPureReads: Bool { false }
    public var savedCards: [SimulatedSavedCard] { [] }
    public func endpoint(_ id: String) -> (url: String, secret: String)? { nil }

    public func onAct(_ act: ProcessorAct, payment: String, _ turn: inout ProcessorTurn) -> Bool {
        false
    }
}

/// The surroundings and the outputs of one input.
public struct ProcessorTurn: Sendable {
    /// The time of the machine: for timestamps and the lifetime of keys.
    public let now: Timestamp
    /// `now` with the lead of the test clock: for days, deadlines and the expiry of holds.
    public let clock: Timestamp
    /// The processor's address without a path, for the URLs of pages and reports.
    public let origin: String
    /// Keys and secrets may change between inputs; names stay.
    public let accounts: [ProcessorAccount]
    public var random: SeededRandom
    /// Whether answers, notifications and reports lack the members that the maker calls optional.
    public var omitsOptionalMembers = false
    public var lines: [ProcessorLine] = []
    /// Whether the time has changed something of which no line or notification may tell.
    public var hasChanged = false
    public private(set) var notifications: [(account: String, body: [UInt8], endpoint: String?)] =
        []

    public init(
        now: Timestamp, clock: Timestamp? = nil, origin: String, accounts: [ProcessorAccount],
        seed: UInt64
    ) {
        self.now = now
        self.clock = clock ?? now
        self.origin = origin
        self.accounts = accounts
        random = SeededRandom(seed: seed)
    }

    public var today: CivilDay { CivilDay(clock) }

    public func account(named name: String) -> ProcessorAccount? {
        accounts.first { $0.name == name }
    }

    /// The host delivers it after the answer, until it is acknowledged.
    ///
    /// - Parameter endpoint: nil for the account's own URLs.
    public mutating func notify(_ account: String, _ body: [UInt8], endpoint: String? = nil) {
        notifications.append((account, body, endpoint))
    }

    /// Random characters for an id.
    public mutating func token(_ count: Int, of alphabet: String = letters) -> String {
        let bytes = Array(alphabet.utf8)
        let drawn = (0..<count).map { _ in bytes[Int(random.next() % UInt64(bytes.count))] }
        return String(decoding: drawn, as: UTF8.self)
    }

    public static let letters = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
}

/// A fault of one call that only the processor can show. The host counts the calls.
public enum CallFault: Hashable, Sendable {
    /// The issuer declines with this code of ISO 8583.
    case decline(String)
    /// A capture, refund or cancel is refused, and changes nothing.
    case refuse
    /// The call acts, and is answered with 500. Its idempotency key replays that.
    case storedError
    /// The call acts. Its answer has a status that no specification lists.
    case unknownStatus
    /// The call acts. Its answer names one unit more.
    case otherAmount
    /// The call is refused with 429 before it acts.
    case rateLimited
    /// The call is refused like one with a wrong key.
    case keyRevoked
}

/// A command of the control port that only the processor can carry out.
public enum ProcessorCommand: Hashable, Sendable {
    /// Disputes the newest charges that it has not disputed yet.
    case dispute(count: Int)
    /// The newest refunds fail after they have succeeded.
    case returnRefunds(count: Int)
    /// The newest captures fail after they have succeeded, where the processor's can.
    case failCaptures(count: Int)
    /// Announces a report or payout once more. They are counted from 1.
    case resend(report: Int)
    /// Closes the open batch of each account now, and pays it out.
    case settle
    /// Forgets every idempotency key.
    case expireKeys
}
