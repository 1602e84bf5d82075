import Gzip
import HTTPTypes
import HummingbirdCore
import MerchantAPI
import NIOCore
package import Primitives
package import Telemetry

/// The merchants' API as a listener sees it.
public struct MerchantBackend: Sendable {
    let now: @Sendable () -> MonotonicInstant
    let duration: MetricRegistry.Histogram
    let refusals: MetricRegistry.Counter
    let drops: MetricRegistry.Counter
    let uploads = UploadSlots()
    let entrance: LoopEntrance

    /// - Parameters:
    ///   - now: The boot-time clock of the node's loop, from any thread.
    ///   - metrics: Gets those whose names begin with `sunny_http_`.
    package init(
        _ destination: MerchantDestination,
        now: @escaping @Sendable () -> MonotonicInstant,
        metrics: MetricRegistry
    ) {
        self.now = now
        entrance = LoopEntrance(destination)
        duration = metrics.histogram(
            "sunny_http_request_seconds", "The time from a request's headers to its answer.",
            labels: "status_class")
        refusals = metrics.counter(
            "sunny_http_refused_total", "Requests rejected before they reach the API.",
            labels: "status")
        drops = metrics.counter(
            "sunny_http_connections_dropped_total",
            "API connections that the node closed.", labels: "reason")
    }

    func refused(_ refusal: RequestRefusal) {
        refusals.add(1, "\(refusal.status.code)")
    }
}

/// Turns a request of the server library into one of ours, and the answer back.
///
/// The way in and the way out are one hop each between the server's thread and the node's loop. The
/// body is read here, so that a slow sender holds nothing of the node.
struct MerchantResponder: Responder {
    let backend: MerchantBackend
    let options: IngressOptions

    private static let forwardedScheme = HTTPField.Name("x-forwarded-proto")!

    /// Scheme and authority of a request, as a browser would write them: a proxy in front says
    /// whether it speaks TLS.
    private func origin(of request: Request) -> String? {
        let forwarded = request.headers[Self.forwardedScheme]?.lowercased()
        let isSecure = forwarded.map { $0 == "https" } ?? (options.certificate != nil)
        guard let authority = request.head.authority, (1...255).contains(authority.utf8.count),
            authority.utf8.allSatisfy(\.isOfAuthority)
        else { return nil }
        return (isSecure ? "https://" : "http://") + authority
    }

    func respond(to request: Request, context: ConnectionContext) async throws -> Response {
        let receivedAt = backend.now()
        let response: Response
        if let refusal = refusal(ofHeadOf: request) {
            response = refuse(refusal, unread: request.body, on: context)
        } else if let answer = await misdirection(of: request, receivedAt, context) {
            response = turnAway(
                Response(answer, to: request.method), ByteBuffer(bytes: answer.body),
                unread: request.body, on: context)
        } else {
            do {
                guard !request.isUpload || backend.uploads.take() else {
                    throw RequestRefusal.tooManyUploads
                }
                defer { if request.isUpload { backend.uploads.release() } }
                let body = try await body(of: request, since: receivedAt, context.channel)
                let answer = await backend.entrance.respond(
                    to: APIRequest(
                        request.plainHead(for: body), body: body,
                        receivedAt: request.isUpload ? backend.now() : receivedAt,
                        connection: context.connection,
                        origin: origin(of: request)))
                // Ordered by a merchant of test mode.
                if answer.status == 0 { context.channel.close(promise: nil) }
                response = Response(answer.encoded(for: request.headers), to: request.method)
            } catch let refusal as RequestRefusal {
                response = refuse(refusal, unread: nil, on: context)
            }
        }
        let elapsed = backend.now() - receivedAt
        backend.duration.observe(
            microseconds: elapsed.wholeNanoseconds / 1000, "\(response.status.code / 100)xx")
        return response
    }

