public import Environment
import HTTPClient
import Primitives
public import WebWire

// One message, from its URL to the answer's status:
//
//   URL ─▶ addresses of the name ─▶ all allowed? ─▶ connect to the first that answers
//     ─▶ TLS for the name ─▶ request ─▶ status ─▶ kept for a second, or closed
//
// The address that was checked is the one that is connected to: nothing looks the name up again,
// and a proxy is asked for that address. Messages that follow each other closely share the look-up
// and the connections (`KnownServers`).

/// Sends messages to merchants' endpoints over HTTP/1.1.
public struct HTTPWebhookSender: WebhookSender, WebFetcher {
    /// The limits of one message.
    public struct Options: Sendable {
        /// Whether endpoints may be at private addresses, such as those of this machine. Those of
        /// clouds' metadata services are refused always.
        public var allowsPrivateAddresses = false
        /// Certificates of further authorities, in PEM; nil for those of the system only.
        public var authorities: String?
        public var proxy: WebProxy?
        public var connectTimeout = Duration.seconds(5)
        /// From the connection to the answer's status: as the public API waits.
        public var answerTimeout = Duration.seconds(20)

        public init() {}
    }

    private let options: Options
    private let tls: ClientTLS
    private let servers = KnownServers()

    /// - Throws: when the authorities cannot be read.
    public init(_ options: Options) throws {
        self.options = options
        tls = try ClientTLS(authorities: options.authorities)
    }

    public func obstacle(to url: String) async -> String? {
        guard let address = HTTPURL(url) else { return "it is not an address of HTTP." }
        do throws(Obstacle) {
            _ = try await addresses(of: address)
            return nil
        } catch {
            return error.sentence
        }
    }

    public func post(_ post: WebhookPost) async -> WebhookAnswer {
        guard let address = HTTPURL(post.url) else { return .failed("no such address") }
        do throws(Obstacle) {
            for way in try await ways(to: address) {
                if let answer = await send(post, to: way.origin, address) { return answer }
            }
            let isProxied = options.proxy?.carries(address.host) == true
            return .failed(isProxied ? "no connection through the proxy" : "no connection")
        } catch {
            return .failed(error.name)
        }
    }

    public func fetch(_ url: String, headers: WebHeaders, body: [UInt8]?) async -> FetchOutcome {
        guard let url = HTTPURL(url) else { return .failed("no such address") }
        let found: [[UInt8]]
        do throws(Obstacle) { found = try await addresses(of: url) } catch {
            return .failed("\(error.name)")
        }
        // A person waits. The size has room for an ID token and an access token that each list
        // 2,000 groups of 45 characters.
        var client = HTTPOrigin.Options(
            connectTimeout: .seconds(2), answerTimeout: .total(.seconds(8)),
            bodyByteCountMax: 256 << 10)
        (client.tls, client.proxy) = (tls, options.proxy)
        let request = HTTPRequest(
            body == nil ? "GET" : "POST", url.target, headers: headers, body: body ?? [])
        // The first and the last are of different families, if the name has both.
        for address in found.prefix(1) + found.dropFirst().suffix(1) {
            client.address = address
            do throws(HTTPFailure) {
                let answer = try await HTTPOrigin(url, client).send(request)
                return .answered(WebResponse(answer.status, body: answer.body))
            } catch {
                if case .broken = error.cause { return .failed("an error of TLS or HTTP") }
                if !error.isUnconnected { return .failed("\(error.cause)") }
            }
        }
        return .failed("no connection")
    }

    // MARK: Names

    private enum Obstacle: Error {
        case unknownName, privateAddress, metadataAddress

        var name: StaticName {
            switch self {
            case .unknownName: "unknown name"
            case .privateAddress: "private address"
            case .metadataAddress: "metadata address"
            }
        }

        var sentence: String {
            switch self {
            case .unknownName: "its name has no address."
            case .privateAddress:
                "it leads to a private address, and events are sent to public ones only."
            case .metadataAddress:
                "it leads to a link-local address or to a cloud's metadata service, and events are "
                    + "never sent there."
            }
        }
    }

    /// All addresses of a host, which all have to be allowed: an attacker chooses their order.
    private func addresses(of url: HTTPURL) async throws(Obstacle) -> [[UInt8]] {
        let found = await HostAddresses.lookUp(url.host)
        guard !found.isEmpty else { throw .unknownName }
        for one in found {
            switch AddressRange.refusal(of: one, allowsPrivate: options.allowsPrivateAddresses) {
            case .privateAddress?: throw .privateAddress
            case .metadataAddress?: throw .metadataAddress
            case nil: break
            }
        }
        return found
    }

    // MARK: Messages

    private func ways(to url: HTTPURL) async throws(Obstacle) -> [KnownServers.Way] {
        if let known = servers.ways(to: url) { return known }
        return servers.learn(try await addresses(of: url), of: url) { address in
            // A body is read only to keep the connection.
            var client = HTTPOrigin.Options(
                connectTimeout: options.connectTimeout,
                answerTimeout: .total(options.answerTimeout), bodyByteCountMax: 4096)
            (client.tls, client.proxy, client.address) = (tls, options.proxy, address)
            // As many as one endpoint has in flight, and for less time than servers keep them.
            (client.idleCountMax, client.idleTimeMax) = (32, .seconds(1))
            // Merchants have to expect an event twice anyway.
            client.repeatsIfStale = true
            return HTTPOrigin(url, client)
        }
    }

    /// Nil when no connection came about: another address may have one.
    private func send(
        _ post: WebhookPost, to origin: HTTPOrigin, _ url: HTTPURL
    ) async -> WebhookAnswer? {
        let request = HTTPRequest("POST", url.target, headers: post.headers, body: post.body)
        do {
            return .status(try await origin.status(of: request))
        } catch {
            return error.isUnconnected ? nil : .failed("no answer in time")
        }
    }
}
