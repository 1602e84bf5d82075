import Connectors
import Dialects
import Foundation
import ISO8583
import ISO8583Connector
import Payments
import Primitives
import Testing

extension ISO8583Connector {
    fileprivate init(_ name: String) throws { self.init(try Dialect.load(name)) }

    fileprivate func whole(_ message: LinkMessage, hasCode: Bool = true) throws -> Message {
        try request(
            message, acquirerID: 12345, number: Secret(Array("4242424242424242".utf8)),
            verificationCode: hasCode ? Secret(Array("123".utf8)) : nil)
    }

    fileprivate func whole(_ operation: LinkOperation) throws -> Message {
        try whole(#require(message(for: operation)))
    }

    /// The reading of an answer that echoes the request, with `fields` in place of its own.
    fileprivate func reading(
        _ operation: LinkOperation, _ code: String, _ fields: [FieldNumber: String] = [:]
    ) throws -> Reading {
        var answer = try #require(dialect.response(to: whole(operation), code: code))
        for (number, text) in fields { answer.set(number, text: text) }
        let bytes = try Codec.encode(answer, specification: dialect.specification)
        return read(linkMessage(of: answer, bytes[...]), to: operation)
    }
}

@Suite("The connector in a dialect")
struct DialectConnectorTests {
    /// Recorded from the last connector that had this dialect in its code. It never changes.
    @Test("the standard dialect has the bytes and the meanings of the releases before dialects")
    func standard() throws {
        let connector = ISO8583Connector(.standard)
        let recording = Recording(
            connector: connector, specification: connector.dialect.specification,
            complete: connector.whole(_:hasCode:), mayHoldMoney: connector.dialect.mayHoldMoney)
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "Golden/sunny.txt")
        let pinned = try String(contentsOf: file, encoding: .utf8).split(separator: "\n")
        let lines = try recording.lines()
        #expect(lines.count == pinned.count)
        for (line, golden) in zip(lines, pinned) { #expect(line == golden) }
    }

    @Test("every operation is said, recognized and approved", arguments: Dialect.shippedNames)
    func operations(name: String) throws {
        let connector = try ISO8583Connector(name)
        let dialect = connector.dialect
        var seen: Set<Dialect.Operation> = []
        for (title, operation) in try Operations(told: ProcessorFacts(id: "HOST00000042")).all {
            let message = try #require(connector.message(for: operation), "\(title)")
            #expect(connector.decode(message)?.contains(.primaryAccountNumber) == false)
            let bytes = try Codec.encode(
                connector.whole(message), specification: dialect.specification)
            let sent = try Codec.decode(bytes, specification: dialect.specification)
            #expect(sent.text(.primaryAccountNumber) == "4242424242424242")
            let kind = try #require(dialect.operation(of: sent), "\(title)")
            seen.insert(kind)
            let assigned: [FieldNumber: String] = name == "iso1987-bcd" ? [37: "HOST00000042"] : [:]
            let reading = try connector.reading(
                operation, #require(dialect[kind]).codes.approval, assigned)
            guard case .approved = reading else { Issue.record("\(title): \(reading)"); continue }
        }
        #expect(seen == Set(Dialect.Operation.allCases.filter { !$0.isNetwork }))
    }

    @Test("the owner knows the kind of a payment by its message", arguments: Dialect.shippedNames)
    func kinds(name: String) throws {
        let (connector, operations) = (try ISO8583Connector(name), try Operations())
        let kinds = ["hold", "authenticated sale", "recurring hold", "verify"].map { title in
            connector.message(for: operations[title]).flatMap(connector.kind)
        }
        #expect(kinds == [.hold, .authenticated, .recurring, nil])
    }

    @Test(
        "the host is told a payment's place in a series",
        arguments: [
            ("sunny", 46, "4801"), ("iso1987-bcd", 48, "RC001"), ("iso1993", 48, "007001"),
        ] as [(String, FieldNumber, String)])
    func series(name: String, field: FieldNumber, tag: String) throws {
        let connector = try ISO8583Connector(name)
        var hold = try Operations()["hold"]
        for (initiator, mark) in [(StoredCredential.Initiator.cardholder, "F"), (.merchant, "R")] {
            for isRecurring in [false, true] {
                let credential = StoredCredential(
                    initiator: initiator, networkTransactionID: nil, isRecurring: isRecurring)
                #expect(try StoredCredential(encoded: credential.encoded) == credential)
                hold.presence = hold.presence.with(credential)
                #expect(try connector.whole(hold).text(field)?.contains(tag + mark) == isRecurring)
            }
        }
    }

    @Test("a dialect can tell the host an exemption") func exemption() throws {
        let text = try #require(Dialect.text(ofShipped: "iso1987-bcd")).replacing(
            "48.EC: $eci", with: "48.EX: { by: exemption, low_value: \"04\" }")
        let connector = ISO8583Connector(try Dialect.read(text, file: "own"))
        var hold = try Operations()["hold"]
        #expect(try connector.whole(hold).text(48)?.contains("EX") == false)
        hold.presence.law = AppliedLaw([
            AppliedRule(.exempt(.lowValue), pack: "p", version: 1, packID: PackID(1), name: "r")
        ])
        #expect(try connector.whole(hold).text(48)?.contains("EX00204") == true)
    }

