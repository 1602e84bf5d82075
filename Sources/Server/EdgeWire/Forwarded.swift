package import MerchantAPI
package import Primitives
package import Vault

/// A request without its body. Its headers hold keys, so reflection does not show them.
package struct ForwardedHead: Sendable, CustomReflectable {
    private let method: String
    package let path: String
    private let query: String
    private let headers: [(name: String, value: String)]
    private let remoteAddress: String?
    private let origin: String?
    /// The time that it has spent at the edge, which counts against the member's deadline.
    private let ageMilliseconds: Int

    /// Above any head that a listener accepts, also with three bytes for each that is no UTF-8.
    private static let byteCountMax = 80 << 10

    package init(_ request: APIRequest, at now: MonotonicInstant) {
        (method, path, query) = (request.method, request.path, request.query)
        (headers, remoteAddress, origin) = (request.headers, request.remoteAddress, request.origin)
        ageMilliseconds = max(0, Int(Int32(clamping: (now - request.receivedAt).wholeMilliseconds)))
    }

    package var customMirror: Mirror { Mirror(self, children: [:]) }
    package var isUpload: Bool { method == "POST" && path == "/v1/files" }

    /// No part of decoding, so that no client's request can end the connection of all others.
    package var isSound: Bool {
        let line = method.utf8.count + path.utf8.count + query.utf8.count
        let byteCount = headers.reduce(line) { $0 + $1.name.utf8.count + $1.value.utf8.count }
        return byteCount <= Self.byteCountMax && Self.isPlain(remoteAddress) && Self.isPlain(origin)
    }

    /// Address and origin end up in logs, links and pages, and an edge may be stolen.
    private static func isPlain(_ text: String?) -> Bool {
        guard let bytes = text?.utf8 else { return true }
        return bytes.count <= "https://".utf8.count + 255
            && bytes.allSatisfy { Base62.value(of: $0) != nil || "-.:[]/%".utf8.contains($0) }
    }

    /// A sealed body opens for its own route only.
    fileprivate var binding: [UInt8] { Array("\(method) \(path)".utf8) }

    package func request(
        body: SensitiveBytes, at now: MonotonicInstant,
        onAuthentication: @escaping @Sendable () -> Void = {}
    ) -> APIRequest {
        APIRequest(
            method: method, path: path, query: query, headers: headers, body: body,
            receivedAt: now + .milliseconds(-ageMilliseconds), remoteAddress: remoteAddress,
            origin: origin, onAuthentication: onAuthentication)
    }
}

/// A request whose body is sealed to the intake key.
package struct ForwardedRequest: Sendable {
    package let head: ForwardedHead
    private let number: UInt64
    private let sealedBody: [UInt8]

    /// The caller wipes the request's body.
    package init(_ request: APIRequest, at now: MonotonicInstant, sealedBy sender: IntakeSender) {
        let head = ForwardedHead(request, at: now)
        var body = request.body.read { Secret(Array($0)) }
        defer { body.wipe() }
        (number, sealedBody) = body.reveal { sender.seal($0, beside: head.binding) }
        self.head = head
    }

    package func body(openedBy receiver: IntakeReceiver) throws(EdgeRefusal) -> SensitiveBytes {
        do throws(VaultError) {
            var body = try receiver.open(sealedBody, number: number, beside: head.binding)
            defer { body.wipe() }
            return body.reveal { SensitiveBytes(copying: $0) }
        } catch {
            throw error == .unknownKey ? .oldKey : .malformed
        }
    }
}

/// A member's answer to a request.
package struct ForwardedResponse: Sendable {
    /// Its body is the first part of `byteCount` bytes; `EdgeCall.more` fetches the others.
    package let response: APIResponse
    package let byteCount: Int
    /// Whether the request had a valid secret key, token or signature.
    package var isAuthenticated = false
    /// Of the request's merchant, whose leader the map names.
    package var slot: Slot?

    package init(_ response: APIResponse, byteCount: Int) {
        (self.response, self.byteCount) = (response, byteCount)
    }
}

// MARK: - As bytes

extension ForwardedHead: BinaryField {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(method, path, query)
        writer.writeHeaders(headers)
        writer.fields(remoteAddress, origin, ageMilliseconds)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        method = try reader.field()
        path = try reader.field()
        query = try reader.field()
        headers = try reader.readHeaders()
        remoteAddress = try reader.field()
        origin = try reader.field()
        ageMilliseconds = try reader.field()
    }
}

extension ForwardedRequest: BinaryField {
    package func encode(to writer: inout ByteWriter) { writer.fields(head, number, sealedBody) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        head = try reader.field()
        number = try reader.field()
        sealedBody = try reader.field()
    }
}

extension ForwardedResponse: BinaryField {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(response.status)
        writer.writeHeaders(response.headers)
        writer.fields(response.body, UInt64(byteCount))
        writer.fields(isAuthenticated, slot.map { Int($0.rawValue) })
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        response = APIResponse(
            status: try reader.field(), headers: try reader.readHeaders(), body: try reader.field())
        byteCount = try reader.readInteger(Int.self)
        isAuthenticated = try reader.field()
        slot = try reader.field(Int?.self).flatMap { Slot($0) }
        // Status 0 drops the connection, as a merchant of test mode can order.
        guard response.status == 0 || (200..<600).contains(response.status),
            response.body.count <= byteCount
        else { throw .invalid(what: "response", offset: start) }
    }
}

extension ByteWriter {
    fileprivate mutating func writeHeaders(_ headers: [(name: String, value: String)]) {
        fields(headers.count)
        for (name, value) in headers { fields(name, value) }
    }
}

extension ByteReader {
    /// More than fit into a head that a listener accepts.
    private static let headerCountMax = 8192

    fileprivate mutating func readHeaders() throws(DecodingError) -> [(name: String, value: String)]
    {
        let count: Int = try field()
        guard count <= Self.headerCountMax else { throw .invalid(what: "headers", offset: offset) }
        var headers: [(name: String, value: String)] = []
        for _ in 0..<count { headers.append((try field(), try field())) }
        return headers
    }
}