    /// The answer to a request whose body must not be read here. Uses the loop only where some
    /// merchant's cards have to stay elsewhere, and for uploads.
    private func misdirection(
        of request: Request, _ receivedAt: MonotonicInstant, _ context: ConnectionContext
    ) async -> APIResponse? {
        guard backend.entrance.hasForeignMerchants || request.isUpload, request.method == .post
        else { return nil }
        let head = APIRequest(
            request.head, body: SensitiveBytes(), receivedAt: receivedAt,
            connection: context.connection, origin: origin(of: request))
        return await backend.entrance.refusal(ofHead: head, isUpload: request.isUpload)
    }

    /// Why a request is refused before its body is read; nil when it is not.
    private func refusal(ofHeadOf request: Request) -> RequestRefusal? {
        if let refusal = refusal(ofSizeOf: request.head) { return refusal }
        guard request.codings.isEmpty || request.codings == ["gzip"] && !request.isUpload else {
            return .bodyEncoded
        }
        guard request.headers.tokens(of: .expect).allSatisfy({ $0 == "100-continue" }) else {
            return .expectationUnknown
        }
        return refusal(of: request, byteCount: announcedByteCount(request))
    }

    private func refusal(ofSizeOf head: HTTPRequest) -> RequestRefusal? {
        let path = head.path ?? ""
        var target = path.utf8.count
        if target > options.targetByteCountMax, ProcessorReturn.hasTarget(path) {
            target = max(0, target - ProcessorReturn.resultByteCountMax)
        }
        let host = head.authority?.utf8.count ?? 0
        var (longest, total) = (max(target, host), target + host)
        for field in head.headerFields {
            let count =
                field.name.canonicalName.utf8.count + field.value.utf8.count
            (longest, total) = (max(longest, count), total + count)
        }
        guard longest <= options.headerFieldByteCountMax, total <= options.headerListByteCountMax
        else { return .headTooLong }
        return target <= options.targetByteCountMax ? nil : .targetTooLong
    }

    private func refusal(of request: Request, byteCount: Int) -> RequestRefusal? {
        if request.isUpload { return byteCount <= Upload.bodyByteCountMax ? nil : .fileTooLarge }
        guard byteCount > options.bodyByteCountMax else { return nil }
        let countMax = RelayAddress.bodyByteCountMax(at: request.head.path) ?? 0
        return byteCount <= countMax ? nil : .bodyTooLarge
    }

    private func announcedByteCount(_ request: Request) -> Int {
        max(0, request.headers[.contentLength].flatMap { Int($0) } ?? 0)
    }

    /// The whole body, within its bounds of size and time. Each part is wiped in the server
    /// library's buffer; parts after a rejection in the middle of a body are not.
    private func body(
        of request: Request, since start: MonotonicInstant, _ channel: any Channel
    ) async throws -> SensitiveBytes {
        if request.headers.contains(.expect) {
            channel.triggerUserOutboundEvent(BodyWanted(), promise: nil)
        }
        let bytes = SensitiveBytes(capacity: announcedByteCount(request))
        for try await part in request.body {
            defer { part.wipe() }
            if let refusal = refusal(of: request, byteCount: bytes.count + part.readableBytes) {
                throw refusal
            }
            // A body that stops coming is ended by the idle timeout, one that trickles here.
            guard
                backend.now() - start
                    < (request.isUpload ? options.uploadTimeout : options.bodyTimeout)
            else {
                throw RequestRefusal.bodyTooSlow
            }
            bytes.append(part.readableBytesView)
        }
        guard !request.codings.isEmpty, !bytes.isEmpty else { return bytes }
        do throws(GzipReader.Failure) {
            return try GzipReader.expand(bytes) {
                // The ratio keeps a stranger from buying the work of a long form with one packet.
                $0 <= max(4096, 20 * bytes.count) && refusal(of: request, byteCount: $0) == nil
            }
        } catch {
            throw error == .tooLarge ? RequestRefusal.expansionTooLarge : .gzipMalformed
        }
    }

