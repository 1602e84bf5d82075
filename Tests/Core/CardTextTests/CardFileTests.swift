import CardText
import Payments
import Primitives
import Testing

private let visa = "4242424242424242"
private let iban = "DE89370400440532013000"
private let header = "customer_id,card.id,card.number,card.exp_month,card.exp_year,description\n"

private func read(
    _ bytes: some Sequence<UInt8>, by reader: CardFileReader = CardFileReader(isLive: false),
    chunk: Int = 5
) throws(FileFault) -> [ReadRow] {
    var (reader, rows, bytes) = (reader, [ReadRow](), Array(bytes))
    for start in stride(from: 0, to: bytes.count, by: chunk) {
        rows += try reader.read(Array(bytes[start...].prefix(chunk)))
    }
    return rows + (try reader.read([]))
}

extension ReadRow {
    fileprivate var row: FileRow? { if case .row(let row, _) = self { row } else { nil } }

    /// Ids, number and expiry; or the line and its fault.
    fileprivate var summary: String {
        switch self {
        case .invalid(let line, let fault): return "\(line) \(fault.code)"
        case .row(let row, let number):
            let head =
                "\(row.customer) \(row.method ?? "-") "
                + number.read { String(decoding: $0, as: UTF8.self) }
            guard case .card(let expiry, _) = row.kind else { return head }
            return head + " \(expiry.month)/\(expiry.year)"
        }
    }
}

@Suite struct CardFileTests {
    @Test(
        "files as processors and spreadsheets save them give the same row",
        arguments: [
            header + "cus_1,pm_1,\(visa),9,2031,",
            "ID,CARD.ID,CARD.NUMBER,CARD.EXP_MONTH,CARD.EXP_YEAR\r\ncus_1,pm_1,\(visa),09,31\r\n",
            "\u{FEFF}Cards; of December\r\n\r\ncustomer;card id;number;expiry;;\r\n;;;\r\n"
                + "cus_1;pm_1;4242 4242 4242 4242;09/31;;\r\ncustomer;card id;number;expiry\r\n"
                + "Exported 2026-12-30 09:28:02\r\n",
            "\"number\"\t\"expiry\"\t\"customer\"\t\"card_id\"\r'\(visa)\t2031-09\tcus_1\tpm_1",
            "sep=|\ncustomer|card_id|number|expiry\n\"cus_1\"|pm_1|=\"\(visa)\"|931\n",
            """
             {"note": "customers", "other": [{"cards": [1]}], "customers": [{"id": "cus_0"},
              {"id": "cus_1", "description": "\\"}]\\\\", "cards": [
               {"id": "pm_1", "number": "\(visa)", "exp_month": 9, "exp_year": 2031}]}]}
            """,
        ])
    func layouts(text: String) throws {
        let wide: [UInt8] = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        for bytes in [Array(text.utf8), wide] {
            for chunk in [1, 5, 1000] {
                let rows = try read(bytes, chunk: chunk)
                #expect(rows.map(\.summary) == ["cus_1 pm_1 \(visa) 9/2031"])
            }
        }
    }

    @Test("named columns are read, also from Windows-1252")
    func named() throws {
        let columns: [CardColumn: String] = [
            .customer: "shopperReference", .method: "id", .number: "PAN", .expiry: "Gültig",
            .description: "",
        ]
        let text =
            "shopperReference;id;PAN;Gültig;holder;description\n"
            + "a@b.example;8415995487234100;\(visa);1103;Jürgen;\(visa)\n"
        let bytes = text.unicodeScalars.map { UInt8($0.value) }
        let reader = CardFileReader(columns: columns, isLive: false, expiryFormat: .mmyy)
        let rows = try read(bytes, by: reader)
        #expect(rows.map(\.summary) == ["a@b.example 8415995487234100 \(visa) 11/2003"])
        #expect(rows.first?.row?.billing.name == "Jürgen")
    }

    @Test(
        "an expiry with two meanings needs its format",
        arguments: [
            ("11/03", nil, "2 expiry_ambiguous"), ("11/03", ExpiryFormat.yymm, "3/2011"),
            ("3103", nil, "3/2031"), ("32031", nil, "3/2031"), ("203103", nil, "3/2031"),
            ("2026-12-30", nil, "2 expiry_ambiguous"), ("2031-03-31", .date, "3/2031"),
            ("31/03", .mmyy, "2 expiry_malformed"), ("30-Dec", nil, "2 expiry_malformed"),
        ] as [(String, ExpiryFormat?, String)])
    func expiries(text: String, format: ExpiryFormat?, expected: String) throws {
        let reader = CardFileReader(isLive: false, expiryFormat: format)
        let rows = try read("customer,number,expiry\nc,\(visa),\(text)".utf8, by: reader)
        #expect(rows.first?.summary.hasSuffix(expected) == true)
    }

