import Connectors
import ISO20022
import Payments
import Primitives
import Testing

struct DebitTests {
    private static let reference = ProcessorReference("00100000000A00000000AaB3dE")!
    private let debit = "\(DebitReference(reference, isRefund: false))"
    private let refund = "\(DebitReference(reference, isRefund: true))"

    private func words(_ text: String) throws -> [String] {
        var profile = try Sample.profile()
        profile.creditorID = "DE98ZZZ09999999999"
        return try Reading(Array(text.utf8), profile: profile).words
    }

    private func statement(_ amount: String, _ transaction: String, code: String = "") -> String {
        let family = "<BkTxCd><Domn><Fmly><Cd>\(code)</Cd></Fmly></Domn></BkTxCd>"
        return Sample.statement(closing: amount, Sample.entry(amount, transaction, more: family))
    }

    @Test("a reference fits SEPA, and survives another case and a broken line")
    func references() {
        #expect(debit == "DD-00100000000A00000000AAB3DE-32")
        let text = "Rücklastschrift \(debit.prefix(20).lowercased())\n \(debit.dropFirst(20))."
        #expect(DebitReference(in: text)?.reference == Self.reference)
        #expect(DebitReference(in: refund)?.isRefund == true)
        #expect(DebitReference(in: "DD-" + String(repeating: "ß", count: 40)) == nil)
        #expect(DebitReference(in: debit.dropLast(2) + "36") == nil)
    }

    @Test("a statement has debits, returns with their charges, and refunds")
    func bookings() throws {
        let ordered = "<AmtDtls><InstdAmt><Amt Ccy=\"EUR\">10.50</Amt></InstdAmt></AmtDtls>"
        let cases = [
            ("10.50", debit, "", "collected 1050 1050 "),
            ("-13.50", debit, ordered + Sample.returned("AM04"), "returned 1050 1350 AM04"),
            ("-10.50", refund, "", "refunded 1050 1050 "),
            ("10.50", refund, Sample.returned("AC04"), "refundReturned 1050 1050 AC04"),
        ]
        for (amount, id, more, expected) in cases {
            let text = statement(amount, Sample.transaction(id, more: more))
            #expect(try words(text) == [expected])
            // The bank of payouts may get the same statement.
            #expect(try Reading(text).words == ["ignored"])
        }
    }

    @Test("only a statement's booking of the debit itself counts")
    func others() throws {
        let named = Sample.transaction(debit)
        #expect(try words(Sample.notification(Sample.entry("10.50", named))) == ["ignored"])
        #expect(try words(statement("10.50", named, code: "RCDT")) == ["unclear"])
        #expect(try words(statement("-10.50", named, code: "ICDT")) == ["unclear"])
        #expect(try words(statement("10.50", "", code: "IDDT")) == ["unclear"])
        #expect(try words(statement("-10.50", Sample.transaction())) == ["ignored"])
    }

    @Test("a rejection counts, unless it is of a second delivery")
    func statuses() throws {
        func status(_ code: String, of id: String) throws -> [String] {
            try words(Sample.status(group: Sample.rejection("GrpSts", code), of: id))
        }
        #expect(try status("AC01", of: debit) == ["rejected 0 0 AC01"])
        #expect(try status("AC01", of: refund) == ["refundRejected 0 0 AC01"])
        #expect(try status("AM05", of: debit) == ["unclear"])
        #expect(try status("AC01", of: Sample.reference) == ["ignored"])
    }

    @Test(
        "a debit is due on the second day on which TARGET is open",
        arguments: [
            ("2026-12-21", "2026-12-23"), ("2026-12-23", "2026-12-28"),
            ("2026-12-31", "2027-01-05"), ("2027-03-25", "2027-03-31"),
            ("2026-04-30", "2026-05-05"), ("2038-04-22", "2038-04-28"),
        ])
    func calendar(ordered: String, due: String) throws {
        #expect("\(DebitOrder.collectionDay(ofOrderOn: try #require(CivilDay(ordered))))" == due)
    }

    @Test("a debit names the former creditor of its mandate, unless that is the present one")
    func amendment() throws {
        var profile = try Sample.profile()
        profile.creditorID = "DE98ZZZ09999999999"
        let (now, euro) = (Timestamp(milliseconds: 0), try #require(Currency(code: "eur")))
        for former in [nil, profile.creditorID, "IE11ZZZ305180"] {
            let order = DebitOrder(
                DebitReference(Self.reference, isRefund: false),
                amount: Money(minorUnits: 100, currency: euro), payer: "Ada", address: nil,
                merchant: "Shop",
                mandate: .init(
                    reference: "M", signed: CivilDay(now), isRecurrent: true, formerCreditor: former
                ),
                decided: now)
            #expect(try DebitOrder(encoded: order.encoded) == order)
            let bytes = order.document(iban: "DE89370400440532013000", from: profile, at: now)
            let text = String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace }
            let amendment =
                "</DtOfSgntr><AmdmntInd>true</AmdmntInd><AmdmntInfDtls><OrgnlCdtrSchmeId>"
                + "<Id><PrvtId><Othr><Id>IE11ZZZ305180</Id>"
            #expect(
                text.contains(former == "IE11ZZZ305180" ? amendment : "</DtOfSgntr></MndtRltdInf>"))
        }
    }

    @Test("a creditor identifier is checked without its business code")
    func creditor() {
        let typed = Creditor(name: "", identifier: "de98 abc 0999 9999 999")
        #expect(typed?.identifier == "DE98ABC09999999999")
        for wrong in ["", "DE97ZZZ09999999999", "DE98ZZZ0999999999ü"] {
            #expect(Creditor(name: "", identifier: wrong) == nil)
        }
    }
}
