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
        (magic, damage) = (Array("sunnykr1".utf8), .keyringDamaged(path: path))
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
        guard let content = try? Content(encoded: Array(bytes.dropFirst(8).dropLast(4))),
            self.bytes(of: content) == bytes
        else { throw damage }
        return content
    }

    /// Replaces the file durably, in one step.
    public func write(_ content: Content) throws(FileError) {
        let file = try fileSystem.open(path + ".new", create: true)
        defer { file.close() }
        try file.truncate(to: 0)
        try file.write(bytes(of: content), at: 0)
        try file.synchronize()
        try fileSystem.rename(path + ".new", to: path)
        try fileSystem.synchronizeDirectory(folder)
    }

    private func bytes(of content: Content) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeRaw(magic)
        writer.fields(content)
        writer.writeFixed(CRC32C.checksum(writer.bytes))
        return writer.bytes
    }
}