    @Test(
        "an invalid row names its line and its column, and the next is read",
        arguments: [
            ("c,m,4.24242E+15,9,31,", "number_rounded"),
            ("c,m,\"4,24242E+15\",9,31,", "number_rounded"),
            ("c,m,4242424242424240,9,31,", "number_rounded"),
            ("c,m,4242424242424243,9,31,", "number_check_digit"),
            ("c,m,424242TPSa0L4242,9,31,", "number_malformed"),
            ("c,m,4111111111111111,9,31,", "number_live_card"),
            ("c,m,,9,31,", "number_missing"), (",m,\(visa),9,31,", "customer_missing"),
            ("c;m;\(visa);9;31", "number_missing"),
            ("c,8.416E+15,\(visa),9,31,", "method_rounded"),
            ("c,m,\(visa),13,31,", "exp_month_malformed"),
            ("c,m,\(visa),9,1999,", "exp_year_malformed"), ("c,m,\(visa),9", "exp_year_missing"),
            ("c,m,\(visa),9,31,a,b", "row_extra_fields"),
            ("c,m\(visa)7,\(visa),9,31,", "method_holds_number"),
            ("c,4539148803436467,\(visa),9,31,", "method_holds_number"),
            ("'4539148803436467,m,\(visa),9,31,", "customer_holds_number"),
            ("c,m,\(visa),9,31,was 5555 5555 5555 4444", "description_holds_number"),
            ("c,m,\(visa),9,31," + String(repeating: "a", count: 5001), "description_too_long"),
        ])
    func invalidRows(line: String, code: String) throws {
        let rows = try read((header + line + "\nc,m,\(visa),9,31,").utf8)
        #expect(rows.map(\.summary) == ["2 \(code)", "c m \(visa) 9/2031"])
    }

    @Test("a network's id may look like another brand's card of 15 digits, and like no other")
    func networkIDs() throws {
        let amex = "378282246310005"
        let lines = [(visa, amex), (visa, "5555555555554444"), (amex, "371449635398431")]
            .map { "c,\($0.0),0931,\($0.1)\n" }
        let rows = try read(("customer,number,expiry,network_id\n" + lines.joined()).utf8)
        let refused = ["3 network_id_holds_number", "4 network_id_holds_number"]
        #expect(rows.map(\.summary) == ["c - \(visa) 9/2031"] + refused)
    }

