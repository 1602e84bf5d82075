/// An HTTP proxy that opens tunnels with `CONNECT` (RFC 9110, 9.3.6). It prints as its address.
public struct WebProxy: Sendable, CustomStringConvertible {
    public let host: String
    public let port: Int
    private let bypass: [String]
    private let authorization: String?

    /// - Parameters:
    ///   - bypass: addresses, and names with all the names below them, in lower case.
    ///   - credentials: `USER:PASSWORD`.
    public init(host: String, port: Int, bypass: [String] = [], credentials: String? = nil) {
        (self.host, self.port, self.bypass) = (host, port, bypass)
        authorization = credentials.map { "Basic \(Base64.encoded(Array($0.utf8)))" }
    }

    public var description: String { "the proxy \(Self.authority(host, port))" }

    /// Whether connections to a host go through it. A proxy on another machine has a loopback of
    /// its own, and would get in clear the bytes that may be unencrypted only on this machine.
    public func carries(_ target: String) -> Bool {
        let name = target.lowercased()
        return (Self.isLoopback(host) || !Self.isLoopback(name))
            && !bypass.contains { name == $0 || name.hasSuffix(".\($0)") }
    }

    public func request(to host: String, port: Int) -> [UInt8] {
        let target = Self.authority(host, port)
        let proof = authorization.map { "Proxy-Authorization: \($0)\r\n" } ?? ""
        return Array("CONNECT \(target) HTTP/1.1\r\nHost: \(target)\r\n\(proof)\r\n".utf8)
    }

    /// Whether a host is, numerically or by its usual name, this machine's loopback.
    public static func isLoopback(_ host: String) -> Bool {
        if host == "localhost" || host == "::1" { return true }
        let parts = host.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 4 && parts[0] == "127" && parts.allSatisfy { UInt8($0) != nil }
    }

    private static func authority(_ host: String, _ port: Int) -> String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }
}

/// Reads a proxy's answer to `CONNECT`, which has no body where it opens the tunnel.
public struct TunnelReader: Sendable {
    public enum Outcome: Hashable, Sendable {
        /// With the server's first bytes, if it has spoken already.
        case open([UInt8])
        /// The predicate of a sentence about the proxy. It repeats none of the proxy's words.
        case refused(String)
    }

    private var buffer: [UInt8] = []

    /// Proxies answer with a few short lines.
    private static let headCountMax = 16 << 10

    public init() {}

    /// Nil until the head is whole.
    public mutating func receive(_ bytes: some Sequence<UInt8>) -> Outcome? {
        var searched = max(0, buffer.count - 3)
        buffer += bytes
        while let end = buffer[searched...].firstRange(of: "\r\n\r\n".utf8)?.upperBound {
            let words = String(decoding: buffer.prefix(13), as: UTF8.self)
                .split(whereSeparator: \.isWhitespace)
            guard words.count > 1, words[0].hasPrefix("HTTP/1."), words[1].utf8.count == 3,
                let status = UInt16(words[1])
            else { return .refused("does not speak HTTP") }
            buffer.removeFirst(end)
            searched = 0
            switch status {
            case 100..<200: continue
            case 200..<300: return .open(buffer)
            case 401, 407: return .refused("answers \(status): check proxy.credentials_file")
            default: return .refused("answers \(status), and opens no tunnel")
            }
        }
        return buffer.count > Self.headCountMax ? .refused("does not speak HTTP") : nil
    }
}
