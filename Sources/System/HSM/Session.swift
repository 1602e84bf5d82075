import CPKCS11
import Glibc
import Vault

/// One session of a PKCS#11 module, for the life of the process and for one thread.
@safe final class Session {
    typealias Handle = UInt

    enum Direction { case encrypt, decrypt }

    let functions: CK_FUNCTION_LIST
    private(set) var session: Handle = 0
    private var slot: Handle = 0

    /// Above the slots of an HSM, the keys of ours on a token, its mechanisms, and the bytes by
    /// which a result exceeds its input.
    private static let countMax = 1024

    init(module path: String) throws(HSMFailure) {
        guard let library = unsafe dlopen(path, RTLD_NOW | RTLD_LOCAL),
            let symbol = unsafe dlsym(library, "C_GetFunctionList")
        else { throw .notAModule(unsafe String(cString: dlerror())) }
        var list: UnsafeMutablePointer<CK_FUNCTION_LIST>? = nil
        try Self.check(
            "C_GetFunctionList", unsafe unsafeBitCast(symbol, to: CK_C_GetFunctionList.self)(&list))
        guard let list = unsafe list else { throw .notAModule("\(path) has no functions") }
        functions = unsafe list.pointee
        try Self.check("C_Initialize", functions.C_Initialize(nil))
    }

    static func check(_ function: String, _ code: UInt) throws(HSMFailure) {
        guard code == CKR_OK else { throw .call(function, code: code) }
    }

    /// Runs a call that fills a buffer and sets its length.
    func output<Element: FixedWidthInteger>(
        _ function: String, inputCount: Int = 0, _ call: (inout [Element], inout UInt) -> UInt
    ) throws(HSMFailure) -> [Element] {
        var buffer = [Element](repeating: 0, count: inputCount + Self.countMax)
        defer {
            unsafe buffer.withUnsafeMutableBytes {
                unsafe explicit_bzero($0.baseAddress!, $0.count)
            }
        }
        var count = UInt(buffer.count)
        try Self.check(function, call(&buffer, &count))
        return Array(buffer.prefix(Int(clamping: count)))
    }

    /// Runs a call that makes an object.
    private func object(
        _ function: String, _ attributes: Template.Attributes,
        _ call: (UnsafeMutablePointer<CK_ATTRIBUTE>?, UInt, inout Handle) -> UInt
    ) throws(HSMFailure) -> Handle {
        var handle: Handle = 0
        try Self.check(function, unsafe Template(attributes).pass { unsafe call($0, $1, &handle) })
        return handle
    }

    func mechanism(_ type: UInt) -> CK_MECHANISM {
        unsafe CK_MECHANISM(mechanism: type, pParameter: nil, ulParameterLen: 0)
    }

    /// Closes the session, which an HSM would keep until it expires.
    func finish() {
        _ = functions.C_CloseSession(session)
        _ = functions.C_Finalize(nil)
    }

    // MARK: Tokens

    private static func padded(_ label: String) -> [UInt8] {
        Array((label.utf8 + [UInt8](repeating: 0x20, count: 32)).prefix(32))
    }

    /// The slot of a token; for nil, of one that is not initialized.
    func slot(of label: String?) throws(HSMFailure) -> Handle? {
        let slots: [Handle] = try output("C_GetSlotList") {
            unsafe functions.C_GetSlotList(1, &$0, &$1)
        }
        return slots.first { slot in
            var info = CK_TOKEN_INFO()
            guard unsafe functions.C_GetTokenInfo(slot, &info) == CKR_OK else { return false }
            guard let label else { return info.flags & CKF_TOKEN_INITIALIZED == 0 }
            return unsafe withUnsafeBytes(of: info.label) { unsafe Array($0) } == Self.padded(label)
        }
    }

    /// Initializes a free token, with one PIN for its user and its security officer.
    func createToken(_ label: String, pin: inout [UInt8]) throws(HSMFailure) {
        guard let free = try slot(of: nil) else { throw .noToken(label: label) }
        var padded = Self.padded(label)
        let count = UInt(pin.count)
        try Self.check("C_InitToken", unsafe functions.C_InitToken(free, &pin, count, &padded))
        try logIn(to: label, as: CKU_SO, pin: &pin)
        try Self.check("C_InitPIN", unsafe functions.C_InitPIN(session, &pin, count))
        try Self.check("C_CloseSession", functions.C_CloseSession(session))
    }

    func logIn(to label: String, as user: UInt = CKU_USER, pin: inout [UInt8]) throws(HSMFailure) {
        guard let slot = try slot(of: label) else { throw .noToken(label: label) }
        self.slot = slot
        // Other nodes may have used up the tries of a token that they share.
        guard try tokenInfo().flags & (CKF_USER_PIN_FINAL_TRY | CKF_USER_PIN_LOCKED) == 0 else {
            throw .finalTry
        }
        let flags = CKF_SERIAL_SESSION | CKF_RW_SESSION
        try Self.check(
            "C_OpenSession", unsafe functions.C_OpenSession(slot, flags, nil, nil, &session))
        let count = UInt(pin.count)
        let code = unsafe functions.C_Login(session, user, &pin, count)
        if code != CKR_USER_ALREADY_LOGGED_IN { try Self.check("C_Login", code) }
    }