    @Test("a card number in an approval code is masked") func maskedApprovalCode() throws {
        // Element 38 is too short for one.
        let text = try #require(Dialect.text(ofShipped: "iso1987-bcd"))
            .replacing("approval_code: 38", with: "approval_code: 48.AC")
            .replacing("38: $approval_code", with: "48.AC: $approval_code")
        let connector = ISO8583Connector(try Dialect.read(text, file: "own"))
        let reading = try connector.reading(
            Operations()["hold"], "00", [37: "HOST00000042", 48: "AC0164242424242424242"])
        let told = ProcessorFacts(id: "HOST00000042")
        #expect(reading == .approved(code: "(hidden)", check: .unchecked, told))
    }

    @Test("a decline has Mastercard's advice from the dialect's place") func advice() throws {
        let hosts: [(String, String, String)] = [
            ("sunny", "05", "92031238402"), ("iso1987-bcd", "05", "84002"),
            ("iso1993", "100", "084002"),
        ]
        for (name, refusal, head) in hosts {
            let (connector, hold) = (try ISO8583Connector(name), try Operations()["hold"])
            for (code, advice) in [("21", Decline.Advice.stopRecurring), ("40", nil), ("3", nil)] {
                let reading = try connector.reading(hold, refusal, [48: head + code])
                let expected = Decline(reason: .generic, responseCode: "05", advice: advice)
                #expect(reading == .declined(expected), "\(name) \(code)")
            }
        }
    }

    @Test("the dialects of 1987 know every code that forbids a retry") func finalCodes() throws {
        let codes = RefusalRow.ofCodes.filter { $0.row.retry == .never }.flatMap { $0.codes }
        for name in ["sunny", "iso1987", "iso1987-bcd"] {
            let (connector, hold) = (try ISO8583Connector(name), try Operations()["hold"])
            for code in codes {
                #expect(try connector.reading(hold, code) == .declined(Decline(iso8583: code)))
            }
        }
    }

    @Test("an unlisted code is unknown, and a listed decline has the schemes' code")
    func codes() throws {
        let (connector, operations) = (try ISO8583Connector("iso1993"), try Operations())
        let hold = operations["hold"]
        #expect(try connector.reading(hold, "116") == .declined(Decline(iso8583: "51")))
        for code in ["199", "002", "911", "400"] {
            #expect(try connector.reading(hold, code) == .unknown)
        }
        #expect(try connector.reading(hold, "909") == .declined(Decline(iso8583: "96")))
        #expect(try connector.reading(operations["capture"], "909") == .unknown)
        #expect(try connector.reading(operations["capture"], "913") == .unknown)
        #expect(try connector.reading(operations["capture again"], "913") == .approved())
        #expect(try connector.reading(operations["cancel"], "914") == .approved())
        #expect(try connector.reading(operations["cancel"], "902") == .unknown)
    }

    @Test(
        "an approval of another amount, currency or reference is unknown",
        arguments: ["sunny", "iso1987"])
    func confirmation(name: String) throws {
        let (connector, hold) = (try ISO8583Connector(name), try Operations()["hold"])
        #expect(try connector.reading(hold, "00") == .approved())
        for wrong: [FieldNumber: String] in [
            [4: "000000001999"], [49: "840"], [37: "01100000LFLJ"],
        ] {
            #expect(try connector.reading(hold, "00", wrong) == .unknown)
        }
    }

    @Test("a late answer may hold money unless it is a listed decline")
    func lateAnswers() throws {
        let connector = try ISO8583Connector("iso1993")
        let request = try connector.whole(Operations()["hold"])
        for code in ["000", "002", "199", "911", "116"] {
            let answer = try #require(connector.dialect.response(to: request, code: code))
            #expect(connector.dialect.mayHoldMoney(answer) == (code != "116"), "\(code)")
        }
    }

