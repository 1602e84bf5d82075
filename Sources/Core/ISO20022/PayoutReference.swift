public import Payments
import Primitives

/// A payout's id as it travels through banks: `po_1a0Bc…` is `PO-1A0BC…-0A3F1`.
///
/// SEPA's characters lack the underscore, and some banks turn references into capitals. So the
/// letters are capitals from the start, and five hexadecimal digits say which of them were small.
public enum PayoutReference {
    private static let stemCount = IdentifierStem.characterCount
    private static let byteCount = 3 + stemCount + 1 + 5

    public static func text(of id: PayoutID) -> String {
        let stem = id.stem.text
        let mask = stem.utf8.reduce(1) { $0 << 1 | ($1 >= UInt8(ascii: "a") ? 1 : 0) }
        return "PO-\(stem)-\(String(mask, radix: 16))".uppercased()
    }

    /// The first payout that a text names, in any case, and with any white space.
    public static func payout(in text: String) -> PayoutID? {
        guard text.utf8.count >= byteCount else { return nil }
        let bytes = text.utf8.filter { $0 > 0x20 }
        for start in bytes.indices.dropLast(byteCount - 1)
        where bytes[start + 2] == UInt8(ascii: "-") && bytes[start] | 0x20 == UInt8(ascii: "p") {
            let found = String(decoding: bytes[start..<start + byteCount], as: UTF8.self)
            if let id = payout(named: found.uppercased()) { return id }
        }
        return nil
    }

    private static func payout(named name: String) -> PayoutID? {
        guard let mask = Int(name.suffix(5), radix: 16) else { return nil }
        let letters = name.utf8.dropFirst(3).prefix(stemCount).enumerated().map { place, byte in
            mask >> (stemCount - 1 - place) & 1 == 1 ? byte | 0x20 : byte
        }
        guard let id = IdentifierStem(utf8: letters).map(PayoutID.init(stem:)) else { return nil }
        return text(of: id) == name ? id : nil
    }
}
