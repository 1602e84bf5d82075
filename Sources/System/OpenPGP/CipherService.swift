import Environment
import Glibc

/// The process that loads librnp for one job.
public enum CipherService {
    /// Does the job that comes on standard input, a socket.
    public static func run() {
        // The node's sockets and locks must end with the node.
        closefrom(3)
        guard let job = CipherPacket.receive(from: STDIN_FILENO) else { return }
        do throws(CipherFault) {
            _ = CipherPacket(.ended, try answer(job)).send(to: STDIN_FILENO)
        } catch {
            let place = CipherPacket.faults.firstIndex(of: error) ?? 255
            _ = CipherPacket(.fault, [[UInt8(place)]]).send(to: STDIN_FILENO)
        }
    }

    private static func answer(_ job: CipherPacket) throws(CipherFault) -> [[UInt8]] {
        let library = try RNP()
        let passphrase = job[1].map { String(Int($0) + 256, radix: 16).dropFirst() }.joined()
        switch job.tag {
        case .makeKey:
            let seconds = UInt32(clamping: max(1, (Int(job.text(2)) ?? 0) - time(nil)))
            let key = try library.makeKey(name: job.text(0), passphrase, lifetimeSeconds: seconds)
            return [Array(key.fingerprint.utf8), key.publicKey, key.lockedSecret]
        case .fingerprint: return [Array(try library.fingerprint(ofReceiver: job[0]).utf8)]
        case .decrypt: try library.decrypt(with: job[0], passphrase, reading: read, writing: write)
        case .encrypt: try library.encrypt(to: job[0], reading: read, writing: write)
        case .input, .wantsInput, .output, .ended, .fault: throw .crashed
        }
        return []
    }

    private static func read() -> [UInt8]? {
        guard CipherPacket(.wantsInput).send(to: STDIN_FILENO) else { return nil }
        return CipherPacket.receive(from: STDIN_FILENO)?[0]
    }

    private static func write(_ bytes: [UInt8]) -> Bool {
        let size = CipherPacket.pieceByteCountMax
        return stride(from: 0, to: bytes.count, by: size).allSatisfy {
            CipherPacket(.output, [Array(bytes[$0...].prefix(size))]).send(to: STDIN_FILENO)
        }
    }
}
