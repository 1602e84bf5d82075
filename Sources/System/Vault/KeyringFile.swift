public import Environment
public import Keyring
import Primitives

/// A node's keyring on its disk: 8 bytes of name and version, the keyring, and the CRC-32C of both.
/// Calls block.
public struct KeyringFile: Sendable {
    private let folder: String
    private let fileSystem: any FileSystem

    private static let magic = Array("sunnykr1".utf8)
    /// Several times the fullest keyring.
    private static let byteCountMax = 64 << 10

    public init(folder: String, _ fileSystem: any FileSystem) {
        self.folder = folder
        self.fileSystem = fileSystem
    }

    public var path: String { folder + "/keyring" }

    /// Nil without a file.
    public func read() throws(VaultError) -> Keyring? {
        guard fileSystem.exists(path) else { return nil }
        let bytes: [UInt8]
        do throws(FileError) {
            let file = try fileSystem.open(path, create: false)
            defer { file.close() }
            bytes = try file.read(at: 0, count: min(Self.byteCountMax, try file.byteCount()))
        } catch {
            throw .keyFile(path: path, operation: "read", reason: error.reason)
        }
        guard let keyring = try? Keyring(encoded: Array(bytes.dropFirst(8).dropLast(4))),
            Self.bytes(of: keyring) == bytes
        else { throw .keyringDamaged(path: path) }
        return keyring
    }

    /// Replaces the file durably, in one step.
    public func write(_ keyring: Keyring) throws(FileError) {
        let file = try fileSystem.open(path + ".new", create: true)
        defer { file.close() }
        try file.truncate(to: 0)
        try file.write(Self.bytes(of: keyring), at: 0)
        try file.synchronize()
        try fileSystem.rename(path + ".new", to: path)
        try fileSystem.synchronizeDirectory(folder)
    }

    private static func bytes(of keyring: Keyring) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeRaw(magic)
        writer.fields(keyring)
        writer.writeFixed(CRC32C.checksum(writer.bytes))
        return writer.bytes
    }
}
