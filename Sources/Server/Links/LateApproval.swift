package import Connectors
import Primitives

// An approval that arrived after its attempt was given up, on the way from the link's node to the
// leader of the shard, which reverses it. Its first two bytes distinguish it from merchants'
// requests (`MerchantWire.swift`):
//
//     notice   01 05 payment request
//              01 06 link shard reference is-charge series number
//     answer   01 07
//
// The answer confirms that the shard has handled it; without one the notice is sent again.

/// An approval that a link received too late.
package enum LateApproval: Hashable, Sendable {
    /// Of an attempt that the link still knows.
    case remembered(LinkSubject)
    case unmatched(UnmatchedApproval)

    private enum Tag {
        static let remembered: UInt8 = 5
        static let unmatched: UInt8 = 6
        static let acknowledged: UInt8 = 7
    }

    private static let formatVersion: UInt8 = 1

    /// The answer of the shard's leader.
    package static let acknowledged: [UInt8] = [formatVersion, Tag.acknowledged]

    package func encoded() -> [UInt8] {
        var writer = ByteWriter()
        writer.fields(Self.formatVersion)
        switch self {
        case .remembered(let subject): writer.fields(Tag.remembered, subject)
        case .unmatched(let approval): writer.fields(Tag.unmatched, approval)
        }
        return writer.bytes
    }

    /// Nil for other messages.
    package init?(encoded bytes: [UInt8]) {
        var reader = ByteReader(bytes)
        do {
            try reader.readVersion(Self.formatVersion)
            switch try reader.readByte() {
            case Tag.remembered:
                self = .remembered(try reader.field())
            case Tag.unmatched:
                self = .unmatched(try reader.field())
            default:
                return nil
            }
            try reader.finish()
        } catch {
            return nil
        }
    }
}