    /// Answers, and closes the connection a moment later. Unread parts of the body are wiped until
    /// then, as they may hold a card number.
    private func refuse(
        _ refusal: RequestRefusal, unread: RequestBody?, on context: ConnectionContext
    ) -> Response {
        backend.refused(refusal)
        var response = Response(
            status: refusal.status, headers: [.contentType: "application/json"])
        if case .bodyEncoded = refusal { response.headers[.acceptEncoding] = "gzip" }
        return turnAway(response, ByteBuffer(string: refusal.body), unread: unread, on: context)
    }

    private func turnAway(
        _ response: Response, _ answer: ByteBuffer, unread: RequestBody?,
        on context: ConnectionContext
    ) -> Response {
        RequestRefusal.closeSoon(context.channel)
        var response = response
        // HTTP/2 ends one stream, and has no such field.
        if !context.isStream { response.headers[.connection] = "close" }
        response.body = ResponseBody(contentLength: answer.readableBytes) { writer in
            try await writer.write(answer)
            try await writer.finish(nil)
            guard let unread else { return }
            for try await part in unread { part.wipe() }
        }
        return response
    }
}

/// Reasons to reject a request before the API sees it, in the form of the API's errors.
enum RequestRefusal: Error {
    case bodyTooLarge
    case fileTooLarge
    case tooManyUploads
    case bodyTooSlow
    case bodyEncoded
    case expansionTooLarge
    case gzipMalformed
    case expectationUnknown
    case targetTooLong
    case methodUnknown
    case headTooLong
    case headMalformed

    var status: HTTPResponse.Status {
        switch self {
        case .bodyTooLarge, .fileTooLarge, .expansionTooLarge: .contentTooLarge
        case .tooManyUploads: .tooManyRequests
        case .bodyTooSlow: .requestTimeout
        case .bodyEncoded: .unsupportedMediaType
        case .expectationUnknown: .expectationFailed
        case .targetTooLong: .uriTooLong
        case .methodUnknown, .headMalformed, .gzipMalformed: .badRequest
        case .headTooLong: .requestHeaderFieldsTooLarge
        }
    }

    var body: String {
        let message =
            switch self {
            case .bodyTooLarge: "The request body is too large."
            case .fileTooLarge: "A file has up to 5 MB."
            case .tooManyUploads: "Too many files are being uploaded: try again."
            case .bodyTooSlow: "The request body took too long to arrive."
            case .bodyEncoded:
                "The request's Content-Encoding is not supported: use gzip, and none for a file."
            case .expansionTooLarge:
                "The decompressed request body is too large, or over 20 times the compressed one."
            case .gzipMalformed: "The request's Content-Encoding is gzip, and its body is not."
            case .expectationUnknown:
                "The request's Expect header is not supported: leave it out."
            case .targetTooLong: "The URL is too long."
            case .methodUnknown:
                "The request's method is not supported: use GET or POST."
            case .headTooLong: "The URL or the headers of the request are too long."
            case .headMalformed: "The request is not well-formed HTTP/1.1."
            }
        return #"{"error":{"message":"\#(message)","type":"invalid_request_error"}}"#
    }

    /// Closes a moment after the answer: the rest of the request is not wanted, and the client has
    /// to have the answer before the end.
    static func closeSoon(_ channel: any Channel) {
        channel.eventLoop.scheduleTask(in: .seconds(2)) { channel.close(promise: nil) }
    }
}

extension UInt8 {
    /// Whether it may be in a host with its port (RFC 3986, section 3.2): letters, digits, and
    /// `-.:[]`.
    fileprivate var isOfAuthority: Bool {
        switch self {
        case 0x30...0x3A, 0x41...0x5B, 0x5D, 0x61...0x7A, 0x2D, 0x2E: true
        default: false
        }
    }
}

