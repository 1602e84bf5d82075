import ConfigText
import Dialects
import Foundation
import ISO8583
import Testing

private let outside = ProcessInfo.processInfo.environment["SUNNY_OUTSIDE_DATA"]

@Suite("Messages for people")
struct DecodingTests {
    private static let shipped = try! MessageCapture.candidates()

    private func read(_ bytes: [UInt8]) throws -> [MessageReport] {
        try MessageCapture.read(bytes, file: "capture", dialects: Self.shipped)
    }

    @Test("bytes and digits, framed or not, read alike and show no secret", arguments: 0..<4)
    func forms(index: Int) throws {
        let dialect = Self.shipped[index]
        let message = try dialect.bytes(of: .sale)
        let framed = try Frame.encode(message, dialect.frame)
        let report = try #require(try read(message).first)
        #expect(report.dialect == dialect.name && report.operation == "sale")
        #expect(report.fields.first?.value == "424242******4242")
        let shown = report.fields.map(\.value).joined(separator: " ")
        #expect(shown.contains("000000002000"))
        for secret in ["987", "q83v", "ABCDEF", "42424242"] { #expect(!shown.contains(secret)) }
        let spaced = framed.map { "0x" + Hexadecimal.text([$0]).uppercased() }.joined(
            separator: ", ")
        for form in [
            framed, Array(Hexadecimal.text(message).utf8), Array("\u{FEFF}\(spaced)\r\n".utf8),
        ] {
            #expect(try read(form) == [report])
        }
        let line = Hexadecimal.text(message) + "\n"
        for form in [framed + framed, Array((line + "\n" + line).utf8)] {
            #expect(try read(form) == [report, report])
        }
    }

    @Test("tracks, PIN blocks, chip data, unknown private tags and stray card numbers are masked")
    func masks() throws {
        var message = Message(.financialRequest)
        message.set(35, text: "4242424242424242=30121010000")
        message.set(45, text: "B4242424242424242^A^3012")
        message.set(48, text: "7703987")
        message.set(52, try bytes("0123456789ABCDEF"))
        message.set(55, try bytes("9F2602ABCD 5A021234"))
        message.set(60, text: "card 4000056655665556=3012101")
        let fields = MessageReport(message, .standard).fields
        #expect(fields.map(\.field) == ["35", "45", "48.77", "52", "55.9F26", "55.5A", "60"])
        #expect(
            fields.map(\.value) == Array(repeating: "***", count: 6) + ["card 400005******5556***"])
    }

    @Test("a card number within a longer run of digits is masked", arguments: [2, 35, 45])
    func longRuns(source: Int) throws {
        let number = "4000056655665556"
        var message = Message(.financialRequest)
        switch source {
        case 2: message.set(2, text: number)
        case 35: message.set(35, text: number + "=3012")
        default: message.set(45, text: "B\(number)^A^3012")
        }
        message.set(42, text: "123456789012345")
        message.set(43, text: "A 01\(number)3012987 B")
        message.set(60, text: "016424242424242424230 123456789012")
        #expect(
            MessageReport(message, .standard).fields.filter {
                ["42", "43", "60"].contains($0.field)
            }
            .map(\.value) == ["123456789012345", "A *** B", "*** 123456789012"])
    }

    @Test("dumps of xxd, hexdump and Wireshark are read, and a line with blanks behind it")
    func dumps() throws {
        let message = "08000020000000000000123456"
        let texts = [
            """
            00000000: 3038 3030 3030 3230 3030 3030 3030 3030  0800002000000000
            00000010: 3030 3030 3132 3334 3536                 0000123456
            """,
            """
            00000000  30 38 30 30 30 30 32 30  30 30 30 30 30 30 30 30  |0800002000000000|
            00000010  30 30 30 30 31 32 33 34  35 36                    |0000123456|
            0000001a
            """,
            """
            0000   30 38 30 30 30 30 32 30 30 30 30 30 30 30 30 30   0800002000000000
            0010   30 30 30 30 31 32 33 34 35 36                     0000123456
            """,
            message + "  \n",
        ]
        let expected = try read(Array(message.utf8))
        #expect(expected.first?.fields.map(\.value) == ["123456"])
        for text in texts { #expect(try read(Array(text.utf8)) == expected) }
    }

    @Test("a damaged message is refused with its field and byte, and none of its content")
    func damaged() throws {
        let cut = try Self.shipped[2].bytes(of: .sale).prefix(25)
        let failure = try #require(throws: CommandFailure.self) { try read(Array(cut)) }
        #expect(
            failure.what
                == "this is no message of iso1987-bcd: DE 4 at byte 22: the message ends within it")
        #expect(throws: CommandFailure.self) { try read([]) }
    }

    @Test(
        "moov-io's samples are read", .enabled(if: outside != nil, "SUNNY_OUTSIDE_DATA is not set"))
    func samples() throws {
        let folder = URL(filePath: try #require(outside)).appending(path: "iso8583")
        let files = try FileManager.default.contentsOfDirectory(atPath: folder.path()).filter {
            $0.hasSuffix(".dat")
        }
        #expect(files.count == 7)
        for file in files {
            let content = try Array(Data(contentsOf: folder.appending(path: file)))
            let report = try #require(try read(content).first, "\(file)")
            #expect(
                content.starts(with: report.type.utf8)
                    && report.fields.contains { $0.field == "11" })
        }
    }
}
