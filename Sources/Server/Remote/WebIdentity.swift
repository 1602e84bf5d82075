import ConfigText
import FoundationEssentials
import HTTPClient
package import Primitives
import Synchronization
package import WebWire

/// Exchanges a token for short-lived keys of S3, by `AssumeRoleWithWebIdentity`. Every call blocks.
package final class WebIdentity: Sendable {
    private struct Session {
        let credentials: S3Store.Credentials
        let expires: Timestamp
        var renewsAt: Timestamp
    }

    private let server: RetryingServer
    private let role: String
    private let sessionName: String
    /// Asked for each exchange, as Kubernetes replaces the file.
    private let token: @Sendable () throws -> String
    private let session = Mutex<Session?>(nil)

    /// After a failed renewal, so that not every request waits for another one.
    private static let pauseMilliseconds: Int64 = 60_000

    private static let retries = RetryingServer.Retries(pauseSecondsMax: 10) {
        [429, 500, 502, 503, 504].contains($0.status)
            || ["IDPCommunicationError", "Throttling"].contains(S3Store.code(of: $0))
    }

    package init(
        endpoint: String, role: String, sessionName: String, authorities: String?,
        timeout: Duration, proxy: WebProxy? = nil, token: @escaping @Sendable () throws -> String
    ) throws {
        server = try RetryingServer(
            url: endpoint, authorities: authorities, proxy: proxy, timeout: timeout,
            retries: Self.retries)
        self.role = role
        self.sessionName = sessionName
        self.token = token
    }

    /// Keys are renewed after half of their life, and serve on while that fails.
    package func credentials(at now: Timestamp) throws -> S3Store.Credentials {
        try session.withLock { session in
            if let session, now < session.renewsAt { return session.credentials }
            do {
                let fresh = try exchange(at: now)
                session = fresh
                return fresh.credentials
            } catch {
                guard let old = session, now < old.expires else { throw error }
                session?.renewsAt = min(
                    old.expires, now.advanced(byMilliseconds: Self.pauseMilliseconds))
                return old.credentials
            }
        }
    }

    private func exchange(at now: Timestamp) throws -> Session {
        let form = PercentCoding.query([
            ("Action", "AssumeRoleWithWebIdentity"), ("Version", "2011-06-15"), ("RoleArn", role),
            ("RoleSessionName", sessionName), ("WebIdentityToken", try token()),
        ])
        let answer = try server.send(
            HTTPRequest(
                "POST", server.url.target,
                headers: [("content-type", "application/x-www-form-urlencoded")],
                body: Array(form.utf8)))
        let service = "the token service \(server.url.authority)"
        guard answer.status == 200 else {
            throw RemoteError(
                description: "\(service) answers \(answer.status) \(S3Store.code(of: answer))")
        }
        /// These go into headers.
        func word(_ name: String) throws -> String {
            let words = S3Store.texts(of: name, in: answer.body).first?
                .split(whereSeparator: \.isWhitespace)
            guard let words, words.count == 1,
                words[0].utf8.allSatisfy({ (0x21...0x7E).contains($0) })
            else { throw RemoteError(description: "\(service) answers without a valid \(name)") }
            return String(words[0])
        }
        let credentials = S3Store.Credentials(
            id: try word("AccessKeyId"), secret: try word("SecretAccessKey"),
            token: try word("SessionToken"))
        guard let date = try? Date(word("Expiration"), strategy: .iso8601),
            let end = Int64(exactly: (date.timeIntervalSince1970 * 1000).rounded()),
            end > now.milliseconds
        else { throw RemoteError(description: "\(service) answers without a future Expiration") }
        return Session(
            credentials: credentials, expires: Timestamp(milliseconds: end),
            renewsAt: now.advanced(byMilliseconds: (end - now.milliseconds) / 2))
    }
}
