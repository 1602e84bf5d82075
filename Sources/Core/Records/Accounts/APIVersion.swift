public import Payments

/// The version of the public API that a request or a webhook endpoint names.
public struct APIVersion: Hashable, Sendable {
    /// As events have it: without the beta features behind a semicolon.
    public let name: String
    /// `YYYYMMDD`.
    private var date: Int
    /// For answers that were stored before request ids had a mark.
    private var differsOnlyInHolds = false

    public static let newest = APIVersion(name: "2026-10-28.endive", date: 2026_10_28)

    private init(name: String, date: Int) {
        self.name = name
        self.date = date
    }

    /// Nil for a text that does not begin with a date.
    public init?(named text: String?) {
        guard let text, text.utf8.count >= 10 else { return nil }
        var date = 0
        for (byte, shape) in zip(text.utf8, "0000-00-00".utf8) {
            let isDigit = (0x30...0x39).contains(byte)
            guard shape == (isDigit ? UInt8(ascii: "0") : byte) else { return nil }
            if isDigit { date = date * 10 + Int(byte - 0x30) }
        }
        let name = text.utf8.prefix { $0 != UInt8(ascii: ";") && $0 != UInt8(ascii: " ") }
        self.init(
            name: name.count == text.utf8.count ? text : String(decoding: name, as: UTF8.self),
            date: date)
    }

    /// Any text that does not begin with a date stands for the newest version.
    public init(_ text: String?) {
        self = APIVersion(named: text) ?? .newest
    }

    public func precedes(_ change: APIChange) -> Bool {
        date < change.date && (!differsOnlyInHolds || change == .releasedHolds)
    }

    /// Whether callers of this version are told of an event about the payment, in any later state.
    public func tells(_ type: EventType, of payment: Payment) -> Bool {
        type != .chargeRefunded || precedes(.releasedHolds) || !payment.refunds.isEmpty
    }

    // MARK: Replays
    //
    // An idempotency key keeps the outcome and the id of its first request, and a replay is
    // rendered from them anew. So that it has the first answer's shape, the id of a request in an
    // older version ends in that version's date.

    /// `req_` and fourteen characters.
    private static let unmarkedIDLength = 18

    /// The end of a request's id; empty where the version has all changes.
    public var requestMark: String {
        APIChange.allCases.contains { precedes($0) } ? "\(date)" : ""
    }

    /// The version in which a request of this version gets the answer to the request `id` again.
    public func replaying(_ id: String) -> APIVersion {
        var first = self
        let mark = String(decoding: id.utf8.dropFirst(Self.unmarkedIDLength), as: UTF8.self)
        if let date = Int(mark) { first.date = date } else { first.differsOnlyInHolds = true }
        return first
    }
}