    private func tokenInfo() throws(HSMFailure) -> CK_TOKEN_INFO {
        var info = CK_TOKEN_INFO()
        try Self.check("C_GetTokenInfo", unsafe functions.C_GetTokenInfo(slot, &info))
        return info
    }

    /// The token's manufacturer and model.
    func describe() throws(HSMFailure) -> [String] {
        let info = try tokenInfo()
        return [
            unsafe withUnsafeBytes(of: info.manufacturerID) { unsafe Array($0) },
            unsafe withUnsafeBytes(of: info.model) { unsafe Array($0) },
        ].map { padded in
            let words = padded.split { !(0x21...0x7E).contains($0) }
            return String(decoding: Array(words.joined(separator: [0x20])), as: UTF8.self)
        }
    }

    func mechanisms() throws(HSMFailure) -> [UInt] {
        try output("C_GetMechanismList") { unsafe functions.C_GetMechanismList(slot, &$0, &$1) }
    }

    // MARK: Objects

    func find(_ attributes: Template.Attributes) throws(HSMFailure) -> [Handle] {
        try Self.check(
            "C_FindObjectsInit",
            unsafe Template(attributes).pass { unsafe functions.C_FindObjectsInit(session, $0, $1) }
        )
        defer { _ = functions.C_FindObjectsFinal(session) }
        return try output("C_FindObjects") {
            unsafe functions.C_FindObjects(session, &$0, UInt(Self.countMax), &$1)
        }
    }

    func value(_ type: UInt, of object: Handle) throws(HSMFailure) -> [UInt8] {
        try output("C_GetAttributeValue") { buffer, count in
            unsafe buffer.withUnsafeMutableBytes { bytes in
                var attribute = unsafe CK_ATTRIBUTE(
                    type: type, pValue: bytes.baseAddress, ulValueLen: count)
                defer { count = unsafe attribute.ulValueLen }
                return unsafe functions.C_GetAttributeValue(session, object, &attribute, 1)
            }
        }
    }

    func create(_ attributes: Template.Attributes, value: [UInt8]) throws(HSMFailure) -> Handle {
        try unsafe object("C_CreateObject", attributes + [(CKA_VALUE, .bytes(value))]) {
            unsafe functions.C_CreateObject(session, $0, $1, &$2)
        }
    }

    func generate(_ type: UInt, _ attributes: Template.Attributes) throws(HSMFailure) -> Handle {
        var mechanism = unsafe mechanism(type)
        return try unsafe object("C_GenerateKey", attributes) {
            unsafe functions.C_GenerateKey(session, &mechanism, $0, $1, &$2)
        }
    }

    func destroy(_ object: Handle) { _ = functions.C_DestroyObject(session, object) }

    func destroyAll(_ attributes: Template.Attributes) throws(HSMFailure) {
        for object in try find(attributes) {
            try Self.check("C_DestroyObject", functions.C_DestroyObject(session, object))
        }
    }

    // MARK: Cryptography

    func sign(_ type: UInt, key: Handle, _ data: [UInt8]) throws(HSMFailure) -> [UInt8] {
        var mechanism = unsafe mechanism(type)
        try Self.check("C_SignInit", unsafe functions.C_SignInit(session, &mechanism, key))
        return try output("C_Sign") { buffer, count in
            unsafe data.withUnsafeBufferPointer {
                unsafe functions.C_Sign(
                    session, .init(mutating: $0.baseAddress), UInt($0.count), &buffer, &count)
            }
        }
    }

    func encrypt(
        _ type: UInt, iv: [UInt8], key: Handle, _ data: [UInt8]
    ) throws(HSMFailure) -> [UInt8] {
        try crypt(.encrypt, type, ModuleBytes(iv), key: key, data)
    }

    func decrypt(
        _ type: UInt, iv: [UInt8], key: Handle, _ data: [UInt8]
    ) throws(HSMFailure) -> [UInt8] {
        try crypt(.decrypt, type, ModuleBytes(iv), key: key, data)
    }

    /// AES-GCM with a tag of 128 bits. The module may write its own IV over the given one.
    func gcm(
        _ direction: Direction, iv: inout [UInt8], context: [UInt8], key: Handle, _ data: [UInt8]
    ) throws(HSMFailure) -> [UInt8] {
        let (nonce, beside) = (ModuleBytes(iv), ModuleBytes(context))
        defer { iv = withExtendedLifetime(beside) { nonce.bytes } }
        // The headers name these members in different ways; PKCS#11 2.40 gives their order.
        let members = [
            nonce.address, nonce.count, 8 * nonce.count, beside.address, beside.count, 128,
        ]
        let parameters = ModuleBytes(unsafe members.withUnsafeBytes { unsafe Array($0) })
        return try crypt(direction, CKM_AES_GCM, parameters, key: key, data)
    }

