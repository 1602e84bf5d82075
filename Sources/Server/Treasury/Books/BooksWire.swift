package import Clearing
package import Connectors
package import Gateway
import Payments
package import Primitives

/// A request to a shard's leader about accounts at processors. Each may be repeated. From version 9
/// of the cluster on.
package enum BooksAsk: Hashable, Sendable {
    case account(BookSource)
    /// Those that have a batch, or an obstacle.
    case accounts
    /// From version 20 on, its reader may know the agreed changeover.
    case portion(BookPortion, isAgreed: Bool = false)
    /// From version 20 on.
    case changeOver(BookSource, Changeover)
    /// Sets the reason why the batch behind `last` is not read, or clears it.
    case obstruct(BookSource, last: String?, reason: String?)
    /// Goes on behind the batch with this name.
    case skip(BookSource, through: String)
    /// The evidence that has to go to processors.
    case submissions
    case submitted(Submission, refusal: String?)
    /// A processor's list of a restore's window. From version 21 on.
    case adopt([ProcessorRecord])
    /// Gives a link's unpaid balances. Without them, the answer has an account if the shard needs
    /// them. From version 26 on.
    case unpaid(link: String, [UnpaidBalance]?)
}

/// Evidence that waits for the owner of its link.
package struct DueSubmission: Hashable, Sendable {
    let submission: Submission
    let owner: MerchantMode
    let source: BookSource
}

extension BooksAsk: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .account(let source): writer.fields(0, source)
        case .accounts: writer.fields(1)
        case .portion(let portion, false): writer.fields(2, portion)
        case .portion(let portion, true): writer.fields(7, portion)
        case .changeOver(let source, let step): writer.fields(8, source, step)
        case .obstruct(let source, let last, let reason): writer.fields(3, source, last, reason)
        case .skip(let source, let name): writer.fields(4, source, name)
        case .adopt(let records): writer.fields(20, records)
        case .unpaid(let link, let balances): writer.fields(21, link, balances)
        case .submissions: writer.fields(5)
        case .submitted(let submission, let refusal): writer.fields(6, submission, refusal)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .account(try reader.field())
        case 1: self = .accounts
        case 2: self = .portion(try reader.field())
        case 3:
            self = .obstruct(
                try reader.field(), last: try reader.field(), reason: try reader.field())
        case 4: self = .skip(try reader.field(), through: try reader.field())
        case 20: self = .adopt(try reader.field())
        case 21: self = .unpaid(link: try reader.field(), try reader.field())
        case 5: self = .submissions
        case 6: self = .submitted(try reader.field(), refusal: try reader.field())
        case 7: self = .portion(try reader.field(), isAgreed: true)
        case 8: self = .changeOver(try reader.field(), try reader.field())
        default: throw .invalid(what: "ask about books", offset: start)
        }
    }
}

extension DueSubmission: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(submission, owner, source) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        submission = try reader.field()
        owner = try reader.field()
        source = try reader.field()
    }
}
