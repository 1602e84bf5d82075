package import CardText
import Cluster
import Environment
package import Gateway
package import Payments
package import Primitives
package import Records

/// A run's request to the leader of its merchant's shard. From version 24 of the cluster on.
package enum CardFileAsk: Sendable {
    /// Answered by `key`, with its locked secret.
    case key(MerchantMode)
    /// Answered by `stored`. A repetition finds `unchanged` what the first has stored.
    case store(MerchantMode, key: String, [SealedRow])
    /// Answered by `page`.
    case page(MerchantMode, run: UInt64, ExportPart, after: String?)

    /// The bounds of a `store`, which takes a few entries. Only its last row may pass the second.
    package static let rowCountMax = 256
    package static let byteCountMax = 512 << 10

    var owner: MerchantMode {
        switch self {
        case .key(let owner), .store(let owner, _, _), .page(let owner, _, _, _): owner
        }
    }
}

package enum CardFileAnswer: Sendable {
    case key(ImportKey)
    /// One for each row, in their order.
    case stored([RowOutcome])
    case page(ExportPage)
    /// The run cannot go on.
    case refused(CardFileRefusal)
}

/// A row of a file on its way between the run's node and the leader.
package struct SealedRow: Sendable {
    package let row: FileRow
    package let sealed: [UInt8]
    /// The method to which the seal is bound: in an import, any id that no method has.
    package let sealedFor: PaymentMethodID

    package init(row: FileRow, sealed: [UInt8], sealedFor: PaymentMethodID) {
        self.row = row
        self.sealed = sealed
        self.sealedFor = sealedFor
    }
}

package enum RowOutcome: Hashable, Sendable {
    case created(StoredRow)
    /// A method that was there has gained the number, or the network's transaction id.
    case joined(StoredRow)
    case unchanged(StoredRow)
    case refused(RowRefusal)
}

/// The ids of a row's objects, as the shop uses them.
package struct StoredRow: Hashable, Sendable {
    /// Empty for a card by reference that is attached to no customer.
    package let customer: String
    package let method: String
    package let lastFour: String

    package init(customer: String, method: String, lastFour: String) {
        self.customer = customer
        self.method = method
        self.lastFour = lastFour
    }
}

/// The reason why a valid row was not stored, as the mapping file has it.
package enum RowRefusal: String, Error, CaseIterable, Sendable, BinaryCodable {
    /// The id belongs to a method of another customer or kind.
    case idTaken = "id_taken"
    /// The method with this id has another number, brand or last digits.
    case otherNumber = "other_number"
    /// The method with this id has a mandate with another reference.
    case otherMandate = "other_mandate"
    /// Several of the customer's cards by reference fit.
    case ambiguous
    /// The method was detached or erased, or its customer deleted or erased.
    case deleted
    case needsMandateDate = "needs_mandate_date"
    /// A rule pack forbids to keep the number.
    case forbidden
    /// It has more text than a record may have, or no valid number.
    case unfit
}

/// One file of an export.
package enum ExportPart: String, CaseIterable, Sendable, BinaryCodable {
    case cards, mandates
}

/// A part's next rows, which may be none.
package struct ExportPage: Sendable {
    package var rows: [SealedRow] = []
    package var leftOut: [LeftOutMethod] = []
    /// The `after` of the next page; nil at the end.
    package var next: String?

    package init() {}
}

/// A customer's method that an export does not have.
package struct LeftOutMethod: Hashable, Sendable {
    package enum Reason: String, Error, Sendable, BinaryCodable {
        /// Only a processor has it.
        case noNumber = "no_number"
        case noActiveMandate = "no_active_mandate"
        /// It is neither a card nor a SEPA account.
        case otherType = "other_type"
    }

    package let customer: String
    package let method: String
    package let reason: Reason

    package init(customer: String, method: String, reason: Reason) {
        self.customer = customer
        self.method = method
        self.reason = reason
    }
}

extension CardFileAsk: ServiceAsk {
    package typealias Answer = CardFileAnswer
    package static let tag: [UInt8] = [0xCD]
}

extension GatewayRouter {
    /// Follows changes of leader and splits. Nil when no leader has answered by the deadline.
    package func ask(_ ask: CardFileAsk, deadline: MonotonicInstant) async -> CardFileAnswer? {
        let slot = ask.owner.merchant.stem.slot
        let shard = shards.shard(of: slot)
        return await within(deadline, else: nil) {
            await shard.ask(ask, about: slot, deadline: deadline)
        }
    }
}

// MARK: Binary forms

extension CardFileAsk: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .key(let mode): writer.fields(0, mode)
        case .store(let mode, let key, let row): writer.fields(1, mode, key, row)
        case .page(let mode, let run, let part, let after):
            writer.fields(2, mode, run, part)
            writer.fields(after)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .key(try reader.field())
        case 1: self = .store(try reader.field(), key: try reader.field(), try reader.field())
        case 2:
            self = .page(
                try reader.field(), run: try reader.field(), try reader.field(),
                after: try reader.field())
        default: throw .invalid(what: "card file ask", offset: start)
        }
    }
}

extension CardFileAnswer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .key(let key): writer.fields(0, key)
        case .stored(let outcome): writer.fields(1, outcome)
        case .page(let page): writer.fields(2, page)
        case .refused(let refusal): writer.fields(3, refusal)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .key(try reader.field())
        case 1: self = .stored(try reader.field())
        case 2: self = .page(try reader.field())
        case 3: self = .refused(try reader.field())
        default: throw .invalid(what: "card file answer", offset: start)
        }
    }
}

extension SealedRow: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(row, sealed, sealedFor)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        row = try reader.field()
        sealed = try reader.field()
        sealedFor = try reader.field()
    }
}

extension RowOutcome: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .created(let row): writer.fields(0, row)
        case .joined(let row): writer.fields(1, row)
        case .unchanged(let row): writer.fields(2, row)
        case .refused(let refusal): writer.fields(3, refusal)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .created(try reader.field())
        case 1: self = .joined(try reader.field())
        case 2: self = .unchanged(try reader.field())
        case 3: self = .refused(try reader.field())
        default: throw .invalid(what: "row outcome", offset: start)
        }
    }
}

extension StoredRow: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(customer, method, lastFour)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        customer = try reader.field()
        method = try reader.field()
        lastFour = try reader.field()
    }
}

extension ExportPage: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(rows, leftOut, next)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        rows = try reader.field()
        leftOut = try reader.field()
        next = try reader.field()
    }
}

extension LeftOutMethod: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(customer, method, reason)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        customer = try reader.field()
        method = try reader.field()
        reason = try reader.field()
    }
}
