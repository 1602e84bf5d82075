package import Primitives

// Shared parts of this module's binary forms. Version 1: an enumeration is one byte and its
// payload, in the order of the source; the number of a part is a varint; a list is its count and
// its elements. Unknown tags are rejected, never skipped: an unknown event must not count as one
// without effect.

extension ByteWriter {
    mutating func write(_ tag: UInt8, _ number: Int) {
        write(tag)
        writeVarint(UInt64(number))
    }

    mutating func writeIndex(_ number: Int) {
        writeVarint(UInt64(number))
    }

    package mutating func writeOptionalSigned(_ value: Int64?) {
        write(value != nil)
        if let value { writeSigned(value) }
    }

    package mutating func writeOptionalEnum(_ value: (some RawRepresentable<UInt8>)?) {
        write(value != nil)
        if let value { write(value.rawValue) }
    }
}

extension ByteReader {
    /// One byte that is the raw value of an enumeration.
    mutating func readEnum<Value: RawRepresentable<UInt8>>(
        _ type: Value.Type = Value.self
    ) throws(DecodingError) -> Value {
        let start = offset
        guard let value = Value(rawValue: try readByte()) else {
            throw .invalid(what: "enumeration", offset: start)
        }
        return value
    }

    package mutating func readOptionalEnum<Value: RawRepresentable<UInt8>>(
        _ type: Value.Type = Value.self
    ) throws(DecodingError) -> Value? {
        try readBool() ? try readEnum() : nil
    }

    package mutating func readOptionalSigned() throws(DecodingError) -> Int64? {
        try readBool() ? try readSigned() : nil
    }

    /// Reads the number of a part: not negative, and within the longest list of a payment.
    mutating func readIndex() throws(DecodingError) -> Int {
        let start = offset
        let value = try readInteger(Int.self)
        guard value < 65_536 else { throw .invalid(what: "number of a part", offset: start) }
        return value
    }

    /// Reads what `writeIndex` wrote of a number that no list bounds, with room to count on.
    mutating func readCounter() throws(DecodingError) -> Int {
        Int(try readInteger(Int32.self))
    }

    /// Reads the minor units of one movement: not negative, and within the largest one, so that no
    /// sum of a payment's amounts overflows.
    mutating func readAmount() throws(DecodingError) -> Int64 {
        let start = offset
        let amount = try readSigned()
        guard (0...Money.movementMaximum).contains(amount) else {
            throw .invalid(what: "amount", offset: start)
        }
        return amount
    }

    /// Reads metadata within the limits of decisions, which also bounds the size of answers.
    mutating func readMetadata() throws(DecodingError) -> Metadata {
        let start = offset
        let metadata = try readArray() as Metadata
        guard metadata.isWithinLimits else { throw .invalid(what: "metadata", offset: start) }
        return metadata
    }

    /// Reads evidence within the limits of decisions.
    mutating func readEvidence() throws(DecodingError) -> Metadata {
        let start = offset
        let evidence = try readArray() as Metadata
        guard evidence.isWithinEvidenceLimits else {
            throw .invalid(what: "evidence", offset: start)
        }
        return evidence
    }
}
