public import Environment
import Glibc
public import Keyring
public import Primitives
import Synchronization
public import Vault

// The shell of `ProtectedKeys`. A node and a command may use the file at the same time, so each job
// reads it anew, and each change holds a lock on the folder.

/// A vault in an HSM, by PKCS#11. Calls block.
public final class HardwareKeyVault: ProtectingVault {
    private let client: ModuleClient
    private let file: VaultFile<ProtectedKeys>
    private let isServing = Atomic(false)
    /// As last read or written, so that a probe does not wait for the disk.
    private let known: Mutex<ProtectedKeys>

    /// For commands, and for making and destroying keys: a smart card takes seconds.
    static let setupTimeout = Duration.seconds(20)
    /// The keyring's, one for the custodians, and those of rotations that began at the same time.
    private static let copyCountMax = 16

    /// Logs in.
    ///
    /// - Parameter createsToken: whether to initialize a free token where none has the label.
    public init(
        _ options: HSMOptions, _ fileSystem: any FileSystem, createsToken: Bool = false
    ) throws(VaultError) {
        file = VaultFile(keysIn: options.folder, fileSystem)
        known = Mutex(try Self.read(file, of: options.owner))
        client = try ModuleClient(options, createsToken: createsToken)
    }

    public var options: HSMOptions { client.options }
    public var probeInterval: Duration? { options.probeInterval }

    /// Shortens the timeout of calls for a node that serves, so that it notices a hang.
    public func useServingTimeouts() { isServing.store(true, ordering: .relaxed) }

    private var timeout: Duration {
        isServing.load(ordering: .relaxed) ? options.timeout : Self.setupTimeout
    }

    // MARK: Using the keys

    public func key(for check: [UInt8]) throws(VaultError) -> any KeyEncryptionKey {
        let keys = try protectedKeys()
        guard let hsmKey = keys.hsmKey else {
            return try TokenKey(client: client, timeout: timeout).matching(check)
        }
        guard let copy = keys.copies.first(where: { $0.check == check }) else {
            throw .foreignKeyring
        }
        return try open(copy, by: hsmKey)
    }

    /// The key of an earlier setup that ended before it had a keyring, or else a new one.
    public func firstKey(at now: Timestamp) throws(VaultError) -> any KeyEncryptionKey {
        let keys = try protectedKeys()
        if let hsmKey = keys.hsmKey, let copy = keys.copies.first {
            do { return try open(copy, by: hsmKey) } catch {
                guard case .hsm(.missingKey) = error else { throw error }
            }
        }
        let key = ClearKey()
        try install(key, version: 1, at: now)
        return key
    }

    /// One decryption, which reaches the device where an attribute may come from a cache.
    public func probe() throws(VaultError) {
        let keys = known.withLock { $0 }
        guard let hsmKey = keys.hsmKey else {
            try client.call(.probeTokenKey, within: timeout)
            return
        }
        _ = try call(.unprotect, keys.probe, check: [], by: hsmKey)
    }

    public func protectedKeys() throws(VaultError) -> ProtectedKeys {
        let keys = try Self.read(file, of: options.owner)
        known.withLock { $0 = keys }
        return keys
    }

    private static func read(
        _ file: VaultFile<ProtectedKeys>, of owner: String
    ) throws(VaultError) -> ProtectedKeys {
        let keys = try file.read() ?? ProtectedKeys(owner: owner)
        guard keys.owner == owner else {
            throw .hsm(.foreignToken(owner: keys.owner.debugDescription))
        }
        return keys
    }

    private func open(_ copy: ProtectedKeys.Copy, by hsmKey: HSMKey) throws(VaultError) -> ClearKey
    {
        var bytes = Secret(try call(.unprotect, copy.bytes, check: copy.check, by: hsmKey))
        return try ClearKey(taking: &bytes).matching(copy.check)
    }

    /// Reads the copy back: the next step may destroy the only other one.
    private func protect(
        _ key: ClearKey, version: Int, by hsmKey: HSMKey
    ) throws(VaultError) -> ProtectedKeys.Copy {
        let check = try key.check()
        var plain = key.bytes()
        defer { plain.wipe() }
        let bytes = try plain.reveal { plain throws(VaultError) in
            try call(.protect, plain, check: check, by: hsmKey)
        }
        let copy = ProtectedKeys.Copy(version: version, check: check, bytes: bytes)
        _ = try open(copy, by: hsmKey)
        return copy
    }

    private func call(
        _ request: ModuleRequest, _ bytes: [UInt8], check: [UInt8], by key: HSMKey
    ) throws(VaultError) -> [UInt8] {
        var context = ByteWriter()
        context.fields("sunny protected key 1", options.owner, check)
        let fields = [Array(key.label.utf8), Array(key.mechanism.rawValue.utf8), context.bytes]
        return try client.call(request, fields + [bytes], within: timeout)[0]
    }

    // MARK: Changing the keys

    /// Makes this the node's key, unless the vault can use it already.
    public func install(_ key: ClearKey, version: Int, at now: Timestamp) throws(VaultError) {
        guard (try? self.key(for: key.check())) == nil else { return }
        try change { keys throws(VaultError) in
            try replaceHSMKey(of: &keys, protecting: [(key, version)], at: now)
            try destroyDiscarded(of: &keys)
        }
    }

