import Acquirer
import Dialects
import ISO8583
import MAC
import Primitives
import Testing

/// A host in a dialect, and a gateway that writes by the same file.
private struct Conversation {
    let dialect: Dialect
    let key: SoftwareMACKey?
    var host: AcquirerInstance
    var now = Timestamp(milliseconds: 1_800_000_000_000)

    init(_ name: String, terminals: Set<String> = []) throws {
        dialect = try #require(Dialect.shipped(name))
        key = dialect.mac.flatMap {
            SoftwareMACKey(algorithm: $0.algorithm, hex: "0123456789ABCDEFFEDCBA9876543210")
        }
        var options = AcquirerInstance.Options()
        options.assignments = Assignments(terminals: terminals)
        options.referenceDigitCount = dialect.answers.hostReference?.room
        host = AcquirerInstance(options: options)
    }

    func message(_ operation: Dialect.Operation, _ changes: [Fact: String] = [:]) throws -> Message
    {
        let usual: [Fact: String] = [
            .cardNumber: Messages.visa, .amount: "1000", .currency: "978", .stan: "000001",
            .terminal: "TERM0001", .merchantNumber: "1", .merchantCategory: "5999",
            .reference: "REFERENCE001", .originalType: "\(dialect[.sale]!.type)",
            .originalSTAN: "000001", .remainingAmount: "400", .releasedAmount: "600",
            .reversalReason: "cancel",
        ]
        let facts = Facts(
            usual.merging(changes) { $1 }, time: now, originalTime: now, expiry: now)
        return try #require(try dialect.message(operation, facts))
    }

    func bytes(_ message: Message) throws -> [UInt8] {
        var message = message
        if let rule = dialect.mac, let key, rule.applies(to: message.type) {
            let covered = try rule.prepare(&message, specification: dialect.specification)
            rule.place(key.mac(of: covered), in: &message)
        }
        return try Codec.encode(message, specification: dialect.specification)
    }

    mutating func answer(_ bytes: [UInt8]) -> Message? {
        let edge = HostEdge(dialect, key: key)
        for case .answer(let answer, _, _) in edge.receive(
            bytes[...], from: SessionID(1), at: now, by: &host)
        {
            return answer
        }
        return nil
    }

    mutating func meaning(
        _ operation: Dialect.Operation, _ changes: [Fact: String] = [:]
    ) throws -> CodeTable.Meaning? {
        let request = try bytes(message(operation, changes))
        return answer(request).flatMap { dialect.meaning(of: $0, to: operation) }
    }
}

struct DialectTests {
    @Test("A fault's code means the same in every dialect", arguments: Dialect.shippedNames)
    func codes(name: String) throws {
        let meanings: [String: CodeTable.Meaning] = [
            "05": .declined(as: "05"), "51": .declined(as: "51"), "91": .declined(as: "91"),
            "N7": .declined(as: "N7"), "68": .unknown, "94": .unknown, "10": .partial,
        ]
        for (code, meaning) in meanings {
            var talk = try Conversation(name)
            _ = talk.host.onCommand(try ControlCommand("decline \(code)"))
            #expect(try talk.meaning(.sale) == meaning, "\(code)")
        }
    }

    @Test("A Mastercard's amount brings advice, also in a repeat", arguments: Dialect.shippedNames)
    func advice(name: String) throws {
        let mastercard = "5555555555554444"
        let cases: [(String, String, CodeTable.Meaning, String?)] = [
            (mastercard, "840003", .declined(as: "05"), "03"),
            ("2223003122003222", "840030", .declined(as: "51"), "30"),
            (mastercard, "840004", .approved, nil), (Messages.visa, "840003", .approved, nil),
        ]
        for (card, amount, meaning, advice) in cases {
            var talk = try Conversation(name)
            let place = try #require(talk.dialect.answers.advice)
            let request = try talk.bytes(talk.message(.sale, [.cardNumber: card, .amount: amount]))
            for sent in [talk.answer(request), talk.answer(request)] {
                let answer = try #require(sent)
                #expect(talk.dialect.meaning(of: answer, to: .sale) == meaning)
                #expect(talk.dialect.text(at: place, in: answer) == advice)
            }
        }
    }

