import Gateway
import Payments
import Primitives
import Records
import Testing
import Treasury

/// A merchant's hits, and their forms of version 16.
@Suite struct SanctionsWireTests {
    private let empty = SanctionsCase(of: Samples.merchant)
    private let stem = Array(Samples.merchant.stem.text.utf8)

    private func noting(_ name: String, _ entries: [Int], in old: SanctionsCase) -> SanctionsCase {
        old.noting(
            name, as: .merchant,
            entries.map { .init(entry: $0, name: "b", programs: "c", score: 70) },
            list: PackID(0), at: Timestamp(milliseconds: 1))
    }

    private func decision(clears: Bool) -> SanctionsHit.Decision {
        .init(clears: clears, operatorName: "d", note: "e", at: Timestamp(milliseconds: 2))
    }

    private func pin<Value: BinaryCodable & Equatable>(_ value: Value, _ parts: [UInt8]...) throws {
        #expect(value.encoded == parts.flatMap { $0 })
        #expect(try Value(encoded: value.encoded) == value)
    }

    @Test("records and asks keep their bytes") func bytes() throws {
        let found = noting("a", [7], in: empty).deciding(1, decision(clears: false))
        let decided: [UInt8] = [0, 1, 100, 1, 101, 4]
        try pin(
            MerchantRecord.money(.sanctions(found)), [6, 223], stem, [2, 1, 1, 8],
            Array("merchant".utf8), [1, 97, 0, 0, 0, 0, 0, 0, 0, 0, 2],
            [1, 7, 1, 7, 1, 98, 1, 99, 70, 1], decided)
        try pin(MoneyQuery.planUnlessHeld, [223])
        try pin(ClearingAsk.sanctions(.cases(of: nil)), [223, 0, 0])
        try pin(
            ClearingAsk.sanctions(.decide(Samples.merchant, hit: 3, decision(clears: false))),
            [223, 1], stem, [3], decided)
        var standing = SanctionsStanding(screened: nil)
        standing.add([found])
        try pin(ClearingAnswer.sanctions(standing), [223, 0, 1], found.encoded, [0, 1])
        #expect(throws: DecodingError.self) { try SanctionsAsk(encoded: [2]) }
    }

    @Test("a clearance covers its name and its entries, and nothing else") func clearance() {
        let cleared = noting("a", [7, 8], in: empty).deciding(1, decision(clears: true))
        #expect(!cleared.holdsPayouts)
        #expect(noting("a", [8], in: cleared) == cleared)
        #expect(cleared.deciding(1, decision(clears: true)) == cleared)
        #expect(cleared.deciding(1, decision(clears: false)).holdsPayouts)
        #expect(noting("a", [7, 9], in: cleared).hits.map(\.entries) == [[7, 8], [9]])
        #expect(noting("z", [7], in: cleared).holdsPayouts)
    }

    @Test("a full case evicts only cleared hits") func bound() {
        let full = (0...SanctionsCase.hitCountMax).reduce(empty) { noting("\($1)", [], in: $0) }
        #expect(full.hits.map(\.number) == Array(1...SanctionsCase.hitCountMax))
        let next = noting("a", [], in: full.deciding(2, decision(clears: true)))
        #expect(next.hits.map(\.number) == [1] + (3...SanctionsCase.hitCountMax + 1))
    }

    @Test("a full answer counts all hits, and has the undecided ones") func answer() {
        let open = noting("a", Array(0..<200), in: empty)
        var standing = SanctionsStanding(screened: nil)
        standing.add(Array(repeating: open.deciding(1, decision(clears: false)), count: 1000))
        standing.add([open])
        #expect((standing.undecidedCount, standing.confirmedCount) == (1, 1000))
        #expect(standing.cases.first == open && standing.cases.count < 1000)
    }
}
