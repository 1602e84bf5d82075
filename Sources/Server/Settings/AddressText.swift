public import Environment

/// Reads an address in common notations, or explains the mistake.
public enum AddressText {
    public struct Mistake: Error, Hashable, Sendable {
        public let what: String
        /// The right form.
        public let remedy: String
    }

    /// `host:port`, or `[host]:port` for an IPv6 address.
    public static func read(_ text: String) throws(Mistake) -> SocketAddress {
        if let scheme = text.range(of: "://") {
            let rest = text[scheme.upperBound...].prefix { $0 != "/" }
            throw Mistake(
                what: "this is a URL, and an address is only a host and a port",
                remedy: "write \(rest.contains(":") ? String(rest) : "\(rest):PORT")")
        }
        if text.contains(where: { ",;[]".contains($0) }), !text.hasPrefix("[") || text.contains(",")
        {
            throw Mistake(
                what: "only one address is allowed", remedy: "write one HOST:PORT")
        }
        if text.contains(where: \.isWhitespace) {
            throw Mistake(what: "a host name cannot contain a space", remedy: "write HOST:PORT")
        }
        if !text.hasPrefix("["), text.count(where: { $0 == ":" }) > 1 {
            throw Mistake(
                what: "an IPv6 address needs brackets, and the port after them",
                remedy: "write [\(text)]:PORT")
        }
        guard let address = SocketAddress(text) else {
            let hasPort = text.hasPrefix("[") ? text.contains("]:") : text.contains(":")
            throw Mistake(
                what: hasPort ? "the port must be a number up to 65535" : "the port is missing",
                remedy: "write HOST:PORT, such as 127.0.0.1:8080")
        }
        guard address.host.utf8.allSatisfy(isOfHost) else {
            throw Mistake(
                what: "a host is a name of letters, digits, dots and dashes, or a number",
                remedy: "write HOST:PORT, such as 127.0.0.1:8080")
        }
        return address
    }

    private static func isOfHost(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"),
            UInt8(ascii: "."), UInt8(ascii: ":"), UInt8(ascii: "%"):
            true
        default: false
        }
    }
}

extension StringProtocol {
    fileprivate func range(of part: String) -> Range<Index>? {
        var start = startIndex
        while start < endIndex {
            if self[start...].hasPrefix(part) {
                return start..<index(start, offsetBy: part.count)
            }
            start = index(after: start)
        }
        return nil
    }
}
