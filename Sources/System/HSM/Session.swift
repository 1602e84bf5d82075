import CPKCS11
import Glibc
import Vault

/// One session of a PKCS#11 module, for the life of the process and for one thread.
@safe final class Session {
    typealias Handle = UInt

    private let functions: CK_FUNCTION_LIST
    private var session: Handle = 0

    /// Above the slots of an HSM, the keys of ours on a token, and the bytes of any result.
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

    private static func check(_ function: String, _ code: UInt) throws(HSMFailure) {
        guard code == CKR_OK else { throw .call(function, code: code) }
    }

    /// Runs a call that fills a buffer and sets its length.
    private func output<Element: FixedWidthInteger>(
        _ function: String, _ call: (inout [Element], inout UInt) -> UInt
    ) throws(HSMFailure) -> [Element] {
        var buffer = [Element](repeating: 0, count: Self.countMax)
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

    private func mechanism(_ type: UInt) -> CK_MECHANISM {
        unsafe CK_MECHANISM(mechanism: type, pParameter: nil, ulParameterLen: 0)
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
        let flags = CKF_SERIAL_SESSION | CKF_RW_SESSION
        try Self.check(
            "C_OpenSession", unsafe functions.C_OpenSession(slot, flags, nil, nil, &session))
        let count = UInt(pin.count)
        let code = unsafe functions.C_Login(session, user, &pin, count)
        if code != CKR_USER_ALREADY_LOGGED_IN { try Self.check("C_Login", code) }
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

    func generate(_ attributes: Template.Attributes) throws(HSMFailure) -> Handle {
        var mechanism = unsafe mechanism(CKM_AES_KEY_GEN)
        return try unsafe object("C_GenerateKey", attributes + [(CKA_VALUE_LEN, .number(32))]) {
            unsafe functions.C_GenerateKey(session, &mechanism, $0, $1, &$2)
        }
    }

    func destroy(_ object: Handle) { _ = functions.C_DestroyObject(session, object) }

    // MARK: Cryptography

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