    @Test("the host's reference is required, returned, and sent in what follows")
    func hostReferences() throws {
        let connector = try ISO8583Connector("iso1987-bcd")
        let told = ProcessorFacts(id: "HOST00000042", networkTransactionID: "777")
        let operations = try Operations(told: told)
        #expect(connector.abilities.assignsReferences)
        #expect(try connector.reading(operations["hold"], "00") == .unknown)
        #expect(
            try connector.reading(operations["hold"], "00", [37: "HOST00000042", 48: "NT003777"])
                == .approved(told))
        let capture = try connector.whole(operations["capture"])
        #expect(capture.text(37) == "HOST00000042" && capture.text(38) == "A1B2C3")
        #expect(try !connector.whole(operations["reversed sale"]).contains(37))
        var late = try #require(
            connector.dialect.response(to: connector.whole(operations["hold"]), code: "00"))
        late.set(37, text: "HOST00000042")
        let approval = try #require(connector.unmatchedApproval(late, link: "host"))
        #expect(approval.hasHostReference && approval.number == operations["hold"].trace.stan)
    }

    @Test("a reversal of 1993 names its original in DE 56, with its reason and the freed amount")
    func reversals() throws {
        let (connector, operations) = (try ISO8583Connector("iso1993"), try Operations())
        func fields(_ title: String) throws -> [String?] {
            try [4, 24, 25, 56].map(connector.whole(operations[title]).text)
        }
        #expect(
            try fields("release") == [
                "000000000500", "401", "4004", "11009999912612312359530512345",
            ])
        #expect(
            try fields("reversed increment") == [
                "000000000600", "400", "4021", "11009999922612312359590512345",
            ])
        #expect(try fields("cancel")[2] == "4000")
    }

    @Test("names become ASCII, and are cut to their places")
    func names() throws {
        var hold = try Operations()["hold"]
        hold.merchantName = "Bäckerei Groß\\Söhne und Töchter von 1871"
        (hold.profile.city, hold.profile.country) = ("Łódź", Country(code: "PL"))
        #expect(
            try ISO8583Connector("iso1987").whole(hold).text(43)
                == "Backerei GrossSohne und TLodz         PL")
        hold.profile.line1 = String(repeating: "x", count: 200)
        let text = try #require(ISO8583Connector("iso1993").whole(hold).text(43))
        #expect(text.count == 99 && text.hasSuffix("xx\\Lodz\\") && text.contains("1871\\"))
    }

    @Test("an amount keeps its places behind another fact, and behind a sign")
    func amounts() throws {
        let text = try #require(Dialect.text(ofShipped: "sunny")).replacing(
            "    49: $currency",
            with: "    49: $currency\n    60: $currency$amount\n    97: D$amount")
        let connector = ISO8583Connector(try Dialect.read(text, file: "own.yaml"))
        let hold = try connector.whole(Operations()["hold"])
        #expect([60, 97].map(hold.text) == ["978000000002000", "D0000000000002000"])
    }

    @Test("an owner sends nothing for a shard that has another dialect")
    func differentDialects() throws {
        let text = try #require(Dialect.text(ofShipped: "iso1987"))
        let edited = try Dialect.read(text.replacing("\"59\"", with: "\"08\""), file: "own.yaml")
        let connectors = try [.init("sunny"), .init("iso1987"), ISO8583Connector(edited)]
        let hold = try Operations()["hold"]
        for shard in connectors {
            let message = try #require(shard.message(for: hold))
            for owner in connectors where owner.dialect !== shard.dialect {
                #expect(throws: ISO8583Connector.RequestFault.otherDialect) {
                    try owner.whole(message)
                }
            }
            // A release without dialects decodes the bytes as they are.
            let old = try? Codec.decode(
                message.bytes, specification: Dialect.standard.specification)
            #expect((old != nil) == shard.dialect.isStandard)
        }
    }

    @Test("card data that a host repeats does not travel to the shard")
    func repeatedCard() throws {
        let (connector, hold) = (try ISO8583Connector("iso1987-bcd"), try Operations()["hold"])
        let request = try connector.whole(hold)
        var answer = try #require(connector.dialect.response(to: request, code: "00"))
        answer[2] = request[2]
        answer.set(48, text: "CV003123NT003777PN0164242424242424242")
        let bytes = try Codec.encode(answer, specification: connector.dialect.specification)
        let passed = try #require(connector.decode(connector.linkMessage(of: answer, bytes[...])))
        #expect(!passed.contains(2) && passed.text(48) == "NT003777" && passed.text(39) == "00")
    }
}
