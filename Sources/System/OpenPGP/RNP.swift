import CRNP
import Environment

/// librnp, for one job. Its process then ends, so handles and their contexts are never freed.
@safe struct RNP {
    /// The next bytes: none at the end, nil after a failure.
    typealias Read = () -> [UInt8]?
    /// False to stop.
    typealias Write = ([UInt8]) -> Bool

    private let rnp: SunnyRNP
    private let ffi: rnp_ffi_t?

    /// Stripe encrypts to no smaller key.
    private static let ownBitCount: UInt32 = 4096
    private static let receiverBitCountMin: UInt32 = 2048
    /// The end of an armor may be left unread. A second message is longer.
    private static let armorRestByteCountMax = 128

    init() throws(CipherFault) {
        var rnp = SunnyRNP()
        var ffi: rnp_ffi_t?
        guard unsafe sunny_load_rnp(&rnp), unsafe rnp.ffi_create(&ffi, "GPG", "GPG") == 0 else {
            throw .noLibrary
        }
        self.rnp = rnp
        unsafe self.ffi = ffi
    }

    private func check(_ code: rnp_result_t, _ fault: CipherFault = .crashed) throws(CipherFault) {
        guard code == 0 else { throw fault }
    }

    // MARK: Keys

    func makeKey(
        name: String, _ passphrase: String, lifetimeSeconds: UInt32
    ) throws(CipherFault) -> MadeKey {
        var job: rnp_op_generate_t?
        func generate() throws(CipherFault) -> rnp_key_handle_t? {
            var key: rnp_key_handle_t?
            try unsafe check(rnp.op_generate_set_bits(job, Self.ownBitCount))
            try unsafe check(rnp.op_generate_set_expiration(job, lifetimeSeconds))
            try unsafe check(rnp.op_generate_execute(job))
            try unsafe check(rnp.op_generate_get_key(job, &key))
            return unsafe key
        }
        try unsafe check(rnp.op_generate_create(&job, ffi, "RSA"))
        try unsafe check(rnp.op_generate_set_userid(job, name))
        let primary = try unsafe generate()
        try unsafe check(rnp.op_generate_subkey_create(&job, ffi, primary, "RSA"))
        let subkey = try unsafe generate()
        try unsafe check(rnp.key_protect(primary, passphrase, "AES256", nil, "SHA256", 1 << 16))
        try unsafe check(rnp.key_protect(subkey, passphrase, "AES256", nil, "SHA256", 1 << 16))
        func export(_ flags: UInt32) throws(CipherFault) -> [UInt8] {
            var bytes: [UInt8] = []
            let target = try unsafe output {
                bytes += $0
                return true
            }
            try unsafe check(rnp.key_export(primary, target, flags | RNP_KEY_EXPORT_SUBKEYS))
            try unsafe check(rnp.output_finish(target))
            return bytes
        }
        return MadeKey(
            fingerprint: try unsafe text { unsafe rnp.key_get_fprint(primary, &$0) },
            publicKey: try export(RNP_KEY_EXPORT_PUBLIC | RNP_KEY_EXPORT_ARMORED),
            lockedSecret: try export(RNP_KEY_EXPORT_SECRET))
    }

    func fingerprint(ofReceiver publicKey: [UInt8]) throws(CipherFault) -> String {
        let primary = try unsafe receiver(publicKey).primary
        return try unsafe text { unsafe rnp.key_get_fprint(primary, &$0) }
    }

    /// The one primary key of a file.
    private func load(_ bytes: [UInt8]) throws(CipherFault) -> rnp_key_handle_t? {
        var input: rnp_input_t?
        try unsafe check(
            rnp.input_from_memory(&input, bytes, bytes.count, true), .badKey(.unreadable))
        let both = RNP_LOAD_SAVE_PUBLIC_KEYS | RNP_LOAD_SAVE_SECRET_KEYS
        try unsafe check(rnp.import_keys(ffi, input, both, nil), .badKey(.unreadable))
        var all: rnp_identifier_iterator_t?
        try unsafe check(rnp.identifier_iterator_create(ffi, &all, "fingerprint"))
        var name: UnsafePointer<CChar>?
        var primary: rnp_key_handle_t?
        var count = 0
        while unsafe rnp.identifier_iterator_next(all, &name) == 0, unsafe name != nil {
            var key: rnp_key_handle_t?
            var isPrimary = false
            try unsafe check(rnp.locate_key(ffi, "fingerprint", name, &key))
            try unsafe check(rnp.key_is_primary(key, &isPrimary))
            guard isPrimary else { continue }
            unsafe primary = key
            count += 1
        }
        guard count == 1 else { throw .badKey(.notOne) }
        return unsafe primary
    }

    private func receiver(
        _ publicKey: [UInt8]
    ) throws(CipherFault) -> (primary: rnp_key_handle_t?, encrypting: rnp_key_handle_t?) {
        let primary = try unsafe load(publicKey)
        var (secretCount, isValid) = (0, false)
        try unsafe check(rnp.get_secret_key_count(ffi, &secretCount))
        guard secretCount == 0 else { throw .badKey(.secret) }
        try unsafe check(rnp.key_is_valid(primary, &isValid))
        guard isValid else { throw .badKey(.invalid) }
        var encrypting: rnp_key_handle_t?
        try unsafe check(
            rnp.key_get_default_key(primary, "encrypt", 0, &encrypting), .badKey(.cannotEncrypt))
        // The approval names the primary key: a weak one lets others add a subkey of theirs.
        try unsafe requireStrength(of: primary)
        try unsafe requireStrength(of: encrypting)
        return unsafe (primary, encrypting)
    }

