import Admin
import CommandKit
import ConfigText
import Environment
import Glibc
import Journal
import Node
import Primitives
import Settings

/// A node's files on this machine. The state, the vault and the certificates are never opened.
struct LocalNode {
    private struct Listing: Encodable {
        struct Entry: Encodable {
            let name: String
            let bytes: Int
            let mode: String
            let owner: UInt32
            let modified: Int
        }

        let freeBytes: Int?
        let files: [Entry]
    }

    private static let listedNames = [
        ".", "first-start", "joined", "journal", "journal/reserve", "lock", "seat", "snapshots",
        "state-differs", "state.sqlite", "state.sqlite-wal", "traps",
    ]
    /// Room for the most lines that a bundle takes, at 400 bytes each.
    private static let logByteCountMax = 4 << 20

    var name = "local"
    var admin: SocketAddress?
    private var configuration: Result<RoleFile, CommandFailure>?
    private var data: String?
    private let log: String?

    init(config: String?, data: String?, log: String?) {
        (self.data, self.log) = (data, log)
        guard let config else { return }
        let read = Result { () throws(CommandFailure) in try ConfigurationFile.readAnyRole(config) }
        configuration = read
        switch read {
        case .success(.member(let file)):
            name = file.configuration.name
            admin = file.adminAddress.port > 0 ? file.adminAddress : nil
            self.data = data ?? file.configuration.dataDirectory
        case .success(.edge(let file)): name = file.name
        case .failure: break
        }
    }

    func collect(into bundle: inout DebugBundle, answers: Bool) {
        switch configuration {
        case .success(let file):
            let bytes = Redaction.configuration(JSON.line(file.effective))
            bundle.add("configuration-file.json", of: name, bytes)
        case .failure(let failure):
            // Without the message, which may quote the file.
            let place = Redaction.scrub(failure.place ?? name)
            bundle.missing.append("\(place) is refused: see sunny config check")
        case nil: break
        }
        if let log { bundle.add("stderr.txt", of: name, Self.lines(of: log).map(DebugBundle.log)) }
        guard let data else { return }
        bundle.add("folder.json", of: name, Self.listing(of: data).map { JSON.page($0) })
        guard !answers, Files.exists(data) else { return }
        bundle.add("traps.txt", of: name, Array(TrapTexts.read(in: data).utf8))
        // Without the folder's lock, which would keep a restarting node from starting.
        let journal = try? JournalInspection(PosixFileSystem(), directory: data + "/journal")
        bundle.add("journal.json", of: name, journal.map { JSON.page(JournalReport($0)) })
    }

    private static func listing(of folder: String) -> Listing? {
        let files = listedNames.compactMap { name -> Listing.Entry? in
            var status = stat()
            guard stat("\(folder)/\(name)", &status) == 0 else { return nil }
            return Listing.Entry(
                name: name, bytes: status.st_size, mode: String(status.st_mode & 0o7777, radix: 8),
                owner: status.st_uid, modified: status.st_mtim.tv_sec)
        }
        guard !files.isEmpty else { return nil }
        return Listing(freeBytes: PosixFileSystem().freeByteCount(at: folder), files: files)
    }

    /// The last lines of a file or a pipe of any length.
    private static func lines(of path: String) -> [String]? {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        // This fails for a pipe or a shorter file, which are then read from the start.
        _ = lseek(descriptor, -logByteCountMax, SEEK_END)
        var (bytes, buffer) = ([UInt8](), [UInt8](repeating: 0, count: 64 << 10))
        while case let count = read(descriptor, &buffer, buffer.count), count != 0 {
            guard count > 0 else { return nil }
            bytes += buffer[..<count]
            if bytes.count > 2 * logByteCountMax { bytes.removeFirst(logByteCountMax) }
        }
        return bytes.split(separator: UInt8(ascii: "\n")).map { TextDecoder.lenientText(part: $0) }
    }
}
