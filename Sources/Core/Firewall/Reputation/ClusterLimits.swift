public import Primitives

/// The operators' limits for the whole cluster. None is set by default.
///
///     merchant   requests a second with the secret keys and tokens of each merchant and mode
///     acct_…     the same for one merchant
///     address    other requests a second from each public address
///     surge      the multiple of its baseline to which reported traffic is held
public struct ClusterLimits: Hashable, Sendable {
    private var values: [String: Int] = [:]

    /// They are part of one entry of the log.
    private static let countMax = 1000
    /// Beyond any cluster.
    private static let valueMax = 10_000_000

    public init() {}

    public var isEmpty: Bool { values.isEmpty }
    public var address: Int? { values["address"] }
    public var surge: Int? { values["surge"] }
    public func of(merchant: String) -> Int? { values[merchant] ?? values["merchant"] }

    /// Sorted by name.
    public var all: [(name: String, value: Int)] {
        values.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// Sets or removes a limit. Returns the mistake, if there is one, and changes nothing then.
    public mutating func set(_ name: String, to value: Int?) -> String? {
        let isAccount = name.hasPrefix("acct_") && IdentifierStem(name.dropFirst(5)) != nil
        guard isAccount || ["merchant", "address", "surge"].contains(name) else {
            return "a limit is named merchant, address, surge, or by a merchant's id"
        }
        if let value {
            let least = name == "surge" ? Baselines.unusualMultiple : 1
            guard (least...Self.valueMax).contains(value) else {
                return "the limit \(name) has to be from \(least) to \(Self.valueMax)"
            }
            guard values[name] != nil || values.count < Self.countMax else {
                return "there are \(Self.countMax) limits already; remove one first"
            }
        }
        values[name] = value
        return nil
    }
}

extension ClusterLimits: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(values.count)
        for (name, value) in all { writer.fields(name, value) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        for _ in 0..<(try reader.field(Int.self)) {
            let (name, value) = (try reader.field(String.self), try reader.field(Int.self))
            guard set(name, to: value) == nil else {
                throw .invalid(what: "limit", offset: reader.offset)
            }
        }
    }
}
