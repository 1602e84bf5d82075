import Admin
package import ConfigText
import Glibc
import HTTPClient
import Primitives
import Synchronization
import Transport
import WebWire

/// Calls the merchants' API at the first of some addresses that answers. Every call blocks.
package final class APIClient: Sendable {
    /// An answer of the API itself, whatever its status.
    package struct Answer {
        package let status: Int
        package let headers: [(name: String, value: String)]
        package let body: [UInt8]
        /// Nil for a success.
        package let refusal: CommandFailure?
        /// Whether this is the stored answer to an earlier request with the idempotency key.
        package let isReplayed: Bool
    }

    private let urls: [HTTPURL]
    private let key: String
    private let tls: ClientTLS?
    /// The index of the address that answered last, where the next request begins.
    private let current = Atomic(0)

    /// The API answers within 25 seconds.
    private static let silenceSeconds = 40
    /// Tries beyond one for each address, as in Stripe's SDKs: a balancer picks another node.
    private static let retryCount = 2
    /// A slower failure is no passing one, and a person is waiting.
    private static let retryPeriod = Duration.seconds(10)
    private static let pauseMicroseconds: UInt32 = 500_000

    init(_ urls: [HTTPURL], key: String, tls: ClientTLS?) {
        (self.urls, self.key, self.tls) = (urls, key, tls)
    }

    package var isLive: Bool { key.contains("_live_") }

    var url: HTTPURL { urls[current.load(ordering: .relaxed)] }

    /// Every POST has an idempotency key, so that it can be repeated at any node. A DELETE has
    /// none, and is not repeated once it may have arrived.
    package func send(
        _ method: String, _ path: String, _ parameters: [(String, String)],
        version: String? = nil, idempotencyKey: String? = nil
    ) throws(CommandFailure) -> Answer {
        let request = request(method, path, parameters, version, idempotencyKey)
        let (first, begun) = (current.load(ordering: .relaxed), ContinuousClock.now)
        var unreached: [CommandFailure] = []
        var inDoubt: CommandFailure?
        for count in 0..<(urls.count + Self.retryCount) {
            if count >= urls.count {
                guard inDoubt != nil, ContinuousClock.now - begun < Self.retryPeriod else { break }
                usleep(Self.pauseMicroseconds)
            }
            let index = (first + count) % urls.count
            let url = urls[index]
            do throws(HTTPFailure) {
                let origin = LocalHTTP.origin(url, Self.silenceSeconds, tls: tls)
                let answer = try origin.sendAndWait(request)
                switch APIVerdict(answer, from: url, isLive: isLive) {
                // A rate limit says nothing about an earlier try that may have arrived.
                case .settled where inDoubt != nil && answer.status == 429: break
                case .settled(let refusal):
                    current.store(index, ordering: .relaxed)
                    return Answer(
                        status: answer.status, headers: answer.headers, body: answer.body,
                        refusal: refusal, isReplayed: answer.header("idempotent-replayed") == "true"
                    )
                case .passing(let failure): inDoubt = failure
                case .otherServer(let failure): unreached.append(failure)
                }
            } catch {
                let failure = ConnectionAdvice.api(error, at: url)
                if case .notSent = error { unreached.append(failure) } else { inDoubt = failure }
            }
            if inDoubt != nil, method == "DELETE" { break }
        }
        guard let inDoubt else { throw ConnectionAdvice.joined(unreached) }
        // The API's own messages say whether a request was begun.
        guard method != "GET", inDoubt.status == .unavailable else { throw inDoubt }
        throw CommandFailure(
            inDoubt.status, inDoubt.what + "; the request may have taken effect",
            at: inDoubt.place, remedy: inDoubt.remedy)
    }

    /// One try at one address, for a caller with its own key and retries. Nil without an answer of
    /// the API itself, as when a balancer has no node.
    package func sendOnce(
        _ method: String, _ target: String, _ body: String,
        headers: [(name: String, value: String)], at place: Int
    ) -> LocalHTTP.Answer? {
        let request = HTTPRequest(
            method, LocalHTTP.target(target), headers: headers, body: Array(body.utf8))
        let origin = LocalHTTP.origin(urls[place % urls.count], Self.silenceSeconds, tls: tls)
        guard let answer = try? origin.sendAndWait(request), ![502, 504].contains(answer.status)
        else { return nil }
        return LocalHTTP.Answer(status: answer.status, body: answer.body)
    }

    private func request(
        _ method: String, _ path: String, _ parameters: [(String, String)], _ version: String?,
        _ idempotencyKey: String?
    ) -> HTTPRequest {
        let form = parameters.map { "\(PercentCoding.encoded($0))=\(PercentCoding.encoded($1))" }
            .joined(separator: "&")
        var headers = [
            ("Authorization", "Bearer \(key)"),
            ("Content-Type", "application/x-www-form-urlencoded"),
        ]
        if let version { headers.append(("Stripe-Version", version)) }
        guard method == "POST" else {
            let separator = path.contains("?") ? "&" : "?"
            let target = LocalHTTP.target(form.isEmpty ? path : path + separator + form)
            return HTTPRequest(method, target, headers: headers)
        }
        headers.append(
            ("Idempotency-Key", idempotencyKey ?? Base62.random(32, from: SystemRandom())))
        return HTTPRequest(method, LocalHTTP.target(path), headers: headers, body: Array(form.utf8))
    }
}

