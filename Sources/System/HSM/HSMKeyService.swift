import CPKCS11
import Keyring
import Primitives
import Vault

// Protected bytes, by mechanism:
//
//   GCM          IV of 12 bytes, ciphertext, tag; or ciphertext, tag and the module's IV of 16
//   CBC and MAC  IV, ciphertext, and the MAC of the counted context, the IV and the ciphertext
//
// No key is imported, wrapped, derived or read, and all are token objects: each of these is refused
// by some HSM.

/// Makes, uses and destroys HSM keys, in the module's process.
final class HSMKeyService {
    private let session: Session
    /// By label, so that a probe searches nothing.
    private var handles: [String: Session.Handle] = [:]

    private static let blockByteCount = 16
    private static let gcmIVByteCount = 12
    private static let keyByteCount: UInt = 32

    init(_ session: Session) { self.session = session }

    // MARK: Choosing a mechanism

    /// The first mechanism that works, with its keys on the token.
    ///
    /// - Parameter generates: false for keys that an operator has made.
    func prepare(_ label: String, generates: Bool) throws(HSMFailure) -> HSMMechanism {
        if !generates { _ = try key(label) }
        var reasons: [String] = []
        for mechanism in HSMMechanism.allCases {
            guard let reason = obstacle(to: mechanism, label, generates: generates) else {
                return mechanism
            }
            if !reasons.contains(reason) { reasons.append(reason) }
            if generates { try destroy(label) }
        }
        throw .unfit("no mechanism works: " + reasons.joined(separator: "; "))
    }

    /// Nil if the mechanism works. Keys that it generates stay.
    func obstacle(to mechanism: HSMMechanism, _ label: String, generates: Bool) -> String? {
        do throws(HSMFailure) {
            let offered = try session.mechanisms()
            var needed = [mechanism.cipher]
            if let mac = mechanism.mac { needed.append(mac) }
            if generates { needed.append((CKM_AES_KEY_GEN, "CKM_AES_KEY_GEN")) }
            if let lacking = needed.first(where: { !offered.contains($0.type) }) {
                return "the module lacks \(lacking.name)"
            }
            if generates { try generate(label, for: mechanism) }
            try inspect(label, isAES: true)
            if let mac = mechanism.mac {
                try inspect(Self.macLabel(label), isAES: mac.type == CKM_AES_CMAC)
            }
            try exercise(mechanism, label)
            return nil
        } catch {
            return error.description
        }
    }

    private func generate(_ label: String, for mechanism: HSMMechanism) throws(HSMFailure) {
        let length: Template.Attributes = [(CKA_VALUE_LEN, .number(Self.keyByteCount))]
        handles[label] = try session.generate(
            CKM_AES_KEY_GEN,
            Template.secretKey(uses: [CKA_ENCRYPT, CKA_DECRYPT], label: label) + length)
        guard let mac = mechanism.mac else { return }
        let macLabel = Self.macLabel(label)
        func macKey(_ type: UInt) -> Template.Attributes {
            Template.secretKey(type, uses: [CKA_SIGN, CKA_VERIFY], label: macLabel)
        }
        if mac.type == CKM_AES_CMAC {
            handles[macLabel] = try session.generate(CKM_AES_KEY_GEN, macKey(CKK_AES) + length)
        } else if let key = try? session.generate(
            CKM_GENERIC_SECRET_KEY_GEN, macKey(CKK_GENERIC_SECRET) + length)
        {
            handles[macLabel] = key
        } else {
            // YubiHSM 2 has only this type, and refuses a length.
            handles[macLabel] = try session.generate(
                CKM_GENERIC_SECRET_KEY_GEN, macKey(CKK_SHA256_HMAC))
        }
    }

    /// Reads the attributes back: a module may ignore those of a template.
    private func inspect(_ label: String, isAES: Bool) throws(HSMFailure) {
        let key = try key(label)
        guard try session.value(CKA_SENSITIVE, of: key) != [0],
            try session.value(CKA_EXTRACTABLE, of: key) == [0]
        else { throw .unfit("the key \(label) is extractable, or not sensitive") }
        guard (try? session.value(CKA_NEVER_EXTRACTABLE, of: key)) != [0] else {
            throw .unfit("the key \(label) was imported, or was extractable")
        }
        let length = unsafe withUnsafeBytes(of: Self.keyByteCount) { unsafe Array($0) }
        if isAES, try session.value(CKA_VALUE_LEN, of: key) != length {
            throw .unfit("the key \(label) does not have 256 bits")
        }
    }

