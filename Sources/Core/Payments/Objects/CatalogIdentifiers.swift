public import Primitives

/// The id of a product. A merchant may choose it, so it is unique only within its owner.
public struct ProductID: Hashable, Sendable, CustomStringConvertible {
    public let description: String

    /// With its route, it fits the path of a request.
    public static let characterCountMax = 255

    /// Nil unless the text has only letters, digits, `_` and `-`.
    public init?(_ text: String) {
        guard (1...Self.characterCountMax).contains(text.utf8.count),
            text.utf8.allSatisfy({ Base62.value(of: $0) != nil || "_-".utf8.contains($0) })
        else { return nil }
        description = text
    }

    /// For a merchant who chooses none.
    public init(stem: IdentifierStem) { description = stem.text(prefix: "prod_") }
}

extension ProductID: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(description) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let id = ProductID(try reader.field(String.self)) else {
            throw .invalid(what: "id of a product", offset: start)
        }
        self = id
    }
}

public enum PriceKind: ObjectKind {
    public static var prefix: String { "price_" }
}

public typealias PriceID = ObjectID<PriceKind>
