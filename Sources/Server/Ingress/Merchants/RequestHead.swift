import HTTPTypes
import NIOHTTP1

/// The head of a merchant's request in either version of HTTP, read in one pass.
struct RequestHead {
    let method: String
    /// The path with its query.
    let target: String
    private(set) var authority: String?
    /// In the order received, with names in lower case.
    private(set) var fields: [(name: String, value: String)] = []
    /// The sizes of the longest field and of all, by their names and values.
    private(set) var fieldByteCountMax = 0
    private(set) var fieldsByteCount = 0

    // The fields that the ingress reads itself. The values of a repeated one are joined by commas.
    private var contentLength: String?
    private var contentEncoding: String?
    private var expect: String?
    private(set) var forwardedScheme: String?
    private(set) var prefer: String?
    private(set) var acceptEncoding: String?

    /// Of HTTP/1, where the first `Host` is the authority and no field.
    init(_ head: HTTPRequestHead) {
        method = head.method.rawValue
        target = Self.originForm(of: head.uri)
        fields.reserveCapacity(head.headers.count)
        for (name, value) in head.headers {
            let name = Self.lowercased(name)
            if authority == nil, name.utf8.count == 4, name == "host" {
                authority = value.asFieldValue
            } else {
                add(name, value.asFieldValue)
            }
        }
    }

    /// Of HTTP/2.
    init(_ head: HTTPRequest) {
        method = head.method.rawValue
        target = head.path ?? "/"
        authority = head.authority
        fields.reserveCapacity(head.headerFields.count)
        for field in head.headerFields { add(field.name.canonicalName, field.value) }
    }

    var announcedByteCount: Int { max(0, contentLength.flatMap { Int($0) } ?? 0) }
    var codings: [String] { Self.tokens(of: contentEncoding).filter { $0 != "identity" } }
    var expectations: [String] { Self.tokens(of: expect) }

    /// The fields as if the body had come uncompressed, so that the firewall judges both alike.
    func plainFields(byteCount: Int) -> [(name: String, value: String)] {
        let framing = ["content-encoding", "transfer-encoding", "content-length"]
        return fields.filter { !framing.contains($0.name) } + [("content-length", "\(byteCount)")]
    }

    private mutating func add(_ name: String, _ value: String) {
        func join(_ list: inout String?) { list = list.map { $0 + ", " + value } ?? value }

        fields.append((name, value))
        let count = name.utf8.count + value.utf8.count
        fieldByteCountMax = max(fieldByteCountMax, count)
        fieldsByteCount += count
        // The length spares most comparisons.
        switch name.utf8.count {
        case 6 where name == "expect": join(&expect)
        case 6 where name == "prefer": join(&prefer)
        case 14 where name == "content-length": join(&contentLength)
        case 15 where name == "accept-encoding": join(&acceptEncoding)
        case 16 where name == "content-encoding": join(&contentEncoding)
        case 17 where name == "x-forwarded-proto": join(&forwardedScheme)
        default: break
        }
    }

    /// A name has only ASCII, for which the tables of Unicode would take most of a head's time.
    private static func lowercased(_ name: String) -> String {
        var name = name
        return name.withUTF8 { bytes in
            String(unsafeUninitializedCapacity: bytes.count) { lower in
                for (place, byte) in bytes.enumerated() {
                    lower[place] = byte >= 0x41 && byte <= 0x5A ? byte | 0x20 : byte
                }
                return bytes.count
            }
        }
    }

    /// The path and the query of a target, which may be a whole URL (RFC 9112, section 3.2.2).
    private static func originForm(of target: String) -> String {
        guard target.utf8.first != UInt8(ascii: "/") else { return target }
        let afterScheme = target.drop { $0 != ":" }
        guard afterScheme.hasPrefix("://") else { return target }
        let rest = afterScheme.dropFirst(3).prefix { $0 != "#" }.drop { $0 != "/" && $0 != "?" }
        return rest.hasPrefix("/") ? String(rest) : "/" + rest
    }

    /// The members of a field that is a list of tokens, in lower case (RFC 9110, section 5.6.1).
    private static func tokens(of value: String?) -> [String] {
        guard let value else { return [] }
        return value.lowercased().split(separator: ",").map { part in
            String(part.drop { $0 == " " || $0 == "\t" }.prefix { $0 != " " && $0 != "\t" })
        }
    }
}

extension String {
    /// With spaces for control characters, such as the end of a line, and none at its ends.
    var asFieldValue: String {
        HTTPField.isValidValue(self) ? self : HTTPField(name: .accept, value: self).value
    }
}
