import Cluster
import ConfigText
import Environment
import Settings

/// The option that a listener's port comes from.
enum PortOption: String {
    case http = "--http-port"
    case admin = "--admin-port"
    case https = "--https-port"
    case monitoring = "--monitoring-port"

    /// The distance between the ports of two nodes: each has two.
    static let step = 2

    /// Where the first node of a machine listens.
    var usual: UInt16 {
        switch self {
        case .http: 8080
        case .admin: 8081
        case .https: 8443
        case .monitoring: 9464
        }
    }

    var what: String {
        switch self {
        case .http: "where merchants reach"
        case .admin: "the admin port of"
        case .https: "the HTTPS port of"
        case .monitoring: "the monitoring port of"
        }
    }

    /// Listeners without TLS or a token stay on the loopback.
    private func host(of node: NodeArgument) -> String {
        switch self {
        case .http, .admin: "127.0.0.1"
        case .https, .monitoring: node.address.host.contains(":") ? "::" : "0.0.0.0"
        }
    }

    /// The port of a node, so many nodes of its machine after the one that has `first`; 0 lets the
    /// system choose for each.
    func address(
        _ first: UInt16, steps: Int, of node: NodeArgument
    ) throws(CommandFailure) -> SocketAddress {
        guard first > 0 else { return SocketAddress(host: host(of: node), port: 0) }
        guard let port = UInt16(exactly: Int(first) + Self.step * steps) else {
            throw CommandFailure(
                .usage,
                "with \(rawValue) \(first), \(node.name), node \(steps + 1) of \(node.machine), "
                    + "would get a port above \(UInt16.max)",
                remedy: "name a lower \(rawValue)")
        }
        return SocketAddress(host: host(of: node), port: port)
    }
}

/// The addresses of the nodes of a folder, so that two of one machine do not collide.
struct TakenAddresses {
    private var taken: [(machine: String, address: SocketAddress, what: String)] = []

    mutating func add(_ address: SocketAddress, on machine: String, _ what: String) {
        taken.append((machine, address, what))
    }

    /// The user of an address on a machine; nil when it is free.
    func holder(of address: SocketAddress, on machine: String) -> String? {
        taken.first { $0.machine == machine && $0.address.collides(with: address) }?.what
    }

    /// Reserves the addresses of a new node, if they are free.
    mutating func take(
        _ listeners: NodeListeners, of node: NodeArgument
    ) throws(CommandFailure) {
        for case (let address?, let option) in [
            (listeners.http, PortOption.http), (listeners.admin, .admin),
            (listeners.https, .https), (listeners.monitoring, .monitoring),
        ] {
            if let holder = holder(of: address, on: node.machine) {
                let options: [PortOption] =
                    option == .http || option == .admin ? [.http, .admin] : [option]
                throw CommandFailure(
                    .usage, "\(node.name) would listen on \(address), which is \(holder)",
                    remedy: "name other ports: " + options.map(\.rawValue).joined(separator: ", "))
            }
            add(address, on: node.machine, "\(option.what) \(node.name)")
        }
    }

    /// Adds the model's listeners for TLS and monitoring to those of a new node.
    mutating func take(
        _ listeners: inout NodeListeners, like model: NodeFile, for node: NodeArgument
    ) throws(CommandFailure) {
        let machine = model.plan.own.address.host
        if let https = model.https {
            listeners.https = try take(like: https.address, of: machine, for: node)
        }
        if let monitoring = model.monitoring {
            listeners.monitoring = try take(like: monitoring.address, of: machine, for: node)
        }
    }

    /// Reserves an address for a listener like one of another node: at the same port or the next
    /// free one, and at the new node's host in place of one that belongs to another machine.
    private mutating func take(
        like model: SocketAddress, of machine: String, for node: NodeArgument
    ) throws(CommandFailure) -> SocketAddress {
        let suits = model.isWildcard || model.isLoopback || machine == node.machine
        let host = suits ? model.host : node.address.host
        for port in model.port...UInt16.max {
            let address = SocketAddress(host: host, port: port)
            guard holder(of: address, on: node.machine) == nil else { continue }
            add(address, on: node.machine, "a listener of \(node.name)")
            return address
        }
        throw CommandFailure(
            .usage, "no port from \(model.port) on is free on \(node.machine)",
            remedy: "give the other nodes of that machine lower ports")
    }

    /// The first free port of a kind on a machine, from `first` on; nil without one.
    func free(from first: UInt16, _ option: PortOption, on machine: String) -> SocketAddress? {
        for port in stride(from: Int(first), through: Int(UInt16.max), by: PortOption.step) {
            let address = SocketAddress(host: "127.0.0.1", port: UInt16(port))
            if holder(of: address, on: machine) == nil { return address }
        }
        return nil
    }
}
