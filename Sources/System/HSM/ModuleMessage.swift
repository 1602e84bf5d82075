import Glibc
import Primitives
import Vault

/// The requests to a module's process, with their fields and those of the answer.
enum ModuleRequest: UInt8 {
    /// Module, token, PIN, the owner, and a byte if a missing token is to be made.
    case open
    /// → the token's manufacturer and model.
    case describe

    /// Label, and a byte if the key is to be generated → mechanism.
    case prepareKey
    /// Label, mechanism, and a byte if a key is to be generated and destroyed → obstacle, if any.
    case tryMechanism
    /// Label, mechanism, context, bytes → protected bytes.
    case protect
    /// Label, mechanism, context, protected bytes → bytes.
    case unprotect
    /// Label.
    case destroyKey

    /// Key → the same, wrapped by the token key.
    case wrap
    /// Wrapped key → key.
    case unwrap
    /// The receiver's public key → own public key, wrapped token key.
    case export
    case probeTokenKey
    case destroyTokenKey

    /// A request about the MAC key of a link.
    case mac
}

/// One packet between a node and its module's process. Both run the same program.
struct ModuleMessage {
    let tag: UInt8
    var fields: [[UInt8]]

    /// Above any message of a link.
    private static let byteCountMax = 64 << 10

    /// A field as text.
    func text(_ place: Int) -> String { String(decoding: fields[place], as: UTF8.self) }

    func send(to socket: Int32) -> Bool {
        var writer = ByteWriter(capacity: Self.byteCountMax)
        writer.fields(tag, fields)
        var bytes = writer.takeBytes()
        let count = bytes.count
        defer { unsafe explicit_bzero(&bytes, count) }
        guard count <= Self.byteCountMax else { return false }
        return unsafe Glibc.send(socket, bytes, count, Int32(MSG_NOSIGNAL)) == count
    }

    /// Nil once the other side has ended.
    static func receive(from socket: Int32) -> ModuleMessage? {
        var bytes = [UInt8](repeating: 0, count: byteCountMax)
        var count = 0
        defer { unsafe explicit_bzero(&bytes, max(0, count)) }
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
        case .failure(.foreignToken(let owner)): texts = ["owner", owner]
        case .failure(.missingKey(let label)): texts = ["label", label]
        case .failure(.unfit(let reason)): texts = ["unfit", reason]
        case .failure(.finalTry): texts = ["try", ""]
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
        case "owner": .foreignToken(owner: text(1))
        case "label": .missingKey(label: text(1))
        case "unfit": .unfit(text(1))
        case "try": .finalTry
        case "key": .noKey
        case let function: .call(function, code: UInt(text(1)) ?? 0)
        }
    }
}