    private func requireStrength(of key: rnp_key_handle_t?) throws(CipherFault) {
        var bitCount: UInt32 = 0
        try unsafe check(rnp.key_get_bits(key, &bitCount), .badKey(.unreadable))
        let algorithm = try unsafe text { unsafe rnp.key_get_alg(key, &$0) }
        let isCurve = ["ECDH", "ECDSA", "EDDSA"].contains(algorithm)
        guard isCurve || bitCount >= Self.receiverBitCountMin else { throw .badKey(.weak) }
    }

    // MARK: Files

    func encrypt(
        to publicKey: [UInt8], reading: @escaping Read, writing: @escaping Write
    ) throws(CipherFault) {
        let key = try unsafe receiver(publicKey).encrypting
        let target = try unsafe output(writing)
        var job: rnp_op_encrypt_t?
        try unsafe check(rnp.op_encrypt_create(&job, ffi, input(Source(reading)), target))
        try unsafe check(rnp.op_encrypt_add_recipient(job, key))
        try unsafe check(rnp.op_encrypt_set_cipher(job, "AES256"))
        try unsafe check(rnp.op_encrypt_set_compression(job, "ZLIB", 1))
        try unsafe check(rnp.op_encrypt_execute(job))
        try unsafe check(rnp.output_finish(target))
    }

    func decrypt(
        with lockedSecret: [UInt8], _ passphrase: String, reading: @escaping Read,
        writing: @escaping Write
    ) throws(CipherFault) {
        var subkey: rnp_key_handle_t?
        try unsafe check(rnp.key_get_subkey_at(load(lockedSecret), 0, &subkey))
        try unsafe check(rnp.key_unlock(subkey, passphrase), .badKey(.locked))
        let source = Source(reading)
        let message = try unsafe input(source)
        var job: rnp_op_verify_t?
        var (refusal, isValid) = (CipherFault?.none, false)
        // The library also hands out the content of messages that it has not decrypted.
        func isProtected() -> Bool {
            let mode = try? unsafe text {
                unsafe rnp.op_verify_get_protection_info(job, &$0, nil, &isValid)
            }
            refusal = mode == "none" ? .notEncrypted : mode == "cfb" ? .unprotected : nil
            return refusal == nil
        }
        let target = try unsafe output { isProtected() && writing($0) }
        var created: rnp_op_verify_t?
        try unsafe check(rnp.op_verify_create(&created, ffi, message, target))
        unsafe job = created
        try unsafe check(rnp.op_verify_set_flags(job, RNP_VERIFY_IGNORE_SIGS_ON_DECRYPT))
        let code = unsafe rnp.op_verify_execute(job)
        guard CipherText.beginsAsMessage(source.head) else { throw .notEncrypted }
        if code == RNP_ERROR_NO_SUITABLE_KEY || code == RNP_ERROR_BAD_PASSWORD { throw .otherKey }
        guard code == 0, isProtected(), isValid else { throw refusal ?? .damaged }
        // The rows of a second message would be lost unseen.
        var room = CipherText.isArmored(source.head) ? Self.armorRestByteCountMax : 0
        let rest = try unsafe output {
            room -= $0.count
            return room >= 0
        }
        try unsafe check(rnp.output_pipe(message, rest), .damaged)
        try unsafe check(rnp.output_finish(rest), .damaged)
        guard room >= 0 else { throw .damaged }
    }

    // MARK: The library's forms

    private func text(
        _ get: (inout UnsafeMutablePointer<CChar>?) -> rnp_result_t
    ) throws(CipherFault) -> String {
        var found: UnsafeMutablePointer<CChar>?
        guard unsafe get(&found) == 0, let found = unsafe found else { throw .crashed }
        defer { unsafe rnp.buffer_destroy(found) }
        return unsafe String(cString: found)
    }

    private func input(_ source: Source) throws(CipherFault) -> rnp_input_t? {
        var input: rnp_input_t?
        let code = unsafe rnp.input_from_callback(
            &input,
            { context, buffer, room, count in
                let source = unsafe Unmanaged<Source>.fromOpaque(context!).takeUnretainedValue()
                guard let bytes = source.take(room) else { return false }
                unsafe buffer?.copyMemory(from: bytes, byteCount: bytes.count)
                unsafe count?.pointee = bytes.count
                return true
            }, nil, Unmanaged.passRetained(source).toOpaque())
        try check(code)
        return unsafe input
    }

    private func output(_ write: @escaping Write) throws(CipherFault) -> rnp_output_t? {
        var output: rnp_output_t?
        let code = unsafe rnp.output_to_callback(
            &output,
            { context, buffer, count in
                let sink = unsafe Unmanaged<Sink>.fromOpaque(context!).takeUnretainedValue()
                return unsafe sink.write(Array(UnsafeRawBufferPointer(start: buffer, count: count)))
            }, nil, Unmanaged.passRetained(Sink(write)).toOpaque())
        try check(code)
        return unsafe output
    }
}

private final class Source {
    /// The first bytes, which tell a message from other files.
    private(set) var head: [UInt8] = []
    private let read: RNP.Read
    private var pending: ArraySlice<UInt8> = []

    init(_ read: @escaping RNP.Read) { self.read = read }

    func take(_ count: Int) -> [UInt8]? {
        if pending.isEmpty {
            guard let more = read() else { return nil }
            pending = more[...]
            head += more.prefix(128 - head.count)
        }
        defer { pending = pending.dropFirst(count) }
        return Array(pending.prefix(count))
    }
}

private final class Sink {
    let write: RNP.Write

    init(_ write: @escaping RNP.Write) { self.write = write }
}
