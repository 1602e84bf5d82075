public import Primitives

// A sale in a device's queue. docs/reference/api/devices.md has its bytes, for other clients.
//
//     header │ sealed form │ signature
//     └─ aad ┘
//     └───── signed ─────┘

public enum DeviceKind: ObjectKind {
    public static var prefix: String { "dev_" }
}

public typealias DeviceID = ObjectID<DeviceKind>

/// The facts of a sale that its device can still read.
public struct SaleHeader: Hashable, Sendable {
    public let device: DeviceID
    /// Counts from 1.
    public let number: UInt64
    /// All sales from this number on were in the queue together with this one. The gateway adds
    /// them up by it, whatever the device's clock says.
    public let queueStart: UInt64
    /// By the device's clock.
    public let storedAt: Timestamp
    public let amount: Money

    /// The largest integer that JavaScript has exactly; also the bound of `storedAt`.
    public static let numberMax: UInt64 = 1 << 53 - 1
    private static let format: UInt8 = 1

    public init(
        device: DeviceID, number: UInt64, queueStart: UInt64, storedAt: Timestamp, amount: Money
    ) {
        (self.device, self.number, self.queueStart) = (device, number, queueStart)
        (self.storedAt, self.amount) = (storedAt, amount)
    }
}

extension SaleHeader: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(Self.format, device, number, queueStart)
        writer.fields(storedAt, amount.minorUnits, amount.currency.code)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        try reader.readVersion(Self.format)
        device = try reader.field()
        number = try reader.field()
        queueStart = try reader.field()
        storedAt = try reader.field()
        let minorUnits = try reader.readAmount()
        guard let currency = Currency(code: try reader.field(String.self)),
            queueStart > 0, queueStart <= number, number <= Self.numberMax,
            storedAt.milliseconds.magnitude <= Self.numberMax
        else { throw .invalid(what: "header of a sale", offset: start) }
        amount = Money(minorUnits: minorUnits, currency: currency)
    }
}

/// The part of a sale that its device signs.
public struct SealedSale: Hashable, Sendable {
    public let header: SaleHeader
    /// The intake key's id, HPKE's encapsulated key, and the ciphertext of `SaleDraft.form`.
    public let sealedForm: [UInt8]

    /// ECDSA over P-256 and SHA-256, as r and s. It follows the encoded sale.
    public static let signatureByteCount = 64
    /// So that a whole sale in Base64 is one value of a request.
    public static let formByteCountMax = 3000

    public init(header: SaleHeader, sealedForm: [UInt8]) {
        (self.header, self.sealedForm) = (header, sealedForm)
    }
}

extension SealedSale: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(header, sealedForm) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        header = try reader.field()
        sealedForm = try reader.field()
    }
}
