import Payments

/// Card numbers for loads in which each payment has a new one. They have the issuer's number of the
/// best-known test card, and none of them is a published test card, which live mode refuses.
package enum InventedCards {
    package static let digitCount = 16

    /// In ASCII. They repeat after a hundred million.
    package static func digits(_ serial: Int) -> [UInt8] {
        var digits: [UInt8] = [4, 2, 4, 2, 4, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]
        var rest = serial.magnitude
        for place in (7..<15).reversed() { (digits[place], rest) = (UInt8(rest % 10), rest / 10) }
        while !CardNumber.passesLuhn(digits) { digits[15] += 1 }
        return digits.map { $0 + UInt8(ascii: "0") }
    }
}
