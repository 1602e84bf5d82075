import Admin
import CommandKit
import ConfigText
import Environment
import Foundation
import Glibc
import NodeTLS
import Primitives

/// etcd as a cluster of three on this machine: its defaults, and peers with mutual TLS as ours.
struct EtcdCluster {
    let processes: [BenchProcess]
    /// Where each member takes clients without TLS, and with it if there is a certificate.
    let addresses: [SocketAddress]
    let secureAddresses: [SocketAddress]
    private let directory: String

    private static let memberCount: Int = 3

    /// Nil when it is not on PATH.
    static var program: String? { BenchProcess.find("etcd") }

    /// Starts the members.
    init(
        _ program: String, in directory: String, server: CredentialFiles? = nil,
        _ cleanup: BenchCleanup
    ) throws {
        self.directory = directory
        let count: Int = Self.memberCount
        let all: [SocketAddress] = try (0..<3 * count).map { _ in
            SocketAddress(host: "127.0.0.1", port: try LocalSocket.freePort())
        }
        addresses = Array(all[count..<2 * count])
        secureAddresses = Array(all[(2 * count)...])
        let now = CivilClock.now
        let authority = try ClusterAuthority.make(cluster: "etcd", now: now)
        let members: [String] = (0..<count).map { "m\($0)=https://\(all[$0])" }
        processes = try (0..<count).map { number in
            try cleanup.uninterrupted {
                let folder: String = "\(directory)/m\(number)"
                try Files.makeFolder(folder + "/data")
                guard let identity = NodeIdentity(cluster: "etcd", region: "eu", name: "m\(number)")
                else { preconditionFailure("a name that is none") }
                let files = CredentialFiles(folder: folder)
                try authority.issue(to: identity, addresses: ["127.0.0.1"], now: now)
                    .write(to: files)
                let peer: String = "https://\(all[number])"
                let client: String =
                    "http://\(all[count + number])"
                    + (server == nil ? "" : ",https://\(all[2 * count + number])")
                let secure: [String] =
                    server.map { ["--cert-file", $0.certificate, "--key-file", $0.key] } ?? []
                let process = try BenchProcess.tied(
                    program,
                    [
                        "--name", "m\(number)", "--data-dir", folder + "/data",
                        "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                        "--listen-client-urls", client, "--advertise-client-urls", client,
                        "--initial-cluster", members.joined(separator: ","),
                        "--peer-client-cert-auth", "--peer-cert-file", files.certificate,
                        "--peer-key-file", files.key, "--peer-trusted-ca-file", files.authorities,
                        "--logger", "zap", "--log-outputs", "stderr",
                    ] + secure, log: folder + "/log")
                cleanup.add { process.kill() }
                return process
            }
        }
    }

    func stop() {
        for process in processes { process.kill() }
    }

    struct Status: Decodable {
        struct Header: Decodable {
            let memberId: String?
        }
        let header: Header?
        let leader: String?
        let version: String?
    }

    /// Waits until all members know a leader, for half a minute.
    func waitForLeader() throws(CommandFailure) -> (address: SocketAddress, version: String) {
        for _ in 0..<300 {
            let all: [Status] = addresses.compactMap { address in
                (try? LocalHTTP.post("/v3/maintenance/status", to: address, body: "{}"))
                    .flatMap { JSON.decode(Status.self, $0.body) }
            }
            if all.count(where: { $0.leader != nil }) == addresses.count,
                let number = all.firstIndex(where: { $0.leader == $0.header?.memberId })
            {
                return (addresses[number], all[number].version ?? "")
            }
            guard processes.allSatisfy(\.isRunning) else { break }
            usleep(100_000)
        }
        throw CommandFailure(
            .unavailable, "etcd does not start", at: directory,
            remedy: "take it off PATH, or run with --dir and look at its log in m0, m1, m2")
    }

    /// Syncs of the write-ahead log so far, of all members.
    var syncCount: Double {
        addresses.map {
            BenchMetrics.read(at: $0)["etcd_disk_wal_fsync_duration_seconds_count"] ?? 0
        }
        .reduce(0, +)
    }

    // MARK: Puts

    private static let keys: [[UInt8]] = (0..<BenchEntry.aggregateCount).map {
        Array("aggregate-\($0)".utf8)
    }
    private static let value: [UInt8] = [UInt8](repeating: 0x5A, count: BenchEntry.byteCount)

    private static let gatewayPuts: [[UInt8]] = keys.map { key in
        let body: String =
            "{\"key\":\"\(Data(key).base64EncodedString())\","
            + "\"value\":\"\(Data(value).base64EncodedString())\"}"
        let head: String = "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\n"
        return Array("\(head)Content-Length: \(body.utf8.count)\r\n\r\n\(body)".utf8)
    }

    /// `PutRequest` of etcd's `rpc.proto`: the key is field 1, the value field 2.
    private static let grpcPuts: [[UInt8]] = keys.map { field(1, $0) + field(2, value) }

    /// Of less than 16 KiB, whose length has two bytes at most.
    private static func field(_ number: UInt8, _ bytes: [UInt8]) -> [UInt8] {
        let count: Int = bytes.count
        let length: [UInt8] =
            count < 128 ? [UInt8(count)] : [UInt8(count & 127 | 128), UInt8(count >> 7)]
        return [number << 3 | 2] + length + bytes
    }

    /// Puts through the JSON gateway, which passes them to the gRPC service of its process.
    static func gatewayClient() -> any LoadClient {
        PreparedClient(gatewayPuts, expecting: "\"revision\"")
    }

    static func grpcClient(isTLS: Bool) -> any LoadClient {
        GRPCClient(method: "/etcdserverpb.KV/Put", messages: grpcPuts, isTLS: isTLS)
    }
}
