import CommandKit
import ConfigText
import Environment
import NodeTLS

/// Open loops at rising rates, and reads.
extension PaymentsBench {
    /// Shares of a subject's own peak; the last shows what overload does.
    private static let rampShares: [Double] = [0.1, 0.25, 0.5, 0.75, 0.9, 1.1]

    func measureRamp() throws {
        for size in options.nodes.values.sorted() {
            let subject: Subject = try subject(try gateway(nodeCount: size))
            ramp(subject, named: "payments, \(subject.name)", peak: try warm(subject))
        }
        guard let etcd = try etcdSubjects()?.gateway else { return }
        ramp(etcd, named: "puts, \(etcd.name)", peak: try warm(etcd))
    }

    func measureMix() throws {
        report.notes.append("The mix is \(options.mix.defaultValueDescription).")
        for size in options.nodes.values.sorted() {
            let subject: Subject = try subject(try gateway(nodeCount: size), options.mix)
            try warm(subject)
            let closed: LoadResult = turn(subject, "closed loop").result
            let peak: Figure = .rate("requests of the mix, \(subject.name), one round", [closed])
            report.add("mix.nodes_\(size)", peak)
            ramp(subject, named: "mix, \(subject.name)", peak: peak.median)
        }
    }

    private func ramp(_ subject: Subject, named name: String, peak: Double) {
        let rates: [Double] =
            options.rates?.values.sorted().map(Double.init)
            ?? Self.rampShares.map { max(1, ($0 * peak).rounded()) }
        var subject: Subject = subject
        var curve: BenchReport.Curve = BenchReport.Curve(name: name)
        for rate in rates {
            subject.traffic.perSecond = rate
            let label: String = "offered \(BenchText.format(rate))/s"
            tell("\(subject.name), \(label)")
            curve.points.append(.init(offered: rate, turn(subject, label).result))
        }
        report.curves.append(curve)
    }

    func measureReads() throws {
        let gateway: Gateway = try gateway()
        let (process, echo): (BenchProcess, Subject) = try startEcho(key: gateway.merchant.shop.key)
        defer { process.kill() }
        try warm(echo)
        try warm(try subject(gateway, .only(.retrieve)))
        let places: [String] = ["leader", "follower"]
        var echoes: [LoadResult] = []
        var retrieves: [[LoadResult]] = [[], []]
        for round in rounds {
            echoes.append(turn(echo, round).result)
            for (offset, place) in places.enumerated() {
                let node: Int = (try gateway.cluster.leader(of: gateway.merchant) + offset) % 3
                let subject: Subject = try subject(gateway, .only(.retrieve), at: [node])
                retrieves[offset].append(turn(subject, "at the \(place), \(round)").result)
            }
        }
        for (place, results) in zip(places, retrieves) {
            report.add(
                "reads.\(place)", .rate("retrieves at the \(place)", results),
                beside: .rate(echo.name, echoes), goal: .least(0.5))
        }
    }

    /// It gets requests of the same size as a retrieve.
    private func startEcho(key: String) throws -> (BenchProcess, Subject) {
        let process: BenchProcess = try cleanup.uninterrupted {
            let secure: [String] = server == nil ? [] : ["--credentials", folder + "/server"]
            let process: BenchProcess = try BenchProcess(
                Program.own, ["sunny", "bench", "echo"] + secure, log: folder + "/echo.log",
                hasOwnSession: true)
            cleanup.add { process.kill() }
            return process
        }
        guard let port = UInt16(String(decoding: process.readLine() ?? [], as: UTF8.self)) else {
            throw CommandFailure(
                .unavailable, "the echo does not start", remedy: "run with --dir, and see echo.log")
        }
        let path: String = "/v1/payment_intents/pi_" + String(repeating: "x", count: 17)
        let request: [UInt8] = Array(BenchShop.get(path, key: key).utf8)
        let traffic: LoadTraffic = LoadTraffic(
            addresses: [SocketAddress(host: "127.0.0.1", port: port)],
            connectionCount: connectionCount, tls: try tls(trusting: server?.authorities),
            makeClient: { PreparedClient([request], expecting: path) })
        return (process, Subject(name: "bare echo", pids: { [process.pid] }, traffic: traffic))
    }
}
