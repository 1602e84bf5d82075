import Gateway
import Payments
import Primitives
import Records
import Testing

/// The forms of version 10 for logos, receipts and exports.
@Suite struct BrandingWireTests {
    private let owner = MerchantMode(merchant: Samples.merchant, isLive: false)
    private let id = FileID(stem: Samples.merchant.stem)
    private let stem = Array(Samples.merchant.stem.text.utf8)

    private func pin<Value: BinaryCodable & Equatable>(_ value: Value, _ bytes: [UInt8]) throws {
        #expect(value.encoded == bytes)
        #expect(try Value(encoded: bytes) == value)
    }

    @Test("commands and queries keep their bytes") func asks() throws {
        try pin(
            MoneyCommand.beginLogo(name: "a", .png, byteCount: 3),
            [92, 1, 97, 3] + Array("png".utf8) + [3])
        try pin(MoneyCommand.setLogo(.set(id)), [93, 2] + stem)
        try pin(MoneyQuery.logo, [92])
        let transaction = BalanceTransactionID(stem: id.stem, place: 2)
        try pin(ConsoleQuery.payouts(of: [transaction]), [92, 1] + stem + [2])
        try pin(ConsoleReport.payouts([nil]), [92, 1, 0])
        try pin(ConsoleQuery.heldFunds, [70])
        let held = HeldFunds(Money(minorUnits: 1, currency: RateTable.euro), .review)
        try pin(ConsoleReport.heldFunds([held]), [70, 1, 2, 0xD2, 7, 6] + Array("review".utf8))
    }

    @Test("a logo differs from evidence only in its tag") func records() throws {
        func file(_ purpose: EvidenceFile.Purpose) -> MoneyRecord {
            .file(
                EvidenceFile(
                    id: id, owner: owner, created: Timestamp(milliseconds: 1), name: "a",
                    format: .png, byteCount: 3, purpose: purpose))
        }
        try pin(file(.logo), [92] + file(.evidence).encoded.dropFirst())
        let branding = Branding(owner: owner).with(logo: id)
        try pin(MoneyRecord.branding(branding), [93] + stem + [0, 1, 1] + stem)
    }

    @Test("the origin of receipts stands before the older form") func origin() throws {
        var details = TermsDetails(futureUsage: .offSession)
        details.confirmsManually = true
        let older = details.encoded
        details.receiptOrigin = "a"
        try pin(details, [64, 1, 97] + older)
    }
}