    @Test("live mode refuses test cards, and long numbers that a spreadsheet has ended with zeros")
    func liveMode() throws {
        let rounded = try #require(
            (0...9).map { "41111111111111\($0)0000" }.first { (try? CardNumber($0.utf8)) != nil })
        let lines = [visa, rounded, "4111111111111111"].map { "c,m,\($0),9,31\n" }
        let rows = try read((header + lines.joined()).utf8, by: CardFileReader(isLive: true))
        let expected = ["2 number_test_card", "3 number_rounded", "c m 4111111111111111 9/2031"]
        #expect(rows.map(\.summary) == expected)
    }

    @Test(
        "a file that cannot be read is refused without any of its text",
        arguments: [
            "", "cus_1,\(visa),9,31\n", "id,number,expiry\nc,\(visa),0931",
            "customer,number,Number,expiry\n", header + "c,m,\"\(visa),9,31\n", "PK\u{3}\u{4}",
            "{}", "{\"customers\": [{\"cards\": [{\"number\": \"\(visa)\"}]}",
            "{\"customers\": [\"\(visa)\"]}", "{\"customers\": [{\"cards\": {\"data\": []}}]}",
            "{\"customers\": []} \(visa)", "{\"customers\": [{\"id\" \"\(visa)\"}]}",
            "{\"customers\": [{\"id\": \"" + String(repeating: "4", count: 1 << 20) + "\"}]}",
        ])
    func unreadable(text: String) throws {
        let fault = try #require(throws: FileFault.self) { try read(text.utf8, chunk: 4096) }
        #expect(!(fault.what + fault.remedy).contains("4"))
    }

    @Test(
        "an archive is left to its sender, as the operator cannot decrypt it",
        arguments: [[0x50, 0x4B, 3, 4], [0x1F, 0x8B, 8, 0]] as [[UInt8]])
    func archive(start: [UInt8]) throws {
        let fault = try #require(throws: FileFault.self) { try read(start) }
        #expect(fault.remedy.hasPrefix("have the sender encrypt"))
    }

    @Test("JSON brings metadata and the default, and numbers rows by card")
    func json() throws {
        let card = "\"number\": \"\(visa)\", \"exp_month\": 9, \"exp_year\": 2031"
        let rows = try read(
            """
            {"customers": [
              {"id": "cus_1", "default_source": "card_2", "metadata": {"b": "2", "a": 1, "c": ""},
               "cards": [{"id": "card_1", \(card)},
                 {"id": "card_2", \(card), "address_country": "USA", "transaction_ids": ["07"]}]},
              {"id": "cus_2", "metadata": {"old": "\(visa)"}, "cards": [{\(card)}]}]}
            """.utf8)
        #expect(rows.map { $0.row?.isDefault } == [false, true, nil])
        #expect(rows.last?.summary == "3 row_holds_number")
        let second = try #require(rows[1].row)
        #expect(second.metadata.map { $0.key + $0.value } == ["a1", "b2"])
        #expect(second.billing.country == "US")
        #expect(
            second.kind == .card(try #require(CardExpiry(month: 9, year: 2031)), networkID: "07"))
    }

    @Test("Stripe's mandates take their day and creditor from the options")
    func mandates() throws {
        let (day, creditor) = (CivilDay(written: "2024-05-06"), "DE98ZZZ09999999999")
        let text = """
            customer_id,email,description,source_id,payment_method_id,owner_name,iban,\
            mandate_reference,currency
            cus_1,a@b.example,,src_1,,Ada,de89 3704 0044 0532 0130 00,REF-1,eur
            cus_2,,,,pm_2,Bob,DE88370400440532013000,REF-2,eur
            cus_3,,pays from de89 3704 0044 0532 0130 00,,pm_3,Cy,\(iban),REF-3,eur
            cus_4,,,,pm_4,Di,\(iban),,eur
            """
        let reader = CardFileReader(isLive: false, signedOn: day, creditor: creditor)
        let rows = try read(text.utf8, by: reader)
        #expect(
            rows.map(\.summary) == [
                "cus_1 src_1 \(iban)", "3 iban_check_digit", "4 description_holds_number",
                "5 mandate_reference_missing",
            ])
        #expect(rows[0].row?.kind == .debit(reference: "REF-1", signed: day, creditor: creditor))
    }

    @Test(
        "a row that is written, or sent to a leader, is read back whole", arguments: [visa, iban])
    func roundTrip(number: String) throws {
        let isCard = number == visa
        let expiry = try #require(CardExpiry(month: 1, year: 2020))
        let signed = CivilDay(written: "2024-05-06")
        var row = FileRow(
            line: 2, customer: "cus_1", method: "pm_1", isDefault: true,
            description: "=\"one\", two;\nthree",
            kind: isCard
                ? .card(expiry, networkID: "012345678901234")
                : .debit(reference: "A,1", signed: signed, creditor: "DE98ZZZ09999999999"))
        (row.contact.name, row.contact.email, row.billing.name) = ("李", "a@b.example", "Li")
        (row.billing.line1, row.billing.line2, row.billing.city) = ("1 Way", "Flat 2", "Bern")
        (row.billing.state, row.billing.postalCode, row.billing.country) = ("BE", "03000", "CH")
        row.billing.email = isCard ? nil : row.contact.email
        let head = isCard ? CardFileWriter.cardHeader : CardFileWriter.mandateHeader
        #expect(try read(head).isEmpty)
        let rows = try read(head + CardFileWriter.line(row, number: number.utf8))
        #expect(rows.map(\.row) == [row] && rows[0].summary.contains(number))

        var writer = ByteWriter()
        writer.fields(row)
        var reader = ByteReader(writer.takeBytes()[...])
        #expect(try reader.field(FileRow.self) == row)
    }

    @Test("the mapping has no formula, and nothing of an invalid row")
    func mapping() {
        let kind = FileRow.Kind.debit(reference: "R", signed: nil, creditor: nil)
        let row = FileRow(line: 2, customer: "=A1,B1", kind: kind)
        let lines =
            MappingLine.refused(row, reason: "deleted")
            + MappingLine.invalid(line: 3, RowFault(.number, .rounded))
        #expect(
            String(decoding: lines, as: UTF8.self)
                == "2,\"'=A1,B1\",,,,,refused,deleted\r\n3,,,,,,invalid,number_rounded\r\n")
    }
}
