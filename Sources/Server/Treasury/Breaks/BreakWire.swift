package import Clearing
package import Payments
package import Primitives

/// A request to a shard's leader about a break. Each may be repeated, and a trial changes nothing.
/// From version 20 of the cluster on.
package enum BreakAsk: Hashable, Sendable {
    /// `amount` is for a break that lacks its own.
    case end(id: String, BreakAction, amount: Money?, note: String, isTrial: Bool)
    /// From the break's shard to that of the adjustment.
    case enter(BreakBooking, isTrial: Bool)
    /// Gives up a refused or missing file in Sunny's format.
    case skip(source: String, file: Int)
    /// From the break's shard to the merchant's, which answers with the payment's id. From version
    /// 21 on.
    case adopt(LostLine, link: String, MerchantID, isTrial: Bool)
}

package enum BreakAnswer: Hashable, Sendable {
    case noSuchBreak
    /// With the effect, in a sentence.
    case done(String)
    case refused(String)
}

extension BreakAsk: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .end(let id, let action, let amount, let note, let isTrial):
            writer.fields(0, id, action, amount)
            writer.fields(note, isTrial)
        case .enter(let booking, let isTrial): writer.fields(1, booking, isTrial)
        case .skip(let source, let file): writer.fields(2, source, file)
        case .adopt(let line, let link, let merchant, let isTrial):
            writer.fields(10, line, link, merchant)
            writer.fields(isTrial)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            self = .end(
                id: try reader.field(), try reader.field(), amount: try reader.field(),
                note: try reader.field(), isTrial: try reader.field())
        case 1: self = .enter(try reader.field(), isTrial: try reader.field())
        case 2: self = .skip(source: try reader.field(), file: try reader.field())
        case 10:
            self = .adopt(
                try reader.field(), link: try reader.field(), try reader.field(),
                isTrial: try reader.field())
        default: throw .invalid(what: "ask about a break", offset: start)
        }
    }
}

extension BreakAnswer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .noSuchBreak: writer.fields(0)
        case .done(let text): writer.fields(1, text)
        case .refused(let reason): writer.fields(2, reason)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .noSuchBreak
        case 1: self = .done(try reader.field())
        case 2: self = .refused(try reader.field())
        default: throw .invalid(what: "answer about a break", offset: start)
        }
    }
}
