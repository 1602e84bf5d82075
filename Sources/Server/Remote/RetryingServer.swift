import Glibc
import HTTPClient
import WebWire

import let Environment.objectByteCountMax

/// The reason why a server of the operator's did not do a request.
package struct RemoteError: Error, CustomStringConvertible {
    package let description: String
}

/// Requests to one server that may be repeated, over connections that stay open. Every call blocks.
struct RetryingServer: Sendable {
    /// The answers that a protocol wants retried.
    struct Retries: Sendable {
        /// The bound of a server's `Retry-After`.
        let pauseSecondsMax: Int64
        let isTransient: @Sendable (HTTPAnswer) -> Bool
    }

    private let origin: HTTPOrigin
    private let retries: Retries

    /// The pauses before further attempts.
    private static let backoffMilliseconds: [UInt32] = [0, 100, 400, 1600]
    /// A blocking caller uses one connection, and a process has fewer such threads.
    private static let idleCountMax = 64

    var url: HTTPURL { origin.url }

    /// - Parameter authorities: a file of certificates besides the system's.
    init(
        url text: String, authorities: String?, proxy: WebProxy? = nil, timeout: Duration,
        retries: Retries
    ) throws {
        guard let url = HTTPURL(text) else {
            throw RemoteError(description: "\(text) is not an address of HTTP")
        }
        var options = HTTPOrigin.Options(
            connectTimeout: timeout, answerTimeout: .total(timeout),
            bodyByteCountMax: objectByteCountMax)
        options.idleCountMax = Self.idleCountMax
        options.proxy = proxy
        options.tls = url.isSecure ? try ClientTLS(authorities: authorities) : nil
        origin = HTTPOrigin(url, options)
        self.retries = retries
    }

    /// Retries answers that are late, cut, or transient.
    func send(_ request: HTTPRequest) throws -> HTTPAnswer {
        var reason = ""
        for pause in [0] + Self.backoffMilliseconds {
            usleep(pause * 1000)
            do {
                let answer = try origin.sendAndWait(request)
                guard retries.isTransient(answer) else { return answer }
                reason = "status \(answer.status)"
                // Also after the last attempt: the caller's next request would come too early.
                let asked = answer.header("retry-after").flatMap {
                    RetryAfter.seconds($0, now: Int64(time(nil)))
                }
                sleep(UInt32(min(asked ?? 0, retries.pauseSecondsMax)))
            } catch { reason = "\(error.cause)" }
        }
        throw RemoteError(description: "\(url.authority) keeps failing: \(reason)")
    }
}