/// The meaning of an answer for a command.
private enum APIVerdict {
    /// A success, or a refusal that every node would give.
    case settled(CommandFailure?)
    /// The outcome is open, and another try may settle it.
    case passing(CommandFailure)
    case otherServer(CommandFailure)

    private struct ErrorAnswer: Decodable {
        struct Content: Decodable {
            let message: String?
            let code: String?
            let declineCode: String?
        }

        let error: Content
    }

    init(_ answer: HTTPAnswer, from url: HTTPURL, isLive: Bool) {
        let isPage = answer.header("content-type")?.hasPrefix("text/html") == true
        if (200..<300).contains(answer.status), !isPage {
            self = .settled(nil)
            return
        }
        guard let error = JSON.decode(ErrorAnswer.self, answer.body)?.error else {
            let failure = ConnectionAdvice.otherServer(answer, at: url)
            self = answer.status >= 500 ? .passing(failure) : .otherServer(failure)
            return
        }
        let status: ExitStatus =
            switch answer.status {
            case 402: .failed
            case 401, 403: .badConfiguration
            case 409, 429, 500...: .tryAgain
            default: .usage
            }
        let code = error.declineCode ?? error.code
        let lines = [code.map { "the reason is \($0)" }, Self.hint(answer.status, code, isLive)]
            .compactMap { $0 }
        let failure = CommandFailure(
            status, error.message ?? "the node answered with status \(answer.status)",
            at: url.place,
            remedy: lines.isEmpty
                ? "see docs/reference/api/errors.md" : lines.joined(separator: "; "))
        let isPassing =
            code == "idempotency_key_in_use"
            || answer.status >= 500 && answer.header("stripe-should-retry") != "false"
        self = isPassing ? .passing(failure) : .settled(failure)
    }

    private static func hint(_ status: Int, _ code: String?, _ isLive: Bool) -> String? {
        let (mode, other) = isLive ? ("live", "test") : ("test", "live")
        if status == 401 {
            return "give a secret key (sk_…) of this cluster: --key, or $SUNNY_API_KEY; "
                + "an operator makes one with sunny keys create"
        }
        return switch code {
        case "resource_missing":
            "this is a \(mode) key, and an object of \(other) mode needs a \(other) key"
        case "live_mode_test_card": "a test card needs a test key (sk_test_…)"
        default: nil
        }
    }
}
