import CommandKit
import ConfigText
import Environment
import Glibc
import Synchronization

/// The same load with and without a disturbance, in turn.
extension PaymentsBench {
    /// With the load's own, just below the 4,096 connections that a node takes.
    static let idleConnectionCount: Int = 4000

    func measureStalledFollower() throws {
        let gateway: Gateway = try gateway()
        let cluster: SunnyCluster = gateway.cluster
        var (whole, stalled): ([LoadResult], [LoadResult]) = ([], [])
        for round in rounds {
            // The stall of a node with a role would measure a failover.
            let busy: [Int] = [
                try cluster.leader(of: gateway.merchant), try cluster.waitForLinks(),
            ]
            let follower: Int = cluster.nodes.first { !busy.contains($0) } ?? 0
            let subject: Subject = try subject(gateway, at: cluster.nodes.filter { $0 != follower })
            whole.append(turn(subject, round).result)
            cluster.signal(SIGSTOP, to: follower)
            stalled.append(turn(subject, "one stalled, \(round)").result)
            cluster.signal(SIGCONT, to: follower)
            try cluster.waitUntilWhole()
            ProcessUse(cluster.pids).waitUntilQuiet()
        }
        report.add(
            "follower", .rate("payments, one follower stalled", stalled),
            beside: .rate("none stalled", whole), goal: .least(0.95))
    }

    func measureDeadAcquirer() throws {
        let gateway: Gateway = try gateway()
        let cluster: SunnyCluster = gateway.cluster
        let subject: Subject = try steady(gateway)
        var (whole, dead): ([LoadResult], [LoadResult]) = ([], [])
        var gaps: [Double] = []
        for round in rounds {
            whole.append(turn(subject, round).result)
            cluster.kill(cluster.acquirerIDs[0])
            // Payments that still go to the dead one are not the others'; they get their own row.
            let gap: LoadResult = LoadGenerator.run(subject.traffic, for: .seconds(1))
            gaps.append(Double(gap.failureCount) / Double(gap.failureCount + gap.doneCount) * 100)
            ProcessUse(cluster.pids).waitUntilQuiet()
            dead.append(turn(subject, "one acquirer dead, \(round)").result)
            try cluster.startAcquirer(0)
            try cluster.waitForLinks()
        }
        report.add(
            "acquirer", .latency("p99 at \(Self.rate(of: subject)), one acquirer dead", dead),
            beside: .latency("none dead", whole), goal: .most(1.05))
        report.add("acquirer.failed", Figure("  failed in the second after its death", "%", gaps))
    }

    func measureBadInput() throws {
        let gateway: Gateway = try gateway()
        let cluster: SunnyCluster = gateway.cluster
        let others: Subject = try steady(gateway)
        let neighbour: Gateway = Gateway(cluster: cluster, merchant: try cluster.makeMerchant())
        var hot: Subject = try subject(neighbour)
        // Also gives the slow reader's lists their length.
        try warm(hot)
        hot.traffic.perSecond = others.traffic.perSecond
        var doubled: Subject = others
        doubled.traffic.perSecond = others.traffic.perSecond.map { 2 * $0 }
        let hasFiles: Bool = fileLimit > Self.idleConnectionCount + 2 * connectionCount + 256
        if !hasFiles { report.notes.append("Idle connections are left out: raise ulimit -Hn.") }
        var results: [String: [LoadResult]] = [:]
        for round in rounds {
            func measure(_ id: String, _ subject: Subject, beside traffic: [LoadTraffic] = []) {
                let result: LoadResult = turn(subject, "\(id), \(round)", beside: traffic).result
                results[id, default: []].append(result)
            }
            measure("alone", others)
            try withSlowReaders(neighbour) { measure("slow_reader", others) }
            if hasFiles { try withIdleConnections(gateway) { measure("idle_connections", others) } }
            measure("hot_merchant", others, beside: [hot.traffic])
            measure("doubled", doubled)
            measure("noise", others)
        }
        func add(_ id: String, _ name: String, beside base: String = "alone", goal: Double? = 1.1) {
            guard let found = results[id] else { return }
            report.add(
                "bad_input.\(id)" + (base == "alone" ? "" : ".\(base)"),
                .latency("p99 at \(Self.rate(of: others)), \(name)", found),
                beside: .latency(base == "alone" ? base : "all its own", results[base] ?? []),
                goal: goal.map { .most($0) })
        }
        add("slow_reader", "beside slow readers")
        add("idle_connections", "beside \(Self.idleConnectionCount) idle connections")
        add("hot_merchant", "another merchant adds as much")
        add("hot_merchant", "the same total rate", beside: "doubled")
        add("noise", "alone again: the noise", goal: nil)
    }

