import Payments
import Primitives
import Records
import Testing

@Suite struct CatalogTests {
    @Test(
        "a decimal amount is written without needless zeros",
        arguments: [
            ("0", "0"), ("0012.500", "12.5"), ("1200.0", "1200"),
            ("0.000000000001", "0.000000000001"), ("999999999999", "999999999999"),
            ("999999999998.999999999999", "999999999998.999999999999"),
        ])
    func decimals(_ text: String, _ shown: String) throws {
        let amount = try #require(DecimalAmount(text))
        #expect(amount.description == shown)
        #expect(amount.minorUnits == Int64(shown))
        #expect(try DecimalAmount(encoded: amount.encoded) == amount)
    }

    @Test(
        "other texts are no decimal amounts",
        arguments: [
            "", ".", "1.", ".5", "-1", "+1", "1,5", "1.2.3", "1e3", " 1", "١", "0.0000000000001",
            "999999999999.1", "1000000000000", "99999999999999999999999",
        ])
    func malformedDecimals(_ text: String) { #expect(DecimalAmount(text) == nil) }

    @Test("bytes beyond the range are no decimal amount")
    func decimalBytes() {
        for (whole, fraction): (Int64, Int64) in [(-1, 0), (0, -1), (.max, 0), (0, .max)] {
            var writer = ByteWriter()
            writer.fields(whole, fraction)
            #expect(throws: DecodingError.self) { try DecimalAmount(encoded: writer.bytes) }
        }
    }

    @Test("each refusal comes back as it was")
    func refusals() throws {
        let price = PriceID(stem: Samples.customer.id.stem)
        let refusals: [CatalogRefusal] = [
            .noSuchProduct(try #require(ProductID("mug-1"))), .noSuchPrice(price), .productExists,
            .productHasPrices, .lookupKeyTaken(by: price), .unfitDefault(price), .priceIsDefault,
            .taxBehaviorFixed, .planExists,
        ]
        for (tag, refusal) in refusals.map(ObjectRefusal.catalog).enumerated() {
            #expect(refusal.encoded.starts(with: [74, UInt8(tag)]))
            #expect(try ObjectRefusal(encoded: refusal.encoded) == refusal)
        }
    }
}
