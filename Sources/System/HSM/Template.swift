import CPKCS11
import Glibc

/// Attributes of an object, in memory that stays in place for a call and is wiped afterwards.
@safe final class Template {
    enum Value {
        case flag(Bool)
        case number(UInt)
        case bytes([UInt8])
    }

    typealias Attributes = [(type: UInt, value: Value)]

    private let list: UnsafeMutableBufferPointer<CK_ATTRIBUTE>

    init(_ attributes: Attributes) {
        unsafe list = .allocate(capacity: attributes.count)
        for (place, attribute) in attributes.enumerated() {
            let bytes: [UInt8] =
                switch attribute.value {
                case .flag(let flag): [flag ? 1 : 0]
                case .number(let number): unsafe withUnsafeBytes(of: number) { unsafe Array($0) }
                case .bytes(let bytes): bytes
                }
            let copy = UnsafeMutableRawPointer.allocate(byteCount: bytes.count, alignment: 8)
            unsafe copy.copyMemory(from: bytes, byteCount: bytes.count)
            unsafe list.initializeElement(
                at: place,
                to: CK_ATTRIBUTE(type: attribute.type, pValue: copy, ulValueLen: UInt(bytes.count)))
        }
    }

    deinit {
        for place in unsafe list.indices {
            unsafe explicit_bzero(list[place].pValue, Int(list[place].ulValueLen))
            unsafe list[place].pValue.deallocate()
        }
        unsafe list.deallocate()
    }

    /// Lends the attributes and their count to a call.
    func pass(_ call: (UnsafeMutablePointer<CK_ATTRIBUTE>?, UInt) -> UInt) -> UInt {
        withExtendedLifetime(self) { unsafe call(list.baseAddress, UInt(list.count)) }
    }

    /// A key that can be used for nothing but `uses`; with a label, one that the token keeps.
    static func secretKey(
        _ type: UInt = CKK_AES, uses: [UInt] = [], isSensitive: Bool = true,
        isExtractable: Bool = false,
        label: String? = nil
    ) -> Attributes {
        let all = [
            CKA_WRAP, CKA_UNWRAP, CKA_ENCRYPT, CKA_DECRYPT, CKA_SIGN, CKA_VERIFY, CKA_DERIVE,
        ]
        var attributes: Attributes = [
            (CKA_CLASS, .number(CKO_SECRET_KEY)), (CKA_KEY_TYPE, .number(type)),
            (CKA_TOKEN, .flag(label != nil)), (CKA_PRIVATE, .flag(true)),
            (CKA_SENSITIVE, .flag(isSensitive)), (CKA_EXTRACTABLE, .flag(isExtractable)),
        ]
        attributes += all.map { ($0, .flag(uses.contains($0))) }
        // No CKA_ID: SmartCard-HSM would take its first byte for the key's place.
        if let label { attributes.append((CKA_LABEL, .bytes(Array(label.utf8)))) }
        return attributes
    }
}
