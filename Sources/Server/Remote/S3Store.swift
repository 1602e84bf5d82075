import ConfigText
import Environment
import FoundationEssentials
import HTTPClient
package import Primitives
import Vault
package import WebWire

/// Objects in a bucket of S3, addressed by path and signed with Signature Version 4.
package struct S3Store: ExclusiveStore {
    package struct Credentials: Sendable {
        let id: String
        let secret: String
        let token: String?

        package init(id: String, secret: String, token: String?) {
            self.id = id
            self.secret = secret
            self.token = token
        }
    }

    private enum Method: String { case get = "GET", put = "PUT", delete = "DELETE" }

    private let server: RetryingServer
    private let bucket: String
    /// Empty, or with a slash at its end.
    private let prefix: String
    private let region: String
    /// Asked for each request, as they may be renewed.
    private let credentials: @Sendable () throws -> Credentials
    private let now: @Sendable () -> Timestamp

    /// S3 answers 400 to an upload that stalled or was damaged on its way. A node's shards share
    /// one thread for their logs, so its pauses are short.
    private static let retries = RetryingServer.Retries(pauseSecondsMax: 10) {
        [408, 429, 500, 502, 503, 504].contains($0.status)
            || $0.status == 400 && ["RequestTimeout", "BadDigest"].contains(S3Store.code(of: $0))
            || $0.status == 409 && S3Store.code(of: $0) == "ConditionalRequestConflict"
    }

    /// - Parameter path: the bucket, and a prefix behind it.
    package init(
        path: String, endpoint: String, region: String, authorities: String?, timeout: Duration,
        proxy: WebProxy? = nil, credentials: @escaping @Sendable () throws -> Credentials,
        now: @escaping @Sendable () -> Timestamp
    ) throws {
        server = try RetryingServer(
            url: endpoint, authorities: authorities, proxy: proxy, timeout: timeout,
            retries: Self.retries)
        let parts = path.split(separator: "/")
        bucket = String(parts.first ?? "")
        prefix = parts.dropFirst().map { $0 + "/" }.joined()
        self.region = region
        self.credentials = credentials
        self.now = now
    }

    package func get(_ name: String) throws -> [UInt8]? { try send(.get, prefix + name) }

    package func put(_ bytes: [UInt8], as name: String) throws {
        _ = try send(.put, prefix + name, body: bytes)
    }

    package func create(_ bytes: [UInt8], as name: String) throws {
        _ = try send(.put, prefix + name, body: bytes, ifAbsent: true)
    }

    package func remove(_ name: String) throws { _ = try send(.delete, prefix + name) }

    package func list(_ folder: String) throws -> [String] {
        let start = "\(prefix)\(folder)/"
        var names: [String] = []
        var token: String?
        repeat {
            let query =
                (token.map { [("continuation-token", $0)] } ?? []) + [
                    ("list-type", "2"), ("prefix", start),
                ]
            let page = try send(.get, nil, query) ?? []
            let next = Self.texts(of: "NextContinuationToken", in: page).first
            guard page.firstRange(of: "</ListBucketResult>".utf8) != nil,
                next == nil || next != token
            else { throw RemoteError(description: "the list of the bucket is cut") }
            names += Self.texts(of: "Key", in: page).map { String($0.dropFirst(start.count)) }
            token = next
        } while token != nil
        return names.filter { !$0.contains("/") }.sorted()
    }

    /// The contents of all elements of a name, which have no elements themselves.
    static func texts(of name: String, in document: [UInt8]) -> [String] {
        document.split(separator: UInt8(ascii: "<")).filter { $0.starts(with: "\(name)>".utf8) }
            .map {
                String(decoding: $0.dropFirst(name.utf8.count + 1), as: UTF8.self).replacing(
                    "&amp;", with: "&")
            }
    }

    static func code(of answer: HTTPAnswer) -> String {
        texts(of: "Code", in: answer.body).first?.prefix(64).filter(\.isLetter) ?? ""
    }

    /// S3 denies a missing object to a caller that may list only below a prefix.
    private func isMissing(_ key: String) throws -> Bool {
        let page = try send(.get, nil, [("list-type", "2"), ("prefix", key)]) ?? []
        return page.firstRange(of: "</ListBucketResult>".utf8) != nil
            && !Self.texts(of: "Key", in: page).contains(key)
    }

    /// Nil for an object that does not exist.
    ///
    /// - Parameter query: sorted by name.
    private func send(
        _ method: Method, _ key: String?, _ query: [(String, String)] = [], body: [UInt8] = [],
        ifAbsent: Bool = false
    ) throws -> [UInt8]? {
        let path = "\(server.url.target)/\(bucket)/\(key ?? "")".split(separator: "/").map {
            "/" + PercentCoding.encoded(String($0))
        }.joined()
        let text = PercentCoding.query(query)
        let answer = try server.send(
            HTTPRequest(
                method.rawValue, text.isEmpty ? path : "\(path)?\(text)",
                headers: signed(method, path, text, body, ifAbsent), body: body))
        if ifAbsent, answer.status == 412 { return nil }
        if (200..<300).contains(answer.status) { return answer.body }
        let code = Self.code(of: answer)
        if code == "NoSuchKey", method != .put { return nil }
        let refusal = "the bucket \(bucket) answers \(answer.status) \(code)"
        guard code == "AccessDenied" else { throw RemoteError(description: refusal) }
        if method == .get, let key, try isMissing(key) { return nil }
        let action =
            switch method {
            case .put: "PutObject"
            case .delete: "DeleteObject"
            default: key == nil ? "ListBucket" : "GetObject"
            }
        throw RemoteError(description: "\(refusal): allow s3:\(action)")
    }

    private func signed(
        _ method: Method, _ path: String, _ query: String, _ body: [UInt8], _ ifAbsent: Bool
    )
        throws -> [(String, String)]
    {
        let (credentials, civil) = (try credentials(), CivilTime(now()))
        let day = "\(civil.year * 10_000 + civil.month * 100 + civil.day)"
        let clock = String(1_000_000 + civil.hour * 10_000 + civil.minute * 100 + civil.second)
        let time = "\(day)T\(clock.dropFirst())Z"
        let digest = Hexadecimal.text(sha256Digest(of: body))
        // A bucket with Object Lock takes no upload without a checksum.
        let checksum: [(String, String)] =
            method == .put ? [("content-md5", Data(md5Digest(of: body)).base64EncodedString())] : []
        let token: [(String, String)] =
            credentials.token.map { [("x-amz-security-token", $0)] } ?? []
        var headers = checksum + [("host", server.url.authority)]
        if ifAbsent { headers.append(("if-none-match", "*")) }
        headers += [("x-amz-content-sha256", digest), ("x-amz-date", time)] + token
        let names = headers.map(\.0).joined(separator: ";")
        let request = [
            method.rawValue, path, query, headers.map { "\($0):\($1)\n" }.joined(), names, digest,
        ].joined(separator: "\n")
        let parts = [day, region, "s3", "aws4_request"]
        let scope = parts.joined(separator: "/")
        let text = [
            "AWS4-HMAC-SHA256", time, scope,
            Hexadecimal.text(sha256Digest(of: Array(request.utf8))),
        ].joined(separator: "\n")
        let signature = (parts + [text]).reduce(Array("AWS4\(credentials.secret)".utf8)) {
            authenticationCode(of: Array($1.utf8), key: $0)
        }
        let authorization =
            "AWS4-HMAC-SHA256 Credential=\(credentials.id)/\(scope), "
            + "SignedHeaders=\(names), Signature=\(Hexadecimal.text(signature))"
        return headers + [("authorization", authorization)]
    }
}
