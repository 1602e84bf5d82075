import CBigNumber
import Primitives

/// A natural number of any size, by OpenSSL. Its memory is wiped when it is freed.
///
/// Proof of `Sendable`: only the initializer writes to the number.
@safe package final class BigNumber: @unchecked Sendable, ExpressibleByIntegerLiteral {
    private let pointer: OpaquePointer

    /// Above the longest number of any file: a proof's response has 833 bytes.
    private static let byteCountMax = 1024

    private init(_ compute: (_ result: OpaquePointer, _ context: OpaquePointer) -> Int32) {
        guard let result = unsafe BN_new(), let context = unsafe BN_CTX_new(),
            unsafe compute(result, context) == 1
        else { preconditionFailure("OpenSSL has no memory or no random numbers") }
        unsafe BN_CTX_free(context)
        unsafe pointer = unsafe result
    }

    deinit { unsafe BN_clear_free(pointer) }

    package convenience init(integerLiteral value: Int) {
        unsafe self.init { result, _ in unsafe BN_set_word(result, UInt(value)) }
    }

    /// Big-endian.
    package convenience init(bytes: [UInt8]) {
        unsafe self.init { result, _ in
            unsafe BN_bin2bn(bytes, Int32(bytes.count), result) == nil ? 0 : 1
        }
    }

    static func small(_ value: Int) -> BigNumber { BigNumber(integerLiteral: value) }

    static func random(below limit: BigNumber) -> BigNumber {
        unsafe BigNumber { result, _ in unsafe BN_priv_rand_range(result, limit.pointer) }
    }

    /// - Parameter isLarge: sets the two highest bits, so that a product of two has all its bits.
    static func random(bitCount: Int, isLarge: Bool = false) -> BigNumber {
        let top = isLarge ? BN_RAND_TOP_TWO : BN_RAND_TOP_ANY
        return unsafe BigNumber { result, _ in
            unsafe BN_priv_rand(result, Int32(bitCount), top, BN_RAND_BOTTOM_ANY)
        }
    }

    package var bitCount: Int { Int(unsafe BN_num_bits(pointer)) }

    /// Big-endian, without leading zeros.
    package var bytes: [UInt8] {
        var bytes = [UInt8](repeating: 0, count: (bitCount + 7) / 8)
        unsafe BN_bn2bin(pointer, &bytes)
        return bytes
    }

    package var isPrime: Bool { unsafe BN_check_prime(pointer, nil, nil) == 1 }

    func remainder(by divisor: Int) -> Int { Int(unsafe BN_mod_word(pointer, UInt(divisor))) }

    /// In constant time. The modulus is odd.
    package func power(_ exponent: BigNumber, modulo modulus: BigNumber) -> BigNumber {
        unsafe BigNumber {
            unsafe BN_mod_exp_mont_consttime(
                $0, pointer, exponent.pointer, modulus.pointer, $1, nil)
        }
    }

    /// Whether it is below the modulus, and has an inverse.
    func isUnit(modulo modulus: BigNumber) -> Bool {
        guard self < modulus else { return false }
        return unsafe BigNumber { unsafe BN_gcd($0, pointer, modulus.pointer, $1) } == 1
    }

    /// - Precondition: it is a unit.
    func inverse(modulo modulus: BigNumber) -> BigNumber {
        unsafe BigNumber { unsafe BN_mod_inverse($0, pointer, modulus.pointer, $1) == nil ? 0 : 1 }
    }

    package static func + (left: BigNumber, right: BigNumber) -> BigNumber {
        unsafe BigNumber { result, _ in unsafe BN_add(result, left.pointer, right.pointer) }
    }

    package static func * (left: BigNumber, right: BigNumber) -> BigNumber {
        unsafe BigNumber { unsafe BN_mul($0, left.pointer, right.pointer, $1) }
    }

    package static func / (left: BigNumber, right: BigNumber) -> BigNumber {
        unsafe BigNumber { unsafe BN_div($0, nil, left.pointer, right.pointer, $1) }
    }

    package static func % (left: BigNumber, right: BigNumber) -> BigNumber {
        unsafe BigNumber { unsafe BN_nnmod($0, left.pointer, right.pointer, $1) }
    }
}

extension BigNumber: Comparable {
    package static func == (left: BigNumber, right: BigNumber) -> Bool {
        unsafe BN_cmp(left.pointer, right.pointer) == 0
    }

    package static func < (left: BigNumber, right: BigNumber) -> Bool {
        unsafe BN_cmp(left.pointer, right.pointer) < 0
    }
}

/// In hexadecimal.
extension BigNumber: Codable {
    package func encode(to encoder: any Encoder) throws { try HexBytes(bytes).encode(to: encoder) }

    package convenience init(from decoder: any Decoder) throws {
        let bytes = try HexBytes(from: decoder).bytes
        guard bytes.count <= Self.byteCountMax else { throw HexBytes.Unreadable() }
        self.init(bytes: bytes)
    }
}