    private func exercise(_ mechanism: HSMMechanism, _ label: String) throws(HSMFailure) {
        let sample = Self.randomBytes(Int(Self.keyByteCount))
        let bytes = try protect(sample, for: [1], mechanism, label)
        guard try unprotect(bytes, for: [1], mechanism, label) == sample else {
            throw .unfit("the module decrypts other bytes than it encrypted")
        }
        guard try protect(sample, for: [1], mechanism, label) != bytes else {
            throw .unfit("the module repeats its IV")
        }
        guard (try? unprotect(bytes, for: [2], mechanism, label)) == nil else {
            throw .unfit("the module does not authenticate")
        }
    }

    func destroy(_ label: String) throws(HSMFailure) {
        for each in [label, Self.macLabel(label)] {
            handles[each] = nil
            try session.destroyAll(Self.search(each))
        }
    }

    // MARK: Using a key

    /// - Parameter plain: whole blocks.
    func protect(
        _ plain: [UInt8], for context: [UInt8], _ mechanism: HSMMechanism, _ label: String
    ) throws(HSMFailure) -> [UInt8] {
        let key = try key(label)
        if let mac = mechanism.mac {
            let iv = Self.randomBytes(Self.blockByteCount)
            let body = iv + (try session.encrypt(CKM_AES_CBC, iv: iv, key: key, plain))
            return body + (try tag(mac.type, of: body, for: context, label))
        }
        let isAppended = mechanism == .gcmAppendedIV
        let zeros = [UInt8](repeating: 0, count: isAppended ? 0 : Self.gcmIVByteCount)
        var iv = mechanism == .gcm ? Self.randomBytes(zeros.count) : zeros
        let body = try session.gcm(.encrypt, iv: &iv, context: context, key: key, plain)
        guard isAppended || iv != zeros,
            body.count == plain.count + Self.blockByteCount * (isAppended ? 2 : 1)
        else { throw .unfit("the module does not handle the IV in this way") }
        return iv + body
    }

    func unprotect(
        _ bytes: [UInt8], for context: [UInt8], _ mechanism: HSMMechanism, _ label: String
    ) throws(HSMFailure) -> [UInt8] {
        let (key, block) = (try key(label), Self.blockByteCount)
        guard let mac = mechanism.mac else {
            let (front, back) = mechanism == .gcmAppendedIV ? (0, block) : (Self.gcmIVByteCount, 0)
            var iv = Array(bytes.prefix(front) + bytes.suffix(back))
            let body = Array(bytes.dropFirst(front).dropLast(back))
            return try session.gcm(.decrypt, iv: &iv, context: context, key: key, body)
        }
        let body = Array(bytes.dropLast(mac.type == CKM_AES_CMAC ? block : 2 * block))
        let expected = body + (try tag(mac.type, of: body, for: context, label))
        // Compares in constant time.
        guard expected.count == bytes.count,
            zip(expected, bytes).reduce(0, { $0 | ($1.0 ^ $1.1) }) == 0
        else { throw .unfit("the key \(label) did not protect these bytes") }
        return try session.decrypt(
            CKM_AES_CBC, iv: Array(body.prefix(block)), key: key, Array(body.dropFirst(block)))
    }

    private func tag(
        _ type: UInt, of body: [UInt8], for context: [UInt8], _ label: String
    ) throws(HSMFailure) -> [UInt8] {
        var writer = ByteWriter()
        writer.fields(context)
        return try session.sign(type, key: key(Self.macLabel(label)), writer.bytes + body)
    }

    private func key(_ label: String) throws(HSMFailure) -> Session.Handle {
        if let handle = handles[label] { return handle }
        let found = try session.find(Self.search(label))
        guard let handle = found.first else { throw .missingKey(label: label) }
        guard found.count == 1 else { throw .unfit("\(found.count) keys have the label \(label)") }
        handles[label] = handle
        return handle
    }

    private static func search(_ label: String) -> Template.Attributes {
        [(CKA_CLASS, .number(CKO_SECRET_KEY)), (CKA_LABEL, .bytes(Array(label.utf8)))]
    }

    private static func macLabel(_ label: String) -> String { label + "-mac" }

    private static func randomBytes(_ count: Int) -> [UInt8] {
        (0..<count).map { _ in UInt8.random(in: 0...0xFF) }
    }
}

extension HSMMechanism {
    fileprivate var cipher: (type: UInt, name: String) {
        mac == nil ? (CKM_AES_GCM, "CKM_AES_GCM") : (CKM_AES_CBC, "CKM_AES_CBC")
    }

    fileprivate var mac: (type: UInt, name: String)? {
        switch self {
        case .gcm, .gcmFilledIV, .gcmAppendedIV: nil
        case .cbcHMAC: (CKM_SHA256_HMAC, "CKM_SHA256_HMAC")
        case .cbcCMAC: (CKM_AES_CMAC, "CKM_AES_CMAC")
        }
    }
}
