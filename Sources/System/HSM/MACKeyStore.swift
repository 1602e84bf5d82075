public import ISO8583
public import MAC
import Primitives
import Synchronization
public import Vault

/// The MAC keys in a node's HSM. Logs in at the first call. Calls block, one at a time.
public final class MACKeyStore: Sendable {
    public enum Failure: Error, Hashable, Sendable {
        case missing(label: String)
        case unusable(what: String, remedy: String)

        public var explanation: (what: String, remedy: String) {
            switch self {
            case .missing(let label):
                ("the HSM has no MAC key \(label)", "run sunny links mac-key import on this node")
            case .unusable(let what, let remedy): (what, remedy)
            }
        }
    }

    private let options: HSMOptions
    private let client = Mutex<ModuleClient?>(nil)

    public init(_ options: HSMOptions) { self.options = options }

    /// The whole MAC of each item.
    public func macs(
        of items: [[UInt8]], label: String, _ algorithm: MACAlgorithm
    ) throws(Failure) -> [[UInt8]] {
        let macs = try call(.compute, label, algorithm, items)
        guard macs.count == items.count, macs.allSatisfy({ $0.count == algorithm.byteCount }) else {
            throw .unusable(
                what: "the HSM gave a MAC of another length", remedy: "check its module")
        }
        return macs
    }

    /// The first of `SoftwareMACKey.checkValues`.
    public func checkValue(label: String, _ algorithm: MACAlgorithm) throws(Failure) -> [UInt8] {
        let zeros = [UInt8](repeating: 0, count: algorithm.byteCount)
        return try macs(of: [zeros], label: label, algorithm == .aesCMAC ? algorithm : .retail)[0]
    }

    /// Whether the key of this label gives the same MACs as `key`.
    public func holds(_ key: SoftwareMACKey, label: String) throws(Failure) -> Bool {
        let sample = Array("Now is the time for all ".utf8)
        return try macs(of: [sample], label: label, key.algorithm) == [key.mac(of: sample)]
    }

    /// Stores a key under a free label, sensitive and unextractable.
    public func store(_ key: SoftwareMACKey, label: String) throws(Failure) {
        _ = try key.key.reveal { bytes throws(Failure) in
            try call(.store, label, key.algorithm, [bytes])
        }
    }

    public func remove(label: String) throws(Failure) { _ = try call(.remove, label, .retail, []) }

    private func call(
        _ operation: MACKeyService.Operation, _ label: String, _ algorithm: MACAlgorithm,
        _ items: [[UInt8]]
    ) throws(Failure) -> [[UInt8]] {
        let head = [[operation.rawValue], Array(algorithm.rawValue.utf8), Array(label.utf8)]
        let answer: [[UInt8]]
        do throws(VaultError) {
            let client = try client.withLock { client throws(VaultError) in
                let made = if let client { client } else { try ModuleClient(options) }
                client = made
                return made
            }
            answer = try client.call(.mac, head + items)
        } catch {
            guard case .hsm(let failure) = error else {
                throw .unusable(what: "\(error)", remedy: "run sunny vault check")
            }
            throw .unusable(what: failure.explanation.what, remedy: failure.explanation.remedy)
        }
        let name = String(decoding: answer.last ?? [], as: UTF8.self)
        let remedy = "import the key under another label, and name that in mac_key"
        switch answer.first?.first.flatMap(MACKeyService.Status.init) {
        case .done: return Array(answer.dropFirst())
        case .missing, nil: throw .missing(label: name)
        case .ambiguous: throw .unusable(what: "the HSM has several keys \(name)", remedy: remedy)
        case .exposed:
            throw .unusable(
                what: "the key \(name) is not sensitive, or extractable", remedy: remedy)
        case .otherType:
            throw .unusable(
                what: "the key \(name) is not for \(algorithm.rawValue)", remedy: remedy)
        }
    }
}
