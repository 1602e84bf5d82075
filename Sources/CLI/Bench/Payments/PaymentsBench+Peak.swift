import Glibc

/// Closed loops beside the rivals, and the processor time that they take.
extension PaymentsBench {
    func measurePeak() throws {
        let sizes: [Int] = options.nodes.values.sorted()
        let ours: [Subject] = try sizes.map { try subject(try gateway(nodeCount: $0)) }
        let etcd: (gateway: Subject, grpc: Subject)? = try etcdSubjects()
        let postgres: PostgresPair? = startPostgres()
        let subjects: [Subject] = ours + (etcd.map { [$0.gateway, $0.grpc] } ?? [])
        let counts: [Int] = options.connections.values.sorted()
        // By connections, and by subject.
        var turns: [Int: [String: [Turn]]] = [:]
        var transactions: [Int: [Double]] = [:]
        var syncs: [Double] = []
        for round in rounds {
            for count in counts {
                let label: String = "\(count) connections, \(round)"
                for var subject in subjects {
                    subject.traffic.connectionCount = count
                    turns[count, default: [:]][subject.name, default: []]
                        .append(turn(subject, label))
                }
                guard let postgres else { continue }
                let rate: Double = try postgres.transactions(
                    clientCount: count, seconds: options.seconds)
                ProcessUse(postgres.pids).waitUntilQuiet()
                tell("PostgreSQL, \(label): \(BenchText.format(rate))/s")
                transactions[count, default: []].append(rate)
            }
            let probe: MachineProbe = MachineProbe(directory: folder + "/probe")
            syncs.append(try probe.sync(byteCount: 4096, writers: 1).perSecond)
        }
        for size in sizes {
            for count in counts {
                addPeak(
                    size, count, turns[count] ?? [:], etcd: etcd, postgres: transactions[count],
                    syncs: count == connectionCount ? syncs : nil)
            }
        }
        let most: [String: [Turn]] = turns[connectionCount] ?? [:]
        for size in sizes {
            try addProcessorTime(size, most[Self.nodes(size)] ?? [])
        }
        guard let etcd else { return }
        if let turns = most[Self.nodes(3)] {
            report.add(
                "processor.nodes_3.to_put",
                processorTime("processor for a payment, 3 nodes", turns),
                beside: processorTime("a put, JSON", most[etcd.gateway.name] ?? []), goal: .most(1))
        }
        for (id, subject) in [("etcd", etcd.gateway), ("etcd_grpc", etcd.grpc)] {
            let name: String = "processor for a put: \(subject.name)"
            report.add("processor.\(id)", processorTime(name, most[subject.name] ?? []))
        }
    }

    private func startPostgres() -> PostgresPair? {
        guard options.postgresScale > 0 else { return nil }
        guard let programs = PostgresPair.programs else {
            report.notes.append("PostgreSQL is left out: apt install postgresql")
            return nil
        }
        tell("starting PostgreSQL, and filling its tables")
        do {
            let pair: PostgresPair = try PostgresPair(
                programs, scale: options.postgresScale, clientCountMax: connectionCount,
                in: folder + "/postgres", cleanup)
            // The new tables would otherwise be written out during the rounds.
            sync()
            _ = try pair.transactions(clientCount: connectionCount, seconds: 1)
            ProcessUse(pair.pids).waitUntilQuiet()
            report.setup.postgresql = pair.version
            return pair
        } catch {
            report.notes.append("PostgreSQL is left out: \(Self.text(of: error))")
            return nil
        }
    }

    /// Three nodes have the goals, and a row for each rival.
    private func addPeak(
        _ size: Int, _ count: Int, _ turns: [String: [Turn]],
        etcd: (gateway: Subject, grpc: Subject)?, postgres: [Double]?, syncs: [Double]?
    ) {
        func results(_ name: String) -> [LoadResult] { (turns[name] ?? []).map(\.result) }
        let id: String = "peak.nodes_\(size).connections_\(count)"
        let place: String = "\(Self.nodes(size)), \(count) connections"
        let rate: Figure = .rate("payments, \(place)", results(Self.nodes(size)))
        let p99: Figure = .latency("  their p99", results(Self.nodes(size)))
        let hasGoals: Bool = size == 3
        let rival: String? = etcd?.gateway.name
        report.add(
            id, rate, beside: rival.map { .rate($0, results($0)) },
            goal: hasGoals && rival != nil ? .least(1) : nil)
        if hasGoals, let name = etcd?.grpc.name {
            report.add(id + ".grpc", rate, beside: .rate(name, results(name)))
        }
        if hasGoals, let postgres {
            report.add(
                id + ".postgresql", rate, beside: Figure("PostgreSQL", "/s", postgres),
                goal: .least(3))
        }
        if let syncs { report.add(id + ".disk", rate, beside: Figure("disk's syncs", "/s", syncs)) }
        report.add(
            id + ".p99", p99, beside: rival.map { .latency($0, results($0)) },
            goal: hasGoals && rival != nil ? .most(1) : nil)
    }

    private func addProcessorTime(_ size: Int, _ turns: [Turn]) throws {
        let id: String = "processor.nodes_\(size)"
        let name: String = "processor for a payment, \(Self.nodes(size)) and acquirers"
        report.add(id, processorTime(name, turns), goal: size == 3 ? .most(0.35) : nil)
        guard size == 3 || !options.nodes.values.contains(3) else { return }
        try addShares(id, of: try gateway(nodeCount: size), turns)
    }

    /// A row for the processor time of each process.
    func addShares(_ id: String, of gateway: Gateway, _ turns: [Turn]) throws {
        let leader: Int = try gateway.cluster.leader(of: gateway.merchant)
        let owner: Int = try gateway.cluster.waitForLinks()
        for (index, process) in gateway.cluster.ids.enumerated() {
            let roles: String =
                (index == leader ? ", leader" : "") + (index == owner ? ", link owner" : "")
            report.add(
                "\(id).\(process)", each("  \(process)\(roles)", turns) { $0.seconds[index] })
        }
        report.add(
            "\(id).generator", each("  besides, the generator", turns) { $0.generatorSeconds })
    }

    /// Of all the subject's processes.
    func processorTime(_ name: String, _ turns: [Turn]) -> Figure {
        each(name, turns) { $0.seconds.reduce(0, +) }
    }

    /// Milliseconds for each request that was done.
    private func each(_ name: String, _ turns: [Turn], _ seconds: (Turn) -> Double) -> Figure {
        Figure(name, "ms", turns.map { 1000 * seconds($0) / Double($0.result.doneCount) })
    }
}
