import Glibc
import Primitives
import Vault

/// The requests to a module's process, with their fields and those of the answer.
enum ModuleRequest: UInt8 {
    /// Module, token, PIN, the key's label, and a byte if a missing token is to be made → the label
    /// of the key that was found, if any.
    case open
    case generateKey
    /// Key → wrapped key.
    case wrap
    /// Wrapped key → key.
    case unwrap
    /// → public key.
    case offerTransport
    /// The receiver's public key → own public key, wrapped key.
    case exportByTransport
    /// The sender's public key, wrapped key.
    case importByTransport
    /// Recovery key → wrapped key.
    case exportByRecovery
    /// Recovery key, wrapped key.
    case importByRecovery
    /// Wrapped key → nanoseconds of unwrapping it.
    case timeUnwrap
    case probe
}

/// One packet between a node and its module's process. Both run the same program.
struct ModuleMessage {
    let tag: UInt8
    var fields: [[UInt8]]

    /// Two paths.
    private static let byteCountMax = 8192

    /// A field as text.
    func text(_ place: Int) -> String { String(decoding: fields[place], as: UTF8.self) }

    func send(to socket: Int32) -> Bool {
        var writer = ByteWriter(capacity: Self.byteCountMax)
        writer.fields(tag, fields)
        var bytes = writer.takeBytes()
        let count = bytes.count
        defer { unsafe explicit_bzero(&bytes, count) }
        return unsafe Glibc.send(socket, bytes, count, Int32(MSG_NOSIGNAL)) == count
    }

    /// Nil once the other side has ended.
    static func receive(from socket: Int32) -> ModuleMessage? {
        var bytes = [UInt8](repeating: 0, count: byteCountMax)
        defer { unsafe explicit_bzero(&bytes, byteCountMax) }
        var count = 0
        repeat {
            count = unsafe recv(socket, &bytes, byteCountMax, 0)
        } while count < 0 && errno == EINTR
        return try? read(bytes.prefix(max(0, count)))
    }

    private static func read(_ bytes: ArraySlice<UInt8>) throws -> ModuleMessage {
        var reader = ByteReader(bytes)
        return ModuleMessage(
            tag: try reader.readByte(),
            fields: try reader.readArray { reader throws(Primitives.DecodingError) in
                try reader.field([UInt8].self)
            })
    }

    mutating func wipe() {
        for place in fields.indices {
            let count = fields[place].count
            unsafe explicit_bzero(&fields[place], count)
        }
    }
}

// MARK: - Answers

extension ModuleMessage {
    init(_ result: Result<[[UInt8]], HSMFailure>) {
        let texts: [String]
        switch result {
        case .success(let fields):
            self.init(tag: 0, fields: fields)
            return
        case .failure(.notAModule(let reason)): texts = ["module", reason]
        case .failure(.noToken(let label)): texts = ["token", label]
        case .failure(.call(let function, let code)): texts = [function, "\(code)"]
        case .failure: texts = ["key", ""]
        }
        self.init(tag: 1, fields: texts.map { Array($0.utf8) })
    }

    var failure: HSMFailure? {
        guard tag != 0 else { return nil }
        guard fields.count == 2 else { return .crashed }
        return switch text(0) {
        case "module": .notAModule(text(1))
        case "token": .noToken(label: text(1))
        case "key": .noKey
        case let function: .call(function, code: UInt(text(1)) ?? 0)
        }
    }
}
