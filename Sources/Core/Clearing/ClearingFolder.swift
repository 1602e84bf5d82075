/// The folder that the gateway shares with one acquirer or bank.
///
///     in/00000001.csv   its files, numbered
///     out/              evidence and payout orders, which it removes
///     clock             the test clock's lead, in milliseconds
///     clock.next        the same, written before any shard moves
public struct ClearingFolder: Hashable, Sendable {
    public let path: String

    public init(_ path: String) {
        self.path = path
    }

    public var incoming: String { path + "/in" }
    public var outgoing: String { path + "/out" }
    public var clock: String { path + "/clock" }
    public var nextClock: String { path + "/clock.next" }

    public func file(_ number: Int) -> String {
        let digits = "\(number)"
        return "\(incoming)/\(String(repeating: "0", count: max(0, 8 - digits.count)))\(digits).csv"
    }

    /// The number in a file's name, whose ending may be in capitals; nil for other names.
    public static func number(ofFile name: String) -> Int? {
        name.utf8.count == 12 && name.lowercased().hasSuffix(".csv") ? Int(name.dropLast(4)) : nil
    }

    /// The largest lead of the test clock: each of its days has a file.
    public static let clockLeadMax: Int64 = 3660 * 86_400_000
}
