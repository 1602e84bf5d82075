public import Environment
import Glibc

/// Shared folders of this machine. Written files are readable by their group, as a transfer
/// program has a user of its own.
public struct PosixExchange: FileExchange {
    private let disk = PosixFileSystem()
    private let root: String?

    /// - Parameter root: a folder that no write creates, as its volume may have been unmounted.
    public init(root: String? = nil) { self.root = root }

    public func revision(of path: String) throws(FileError) -> [Int64]? {
        var status = stat()
        guard stat(path, &status) == 0 else {
            guard errno == ENOENT else { throw FileError("stat", path, errno) }
            return nil
        }
        return [
            Int64(truncatingIfNeeded: status.st_ino), Int64(status.st_size),
            Int64(status.st_ctim.tv_sec), Int64(status.st_ctim.tv_nsec),
        ]
    }

    public func read(_ path: String, at offset: Int, count: Int) throws(FileError) -> [UInt8] {
        // A pipe in the place of a file must not block the thread.
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw FileError("open", path, errno) }
        return try PosixFile(owning: descriptor, path: path).read(at: offset, count: count)
    }

    public func write(_ bytes: [UInt8], to path: String) throws(FileError) {
        try write(bytes, to: path, replaces: true)
    }

    public func create(_ bytes: [UInt8], at path: String) throws(FileError) {
        try write(bytes, to: path, replaces: false)
    }

    public func move(_ path: String, to target: String) throws(FileError) {
        try createFolder(folder(of: target))
        if rename(path, target) != 0 {
            let code = errno
            guard try revision(of: path) == nil else { throw FileError("rename", path, code) }
            return
        }
        try disk.synchronizeDirectory(folder(of: target))
    }

    private func folder(of path: String) -> String {
        path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
    }

    /// A new `out` gets its parent's rights for the group, as the transfer program reads and
    /// removes the orders there. All other folders are for the owner alone.
    private func createFolder(_ path: String) throws(FileError) {
        let isNewOutbox = path.hasSuffix("/out") && !disk.exists(path)
        if let root, (path + "/").hasPrefix(root + "/") {
            try disk.createDirectory(path, below: root)
        } else {
            try disk.createDirectory(path)
        }
        var parent = stat()
        guard isNewOutbox, stat(folder(of: path), &parent) == 0 else { return }
        // The group may write to the parent, and so could put a link here.
        let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        fchmod(descriptor, 0o700 | (parent.st_mode & 0o2070))
    }

    private func write(_ bytes: [UInt8], to path: String, replaces: Bool) throws(FileError) {
        let folder = folder(of: path)
        try createFolder(folder)
        // Two leaders may write the same file.
        var template = Array("\(folder)/.partial-XXXXXX".utf8CString)
        let descriptor = mkstemp(&template)
        guard descriptor >= 0 else { throw FileError("mkstemp", folder, errno) }
        let partial = String(
            decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        defer { unlink(partial) }
        let file = PosixFile(owning: descriptor, path: partial)
        fchmod(descriptor, 0o640)
        try file.write(bytes, at: 0)
        try file.synchronize()
        if replaces {
            try disk.rename(partial, to: path)
        } else if link(partial, path) != 0, errno != EEXIST {
            throw FileError("link", path, errno)
        }
        try disk.synchronizeDirectory(folder)
    }

    public func list(_ path: String) throws(FileError) -> [String] {
        disk.exists(path) ? try disk.list(path).filter { !$0.hasPrefix(".") } : []
    }

    public func remove(_ path: String) throws(FileError) {
        guard unlink(path) == 0 || errno == ENOENT else { throw FileError("unlink", path, errno) }
    }
}
