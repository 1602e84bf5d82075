import HTTPTypes
import MerchantAPI
import NIOCore
import NIOHTTP1

/// Turns the answer to a request of HTTP/1 into bytes. Every answer of the API knows its length, so
/// that none has chunks.
struct AnswerFraming {
    private(set) var version = HTTPVersion.http1_1
    /// Whether the connection outlasts the answer.
    var persists = false
    /// The answer to a HEAD has the length of that to a GET, and no body.
    private(set) var omitsBody = false

    static let continuation = ByteBuffer(staticString: "HTTP/1.1 100 Continue\r\n\r\n")

    /// For bytes that are no request.
    init() {}

    init(for head: HTTPRequestHead) {
        version = head.version
        persists = head.isKeepAlive
        omitsBody = head.method == .HEAD
    }

    /// The head and the body of an answer in one buffer, without its `rest`.
    func bytes(of answer: APIResponse) -> ByteBuffer {
        // A longer head, as that of a page, makes the buffer grow.
        var bytes = ByteBufferAllocator().buffer(capacity: 384 + answer.body.count)
        let status = HTTPResponseStatus(statusCode: answer.status)
        bytes.writeStaticString(version.isOld ? "HTTP/1.0 " : "HTTP/1.1 ")
        if answer.status == 200 {
            bytes.writeStaticString("200 OK\r\n")
        } else {
            bytes.writeString("\(answer.status) \(status.reasonPhrase)\r\n")
        }
        for (name, value) in answer.headers where name.isFieldName {
            bytes.writeField(name, value.asFieldValue)
        }
        let hasBody = status.mayHaveResponseBody
        if hasBody { bytes.writeField("Content-Length", String(answer.byteCount)) }
        bytes.writeField("Date", DateHeader.now)
        if let value = version.connectionField(persists: persists) {
            bytes.writeField("connection", value)
        }
        bytes.writeStaticString("\r\n")
        if hasBody, !omitsBody { bytes.writeBytes(answer.body) }
        return bytes
    }
}

extension APIResponse {
    /// Of the whole body.
    var byteCount: Int { rest?.byteCount ?? body.count }
}

extension ByteBuffer {
    fileprivate mutating func writeField(_ name: String, _ value: String) {
        writeString(name)
        writeStaticString(": ")
        writeString(value)
        writeStaticString("\r\n")
    }
}

extension String {
    /// Ours have only letters and hyphens, which are checked without the library's copy.
    fileprivate var isFieldName: Bool {
        let isPlain = utf8.allSatisfy { $0 == 0x2D || $0 | 0x20 >= 0x61 && $0 | 0x20 <= 0x7A }
        return isPlain && !isEmpty || HTTPField.Name(self) != nil
    }
}
