import Gzip
import MerchantAPI
import NIOCore
import Primitives
import Telemetry

// The rules of a merchant's request, for both versions of HTTP. Its connection or stream calls:
//
//   checkHead ─▶ headToCheck ─▶ beginBody ─▶ add, for each part ─▶ request ─▶ finish
//       │ throws     │ answered     │ throws      │ throws           │ throws
//       └────────────┴──────────────┴─────────────┴──────────────────┴─▶ turnAway
//
// The body is read on the connection's thread, so that a slow sender holds nothing of the node.

/// One request to the merchants' API, from its head to its answer.
final class MerchantExchange {
    let head: RequestHead
    let isUpload: Bool

    private let connection: ClientConnection
    private let backend: MerchantBackend
    private let receivedAt: MonotonicInstant
    /// Nil before `beginBody`, and once the request has it.
    private var body: SensitiveBytes?
    private var holdsUploadSlot = false

    private static let statusClasses = (0...9).map { "\($0)xx" }

    init(
        _ head: consuming RequestHead, from connection: ClientConnection,
        to backend: MerchantBackend
    ) {
        isUpload =
            head.method == "POST"
            && (head.target == "/v1/files" || head.target == "/console/api/v1/files")
        self.head = head
        self.connection = connection
        self.backend = backend
        receivedAt = backend.now()
    }

    deinit { releaseUploadSlot() }

    private var listener: ListenerConnections { connection.listener }

    // MARK: The head

    /// Throws for a request that is refused before its body is read.
    func checkHead() throws(RequestRefusal) {
        try checkSizeOfHead()
        let codings = head.codings
        guard codings.isEmpty || codings == ["gzip"] && !isUpload else { throw .bodyEncoded }
        guard head.expectations.allSatisfy({ $0 == "100-continue" }) else {
            throw .expectationUnknown
        }
        if let refusal = refusal(ofByteCount: head.announcedByteCount) { throw refusal }
    }

    /// The request without its body, if the API has to see it before the body is read: where some
    /// merchant's cards have to stay elsewhere, and for uploads.
    var headToCheck: APIRequest? {
        guard isUpload || backend.entrance.hasForeignMerchants && head.method == "POST" else {
            return nil
        }
        return request(head.fields, SensitiveBytes(), receivedAt: receivedAt)
    }

    private func checkSizeOfHead() throws(RequestRefusal) {
        var target = head.target.utf8.count
        let targetMax = listener.options.targetByteCountMax
        if target > targetMax, ProcessorReturn.hasTarget(head.target) {
            target = max(0, target - ProcessorReturn.resultByteCountMax)
        }
        let host = head.authority?.utf8.count ?? 0
        guard max(target, host, head.fieldByteCountMax) <= listener.options.headerFieldByteCountMax,
            target + host + head.fieldsByteCount <= listener.options.headerListByteCountMax
        else { throw .headTooLong }
        guard target <= targetMax else { throw .targetTooLong }
    }

    // MARK: The body

    func beginBody() throws(RequestRefusal) {
        if isUpload {
            guard backend.uploads.take() else { throw .tooManyUploads }
            holdsUploadSlot = true
        }
        body = SensitiveBytes(capacity: head.announcedByteCount)
    }

    /// Takes a part within the bounds of size and time, and wipes it in the library's buffer.
    func add(_ part: ByteBuffer) throws(RequestRefusal) {
        defer { part.wipe() }
        guard let body else { preconditionFailure("a part came outside its body") }
        if let refusal = refusal(ofByteCount: body.count + part.readableBytes) { throw refusal }
        // A body that stops coming is ended by the idle timeout, one that trickles here.
        let timeout = isUpload ? listener.options.uploadTimeout : listener.options.bodyTimeout
        guard backend.now() - receivedAt < timeout else { throw .bodyTooSlow }
        part.withUnsafeReadableBytes { body.append($0) }
    }

    /// The whole request, after the last part of its body.
    func request() throws(RequestRefusal) -> APIRequest {
        guard let sent = body.take() else { preconditionFailure("a body ended before it began") }
        guard !head.codings.isEmpty else {
            return request(head.fields, sent, receivedAt: isUpload ? backend.now() : receivedAt)
        }
        let plain = sent.isEmpty ? sent : try expand(sent)
        return request(head.plainFields(byteCount: plain.count), plain, receivedAt: receivedAt)
    }

    private func expand(_ packed: SensitiveBytes) throws(RequestRefusal) -> SensitiveBytes {
        do throws(GzipReader.Failure) {
            return try GzipReader.expand(packed) {
                // The ratio keeps a stranger from buying the work of a long form with one packet.
                $0 <= max(4096, 20 * packed.count) && refusal(ofByteCount: $0) == nil
            }
        } catch {
            throw error == .tooLarge ? .expansionTooLarge : .gzipMalformed
        }
    }

    private func refusal(ofByteCount count: Int) -> RequestRefusal? {
        if isUpload { return count <= Upload.bodyByteCountMax ? nil : .fileTooLarge }
        guard count > listener.options.bodyByteCountMax else { return nil }
        return count <= RelayAddress.bodyByteCountMax(at: head.target) ?? 0 ? nil : .bodyTooLarge
    }

    private func request(
        _ fields: [(name: String, value: String)], _ body: SensitiveBytes,
        receivedAt: MonotonicInstant
    ) -> APIRequest {
        var (path, query) = (head.target, "")
        if let mark = path.utf8.firstIndex(of: UInt8(ascii: "?")) {
            query = String(Substring(path.utf8[mark...].dropFirst()))
            path = String(Substring(path.utf8[..<mark]))
        }
        return APIRequest(
            method: head.method, path: path, query: query, headers: fields, body: body,
            receivedAt: receivedAt,
            remoteAddress: connection.client(
                forwardedFor: fields.filter { $0.name == "x-forwarded-for" }.map(\.value)),
            origin: origin, onAuthentication: { [connection] in connection.authenticate() })
    }

    /// Scheme and authority, as a browser would write them: a proxy in front says whether it speaks
    /// TLS.
    private var origin: String? {
        let isSecure =
            head.forwardedScheme.map { $0.lowercased() == "https" }
            ?? (listener.options.certificate != nil)
        guard let authority = head.authority, (1...255).contains(authority.utf8.count),
            authority.utf8.allSatisfy({ $0.isOfAuthority })
        else { return nil }
        return (isSecure ? "https://" : "http://") + authority
    }

    // MARK: The answer

    /// Ends the exchange with the API's answer, and returns that as the request has asked for it.
    func finish(_ answer: APIResponse) -> APIResponse {
        let encoded = answer.encoded(preferring: head.prefer, accepting: head.acceptEncoding)
        end(status: answer.isWithheld ? 500 : answer.status)
        return encoded
    }

    /// Ends the exchange with an answer after which nothing more is read.
    func turnAway(_ answer: APIResponse) -> APIResponse {
        end(status: answer.status)
        return answer
    }

    func turnAway(_ refusal: RequestRefusal) -> APIResponse { turnAway(backend.refuse(refusal)) }

    private func end(status: Int) {
        body = nil
        releaseUploadSlot()
        let elapsed = backend.now() - receivedAt
        backend.duration.observe(
            microseconds: elapsed.wholeNanoseconds / 1000, Self.statusClasses[status / 100 % 10])
    }

    private func releaseUploadSlot() {
        if holdsUploadSlot { backend.uploads.release() }
        holdsUploadSlot = false
    }
}

extension APIResponse {
    /// A merchant of test mode has ordered a connection that closes without an answer.
    var isWithheld: Bool { status == 0 }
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
