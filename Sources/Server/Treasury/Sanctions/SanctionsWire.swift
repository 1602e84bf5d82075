import Gateway
package import Payments
package import Primitives
package import Records

/// An operator's request to a shard's leader. From version 16 of the cluster on.
package enum SanctionsAsk: Hashable, Sendable {
    /// The case of a merchant, or those that hold payouts.
    case cases(of: MerchantID?)
    /// Answered like `cases`.
    case decide(MerchantID, hit: Int, SanctionsHit.Decision)
}

/// A shard's answer.
package struct SanctionsStanding: Hashable, Sendable {
    /// The list against which this leader has screened all merchants.
    package var screened: PackID?
    /// As many cases as fit an answer, those with undecided hits first.
    package var cases: [SanctionsCase] = []
    /// The hits, also of cases that do not fit.
    package var undecidedCount = 0
    package var confirmedCount = 0

    /// Room for several hundred usual cases.
    private static let byteCountMax = 128 << 10

    package init(screened: PackID?) { self.screened = screened }

    package mutating func add(_ found: [SanctionsCase]) {
        for hit in found.lazy.flatMap(\.hits) where hit.holdsPayouts {
            if hit.decision == nil { undecidedCount += 1 } else { confirmedCount += 1 }
        }
        let all = cases + found
        var byteCount = 0
        cases = []
        for one in all.filter({ $0.undecidedCount > 0 }) + all.filter({ $0.undecidedCount == 0 })
        where byteCount < Self.byteCountMax {
            cases.append(one)
            byteCount += one.encoded.count
        }
    }
}

extension SanctionsAsk: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .cases(let merchant): writer.fields(0, merchant)
        case .decide(let merchant, let hit, let decision): writer.fields(1, merchant, hit, decision)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .cases(of: try reader.field())
        case 1: self = .decide(try reader.field(), hit: try reader.field(), try reader.field())
        default: throw .invalid(what: "ask about sanctions", offset: start)
        }
    }
}

extension SanctionsStanding: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(screened, cases, undecidedCount, confirmedCount)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        screened = try reader.field()
        cases = try reader.field()
        undecidedCount = try reader.field()
        confirmedCount = try reader.field()
    }
}
