import Environment
import Glibc
import Primitives

//   node                              its child
//   the job ────────────────────────▶
//           ◀──────────────────────── output, at any time
//           ◀──────────────────────── wantsInput
//   input, empty at the end ────────▶
//           ◀──────────────────────── ended, or fault

/// One packet between a node and the process of a file. Both run the same program.
struct CipherPacket {
    enum Tag: UInt8 {
        /// Name, passphrase, the end in seconds → fingerprint, public key, locked secret.
        case makeKey
        /// Public key → fingerprint.
        case fingerprint
        /// Locked secret, passphrase.
        case decrypt
        /// Public key.
        case encrypt
        case input, wantsInput, output, ended
        /// Its place among `faults`.
        case fault
    }

    let tag: Tag
    let fields: [[UInt8]]

    static let pieceByteCountMax = 32 << 10
    /// A key with a photograph and some hundred signatures.
    static let keyByteCountMax = 100 << 10
    /// Below a socket's usual buffer, which has to take a packet whole.
    private static let byteCountMax = 104 << 10

    static let faults: [CipherFault] =
        [.noLibrary, .crashed, .notEncrypted, .otherKey, .unprotected, .damaged]
        + KeyFault.allCases.map { .badKey($0) }

    init(_ tag: Tag, _ fields: [[UInt8]] = []) {
        self.tag = tag
        self.fields = fields
    }

    /// Empty beyond the last field.
    subscript(place: Int) -> [UInt8] { place < fields.count ? fields[place] : [] }

    func text(_ place: Int) -> String { String(decoding: self[place], as: UTF8.self) }

    func send(to socket: Int32) -> Bool {
        var writer = ByteWriter()
        writer.fields(tag.rawValue, fields)
        let bytes = writer.takeBytes()
        var count = 0
        repeat {
            count = unsafe Glibc.send(socket, bytes, bytes.count, Int32(MSG_NOSIGNAL))
        } while count < 0 && errno == EINTR
        return count == bytes.count
    }

    /// Nil once the other side has ended, or after the socket's timeout.
    static func receive(from socket: Int32) -> CipherPacket? {
        var bytes = [UInt8](repeating: 0, count: byteCountMax)
        var count = 0
        repeat {
            count = unsafe recv(socket, &bytes, byteCountMax, 0)
        } while count < 0 && errno == EINTR
        var reader = ByteReader(bytes.prefix(max(0, count)))
        guard let tag = try? Tag(rawValue: reader.readByte()) else { return nil }
        return try? CipherPacket(tag, reader.field())
    }
}
