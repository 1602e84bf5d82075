import ConfigText
import Dialects
import Foundation
import ISO8583
import Primitives
import Testing

/// From `make fuzz`, which runs the tests that have Fuzz in their names.
let fuzzCount = ProcessInfo.processInfo.environment["SUNNY_FUZZ_COUNT"].flatMap { Int($0) } ?? 0

/// A shipped file with replacements, each of a text that it has.
func text(_ name: String = "iso1987", _ edits: [(String, String)] = []) throws -> String {
    var text = try #require(Dialect.text(ofShipped: name))
    for (old, new) in edits {
        try #require(text.contains(old), "\(old)")
        text.replace(old, with: new)
    }
    return text
}

func dialect(_ name: String = "iso1987", _ edits: [(String, String)] = []) throws -> Dialect {
    try Dialect.read(text(name, edits), file: "host.yaml")
}

func bytes(_ digits: String) throws -> [UInt8] {
    try #require(Hexadecimal.bytes(digits.filter { $0 != " " }))
}

extension Facts {
    /// At 2026-07-01 22:30:00 UTC.
    static let sample = Facts(
        [
            .cardNumber: "4242424242424242", .cvc: "987", .acquirerID: "77", .stan: "000012",
            .terminal: "T1", .reference: "00A000000001", .amount: "2000", .currency: "978",
            .remainingAmount: "500", .releasedAmount: "1500", .merchantNumber: "M1",
            .merchantCategory: "5999", .merchantName: "Shop [1]", .eci: "05",
            .cryptogram: "q83vq83vq83vq83vq83vq83vq80=", .cryptogramHex: "ABCDEFABCDEF",
            .originalType: "0100", .originalSTAN: "000011", .reversalReason: "timeout",
        ], time: moment, originalTime: moment, expiry: moment)

    private static let moment = Timestamp(milliseconds: 1_782_945_000_000)
}

extension Dialect {
    func bytes(of operation: Operation) throws -> [UInt8] {
        try Codec.encode(
            #require(try message(operation, Facts.sample)), specification: specification)
    }
}