    private func crypt(
        _ direction: Direction, _ type: UInt, _ parameters: ModuleBytes, key: Handle,
        _ data: [UInt8]
    ) throws(HSMFailure) -> [UInt8] {
        defer { withExtendedLifetime(parameters) {} }
        var mechanism = unsafe CK_MECHANISM(
            mechanism: type, pParameter: UnsafeMutableRawPointer(bitPattern: parameters.address),
            ulParameterLen: parameters.count)
        let isForward = direction == .encrypt
        let name = isForward ? "C_Encrypt" : "C_Decrypt"
        let begin = unsafe isForward ? functions.C_EncryptInit : functions.C_DecryptInit
        let run = unsafe isForward ? functions.C_Encrypt : functions.C_Decrypt
        try Self.check(name + "Init", unsafe begin!(session, &mechanism, key))
        return try output(name, inputCount: data.count) { buffer, count in
            unsafe data.withUnsafeBufferPointer {
                unsafe run!(
                    session, .init(mutating: $0.baseAddress), UInt($0.count), &buffer, &count)
            }
        }
    }

    func wrap(_ key: Handle, under outer: Handle) throws(HSMFailure) -> [UInt8] {
        var mechanism = unsafe mechanism(CKM_AES_KEY_WRAP)
        return try output("C_WrapKey") {
            unsafe functions.C_WrapKey(session, &mechanism, outer, key, &$0, &$1)
        }
    }

    func unwrap(
        _ wrapped: [UInt8], under outer: Handle, as attributes: Template.Attributes
    ) throws(HSMFailure) -> Handle {
        var mechanism = unsafe mechanism(CKM_AES_KEY_WRAP)
        var bytes = wrapped
        return try unsafe object("C_UnwrapKey", attributes) {
            unsafe functions.C_UnwrapKey(
                session, &mechanism, outer, &bytes, UInt(wrapped.count), $0, $1, &$2)
        }
    }

    /// A key pair of P-256 for one agreement; the public key is an uncompressed point.
    func generatePair() throws(HSMFailure) -> (privateKey: Handle, publicKey: [UInt8]) {
        var mechanism = unsafe mechanism(CKM_EC_KEY_PAIR_GEN)
        let curve: [UInt8] = [0x06, 0x08, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x03, 0x01, 0x07]
        let open = Template([(CKA_TOKEN, .flag(false)), (CKA_EC_PARAMS, .bytes(curve))])
        let secret: Template.Attributes = [
            (CKA_TOKEN, .flag(false)), (CKA_SENSITIVE, .flag(true)),
            (CKA_EXTRACTABLE, .flag(false)), (CKA_DERIVE, .flag(true)),
        ]
        var publicKey: Handle = 0
        let privateKey = try unsafe object("C_GenerateKeyPair", secret) { list, count, handle in
            unsafe open.pass {
                unsafe functions.C_GenerateKeyPair(
                    session, &mechanism, $0, $1, list, count, &publicKey, &handle)
            }
        }
        defer { destroy(publicKey) }
        // The attribute has the point inside an OCTET STRING.
        return (privateKey, Array(try value(CKA_EC_POINT, of: publicKey).suffix(65)))
    }

    /// ECDH. SoftHSM2 has no derivation function but `CKD_NULL`.
    func agree(
        _ privateKey: Handle, with publicKey: [UInt8], as attributes: Template.Attributes
    ) throws(HSMFailure) -> Handle {
        var point = publicKey
        return try unsafe object("C_DeriveKey", attributes + [(CKA_VALUE_LEN, .number(32))]) {
            list, count, handle in
            unsafe point.withUnsafeMutableBufferPointer { point in
                var parameters = unsafe CK_ECDH1_DERIVE_PARAMS(
                    kdf: CKD_NULL, ulSharedDataLen: 0, pSharedData: nil,
                    ulPublicDataLen: UInt(point.count), pPublicData: point.baseAddress)
                return unsafe withUnsafeMutableBytes(of: &parameters) {
                    var mechanism = unsafe CK_MECHANISM(
                        mechanism: CKM_ECDH1_DERIVE, pParameter: $0.baseAddress,
                        ulParameterLen: UInt($0.count))
                    return unsafe functions.C_DeriveKey(
                        session, &mechanism, privateKey, list, count, &handle)
                }
            }
        }
    }
}

/// Bytes that stay in place from one call of an operation to the next, as some modules need.
@safe private final class ModuleBytes {
    private let memory: UnsafeMutableRawBufferPointer

    init(_ bytes: [UInt8]) {
        unsafe memory = .allocate(byteCount: bytes.count, alignment: 8)
        unsafe memory.copyBytes(from: bytes)
    }

    deinit { unsafe memory.deallocate() }

    var count: UInt { UInt(unsafe memory.count) }
    /// Null without bytes.
    var address: UInt { count == 0 ? 0 : unsafe UInt(bitPattern: memory.baseAddress) }
    var bytes: [UInt8] { unsafe Array(memory) }
}
