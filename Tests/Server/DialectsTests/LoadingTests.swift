import ConfigText
import Dialects
import Foundation
import ISO8583
import Primitives
import Testing

@Suite("A dialect's file")
struct LoadingTests {
    /// Nodes compare digests: a changed file stops its links during a rolling upgrade.
    @Test("the shipped dialects keep their digests")
    func digests() throws {
        let digests = try Dialect.shippedNames.map {
            String(try Dialect.load($0).digest, radix: 16)
        }
        #expect(
            digests == [
                "76f266201d97de6", "aa9ffd72120f5dc5", "68f434d60d756f38", "6cd827d2d44ea45",
            ])
    }

    @Test("comments, quotes and line ends do not change the digest, and a value does")
    func sameness() throws {
        let copy = try dialect("sunny", [("\"0100\"", "0100 # hold"), ("\n", "\r\n")])
        #expect(copy.isStandard && copy.digest == Dialect.standard.digest)
        #expect(try dialect("sunny", [("\n", "\r")]).isStandard)
        #expect(try !dialect("sunny", [("\"012\"", "\"812\"")]).isStandard)
    }

    /// The replaced text, its replacement, the error, and a text of the line that the error names.
    private static let mistakes: [(String, String, String, String)] = [
        ("  7: n10", "  5: n10", "field 5 is defined twice: also at host.yaml:11", "5: n10"),
        ("  7: n10", "  3: n10", "a key stands twice: 3", "3: n6"),
        ("  7: n10", "  129: n10", "names no field", "129"),
        ("2: n..19", "2: n..100", "counts up to 99, and cannot say 100", "n..100"),
        (
            "2: n..19", "2: n..16", "needs 19 characters, and field 2 has room for 16",
            "$card_number"
        ),
        ("2: n..19", "2: LLVAR", "must be a format such as", "LLVAR"),
        ("4-6: n12", "4-6: b6", "has bytes, and $amount characters", "$amount"),
        ("11: n6", "11: n4", "needs 6 characters", "$stan"),
        ("37: an12", "37: n12", "does not allow the value's characters", "$reference"),
        ("41: ans8", "41: { format: ans8, encoding: bcd }", "must be ascii or ebcdic037", "bcd"),
        ("forwarder: n11", "forwarder: n10", "take 41 places, and the field has 42", "forwarder"),
        ("b......999999", "b..40", "the subfields may take", "$directory_id"),
        ("3: \"000000\"", "3: \"0000000\"", "needs 7 characters", "0000000"),
        ("4: $amount", "4: amount", "a fact begins with $", "4: amount"),
        ("4: $amount", "4: $ammount", "did you mean $amount?", "$ammount"),
        ("4: $amount", "4:", "must be a constant", "4:"),
        ("$local_time.MMDD", "$local_time.mmdd", "needs its digits", "mmdd"),
        ("18: $merchant_category", "18: $original.type", "authorize has no $original.type", "18:"),
        ("18: $merchant_category", "69: \"276\"", "field 69 is not defined", "69:"),
        ("127.3: $eci", "127.11: $eci", "has no subfield 11", "127.11"),
        ("127.3: $eci", "127: \"00\"", "the field is set twice", "127:"),
        ("127.3: $eci", "48: $cvc$eci", "cannot share a value", "48:"),
        ("cardholder: C", "customer: C", "initiator is never this", "customer"),
        ("  reverse:", "  revers:", "did you mean reverse?", "revers:"),
        ("      90.stan: $original.stan\n", "", "cannot reverse an increment", "0420"),
        ("{ 3: \"200000\" }", "{}", "could not tell it from capture", "like: capture"),
        (", 95.amount: $remaining_amount", "", "no field has $remaining_amount", "like: reverse"),
        ("match: [11, 41]", "match: [41]", "could be taken for that of another", "0100"),
        ("match: [11, 41]", "match: [2, 11, 41]", "has card data", "match"),
        ("confirm: [4, 37, 49]", "confirm: [37]", "for another amount would count", "confirm"),
        ("  code: 39", "  code: 39\n  host_reference: 37", "cannot repeat", "host_reference"),
        ("  approval_code: 38\n", "", "no answer has $approval_code", "$approval_code"),
        ("[\"00\", \"08\", \"11\"]", "[\"0?\"]", "has yet to define", "0?"),
        ("[\"00\", \"08\", \"11\"]", "[0]", "0 is no code", "[0]"),
        ("partial: [\"10\"]", "partial: [\"51\"]", "51 is listed twice", "01-05"),
        ("{ host_remembers: true }", "{}", "host_remembers is missing", "reversals"),
        ("  128: b8 # MAC\n", "", "field 128 cannot hold a MAC", "algorithm"),
        ("38, 39, 41", "38, 41", "an approval could be forged", "covers"),
        ("38, 39, 41", "38, 39", "without field 41", "covers"),
        ("[2, 3, 4, 7", "[2, 3, 7", "without field 4,", "covers"),
        ("  code: 39", "  code: 39\n  host_reference: 2", "has card data", "host_reference"),
        ("  code: 39", "  code: 39\n  host_reference: 127.2", "has card data", "host_reference"),
        ("  code: 39", "  code: 39\n  host_reference: 127", "has card data", "host_reference"),
        ("  code: 39", "  code: 39\n  network_transaction_id: 45", "has card data", "_id: 45"),
        ("approval_code: 38", "approval_code: 127.2", "has card data", "_code: 127.2"),
        ("match: [11, 41]", "match: [11, 41, 48]", "has card data", "match"),
        ("length: binary2", "length: binary2, tpdu: \"6000\"", "must be 5 bytes", "tpdu"),
        ("time_zone: UTC", "time_zone: CST", "Europe/Berlin", "CST"),
        ("time_zone: UTC", "time_zone: " + String(repeating: "[", count: 99_999), "nested", "[["),
    ]

    @Test("a mistake is refused with its line and a remedy", arguments: mistakes.indices)
    func mistake(index: Int) throws {
        let (old, new, error, line) = Self.mistakes[index]
        try expectRefusal(text("iso1987", [(old, new)]), error, line)
    }

    @Test("a dialect that cannot reverse is refused")
    func withoutReversals() throws {
        let whole = try text()
        let (start, end) = try (
            #require(whole.range(of: "  reverse:")), #require(whole.range(of: "  sign_on:"))
        )
        try expectRefusal(
            String(whole[..<start.lowerBound] + whole[end.lowerBound...]), "cannot reverse",
            "common")
        // A request without an answer has no reference of the host.
        try expectRefusal(
            text("iso1987-bcd", [("      90.stan: $original.stan\n", "")]),
            "cannot reverse a request that had no answer", "0400")
    }

    private func expectRefusal(_ text: String, _ error: String, _ line: String) throws {
        let failure = try #require(throws: CommandFailure.self) {
            try Dialect.read(text, file: "host.yaml")
        }
        #expect("\(failure)".contains(error), "\(failure)")
        let number = try #require(failure.place.flatMap { Int($0.dropFirst("host.yaml:".count)) })
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        #expect(lines[number - 1].contains(line), "\(failure)")
    }

    @Test("local times follow the zone's summer time, and the transmission time stays UTC")
    func zones() throws {
        let berlin = try dialect(
            "iso1987",
            [("UTC", "Europe/Berlin"), ("37: $reference", "37: ${local_time.YDDDhh}$stan")])
        var facts = Facts.sample
        var message = try #require(try berlin.message(.sale, facts))
        #expect(
            [7, 12, 13, 37].map(message.text) == ["0701223000", "003000", "0702", "618300000012"])
        facts.time = Timestamp(milliseconds: 1_861_916_400_000 - 1000)
        message = try #require(try berlin.message(.sale, facts))
        #expect([7, 12, 37].map(message.text) == ["1231225959", "235959", "836623000012"])
    }

    @Test("the manual's dialect loads, and the manual names every fact")
    func manual() throws {
        let file = URL(filePath: #filePath)
            .appending(path: "../../../../docs/reference/links/dialects.md").standardized
        let manual = try String(contentsOf: file, encoding: .utf8)
        let example = try #require(
            manual.components(separatedBy: "```").first { $0.hasPrefix("yaml\nframe:") })
        let dialect = try Dialect.read(String(example.dropFirst(5)), file: "dialects.md")
        #expect(try !dialect.bytes(of: .release).isEmpty)
        #expect(Fact.allCases.filter { !manual.contains("`$\($0.rawValue)`") } == [])
    }

    @Test(
        "a mutated file is refused, or makes messages that it reads",
        arguments: Dialect.shippedNames)
    func fileFuzz(name: String) throws {
        var random = SeededRandom(seed: 8583)
        // A file costs as much as a thousand messages.
        let count = max(60, fuzzCount / 1000)
        let words = try text(name).split(separator: " ", omittingEmptySubsequences: false)
        let odd = "0 -1 999999 b.1 b1 n1 z3 x+n1 {} [] $ ${ . 2. 55.00 ~ é".split(separator: " ")
        for _ in 0..<count {
            var mutant = words
            let place = try #require(
                words.indices.filter { !words[$0].isEmpty }.randomElement(using: &random))
            // A word of the same kind gets past the parser more often.
            let alike = words.filter {
                $0.last == words[place].last && $0.first?.isNumber == words[place].first?.isNumber
            }
            let ending = words[place].last.map { ":,\n".contains($0) ? String($0) : "" } ?? ""
            mutant[place] =
                random.chance(1, in: 3)
                ? try #require(odd.randomElement(using: &random)) + ending
                : try #require(alike.randomElement(using: &random))
            guard let dialect = try? Dialect.read(mutant.joined(separator: " "), file: "f") else {
                continue
            }
            for operation in Dialect.Operation.allCases {
                guard let message = try? dialect.message(operation, Facts.sample),
                    let bytes = try? Codec.encode(message, specification: dialect.specification)
                else { continue }
                #expect(try Codec.decode(bytes, specification: dialect.specification) == message)
            }
        }
    }
}
