import CProcess
package import ConfigText
import FoundationEssentials
import Glibc
import Primitives

/// Small files, whole.
package enum Files {
    /// nil when there is none.
    package static func read(_ path: String) -> [UInt8]? {
        FileManager.default.contents(atPath: path).map { Array($0) }
    }

    /// Reads a file that has to be there.
    package static func contents(of path: String) throws(CommandFailure) -> [UInt8] {
        guard let bytes = read(path) else { throw failure("read", path) }
        return bytes
    }

    /// More than any text file of a command has, for an endless input.
    private static let inputByteCountMax = 64 << 20

    /// Nil if it cannot be read.
    static func standardInput() -> [UInt8]? {
        var (bytes, buffer) = ([UInt8](), [UInt8](repeating: 0, count: 64 << 10))
        while bytes.count < inputByteCountMax {
            let count = Glibc.read(STDIN_FILENO, &buffer, buffer.count)
            guard count > 0 else { return count == 0 ? bytes : nil }
            bytes += buffer[..<count]
        }
        return nil
    }

    /// Reads a text file that has to be there, in UTF-8 or UTF-16; `-` is standard input.
    package static func text(of path: String) throws(CommandFailure) -> String {
        guard let bytes = path == "-" ? standardInput() : read(path) else {
            throw failure("read", path)
        }
        return try ConfigurationText.read(bytes, file: path)
    }

    /// The one word in a file, which goes into a header.
    package static func token(in path: String) throws(CommandFailure) -> String {
        let words = TextDecoder.lenientText(read(path) ?? []).split(whereSeparator: \.isWhitespace)
        guard words.count == 1, words[0].count >= 16,
            words[0].utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else {
            throw CommandFailure(
                .badConfiguration, "there is no readable token of at least 16 characters", at: path,
                remedy: "make one: openssl rand -hex 32")
        }
        return String(words[0])
    }

    package static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// The names in a folder, sorted.
    package static func names(in folder: String) -> [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).sorted()
    }

    /// Copies a small file, for its owner only.
    package static func copy(_ path: String, to copy: String) throws(CommandFailure) {
        try write(contents(of: path), to: copy)
    }

    /// Replaces the file in one step, readable by its owner only: readers see all of the old
    /// content or all of the new.
    package static func write(_ text: String, to path: String) throws(CommandFailure) {
        try write(Array(text.utf8), to: path)
    }

    package static func write(_ bytes: [UInt8], to path: String) throws(CommandFailure) {
        // Under root, the draft would replace a device such as /dev/stdout.
        guard !path.hasPrefix("/dev/") || path.hasPrefix("/dev/shm/") else {
            throw CommandFailure(
                .usage, "cannot write to a device", at: path, remedy: "name a regular file")
        }
        let draft = "\(path).\(getpid()).new"
        let descriptor = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw failure("write", draft) }
        let isWritten = Console.write(bytes, to: descriptor) && fsync(descriptor) == 0
        let failed = isWritten ? 0 : errno
        close(descriptor)
        errno = failed
        guard isWritten, rename(draft, path) == 0 else {
            let failure = failure("write", path)
            unlink(draft)
            throw failure
        }
    }

    /// Makes a folder for its owner only, and those above it.
    package static func makeFolder(_ path: String) throws(CommandFailure) {
        do {
            try FileManager.default.createDirectory(
                atPath: path, withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o700])
        } catch {
            if let missing = Permissions.missing(.write, nearestFolder(above: path)) {
                throw CommandFailure(
                    .unavailable, missing.what, at: path, remedy: missing.remedy)
            }
            throw CommandFailure(
                .unavailable, "the folder cannot be made", at: path,
                remedy: "check the owners of its parent folders, and the free disk space")
        }
    }

    /// The last of the folders to a path that is there.
    package static func nearestFolder(above path: String) -> String {
        var folder = path
        while !exists(folder), let slash = folder.lastIndex(of: "/"), slash > folder.startIndex {
            folder = String(folder[..<slash])
        }
        return folder
    }

    package static func remove(_ path: String) {
        try? FileManager.default.removeItem(atPath: path)
    }

    /// The path from the root, without links in it; as it is when it does not exist.
    package static func absolute(_ path: String) -> String {
        guard let resolved = realpath(path, nil) else {
            return path.hasPrefix("/")
                ? path : FileManager.default.currentDirectoryPath + "/" + path
        }
        defer { free(resolved) }
        return String(cString: resolved)
    }

    private static func failure(_ operation: String, _ path: String) -> CommandFailure {
        let reason = String(cString: strerror(errno))
        let use = operation == "read" ? Permissions.Use.read : .write
        if let missing = Permissions.missing(use, exists(path) ? path : nearestFolder(above: path))
        {
            return CommandFailure(.unavailable, missing.what, at: path, remedy: missing.remedy)
        }
        return CommandFailure(
            .unavailable, "cannot \(operation) it: \(reason)", at: path,
            remedy: "check the folder's owner, and the free disk space")
    }
}

/// An advisory lock on a file, held until the value or its process goes.
package final class FileLock: Sendable {
    private let descriptor: Int32

    /// Takes the lock; nil when another process holds it.
    package init?(_ path: String, waits: Bool = false) throws(CommandFailure) {
        descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else {
            throw CommandFailure(
                .unavailable, "cannot open it: \(String(cString: strerror(errno)))", at: path,
                remedy: "check the folder's owner")
        }
        let code = sunny_lock_file(descriptor, 1, waits ? 1 : 0)
        guard code == 0 else {
            close(descriptor)
            guard code == EWOULDBLOCK else {
                throw CommandFailure(
                    .unavailable, "cannot lock it: \(String(cString: strerror(code)))", at: path,
                    remedy: "use a file system that supports file locks")
            }
            return nil
        }
    }

    deinit { close(descriptor) }
}
