package import Admin
package import ArgumentParser
package import ConfigText
package import Environment
import HTTPClient
import Settings
import Synchronization

/// Names the node to ask, or several, of which the first that answers is asked.
package struct AdminOption: ParsableArguments {
    @Option(
        help: """
            The node's admin address, such as 127.0.0.1:8081. Several, separated by commas, are \
            tried in turn. [default: $SUNNY_ADMIN]
            """)
    package var admin: String?

    @Option(help: "The configuration file of the node to ask.", completion: .file())
    package var config: String?

    @Option(
        help: "The folder of a running demo. The command uses any node that answers.",
        completion: .directory)
    package var dir: String?

    @Option(
        name: .customLong("operator"),
        help: "The folder with your operator's certificate. [default: $SUNNY_OPERATOR]",
        completion: .directory)
    package var operatorFolder: String?

    /// The node of a list that answered last. A command stays with it while it answers.
    private static let chosen = Mutex<[[SocketAddress]: SocketAddress]>([:])

    package init() {}

    package func validate() throws {
        let count = [admin, config, dir].count { $0 != nil }
        guard count == 1 || count == 0 && environmentValue("SUNNY_ADMIN") != nil else {
            throw ValidationError(
                "name the node to ask: --admin HOST:PORT, --config FILE, or --dir DEMO; "
                    + "or set SUNNY_ADMIN")
        }
    }

    /// The node that is asked. Of several, it is the first that answers.
    package func address() throws(CommandFailure) -> SocketAddress {
        let all = try addresses()
        if all.count == 1 { return all[0] }
        if let known = Self.chosen.withLock({ $0[all] }) { return known }
        return try atAnyNode { address throws(CommandFailure) in
            _ = try reader.answer(to: "/livez", from: address, seconds: 5)
            return address
        }
    }

    /// A copy that waits for the present node, for a command that restarts nodes.
    package func pinned() throws(CommandFailure) -> AdminOption {
        var copy = self
        copy.admin = "\(try address())"
        return copy
    }

    /// All that are named; at least one.
    package func addresses() throws(CommandFailure) -> [SocketAddress] {
        if let admin { return try AddressArgument.list(admin, of: "--admin") }
        if let config {
            let address = try ConfigurationFile.read(config).adminAddress
            guard address.port > 0 else {
                throw CommandFailure(
                    .usage, "the system chose the port of this node", at: config,
                    remedy: "find the port in the node's log, and give --admin HOST:PORT")
            }
            return [address]
        }
        guard let dir else {
            return try AddressArgument.list(
                environmentValue("SUNNY_ADMIN") ?? "", of: "SUNNY_ADMIN")
        }
        let found = try DemoFolder(path: dir).readDemo().nodes.compactMap(\.adminAddress)
        guard !found.isEmpty else {
            throw CommandFailure(
                .badConfiguration, "the demo's file is damaged, or was not written by sunny demo",
                at: dir,
                remedy: "name the node to ask: --admin HOST:PORT")
        }
        return found
    }

    /// Goes on to the next node while `ask` fails as unavailable, which must mean that it has
    /// changed nothing.
    private func atAnyNode<Value>(
        _ ask: (SocketAddress) throws(CommandFailure) -> Value
    ) throws(CommandFailure) -> Value {
        let all = try addresses()
        let first = Self.chosen.withLock { $0[all] }.flatMap { all.firstIndex(of: $0) } ?? 0
        var failures: [CommandFailure] = []
        for address in all[first...] + all[..<first] {
            do throws(CommandFailure) {
                let value = try ask(address)
                Self.chosen.withLock { $0[all] = address }
                return value
            } catch {
                guard error.status == .unavailable else { throw error }
                failures.append(error)
            }
        }
        throw ConnectionAdvice.joined(failures)
    }

    /// The node's page about the cluster.
    package func page() throws(CommandFailure) -> ClusterPage { try page("cluster") }

    /// One of the node's admin pages.
    package func page<Page: Decodable>(_ name: String) throws(CommandFailure) -> Page {
        try atAnyNode { address throws(CommandFailure) in try page(name, at: address) }
    }

    private func page<Page: Decodable>(
        _ name: String, at address: SocketAddress
    ) throws(CommandFailure) -> Page {
        let answer = try reader.answer(
            to: "/admin/" + name, from: address, seconds: name == "cluster" ? 5 : 30)
        guard answer.status != 503 else {
            throw CommandFailure(
                .unavailable, "a shard does not answer now", at: "\(address)",
                remedy: "does a majority of the nodes run? sunny cluster status")
        }
        if answer.status == 404, let waiting = waiting(at: address) { throw waiting }
        guard answer.status == 200, let page = JSON.decode(Page.self, answer.body) else {
            throw CommandFailure(
                .unavailable, "this is not the admin port of a node of this version",
                at: "\(address)",
                remedy: "give the port of listen.admin, and use the node's release of sunny")
        }
        return page
    }

    /// The reason of a node that has no pages yet, as it waits for its seat.
    private func waiting(at address: SocketAddress) -> CommandFailure? {
        guard let answer = try? LocalHTTP.get("/readyz", from: address, seconds: 5) else {
            return nil
        }
        let lines = String(decoding: answer.body, as: UTF8.self).split(separator: "\n").dropFirst()
        guard lines.first == ReadinessText.waitsForSeat[...] else { return nil }
        return CommandFailure(
            .unavailable, ReadinessText.waitsForSeat, at: "\(address)",
            remedy: lines.dropFirst().first.map { String($0) }
                ?? "a majority of the other nodes has to run; the node's log has their answers")
    }

    /// Requests a change from the node. One that may have arrived is never sent to another.
    @discardableResult
    package func change<Input: AdminInput>(
        _ action: Input.Action, _ input: Input, body: String = "", seconds: Int? = nil,
        remedy: String
    ) throws(CommandFailure) -> ChangeAnswer {
        let target = AdminTarget(action, input).text
        let (address, sent) = try atAnyNode { address throws(CommandFailure) in
            (address, try post(target, body, to: address, seconds: seconds))
        }
        guard let answer = sent else {
            throw CommandFailure(
                .unavailable, "no node answers; the change may have been made", at: "\(address)",
                remedy: "is this a running node's admin port? Look at sunny audit before you "
                    + "repeat the command")
        }
        if let wrong = ConnectionAdvice.apiPort(answer, at: address) { throw wrong }
        let found = ChangeAnswer(received: answer.body)
        guard answer.status == 200 else {
            let status: ExitStatus =
                switch answer.status {
                case 401, 422: .badConfiguration
                case 400, 404: .usage
                default: .tryAgain
                }
            throw CommandFailure(
                status, found.line, at: "\(address)",
                remedy: answer.status == 401 ? OperatorFolder.remedy : remedy)
        }
        return found
    }

    /// Requests a change below `/admin/merchants`; returns the merchant after it.
    package func changeMerchant<Input: AdminInput>(
        _ action: Input.Action, _ input: Input
    ) throws(CommandFailure) -> MerchantsPage.Merchant {
        let answer = try change(action, input, remedy: "sunny merchants list shows the merchants")
        let bytes = Array(answer.line.utf8)
        guard let merchant = JSON.decode(MerchantsPage.Merchant.self, bytes) else {
            throw CommandFailure(
                .unavailable, "the node's response cannot be read: it may run another release",
                remedy: "run this command with the same release of sunny as the node")
        }
        return merchant
    }

    /// Nil if the request has left without an answer; throws if it has not left.
    private func post(
        _ target: String, _ body: String, to address: SocketAddress, seconds: Int?
    ) throws(CommandFailure) -> LocalHTTP.Answer? {
        // A signature is valid at one node only.
        var one = self
        one.admin = "\(address)"
        let headers = try one.signature(of: target)
        do throws(LocalHTTP.Failure) {
            return try LocalHTTP.post(
                target, to: address, headers: headers, body: body, seconds: seconds)
        } catch {
            guard case .notSent = error.reason else { return nil }
            throw ConnectionAdvice.admin(error.reason, at: address)
        }
    }

    /// A page of any node, by way of the asked one; nil when one of them does not give it.
    package func page(_ name: String, of node: String) -> [UInt8]? {
        let path = "/admin/peer?" + PercentCoding.query([("node", node), ("page", name)])
        let answer = try? atAnyNode { address throws(CommandFailure) in
            guard let answer = try? LocalHTTP.get(path, from: address) else {
                throw noAnswer(address)
            }
            return answer
        }
        return answer?.status == 200 ? answer?.body : nil
    }

    /// Throws unless the cluster has a node of that name.
    package func check(_ name: String) throws(CommandFailure) {
        _ = try page().member(name)
    }

    package func noAnswer(_ address: SocketAddress) -> CommandFailure {
        ConnectionAdvice.admin(nil, at: address)
    }
}

