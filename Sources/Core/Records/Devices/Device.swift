public import Payments
public import Primitives

/// The facts that a merchant gives when it registers a device.
public struct DeviceRegistration: Hashable, Sendable {
    /// An uncompressed point of P-256.
    public let publicKey: [UInt8]
    public let label: String?
    public let metadata: Metadata

    public init(publicKey: [UInt8], label: String?, metadata: Metadata) {
        (self.publicKey, self.label, self.metadata) = (publicKey, label, metadata)
    }
}

/// A merchant's till that queues sales while it has no network.
public struct Device: Hashable, Sendable {
    public let id: DeviceID
    public let owner: MerchantMode
    public let created: Timestamp
    public let registration: DeviceRegistration
    public let maker: Maker?
    public private(set) var version: UInt64 = 1
    public private(set) var isRevoked = false
    public private(set) var numbers = SaleNumbers()
    public private(set) var lastUpload: Timestamp?
    /// The sales that came with the number of another.
    public private(set) var conflictCount: UInt64 = 0
    /// Of the latest accepted sale, and the sums of the accepted ones that share it.
    private var queueStart: UInt64 = 0
    private var queueSums: [Money] = []

    /// In milliseconds. A clock in the wrong time zone must not cost the merchant its sales.
    public static let clockTolerance: Int64 = 24 * 3_600_000

    public init(
        id: DeviceID, owner: MerchantMode, created: Timestamp, registration: DeviceRegistration,
        maker: Maker? = nil
    ) {
        self.maker = maker
        (self.id, self.owner, self.created, self.registration) = (id, owner, created, registration)
    }

    /// Checks a new sale against the merchant's terms; nil if it may be charged.
    public func refusal(
        of sale: SaleHeader, under terms: OfflineTerms, at now: Timestamp
    ) -> SaleRefusal? {
        let age = now.milliseconds - sale.storedAt.milliseconds
        guard age >= -Self.clockTolerance,
            sale.storedAt >= created.advanced(byMilliseconds: -Self.clockTolerance)
        else { return .clockWrong }
        guard terms.isEnabled, let limit = terms.limit(of: sale.amount.currency) else {
            return .offlineDisabled
        }
        guard age <= terms.ageSecondsMax * 1000 else { return .tooOld }
        return SaleRefusal(
            of: sale.amount, queued: queued(with: sale), amountMax: limit.amountMax,
            sumMax: limit.sumMax)
    }

    private func queued(with sale: SaleHeader) -> Int64 {
        guard sale.queueStart == queueStart else { return 0 }
        return queueSums.first { $0.currency == sale.amount.currency }?.minorUnits ?? 0
    }

    /// The next version, which has used the sale's number.
    public func receiving(_ sale: DeviceSale) -> Device {
        var next = self
        next.version += 1
        next.numbers.use(sale.facts.number)
        next.lastUpload = sale.received
        guard case .accepted = sale.outcome else { return next }
        let amount = sale.facts.amount
        next.queueStart = sale.facts.queueStart
        next.queueSums.removeAll {
            sale.facts.queueStart != queueStart || $0.currency == amount.currency
        }
        let sum = queued(with: sale.facts) + amount.minorUnits
        next.queueSums.append(Money(minorUnits: sum, currency: amount.currency))
        return next
    }

    public var withConflict: Device {
        var next = self
        (next.version, next.conflictCount) = (version + 1, conflictCount + 1)
        return next
    }

    public var revoked: Device {
        var next = self
        (next.version, next.isRevoked) = (version + 1, true)
        return next
    }
}

extension Device: StoredRecord {
    public static var kind: RecordKind { .device }

    public init?(record: MerchantRecord) {
        guard case .device(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version,
            metadata: registration.metadata, maker: maker)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "device \(id)" }
    public var texts: FreeTexts {
        (["label": registration.label] as FreeTexts).with(registration.metadata)
    }

    public func encode(to writer: inout ByteWriter) {
        writer.writeMakerPrefix(maker)
        writer.fields(id, owner, created, registration)
        writer.fields(version, isRevoked, numbers, lastUpload)
        writer.fields(conflictCount, queueStart, queueSums)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        maker = try reader.readMakerPrefix()
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        registration = try reader.field()
        version = try reader.field()
        isRevoked = try reader.field()
        numbers = try reader.field()
        lastUpload = try reader.field()
        conflictCount = try reader.field()
        queueStart = try reader.field()
        queueSums = try reader.field()
    }
}

extension DeviceRegistration: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(publicKey, label, metadata) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        publicKey = try reader.field()
        label = try reader.field()
        metadata = try reader.readMetadata()
    }
}
