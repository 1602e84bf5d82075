public import Payments
public import Primitives

/// The facts of a customer that are only stored and shown. From version 18 of the cluster on.
public struct CustomerProfile: Hashable, Sendable {
    /// Language tags, the most preferred first.
    public var locales: [String] = []
    public var businessName: String?
    public var individualName: String?

    public init() {}

    public struct Update: Hashable, Sendable {
        /// Nil keeps them.
        public var locales: [String]?
        public var businessName = FieldUpdate<String>.keep
        public var individualName = FieldUpdate<String>.keep

        public init() {}

        public func applied(to old: CustomerProfile) -> CustomerProfile {
            var profile = old
            profile.locales = locales ?? old.locales
            profile.businessName = businessName.applied(to: old.businessName)
            profile.individualName = individualName.applied(to: old.individualName)
            return profile
        }
    }
}

extension CustomerProfile: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(locales, businessName, individualName)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        locales = try reader.field()
        businessName = try reader.field()
        individualName = try reader.field()
    }
}

extension CustomerProfile.Update: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(locales, businessName, individualName)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        locales = try reader.field()
        businessName = try reader.field()
        individualName = try reader.field()
    }
}
