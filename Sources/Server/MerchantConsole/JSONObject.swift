/// The top members of a JSON object (RFC 8259) that a client wrote.
package struct JSONObject {
    package enum Value: Equatable {
        case text(String)
        case bool(Bool)
        /// Null, a number, an array or an object: checked and not kept.
        case other
    }

    private let members: [String: Value]

    /// Nil for anything else, and for a name that occurs twice, which readers resolve differently.
    package init?(_ bytes: [UInt8]) {
        var reader = JSONReader(rest: bytes[...])
        _ = reader.take("\u{FEFF}")
        guard reader.take(sign: "{"), let members = reader.members(depth: 1), reader.isAtEnd()
        else {
            return nil
        }
        self.members = members
    }

    package subscript(_ name: String) -> Value? { members[name] }

    /// Nil for a member that is missing or no string.
    package func text(_ name: String) -> String? {
        if case .text(let text)? = members[name] { text } else { nil }
    }
}

/// Each function returns nil or false at the first byte that does not fit.
private struct JSONReader {
    var rest: ArraySlice<UInt8>

    /// Bounds the recursion. The client data of passkeys has two levels.
    private static let depthMax = 16

    mutating func take(_ word: String) -> Bool {
        guard rest.starts(with: word.utf8) else { return false }
        rest = rest.dropFirst(word.utf8.count)
        return true
    }

    /// Also the white space before it.
    mutating func take(sign: String) -> Bool { !isAtEnd() && take(sign) }

    /// Skips white space.
    mutating func isAtEnd() -> Bool {
        rest = rest.drop { " \t\n\r".utf8.contains($0) }
        return rest.isEmpty
    }

    /// After the opening brace.
    mutating func members(depth: Int) -> [String: JSONObject.Value]? {
        var members: [String: JSONObject.Value] = [:]
        if take(sign: "}") { return members }
        repeat {
            guard take(sign: "\""), let name = text(), take(sign: ":"),
                let value = value(depth: depth), members.updateValue(value, forKey: name) == nil
            else { return nil }
        } while take(sign: ",")
        return take(sign: "}") ? members : nil
    }

    private mutating func value(depth: Int) -> JSONObject.Value? {
        guard depth <= Self.depthMax, !isAtEnd() else { return nil }
        if take("\"") { return text().map { .text($0) } }
        if take("{") { return members(depth: depth + 1).map { _ in .other } }
        if take("[") { return skipElements(depth: depth + 1) ? .other : nil }
        if take("true") { return .bool(true) }
        if take("false") { return .bool(false) }
        return take("null") || skipNumber() ? .other : nil
    }

    private mutating func skipElements(depth: Int) -> Bool {
        if take(sign: "]") { return true }
        repeat {
            guard value(depth: depth) != nil else { return false }
        } while take(sign: ",")
        return take(sign: "]")
    }

    private mutating func skipNumber() -> Bool {
        _ = take("-")
        guard take("0") || skipDigits(), !take(".") || skipDigits() else { return false }
        guard take("e") || take("E") else { return true }
        _ = take("+") || take("-")
        return skipDigits()
    }

    private mutating func skipDigits() -> Bool {
        let count = rest.count
        rest = rest.drop { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        return rest.count < count
    }

    /// After the opening quote.
    private mutating func text() -> String? {
        // In UTF-16, since two escapes may be one character.
        var units: [UInt16] = []
        while true {
            let plain = rest.prefix { $0 >= 0x20 && !"\"\\".utf8.contains($0) }
            units += String(decoding: plain, as: UTF8.self).utf16
            rest = rest.dropFirst(plain.count)
            if take("\"") { return String(decoding: units, as: UTF16.self) }
            guard take("\\"), let unit = escaped() else { return nil }
            units.append(unit)
        }
    }

    private mutating func escaped() -> UInt16? {
        guard take("u") else {
            let letter = rest.popFirst()
            let pairs = zip("\"\\/bfnrt".utf8, "\"\\/\u{8}\u{C}\n\r\t".utf16)
            return pairs.first { $0.0 == letter }?.1
        }
        let digits = String(decoding: rest.prefix(4), as: UTF8.self)
        rest = rest.dropFirst(4)
        return digits.count == 4 && digits.allSatisfy(\.isHexDigit)
            ? UInt16(digits, radix: 16) : nil
    }
}
