import CPKCS11
import ISO8583
import MAC
import Vault

/// The MAC keys of links, in the module's process.
///
/// A request is an operation, an algorithm, a label and the operation's items. An answer begins
/// with a status: a key that is missing or unfit is no reason to replace the process.
final class MACKeyService {
    enum Operation: UInt8 {
        /// Data → the MAC of each.
        case compute
        /// The key.
        case store
        case remove
    }

    enum Status: UInt8, Error {
        case done
        case missing
        /// Several keys have the label.
        case ambiguous
        /// The key could leave the HSM.
        case exposed
        case otherType
    }

    private let session: Session
    private var handles: [String: Session.Handle] = [:]

    init(_ session: Session) { self.session = session }

    func answer(_ fields: [[UInt8]]) throws(HSMFailure) -> [[UInt8]] {
        guard fields.count >= 3, let operation = fields[0].first.flatMap(Operation.init),
            let algorithm = MACAlgorithm(rawValue: String(decoding: fields[1], as: UTF8.self))
        else { throw .crashed }
        let label = String(decoding: fields[2], as: UTF8.self)
        var results: [[UInt8]] = []
        switch operation {
        case .compute:
            var keys: [Session.Handle] = []
            for name in Self.labels(label, algorithm) {
                switch try find(name, algorithm) {
                case .success(let key): keys.append(key)
                case .failure(let status): return [[status.rawValue], Array(name.utf8)]
                }
            }
            for data in fields.dropFirst(3) { results.append(try mac(of: data, algorithm, keys)) }
        case .store: for key in fields.dropFirst(3) { try store(key, as: label, algorithm) }
        case .remove:
            for name in Self.labels(label, .retail) {
                handles[name] = nil
                try session.destroyAll(Self.search(name))
            }
        }
        return [[Status.done.rawValue]] + results
    }

    /// A retail key is two objects: the whole key, and its left half twice (`RetailMAC`).
    private static func labels(_ label: String, _ algorithm: MACAlgorithm) -> [String] {
        algorithm == .aesCMAC ? [label] : [label, label + ":left"]
    }

    private static func search(_ label: String) -> Template.Attributes {
        [(CKA_CLASS, .number(CKO_SECRET_KEY)), (CKA_LABEL, .bytes(Array(label.utf8)))]
    }

    private static func keyType(_ algorithm: MACAlgorithm) -> UInt {
        algorithm == .aesCMAC ? CKK_AES : CKK_DES2
    }

    private func find(
        _ label: String, _ algorithm: MACAlgorithm
    ) throws(HSMFailure) -> Result<Session.Handle, Status> {
        if let known = handles[label] { return .success(known) }
        let found = try session.find(Self.search(label))
        guard found.count == 1 else { return .failure(found.isEmpty ? .missing : .ambiguous) }
        let typed = Self.search(label) + [(CKA_KEY_TYPE, .number(Self.keyType(algorithm)))]
        guard try !session.find(typed).isEmpty else { return .failure(.otherType) }
        guard try session.value(CKA_SENSITIVE, of: found[0]) != [0],
            try session.value(CKA_EXTRACTABLE, of: found[0]) == [0]
        else { return .failure(.exposed) }
        handles[label] = found[0]
        return .success(found[0])
    }

    private func mac(
        of data: [UInt8], _ algorithm: MACAlgorithm, _ keys: [Session.Handle]
    ) throws(HSMFailure) -> [UInt8] {
        guard algorithm != .aesCMAC else {
            return try session.sign(CKM_AES_CMAC, key: keys[0], data)
        }
        return try RetailMAC.compute(data, algorithm) { part, vector, blocks throws(HSMFailure) in
            try session.encrypt(CKM_DES3_CBC, iv: vector, key: keys[part == .whole ? 0 : 1], blocks)
        }
    }

    /// Stores the whole key last, so that an interrupted import can be repeated.
    private func store(
        _ key: [UInt8], as label: String, _ algorithm: MACAlgorithm
    ) throws(HSMFailure) {
        let isAES = algorithm == .aesCMAC
        // DES ignores the lowest bit of each byte, and some HSMs demand odd parity there.
        let whole = isAES ? key : key.map { $0.nonzeroBitCount % 2 == 0 ? $0 ^ 1 : $0 }
        let values = [whole, RetailMAC.key(.leftHalfTwice, of: whole)]
        for (name, value) in zip(Self.labels(label, algorithm), values).reversed() {
            if name != label { try session.destroyAll(Self.search(name)) }
            _ = try session.create(
                Template.secretKey(
                    Self.keyType(algorithm), uses: [isAES ? CKA_SIGN : CKA_ENCRYPT], label: name),
                value: value)
        }
    }
}
