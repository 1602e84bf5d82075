import HTTPTypes
import MerchantAPI
import NIOHTTP1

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

    private var status: HTTPResponse.Status {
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

    private var body: String {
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

    var answer: APIResponse {
        var headers = [(name: "Content-Type", value: "application/json")]
        if self == .bodyEncoded { headers.append(("Accept-Encoding", "gzip")) }
        return APIResponse(status: status.code, headers: headers, body: Array(body.utf8))
    }

    init(_ error: HTTPParserError) {
        if error == .invalidMethod {
            self = .methodUnknown
        } else {
            self = error == .headerOverflow ? .headTooLong : .headMalformed
        }
    }
}
