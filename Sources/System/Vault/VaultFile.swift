public import Environment
public import Keyring
public import Primitives

/// A node's keyring on its disk.
public typealias KeyringFile = VaultFile<Keyring>

/// A file of a node's vault: 8 bytes of name and version, the content, and the CRC-32C of both.
/// Calls block.
public struct VaultFile<Content: BinaryCodable>: Sendable {
    public let path: String
    private let folder: String
    private let magic: [UInt8]
    private let damage: VaultError
    private let fileSystem: any FileSystem

    /// Several times the fullest keyring.
    private static var byteCountMax: Int { 64 << 10 }

    public init(folder: String, _ fileSystem: any FileSystem) where Content == Keyring {
        (self.folder, self.fileSystem, path) = (folder, fileSystem, folder + "/keyring")
        (magic, damage) = (Keyring.magic, .keyringDamaged(path: path))
    }

    public init(keysIn folder: String, _ fileSystem: any FileSystem)
    where Content == ProtectedKeys {
        (self.folder, self.fileSystem, path) = (folder, fileSystem, folder + "/protected-keys")
        (magic, damage) = (Array("sunnypk1".utf8), .protectedKeysDamaged(path: path))
    }

    /// Nil without a file.
    public func read() throws(VaultError) -> Content? {
        guard fileSystem.exists(path) else { return nil }
        let bytes: [UInt8]
        do throws(FileError) {
            let file = try fileSystem.open(path, create: false)
            defer { file.close() }
            bytes = try file.read(at: 0, count: min(Self.byteCountMax, try file.byteCount()))
        } catch {
            throw .keyFile(path: path, operation: "read", reason: error.reason)
        }
        guard let content = Self.content(of: bytes, magic) else { throw damage }
        return content
    }

    /// Replaces the file durably, in one step.
    public func write(_ content: Content) throws(FileError) {
        let file = try fileSystem.open(path + ".new", create: true)
        defer { file.close() }
        try file.truncate(to: 0)
        try file.write(Self.bytes(of: content, magic), at: 0)
        try file.synchronize()
        try fileSystem.rename(path + ".new", to: path)
        try fileSystem.synchronizeDirectory(folder)
    }

    fileprivate static func content(of bytes: [UInt8], _ magic: [UInt8]) -> Content? {
        let content = try? Content(encoded: Array(bytes.dropFirst(8).dropLast(4)))
        return content.flatMap { Self.bytes(of: $0, magic) == bytes ? $0 : nil }
    }

    fileprivate static func bytes(of content: Content, _ magic: [UInt8]) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeRaw(magic)
        writer.fields(content)
        writer.writeFixed(CRC32C.checksum(writer.bytes))
        return writer.bytes
    }
}

extension Keyring {
    fileprivate static let magic = Array("sunnykr1".utf8)

    /// The content of its file.
    public var fileBytes: [UInt8] { KeyringFile.bytes(of: self, Self.magic) }

    /// Nil for a damaged file.
    public init?(fileBytes: [UInt8]) {
        guard let keyring = KeyringFile.content(of: fileBytes, Self.magic) else { return nil }
        self = keyring
    }
}