extension Request {
    fileprivate var codings: [String] {
        headers.tokens(of: .contentEncoding).filter { $0 != "identity" }
    }

    /// The head as if the body had come uncompressed, so that the firewall judges both alike.
    fileprivate func plainHead(for body: SensitiveBytes) -> HTTPRequest {
        guard !codings.isEmpty else { return head }
        var plain: HTTPRequest = head
        plain.headerFields[.contentEncoding] = nil
        plain.headerFields[.transferEncoding] = nil
        plain.headerFields[.contentLength] = "\(body.count)"
        return plain
    }
}

extension HTTPFields {
    /// The members of a field that is a list of tokens, in lower case (RFC 9110, section 5.6.1).
    fileprivate func tokens(of name: HTTPField.Name) -> [String] {
        guard let value = self[name] else { return [] }
        return value.lowercased().split(separator: ",").map { part in
            String(part.drop { $0 == " " || $0 == "\t" }.prefix { $0 != " " && $0 != "\t" })
        }
    }
}

extension ByteBuffer {
    /// Overwrites the readable bytes in the storage that all copies of the buffer share: an array
    /// of zeros written by `setBytes` would change only a copy.
    //
    // Proof: the storage is on the heap and made for writing. There are two other references: the
    // HTTP decoder, which has moved its reader index past these bytes and reads on from there, and
    // the pool of the socket's read buffers, which reuses a buffer only for its next write.
    func wipe() {
        withUnsafeReadableBytes { bytes in
            guard let start = bytes.baseAddress else { return }
            UnsafeMutableRawPointer(mutating: start)
                .initializeMemory(as: UInt8.self, repeating: 0, count: bytes.count)
        }
    }
}

extension APIRequest {
    fileprivate init(
        _ head: HTTPRequest, body: SensitiveBytes, receivedAt: MonotonicInstant,
        connection: ClientConnection, origin: String?
    ) {
        let target = head.path ?? "/"
        let path = Substring(target.utf8.prefix { $0 != UInt8(ascii: "?") })
        self.init(
            method: head.method.rawValue, path: String(path),
            query: String(Substring(target.utf8.dropFirst(path.utf8.count + 1))),
            headers: head.headerFields.map { ($0.name.canonicalName, $0.value) }, body: body,
            receivedAt: receivedAt,
            remoteAddress: connection.client(
                forwardedFor: head.headerFields[values: .forwardedFor]),
            origin: origin, onAuthentication: { connection.authenticate() })
    }
}

extension HTTPField.Name {
    fileprivate static let forwardedFor = Self("x-forwarded-for")!
}

extension ResponseBody {
    fileprivate init(_ answer: APIResponse) {
        let first = ByteBuffer(bytes: answer.body)
        guard let rest = answer.rest else {
            self.init(byteBuffer: first)
            return
        }
        // An error closes the connection, and the caller sees that the length is not reached.
        self.init(contentLength: rest.byteCount) { writer in
            try await writer.write(first)
            var offset = first.readableBytes
            while offset < rest.byteCount {
                let part = try await rest.part(at: offset)
                try await writer.write(ByteBuffer(bytes: part))
                offset += part.count
            }
            try await writer.finish(nil)
        }
    }
}

extension Response {
    fileprivate init(_ answer: APIResponse, to method: HTTPRequest.Method) {
        var fields = HTTPFields()
        fields.reserveCapacity(answer.headers.count + 2)
        for (name, value) in answer.headers {
            // Ours are constants and idempotency keys, which the API has checked.
            guard let name = HTTPField.Name(name) else { continue }
            fields.append(HTTPField(name: name, value: value))
        }
        self.init(
            status: HTTPResponse.Status(code: answer.status == 0 ? 500 : answer.status),
            headers: fields,
            body: ResponseBody(answer))
        // The length stays: it is that of the answer to a GET.
        if method == .head { body = ResponseBody() }
    }
}
