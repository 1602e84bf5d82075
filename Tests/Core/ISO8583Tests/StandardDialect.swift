import Dialects
import ISO8583

extension MessageSpecification {
    static let sunny1987 = Dialect.standard.specification

    /// The same fields with type, digits, tracks and lengths two to a byte, and bytes as they are.
    static let packed1987 = try! Dialect.read(
        Dialect.text(ofShipped: "sunny")!.replacing(
            "type: ascii, bitmap: hex, digits: ascii, text: ascii, bytes: hex, prefix: ascii",
            with: "type: bcd, bitmap: binary, digits: bcd, text: ascii, "
                + "bytes: binary, prefix: bcd"),
        file: "packed"
    ).specification
}