    @Test("The issuer sees a payment's circumstances", arguments: Dialect.shippedNames)
    func circumstances(name: String) throws {
        let proof: [Fact: String] = [
            .eci: "05", .cryptogram: String(repeating: "B", count: 27) + "=",
            .cryptogramHex: String(repeating: "04", count: 20), .directoryID: "d",
        ]
        let stored: [Fact: String] = [.initiator: "merchant", .networkTransactionID: "123"]
        let cases: [([Fact: String], CodeTable.Meaning)] = [
            ([:], .declined(as: "1A")), ([.initiator: "merchant"], .declined(as: "1A")),
            (proof, .approved), (stored, .approved),
        ]
        for (facts, meaning) in cases {
            var talk = try Conversation(name)
            let card: [Fact: String] = [.cardNumber: "4000002500003155"]
            #expect(try talk.meaning(.sale, facts.merging(card) { $1 }) == meaning)
        }
    }

    @Test("A reference that the host has not assigned names no payment")
    func foreignReference() throws {
        var talk = try Conversation("iso1987-bcd")
        #expect(try talk.meaning(.sale) == .approved)
        let foreign: [Fact: String] = [.stan: "000002", .hostReference: "123456789012"]
        #expect(try talk.meaning(.refund, foreign) == .declined(as: "25"))
        #expect(talk.host.lines == ["sale 1000 captured captured 1000 refunded 0 reversed 0"])
    }

    @Test("The first shard's terminal, all zeros, is one", arguments: Dialect.shippedNames)
    func zeros(name: String) throws {
        var talk = try Conversation(name)
        #expect(try talk.meaning(.sale, [.terminal: "00000000"]) == .approved)
    }

    @Test("Subfields that do not add up are a format error")
    func brokenSubfields() throws {
        var talk = try Conversation("iso1993")
        var request = try talk.message(.sale)
        request.set(48, text: "001009123")
        #expect(talk.answer(try talk.bytes(request))?.text(.responseCode) == "904")
        #expect(talk.host.transactions.isEmpty)
    }

    @Test("A reversal that names its original by the reference alone is remembered")
    func tombstoneByReference() {
        var host = AcquirerInstance()
        #expect(host.code(Messages.request(.reversalAdvice, card: nil, trace: 2)) == "00")
        #expect(host.code(Messages.request(trace: 1)) == "12")
    }

    @Test("An assigned terminal's STAN is free again after a day")
    func stanOfADay() throws {
        var talk = try Conversation("sunny", terminals: ["TERM0001"])
        #expect(try talk.meaning(.sale) == .approved)
        talk.now = talk.now.advanced(byMilliseconds: 86_399_000)
        #expect(try talk.meaning(.sale, [.reference: "REFERENCE002"]) == .unknown)
        talk.now = talk.now.advanced(byMilliseconds: 1000)
        #expect(try talk.meaning(.sale, [.reference: "REFERENCE002"]) == .approved)
        #expect(talk.host.transactions.count == 2)
    }

    @Test("Changed messages never trap, and their answers fit", arguments: Dialect.shippedNames)
    func mutations(name: String) throws {
        var talk = try Conversation(name)
        var chance = SeededRandom(seed: 8583)
        var answerCount = 0
        let operations = Dialect.Operation.allCases.filter { talk.dialect[$0] != nil }
        for round in 1...1000 {
            let stan = String(String(1_000_000 + round).suffix(6))
            var message = try talk.message(operations[round % operations.count], [.stan: stan])
            let number = try #require(message.fieldNumbers.randomElement(using: &chance))
            var value = Array(message[number] ?? [])
            value[Int.random(in: value.indices, using: &chance)] = .random(
                in: 0x30...0x39, using: &chance)
            message[number] = round % 7 == 0 ? nil : value[...]
            guard let answer = talk.answer(try talk.bytes(message)) else { continue }
            #expect(HostEdge(talk.dialect, key: talk.key).frame(answer, header: []) != nil)
            answerCount += 1
        }
        #expect(answerCount > 800)
    }
}
