public import Primitives

public enum RuleKind: ObjectKind {
    public static var prefix: String { "rule_" }
}

public typealias RuleID = ObjectID<RuleKind>

/// A merchant's rule as it is stored: `Rules` reads its predicate.
public struct StoredRule: Hashable, Sendable {
    public enum Action: UInt8, Sendable, CaseIterable {
        case allow = 0
        case review, block, challenge

        /// The word of the public API.
        public var name: String {
            switch self {
            case .allow: "allow"
            case .review: "review"
            case .block: "block"
            case .challenge: "request_3ds"
            }
        }
    }

    public let id: RuleID
    public let action: Action
    public var predicate: String

    public init(id: RuleID, action: Action, predicate: String) {
        self.id = id
        self.action = action
        self.predicate = predicate
    }
}

extension StoredRule: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, action.rawValue, predicate)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        action = try reader.readEnum()
        predicate = try reader.field()
    }
}
