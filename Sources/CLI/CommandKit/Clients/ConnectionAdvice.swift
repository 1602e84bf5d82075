import ConfigText
import Environment
import Glibc
import HTTPClient
import Primitives
import Settings
import WebWire

/// Names the cause and the remedy when a request does not reach the right port of a node.
enum ConnectionAdvice {
    static let tunnel =
        "from another machine, open a tunnel: ssh -fN -L 8081:127.0.0.1:8081 NODE, "
        + "and give --admin 127.0.0.1:8081"

    private static let balancer = "give the load balancer's address, such as --api https://HOST"

    // MARK: The API

    static func api(_ failure: HTTPFailure, at url: HTTPURL) -> CommandFailure {
        let (what, remedy): (String, String)
        switch (failure, failure.cause) {
        case (_, .noConnection), (_, .noTunnel):
            (what, remedy) =
                unknownName(url.host)
                ?? ("no node answers", "is the node running, and is this its API port?")
        case (_, .timeout):
            (what, remedy) = ("no node answers in time", "is it overloaded? sunny cluster status")
        case (_, .tooLong):
            (what, remedy) = ("the answer is larger than 1 GiB", "ask for less at a time")
        case (.notSent, .broken(let text)) where text.contains("CERTIFICATE_VERIFY_FAILED"):
            return untrusted(ServerCertificate(at: url), at: url)
        case (.notSent, .broken(let text)) where text.contains("failedToValidateHostname"):
            return misnamed(ServerCertificate(at: url), at: url)
        case (.notSent, .broken(let text)) where text.contains("WRONG_VERSION_NUMBER"):
            (what, remedy) = (
                "this port does not speak TLS",
                "give the HTTPS port; on the node's own machine, http:// reaches the plain port"
            )
        case (.notSent, _) where url.isSecure:
            (what, remedy) = (
                "the server ended the TLS handshake",
                "a node with listen.proxy_protocol accepts only its load balancer: \(balancer). "
                    + "Otherwise this port has no TLS 1.2 or 1.3, or the balancer has no ready node"
            )
        case (_, .closed), (_, .broken):
            (what, remedy) = (
                "the connection was closed without an answer",
                url.isSecure
                    ? "has a node just stopped? sunny cluster status"
                    : "a port with TLS needs https://. A node with listen.proxy_protocol demands "
                        + "a PROXY header, also on its plain port: \(balancer)"
            )
        }
        return CommandFailure(.unavailable, what, at: url.place, remedy: remedy)
    }

    /// For an answer that the API has not written.
    static func otherServer(_ answer: HTTPAnswer, at url: HTTPURL) -> CommandFailure {
        if answer.status == 404, answer.body.starts(with: "no such page: /livez".utf8) {
            return CommandFailure(
                .usage, "this is a node's admin or monitoring port, and not its API",
                at: url.place, remedy: "give --api the port of listen.https or listen.http")
        }
        guard answer.status < 500 else {
            return CommandFailure(
                .usage, "this is not Sunny's API: the server answered with status \(answer.status)",
                at: url.place, remedy: "give --api the address that the merchant's SDK uses")
        }
        return CommandFailure(
            .tryAgain,
            "a load balancer or proxy answered with status \(answer.status), so the outcome of "
                + "the request is unknown", at: url.place,
            remedy: "does it have a ready node? sunny cluster status")
    }

    private static func untrusted(_ shown: ServerCertificate?, at url: HTTPURL) -> CommandFailure {
        let now = CivilClock.now
        var (what, remedy) = (
            "the server's certificate is signed by an unknown authority",
            "give the authority's certificate: --authority FILE, $CURL_CA_BUNDLE or "
                + "$SSL_CERT_FILE. The server has to send its intermediate certificates"
        )
        if let shown, shown.end < now {
            what = "the server's certificate expired on \(CivilText.text(shown.end))"
            remedy = "renew the file of listen.certificate, or the load balancer's certificate"
        } else if let shown, now < shown.start {
            what = "the server's certificate is not valid before \(CivilText.text(shown.start))"
            remedy = "check this machine's clock"
        }
        return CommandFailure(.badConfiguration, what, at: url.place, remedy: remedy)
    }

    private static func misnamed(_ shown: ServerCertificate?, at url: HTTPURL) -> CommandFailure {
        let names = (shown?.names ?? []).joined(separator: ", ")
        return CommandFailure(
            .badConfiguration,
            "the server's certificate is not for \(url.host)"
                + (names.isEmpty ? "" : ", but for \(names)"), at: url.place,
            remedy: "give --api a name that the certificate has, or add this one to it")
    }

    // MARK: The admin port

    static func admin(_ failure: HTTPFailure?, at address: SocketAddress) -> CommandFailure {
        let (what, remedy): (String, String)
        switch failure?.cause {
        case .closed, .broken:
            (what, remedy) = (
                "no node answers: the connection was closed",
                "is this the port of listen.admin, and not that of the API or of the peers? "
                    + "Does the node behind a tunnel run?"
            )
        case .noConnection where !address.isLoopback:
            (what, remedy) =
                unknownName(address.host)
                ?? ("no node answers", "an admin port listens only on the loopback; \(tunnel)")
        case .noConnection, .noTunnel, .timeout, .tooLong, nil:
            (what, remedy) = (
                "no node answers", "is the node running, and is this its admin port? Or, \(tunnel)"
            )
        }
        return CommandFailure(.unavailable, what, at: "\(address)", remedy: remedy)
    }

    /// Nil unless the API has answered an operator's request.
    static func apiPort(_ answer: LocalHTTP.Answer, at address: SocketAddress) -> CommandFailure? {
        guard answer.status == 401, answer.body.contains("\"invalid_request_error\"".utf8) else {
            return nil
        }
        return CommandFailure(
            .badConfiguration, "this is a node's API port, and not its admin port",
            at: "\(address)", remedy: "give --admin the port of listen.admin, or give --config")
    }

    // MARK: Both

    /// One failure for all addresses. A node that is merely silent tells the least.
    static func joined(_ failures: [CommandFailure]) -> CommandFailure {
        if let telling = failures.first(where: { $0.what != "no node answers" }) { return telling }
        return CommandFailure(
            .unavailable, "no node answers",
            at: failures.compactMap(\.place).joined(separator: ", "),
            remedy: failures.first?.remedy ?? "name a node")
    }

    private static func unknownName(_ host: String) -> (String, String)? {
        var found: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, nil, nil, &found) == 0 else {
            return ("the host name \(host) does not resolve", "check its spelling, and the DNS")
        }
        freeaddrinfo(found)
        return nil
    }
}

extension HTTPURL {
    /// The address as `--api` takes it.
    var place: String { isSecure ? "https://\(authority)" : authority }
}
