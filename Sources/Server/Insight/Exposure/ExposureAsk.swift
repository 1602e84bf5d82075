import Environment
package import Gateway
package import Payments
package import Primitives
package import Topology

/// A place in the ranking. Earlier places are less: the largest exposure, then the lowest id.
package struct ExposureRank: Comparable, Sendable, LosslessStringConvertible {
    package let cents: Int64
    package let merchant: MerchantID

    init(cents: Int64, merchant: MerchantID) { (self.cents, self.merchant) = (cents, merchant) }

    package init?(_ text: String) {
        let parts = text.split(separator: ".")
        guard parts.count == 2, let cents = Int64(parts[0]),
            let merchant = MerchantID(String(parts[1]))
        else { return nil }
        self.init(cents: cents, merchant: merchant)
    }

    package var description: String { "\(cents).\(merchant)" }

    package static func < (left: Self, right: Self) -> Bool {
        (right.cents, left.merchant.stem) < (left.cents, right.merchant.stem)
    }
}

/// Asks a shard for its part of one page of the ranking. From version 26 of the cluster on.
package struct ExposureAsk: Sendable {
    package struct Line: Sendable {
        package let rank: ExposureRank
        package let exposure: MerchantExposure
        package let name: String
        package let isClosed: Bool
        package let holdsPayouts: Bool
    }

    package struct Answer: Sendable {
        /// The slots that the shard has served throughout its reading.
        package let slots: SlotRange
        /// By rank, and one more than a page where there are further ones.
        package let lines: [Line]
    }

    let isLive: Bool
    /// Nil for all merchants that have had money.
    package var merchant: MerchantID?
    package var needsSign = false
    package var after: ExposureRank?

    /// About two screens.
    package static let pageCount = 25

    package init(isLive: Bool) { self.isLive = isLive }
}

extension ExposureRank: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(cents, merchant) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(cents: try reader.field(), merchant: try reader.field())
    }
}

extension ExposureAsk: ServiceAsk {
    package static let tag: [UInt8] = [0xE5]

    package func encode(to writer: inout ByteWriter) {
        writer.fields(isLive, merchant, needsSign, after)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        isLive = try reader.field()
        merchant = try reader.field()
        needsSign = try reader.field()
        after = try reader.field()
    }
}

extension ExposureAsk.Answer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(slots)
        writer.writeArray(lines) {
            $0.fields($1.rank, $1.exposure, $1.name)
            $0.fields($1.isClosed, $1.holdsPayouts)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        slots = try reader.field()
        lines = try reader.readArray { (reader) throws(DecodingError) in
            ExposureAsk.Line(
                rank: try reader.field(), exposure: try reader.field(), name: try reader.field(),
                isClosed: try reader.field(), holdsPayouts: try reader.field())
        }
    }
}

extension GatewayRouter {
    /// The answer of the shard that serves a slot; nil without one.
    package func answer(_ ask: ExposureAsk, at slot: Slot) async -> ExposureAsk.Answer? {
        let (shard, end) = (shards.shard(of: slot), loop.now + Self.askPatience)
        let answer = await within(end, else: nil) {
            await shard.ask(ask, about: slot, deadline: end)
        }
        return answer?.slots.contains(slot) == true ? answer : nil
    }
}
