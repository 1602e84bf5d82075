/// The figures of a period. Amounts are in minor units, with the sign that they have in merchants'
/// balances; fees are positive.
package struct TotalsCounters: Equatable, Sendable {
    /// In the order of their slots, from the lowest bits up.
    package enum Name: String, CaseIterable, Sendable {
        case charges, refunds, disputes, charged, refunded, disputed, adjusted, payouts, fees

        package var isAmount: Bool { ![.charges, .refunds, .disputes].contains(self) }
    }

    package private(set) var values = [Int64](repeating: 0, count: Name.allCases.count)

    /// A slot holds a counter plus this bound of its size, and so is never negative.
    private static let bias: UInt64 = 1 << 58
    /// So many slots of 59 bits add up within 64.
    package static let contributorCountMax = 32

    package init() {}

    package subscript(name: Name) -> Int64 {
        get { values[Self.place(of: name)] }
        set { values[Self.place(of: name)] = newValue }
    }

    private static func place(of name: Name) -> Int { Name.allCases.prefix { $0 != name }.count }

    /// Adds the `values` of other counters.
    package mutating func add(_ more: [Int64]) throws(TotalsRefusal) {
        let sums = zip(values, more).map { $0.addingReportingOverflow($1) }
        guard more.count == values.count, !sums.contains(where: \.overflow) else {
            throw .outOfRange
        }
        values = sums.map(\.partialValue)
    }

    package func packed() throws(TotalsRefusal) -> BigNumber {
        guard values.allSatisfy({ $0.magnitude < Self.bias }) else { throw .outOfRange }
        let slots = values.reversed().map { $0 + Int64(Self.bias) }
        return BigNumber(
            bytes: slots.flatMap { slot in
                stride(from: 56, through: 0, by: -8).map { UInt8(truncatingIfNeeded: slot >> $0) }
            })
    }

    /// Reads the sum of `count` packed counters.
    package init(sum: BigNumber, of count: Int) throws(TotalsRefusal) {
        var bytes = sum.bytes[...]
        let offset = Self.bias * UInt64(count)
        for place in values.indices {
            let slot = bytes.suffix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            bytes = bytes.dropLast(8)
            values[place] = Int64(truncatingIfNeeded: slot &- offset)
        }
        guard bytes.isEmpty, values.allSatisfy({ $0.magnitude < offset }) else { throw .outOfRange }
    }
}