extension ClusterPage {
    /// How many nodes may fail before a shard has no majority; nil where there is none.
    package var survivedLosses: Int? {
        shards.map { max(0, $0.replicas.count - 1) / 2 }.min()
    }

    /// The node of that name.
    package func member(_ name: String) throws(CommandFailure) -> Member {
        if let member = members.first(where: { $0.name == name }) { return member }
        throw CommandFailure(
            .usage, "the cluster has no node \(name)",
            remedy: "its nodes are \(members.map(\.name).joined(separator: ", "))")
    }
}

/// `HOST:PORT`, also as the demo prints it: `http://HOST:PORT`.
package struct AddressArgument: ExpressibleByArgument {
    package let address: SocketAddress

    package init?(argument: String) {
        let text = argument.hasPrefix("http://") ? argument.dropFirst(7) : argument[...]
        let bare = text.hasSuffix("/") ? text.dropLast() : text
        guard let address = SocketAddress(String(bare)), address.port > 0 else { return nil }
        self.address = address
    }

    /// Reads addresses that commas separate; at least one.
    package static func list(
        _ text: String, of option: String
    ) throws(CommandFailure) -> [SocketAddress] {
        let parts = text.split(separator: ",", omittingEmptySubsequences: false)
        return try parts.map { part throws(CommandFailure) in
            guard !part.hasPrefix("https://") else {
                throw CommandFailure(
                    .usage, "\(option) takes an admin port, which has no HTTPS",
                    remedy: "run the command on a node; or, \(ConnectionAdvice.tunnel)")
            }
            guard let argument = AddressArgument(argument: String(part)) else {
                throw CommandFailure(
                    .usage, "\(option) must be an address",
                    remedy: "write HOST:PORT, such as 127.0.0.1:8081")
            }
            return argument.address
        }
    }
}
