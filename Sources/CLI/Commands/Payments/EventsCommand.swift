import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Glibc
import Primitives
import Records
import Transport
import Vault

struct EventsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "events", abstract: "Watch, forward and resend a merchant's webhook events.",
        discussion: """
            EXAMPLE:
              sunny events listen --forward-to http://127.0.0.1:4242/webhook --dir /tmp/shop
              sunny events resend evt_1a0… --endpoint we_1a0… --dir /tmp/shop
            """,
        subcommands: [EventsListenCommand.self, EventsResendCommand.self])
}

struct EventsListenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "listen", abstract: "Print events as they happen, and forward them.",
        discussion: """
            EXAMPLE:
              sunny events listen --forward-to http://127.0.0.1:4242/webhook --dir /tmp/shop

            The command prints a signing secret at its start, and signs forwarded events with it \
            like webhooks. It does not retry a failed delivery. Press Ctrl-C to stop.
            """)

    @Option(help: "The local URL to forward events to, such as http://127.0.0.1:4242/webhook.")
    var forwardTo: String?

    @Option(help: "The event types to show, comma-separated. [default: all]")
    var types: String?

    @Option(help: "The API version of your server's SDK. [default: the newest]")
    var apiVersion: String?

    @Option(help: "The number of events after which the command exits.")
    var count: Int?

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    private struct Page: Decodable {
        struct Event: Decodable {
            struct Content: Decodable {
                struct Subject: Decodable {
                    let id: String?
                }

                let object: Subject
            }

            let id: String
            let type: String
            let data: Content
        }

        let data: [Event]
    }

    private struct Report: Encodable {
        let id: String
        let type: String
        let object: String
        /// What the server answered; left out without one.
        let forwarded: Int?
    }

    private struct Target {
        let address: SocketAddress
        let path: String
    }

    /// Between two looks.
    private static let lookMicroseconds: UInt32 = 300_000

    func validate() throws {
        guard forwardTo == nil || target != nil else {
            throw ValidationError("--forward-to takes http://HOST:PORT/PATH on this machine")
        }
        guard apiVersion.map({ APIVersion(named: $0) != nil }) ?? true,
            apiVersion?.utf8.allSatisfy({ (0x20...0x7E).contains($0) }) ?? true
        else { throw ValidationError("--api-version takes a version such as 2025-03-31.basil") }
    }

    private var target: Target? {
        guard let forwardTo, forwardTo.hasPrefix("http://"),
            forwardTo.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else { return nil }
        let rest = forwardTo.dropFirst("http://".count)
        let host = rest.prefix { $0 != "/" }
        let path = rest.dropFirst(host.count)
        let name = host.contains(":") ? String(host) : "\(host):80"
        guard let address = SocketAddress(name.replacing("localhost:", with: "127.0.0.1:")),
            address.isLoopback
        else { return nil }
        return Target(address: address, path: path.isEmpty ? "/" : String(path))
    }

    private var silence: String {
        "the event was not delivered, because \(forwardTo ?? "") did not answer; "
            + "start your server, or correct --forward-to"
    }

    func run() throws {
        let secret = "whsec_" + Base62.random(32, from: SystemRandom())
        var last = try page([("limit", "1")]).data.first?.id
        if target != nil { output.tellProgress("Signing secret: \(secret)") }
        output.tellProgress("Waiting for events. Press Ctrl-C to stop.")
        var shown = 0
        while count.map({ shown < $0 }) ?? true {
            let filter = types.map { types in
                types.split(separator: ",").map { ("types[]", String($0)) }
            }
            let cursor = last.map { [("ending_before", $0)] } ?? []
            // The page before a cursor is nearest to it, so that none is left out.
            let events = try page([("limit", "100")] + cursor + (filter ?? [])).data
            for event in events.reversed() where count.map({ shown < $0 }) ?? true {
                shown += 1
                let status = try target.map { (target) throws(CommandFailure) in
                    try forward(event.id, to: target, secret)
                }
                let object = event.data.object.id ?? ""
                output.tell(
                    Report(id: event.id, type: event.type, object: object, forwarded: status),
                    "\(event.id)  \(event.type)  \(object)" + (status.map { "  \($0)" } ?? ""),
                    warning: status == 0 ? silence : nil)
            }
            last = events.first?.id ?? last
            if events.isEmpty { usleep(Self.lookMicroseconds) }
        }
    }

    private func page(_ parameters: [(String, String)]) throws(CommandFailure) -> Page {
        let answer = try merchant.call("GET", "/v1/events", parameters, version: apiVersion)
        guard let page = JSON.decode(Page.self, answer) else {
            throw CommandFailure(
                .unavailable, "the response is not from Sunny's API",
                remedy: "give --api the address of a node's API")
        }
        return page
    }

    /// The status of the server's answer; 0 without one.
    private func forward(
        _ event: String, to target: Target, _ secret: String
    ) throws(CommandFailure) -> Int {
        let body = try merchant.call("GET", "/v1/events/\(event)", version: apiVersion)
        let now = CivilClock.now.seconds
        let code = authenticationCode(of: Array("\(now).".utf8) + body, key: Array(secret.utf8))
        let answer = try? LocalHTTP.call(
            "POST", target.path, String(decoding: body, as: UTF8.self), to: target.address,
            headers: [
                ("Content-Type", "application/json; charset=utf-8"),
                ("Stripe-Signature", "t=\(now),v1=\(Hexadecimal.text(code))"),
            ])
        return answer?.status ?? 0
    }
}

struct EventsResendCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resend", abstract: "Send an event to a webhook endpoint again.",
        discussion: """
            EXAMPLE:
              sunny events resend evt_1a0… --endpoint we_1a0… --dir /tmp/shop
            """)

    @Argument(help: "The event: evt_…")
    var event: String

    @Option(help: "The webhook endpoint: we_…")
    var endpoint: String

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let event: String
        let endpoint: String
    }

    func run() throws {
        try merchant.call(
            "POST", "/v1/events/\(PercentCoding.encoded(event))/retry",
            [("webhook_endpoint", endpoint)])
        output.tell(
            Report(event: event, endpoint: endpoint), "\(event) is sent to \(endpoint) again")
    }
}