    /// Payments in an open loop at a quarter of the peak, so that twice as many still fit.
    private func steady(_ gateway: Gateway) throws -> Subject {
        var subject: Subject = try subject(gateway)
        subject.traffic.perSecond = max(1, (try warm(subject) / 4).rounded())
        return subject
    }

    private static func rate(of subject: Subject) -> String {
        BenchText.format(subject.traffic.perSecond ?? 0) + "/s"
    }

    /// Holds idle connections to the merchant's leader, while `body` runs.
    private func withIdleConnections(_ gateway: Gateway, _ body: () -> Void) throws {
        let cluster: SunnyCluster = gateway.cluster
        let address: SocketAddress = cluster.address(
            of: try cluster.leader(of: gateway.merchant), isTLS: false)
        var sockets: [Int32] = []
        defer { hangUp(sockets, on: cluster) }
        // The load's connections need room too.
        guard Self.idleConnectionCount + connectionCount / 3 < 4096 else {
            throw Self.refusal(address)
        }
        let request: [UInt8] = Array(
            BenchShop.get("/v1/payment_intents?limit=1", key: gateway.merchant.shop.key).utf8)
        for _ in 1...Self.idleConnectionCount {
            let socket: Int32 = try Self.connect(to: address)
            sockets.append(socket)
            // The node drops a connection that never sends a request.
            var byte: UInt8 = 0
            guard LocalSocket.sendAll(socket, request), read(socket, &byte, 1) == 1 else {
                throw Self.refusal(address)
            }
        }
        ProcessUse(cluster.pids).waitUntilQuiet()
        body()
    }

    /// While `body` runs, a client at each node asks for far more than its socket holds, and reads
    /// 10 kB a second.
    private func withSlowReaders(_ gateway: Gateway, _ body: () -> Void) throws {
        let cluster: SunnyCluster = gateway.cluster
        let request: String = BenchShop.get(
            "/v1/payment_intents?limit=100", key: gateway.merchant.shop.key)
        var sockets: [Int32] = []
        defer { hangUp(sockets, on: cluster) }
        for node in cluster.nodes {
            let address: SocketAddress = cluster.address(of: node, isTLS: false)
            let socket: Int32 = try Self.connect(to: address)
            sockets.append(socket)
            guard LocalSocket.sendAll(socket, Array(String(repeating: request, count: 100).utf8))
            else { throw Self.refusal(address) }
        }
        // Emptied before they are closed, after which their numbers may be other sockets'.
        let reading: Mutex<[Int32]> = Mutex(sockets)
        defer { reading.withLock { $0 = [] } }
        startThread {
            var buffer: [UInt8] = [UInt8](repeating: 0, count: 1000)
            var isReading: Bool = true
            while isReading {
                usleep(100_000)
                reading.withLock { sockets in
                    for socket in sockets { _ = recv(socket, &buffer, 1000, Int32(MSG_DONTWAIT)) }
                    isReading = !sockets.isEmpty
                }
            }
        }
        ProcessUse(cluster.pids).waitUntilQuiet()
        body()
    }

    private func hangUp(_ sockets: [Int32], on cluster: SunnyCluster) {
        for socket in sockets {
            // Thousands of ports would otherwise stay taken for a minute.
            LocalSocket.resetAtClose(socket)
            close(socket)
        }
        ProcessUse(cluster.pids).waitUntilQuiet()
    }

    private static func connect(to address: SocketAddress) throws -> Int32 {
        guard let socket = LocalSocket.connect(to: address, seconds: 10) else {
            throw refusal(address)
        }
        return socket
    }

    private static func refusal(_ address: SocketAddress) -> CommandFailure {
        CommandFailure(
            .unavailable, "a node takes no more connections", at: "\(address)",
            remedy: "raise ulimit -Hn, or lower --connections")
    }
}
