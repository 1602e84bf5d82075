import CFaults
import CommandKit
import ConfigText
import Glibc
import Primitives

/// A network stack of its own, with one address and one device, whose packets this process reads
/// and writes. It has no name and no route to the machine's network, and it ends with its last
/// process and descriptor: nothing is left behind, however the harness ends.
final class NetworkNamespace: Sendable {
    private let descriptor: Int32
    /// Reads the packets that the namespace sends, and writes those that it receives.
    let tunnel: Int32

    init(host: String) throws(CommandFailure) {
        let home = Self.openCurrent()
        defer { close(home) }
        guard home >= 0, sunny_leave_network() == 0 else { throw Self.lack("network namespaces") }
        defer { Self.enter(home) }
        descriptor = Self.openCurrent()
        tunnel = sunny_open_tunnel("wire")
        guard tunnel >= 0 else { throw Self.lack("/dev/net/tun") }
        // Without the loopback's route to all of 127/8, these addresses are routed like others.
        try shell(
            """
            echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet
            ip -batch - <<END
            link set lo up
            address del 127.0.0.1/8 dev lo
            address add 127.0.0.1/32 dev lo
            address add \(host)/24 dev wire scope global
            link set wire up txqueuelen 10000
            END
            nft 'table ip chaos {
                counter dropped {}
                set cut { type ipv4_addr; }
                chain input {
                    type filter hook input priority 0
                    ip saddr @cut counter name dropped drop
                }
            }'
            """)
    }

    deinit {
        close(tunnel)
        close(descriptor)
    }

    private static func lack(_ means: String) -> CommandFailure {
        CommandFailure(
            .unavailable, "the back-end host needs \(means): \(String(cString: strerror(errno)))",
            remedy: "run it as root, outside of a container; or use --backend proxy")
    }

    private static func openCurrent() -> Int32 {
        open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)
    }

    /// A thread that went on elsewhere would change the firewall of the wrong namespace.
    private static func enter(_ descriptor: Int32) {
        let status = sunny_enter_network(descriptor)
        precondition(status == 0, "a network namespace cannot be entered: errno \(errno)")
    }

    /// Moves the calling thread here, and so the threads and processes that it starts.
    func enter() { Self.enter(descriptor) }

    func inside<Result, Failure>(_ body: () throws(Failure) -> Result) throws(Failure) -> Result {
        let home = Self.openCurrent()
        defer { close(home) }
        enter()
        defer { Self.enter(home) }
        return try body()
    }

    /// Drops the packets of exactly these hosts from now on.
    func cut(_ hosts: [String]) throws(CommandFailure) {
        let additions = hosts.map { "; add element ip chaos cut { \($0) }" }.joined()
        try shell("nft 'flush set ip chaos cut\(additions)'")
    }

    /// The number of packets that the firewall has dropped.
    var droppedCount: Int {
        let words = ((try? shell("nft list counter ip chaos dropped")) ?? "")
            .split(whereSeparator: \.isWhitespace)
        return words.drop { $0 != "packets" }.dropFirst().first.flatMap { Int($0) } ?? 0
    }

    /// Has the kernel reset all connections to a host; returns how many there were.
    func reset(_ host: String) -> Int {
        ((try? shell("ss -KHtn state established dst \(host)")) ?? "").split(separator: "\n").count
    }

    @discardableResult
    private func shell(_ script: String) throws(CommandFailure) -> String {
        let script = "exec 2>&1; PATH=$PATH:/usr/sbin:/sbin\n" + script
        let result = inside { ChildProcess.run("/bin/sh", ["-ec", script]) }
        guard let result, result.code == 0 else {
            let reason = result?.output.split(separator: "\n").first ?? "no shell"
            throw CommandFailure(
                .unavailable, "the back-end host cannot set up its network: \(reason)",
                remedy: "apt-get install iproute2 nftables; or use --backend proxy")
        }
        return result.output
    }
}
