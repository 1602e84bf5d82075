import Packs
import Payments
import Primitives
import Testing

/// Tables as others write them. The headings are those of public tables; the rows are made up.
@Suite struct RangeReaderTests {
    @Test(
        "the usual layouts need no options",
        arguments: [
            "BIN,Brand,Type,Category,Issuer,isoCode2,isoCode3,CountryName\n"
                + "412345,VISA,DEBIT,Gold,\"A, B\",AT,AUT,AUSTRIA\n",
            "bin,brand,type,category,issuer,alpha_2,alpha_3,country\n"
                + "412345,VISA,DEBIT,Gold,,AT,AUT,Austria",
            "iin_start,iin_end,number_length,scheme,brand,type,prepaid,country\n"
                + "412345,,16,visa,Gold,debit,,AT\n",
            "lowAccountRange,highAccountRange,binNum,countryAlpha3,productDescription,"
                + "fundingSource\n4123450000000000000,4123459999999999999,41,AUT,Gold,DEBIT\n",
            "BIN|Min|Max|Type|Product|Country\n412345|16|19|D|Gold|040\n",
            "\u{FEFF}Ranges of December\r\n\r\nRange low;Range high;Country;Funding;Product;;\r\n"
                + "412.345.000;\"412 345 999\";40;Debit; Gold ;;\r\n;;;;;;\r\n"
                + "Range low;Range high;Country;Funding;Product\r\nTotal;1\r\n",
            "bin\tcountry\tfunding\tproduct\n412345.0\t40.0\tdebit\tGold\n",
            "bin;country;funding;product\n4,12345E+05;AT;debit;Gold\n",
            "bin,country,funding,product\n\"=\"\"412345\"\"\",at,R,Gold\n'412345,AT,D,Gold\n",
        ])
    func layouts(text: String) throws {
        let table = try pack(text).table
        #expect(try table["412345"] == "AT debit Gold")
        #expect(try table["412345999999"] == "AT debit Gold")
        #expect(try [table["412344999999"], table["412346"]] == [nil, nil])
    }

    @Test("UTF-16 and Latin-1 give the same pack as UTF-8")
    func encodings() throws {
        let text = "bin,country,product\n412345,FR,Carte Privilège\n"
        let wide: [UInt8] =
            [0xFF, 0xFE] + text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        for bytes in [wide, text.unicodeScalars.map { UInt8($0.value) }] {
            var reader = RangeReader()
            #expect(try pack(bytes, &reader).head == pack(text).head)
        }
    }

    @Test("NA is Namibia, a prepaid flag overrules the funding, and empty cells are unknown")
    func values() throws {
        let table = try pack(
            "bin,country,type,prepaid,product\n400001,NA,NA,,NA\n400002,UK,debit,y,\n400003,,C,n,x"
        ).table
        #expect(try table["400001"] == "NA unknown -")
        #expect(try table["400002"] == "GB prepaid -")
        #expect(try table["400003"] == "- credit x")
    }

    @Test("other headings are named, and an empty name leaves a column out")
    func named() throws {
        let text = "Von;Bis;Länderkürzel;Type\n412345;412347;DEU;VISA\n"
        let names: [RangeColumn: String] = [
            .low: "Von", .high: "bis", .country: "Länderkürzel", .funding: "",
        ]
        #expect(try pack(text, named: names).table["412346"] == "DE unknown -")
    }

    @Test(
        "a fault names its line and its cell",
        arguments: [
            ("41234,,DE,", "\"41234\" has 5 digits"), ("4.12345E+15,,DE,", "rounded"),
            ("41x345,,DE,", "is not a prefix"), (",,DE,", "is not a prefix"),
            ("412346,412345,DE,", "ends before"), ("412345,,Germany,", "not a country"),
            ("412345,,DE,visa", "not a funding"), ("412345,,DE,C,more", "5 fields"),
            ("400000,,FR,", "line 2 has the same range"), ("412345,,\"DE", "never closed"),
            ("41234567890123456789,,DE,", "\"41234567************\""),
        ])
    func faults(row: String, what: String) throws {
        let fault = #expect(throws: CSVFault.self) {
            try pack("low,high,country,funding\n400000,,DE,\n\(row)\n")
        }
        #expect(fault?.line == 3)
        #expect(fault?.what.contains(what) == true, "\(fault?.what ?? "")")
    }

    @Test(
        "a file without a usable header or rows is refused",
        arguments: [
            ("", "prefixes"), ("412345,DE\n", "prefixes"), ("bin,land\n412345,DE\n", "country"),
            ("bin,country\n", "no ranges"), ("bin,country,Country\n", "two columns"),
            ("range_low,upper,country\n412345,412399,DE\n", "none of ends"),
        ])
    func headers(text: String, what: String) {
        let fault = #expect(throws: CSVFault.self) { try pack(text) }
        #expect(fault?.what.contains(what) == true, "\(fault?.what ?? "")")
    }

    @Test("invalid rows are left out on request, and counted")
    func skipping() throws {
        var reader = RangeReader(skipsInvalid: true)
        let text = "bin,country\n400000,DE\n2102,CN\n400000,FR\n400001,AN\n"
        let table = try pack(Array(text.utf8), &reader).table
        #expect(try [table["400000"], table["400001"]] == ["DE unknown -", nil])
        #expect(reader.skippedCount == 3)
        #expect(reader.firstSkipped?.line == 3)
    }

    @Test("every country is found by each of its codes")
    func countries() {
        #expect(Country.all.count == 250)
        for country in Country.all where country.code != "XK" {
            for code in [country.code.lowercased(), country.alpha3, "\(country.number)"] {
                #expect(Country(anyCode: code) == country)
            }
        }
        #expect(["", "0", "D", "DEUX", "Ä"].compactMap(Country.init(anyCode:)).isEmpty)
    }
}
