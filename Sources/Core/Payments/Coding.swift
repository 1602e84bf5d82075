public import Primitives

// Shared parts of this module's binary forms. Version 1: an enumeration is one byte and its
// payload, in the order of the source; the number of a part is a varint; a list is its count and
// its elements. Unknown tags are rejected, never skipped: an unknown event must not count as one
// without effect. Generic parts are inlinable, so that `Records` gets them specialized.

/// Stands before a form that never begins with this byte, and is followed by its regional part.
@inlinable var regionalTag: UInt8 { 100 }
/// The same for the parts that need the cluster's feature `shopParameters`.
@inlinable var shopTag: UInt8 { 78 }
/// The same for `billing`. It is no digit of an id, no small count and no set of a payment's flags.
@inlinable var billingTag: UInt8 { 37 }

extension ByteWriter {
    /// Writes nothing for nil, so that a card payment keeps its bytes.
    @inlinable
    package mutating func writeRegionalPrefix(_ value: (some BinaryField)?) {
        if let value { fields(regionalTag, value) }
    }

    @inlinable
    package mutating func writeShopPrefix(_ value: (some BinaryField)?) {
        if let value { fields(shopTag, value) }
    }

    @inlinable
    package mutating func writeBillingPrefix(_ value: (some BinaryField)?) {
        if let value { fields(billingTag, value) }
    }
}

extension ByteReader {
    @inlinable
    package mutating func readRegionalPrefix<Value: BinaryField>(_ type: Value.Type)
        throws(DecodingError)
        -> Value?
    {
        try readTag(regionalTag) ? try field(type) : nil
    }

    @inlinable
    package mutating func readShopPrefix<Value: BinaryField>(_ type: Value.Type)
        throws(DecodingError)
        -> Value?
    {
        try readTag(shopTag) ? try field(type) : nil
    }

    @inlinable
    package mutating func readBillingPrefix<Value: BinaryField>(_ type: Value.Type)
        throws(DecodingError) -> Value?
    {
        try readTag(billingTag) ? try field(type) : nil
    }

    /// One byte that is the raw value of an enumeration.
    @inlinable
    package mutating func readEnum<Value: RawRepresentable<UInt8>>(
        _ type: Value.Type = Value.self
    ) throws(DecodingError) -> Value {
        let start = offset
        guard let value = Value(rawValue: try readByte()) else {
            throw .invalid(what: "enumeration", offset: start)
        }
        return value
    }

    @inlinable
    package mutating func readOptionalEnum<Value: RawRepresentable<UInt8>>(
        _ type: Value.Type = Value.self
    ) throws(DecodingError) -> Value? {
        try field(Bool.self) ? try readEnum() : nil
    }

    /// Reads the number of a part: not negative, and within the longest list of a payment.
    package mutating func readIndex() throws(DecodingError) -> Int {
        let start = offset
        let value = try readInteger(Int.self)
        guard value < 65_536 else { throw .invalid(what: "number of a part", offset: start) }
        return value
    }

    /// Reads the minor units of one movement: not negative, and within the largest one, so that no
    /// sum of a payment's amounts overflows.
    package mutating func readAmount() throws(DecodingError) -> Int64 {
        let start = offset
        let amount: Int64 = try field()
        guard (0...Money.movementMaximum).contains(amount) else {
            throw .invalid(what: "amount", offset: start)
        }
        return amount
    }

    /// Reads metadata within the limits of decisions, which also bounds the size of answers.
    package mutating func readMetadata() throws(DecodingError) -> Metadata {
        let start = offset
        let metadata: Metadata = try field()
        guard metadata.isWithinLimits else { throw .invalid(what: "metadata", offset: start) }
        return metadata
    }

    /// Reads evidence within the limits of decisions.
    mutating func readEvidence() throws(DecodingError) -> Metadata {
        let start = offset
        let evidence: Metadata = try field()
        guard evidence.isWithinEvidenceLimits else {
            throw .invalid(what: "evidence", offset: start)
        }
        return evidence
    }
}