    public func add(
        _ key: ClearKey, version: Int, beside keyring: Keyring, at now: Timestamp
    ) throws(VaultError) {
        let check = try key.check()
        try change { keys throws(VaultError) in
            if keys.hsmKey == nil { try renew(&keys, for: keyring, round: keys.round, at: now) }
            guard let hsmKey = keys.hsmKey, !keys.copies.contains(where: { $0.check == check })
            else { return }
            guard keys.copies.count < Self.copyCountMax else { throw .tooManyKeys }
            keys.copies.append(try protect(key, version: version, by: hsmKey))
            try store(keys)
        }
    }

    public func pursue(_ goal: CustodyGoal, at now: Timestamp) throws(VaultError) {
        func step(_ keys: ProtectedKeys) -> ProtectedKeys.Step? {
            keys.step(toward: goal, node: options.node, label: options.key)
        }
        guard step(try protectedKeys()) != nil else { return }
        try change { keys throws(VaultError) in
            while let step = step(keys) {
                switch step {
                case .destroyDiscarded: try destroyDiscarded(of: &keys)
                case .replaceHSMKey: try renew(&keys, for: goal.keyring, round: goal.round, at: now)
                case .destroyTokenKey:
                    try client.call(.destroyTokenKey, within: Self.setupTimeout)
                    keys.hasTokenKey = false
                    try store(keys)
                }
            }
        }
    }

    /// Brings the keys that are still needed under a new HSM key.
    private func renew(
        _ keys: inout ProtectedKeys, for keyring: Keyring, round: Int, at now: Timestamp
    ) throws(VaultError) {
        var kept = [(try key(for: keyring.check).inClear(), keyring.wrappingVersion)]
        if let hsmKey = keys.hsmKey {
            for copy in keys.needed(for: keyring) where copy.check != keyring.check {
                kept.append((try open(copy, by: hsmKey), copy.version))
            }
        }
        let wasTokenKey = keys.hsmKey == nil
        try replaceHSMKey(of: &keys, protecting: kept, at: now) {
            $0.round = max($0.round, round)
            if wasTokenKey { $0.hasTokenKey = true }
        }
    }

    /// - Parameter also: changes that are stored together with the new key.
    private func replaceHSMKey(
        of keys: inout ProtectedKeys, protecting kept: [(key: ClearKey, version: Int)],
        at now: Timestamp, also: (inout ProtectedKeys) -> Void = { _ in }
    ) throws(VaultError) {
        try destroyDiscarded(of: &keys)
        let (old, generates) = (keys.hsmKey, options.key == nil)
        let label = options.key ?? Self.newLabel(for: options.node)
        if generates {
            keys.discarded = [label]
            try store(keys)
        }
        let answer = try client.call(
            .prepareKey, [Array(label.utf8), generates ? [1] : []], within: Self.setupTimeout)
        let new = HSMKey(
            label: label,
            mechanism: HSMMechanism(rawValue: String(decoding: answer[0], as: UTF8.self))!,
            maker: generates ? options.node : nil,
            created: old.flatMap { $0.label == label ? $0.created : nil } ?? now)
        keys.copies = try kept.map { each throws(VaultError) in
            try protect(each.key, version: each.version, by: new)
        }
        keys.probe = try call(.protect, [UInt8](repeating: 0, count: 16), check: [], by: new)
        keys.hsmKey = new
        keys.discarded =
            old.flatMap { $0.maker == options.node && $0.label != label ? [$0.label] : nil } ?? []
        also(&keys)
        try store(keys)
    }

    private func destroyDiscarded(of keys: inout ProtectedKeys) throws(VaultError) {
        guard !keys.discarded.isEmpty else { return }
        // An earlier write may have failed after its rename, and must not be lost with the power.
        try store(keys)
        for label in keys.discarded {
            try client.call(.destroyKey, [Array(label.utf8)], within: Self.setupTimeout)
        }
        keys.discarded = []
        try store(keys)
    }

    private func store(_ keys: ProtectedKeys) throws(VaultError) {
        do { try file.write(keys) } catch {
            throw .keyFile(path: file.path, operation: "write", reason: error.reason)
        }
        known.withLock { $0 = keys }
    }

    private func change(
        _ body: (inout ProtectedKeys) throws(VaultError) -> Void
    ) throws(VaultError) {
        let folder = unsafe Glibc.open(options.folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard folder >= 0 else {
            let reason = unsafe String(cString: strerror(errno))
            throw .keyFile(path: options.folder, operation: "open", reason: reason)
        }
        defer { close(folder) }
        // Waiting would delay a node's probes.
        guard flock(folder, LOCK_EX | LOCK_NB) == 0 else { throw .busy(folder: options.folder) }
        var keys = try protectedKeys()
        try body(&keys)
    }

    /// With `-mac` at most 39 bytes, and of the letters, digits and hyphens that all HSMs take.
    static func newLabel(for node: String) -> String {
        let name = node.filter { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
        let digits = String(UInt64.random(in: 1 << 48..<1 << 49), radix: 16).dropFirst()
        return "sunny-\(name.prefix(16))-\(digits)"
    }
}
