import Clearing
import Payments
import Primitives
import Testing

extension Payment {
    /// Every line that an acquirer could send about the payment, in or out of turn.
    var possibleLines: [ClearingLine] {
        guard let attempt = attempts.last else { return [] }
        func line(_ kind: ClearingLine.Kind, _ item: String, _ amount: Int64) -> ClearingLine {
            ClearingLine(
                kind, reference: attempt.trace.reference, item: item, amount: amount,
                currency: "usd", due: CivilDay(Fixture.start))
        }
        var lines = [line(.sale, attempt.trace.item, attempt.amount), line(.fraudWarning, "", 1)]
        lines += [.inquiry, .dispute, .disputeClosed, .chargeback].map {
            line($0, "case", attempt.amount)
        }
        for effect in effects {
            switch effect.kind {
            case .capture(_, _, let amount): lines.append(line(.capture, effect.trace.item, amount))
            case .refund(let number):
                lines += [.refund, .refundReturned].map {
                    line($0, effect.trace.item, refunds[number].amount)
                }
            case .reversal, .partialReversal: lines.append(line(.capture, effect.trace.item, 1))
            }
        }
        return lines
    }
}

extension Walk {
    /// The walk after a line, and whether that was applied.
    func taking(_ line: ClearingLine) -> (walk: Walk, isApplied: Bool) {
        var clearing = PaymentClearing(payment, in: context)
        let isApplied = (try? clearing.take(line, attempt: payment.attempts.count - 1)) != nil
        var next = self
        for event in clearing.events {
            next.payment.mustEvolve(try! PaymentEvent(encoded: event.encoded))
        }
        return (next, isApplied)
    }
}

@Suite("A file of an acquirer or a bank") struct ClearingFileTests {
    private static let text = """
        header,1,east,7,2026-12-24,1798156800
        sale,003000000001,00300000-2,1099,usd,A1B2C3,
        payout,po_1,DE89,500,eur,"Müller, ""Söhne"" KG",2026-12-26
        trailer,2,1599

        """
    private let bytes = Array(text.utf8)

    @Test("is written as it is read") func roundTrip() throws {
        let file = try ClearingFile(bytes: bytes)
        #expect(file.bytes == bytes)
        #expect(file.lines.map(\.detail) == ["A1B2C3", "Müller, \"Söhne\" KG"])
    }

    @Test(
        "is the same with any line ends, a byte-order mark, and in any portions",
        arguments: ["\n", "\r\n", "\r", ",, \n\n"])
    func variants(end: String) throws {
        func summary(_ portions: [[UInt8]]) throws -> ClearingSummary {
            var parser = ClearingParser()
            for portion in portions + [[]] { _ = try parser.feed(portion) }
            return try parser.summary()
        }
        let other = "\u{FEFF}" + Self.text.split(separator: "\n").joined(separator: end)
        #expect(try summary(other.utf8.map { [$0] }) == summary([bytes]))
    }

    @Test("is refused when it is cut anywhere") func truncation() {
        for count in 0..<bytes.count - 1 {
            #expect(throws: ClearingError.self) {
                try ClearingFile(bytes: Array(bytes.prefix(count)))
            }
        }
    }

    @Test("with a changed byte is refused, or has the same amounts") func flips() {
        for place in bytes.indices {
            for byte in Array("09-,\"\n/x".utf8) + [0, 0xFF] {
                var changed = bytes
                changed[place] = byte
                guard let file = try? ClearingFile(bytes: changed) else { continue }
                #expect(file.lines.map(\.amount) == [1099, 500])
                #expect(!file.lines.contains { $0.item.contains("/") })
            }
        }
    }

    @Test("gives a cursor each line once, in order") func cursor() throws {
        var parser = ClearingParser()
        let lines = try parser.feed(
            Array("header,1,east,1,2026-12-24\nsale,A,,1,usd\nsale,B,,1,usd\ntrailer,2,2\n".utf8))
        let file = try parser.summary()
        let entries = lines.enumerated().map { ClearingBatch.Entry(place: $0, line: $1) }
        let whole = ClearingBatch(file: file, start: 0, end: 2, entries: entries)
        var cursor = ClearingCursor(source: "east")
        #expect(
            cursor.rest(of: ClearingBatch(file: file, start: 1, end: 2, entries: [entries[1]]))
                == nil)
        cursor.advance(in: file, to: 1, applied: 1, broken: 0)
        #expect(cursor.rest(of: whole) == [entries[1]])
        cursor.advance(in: file, to: 2, applied: 1, broken: 0)
        #expect(cursor.rest(of: whole) == nil)
        #expect(cursor.next == (2, 0))
    }
}
