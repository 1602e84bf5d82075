import Admin
import CommandKit
import Glibc
import Synchronization

/// A folder with the files that `sunny chaos run --json` writes.
final class ChaosReports: Sendable {
    /// The head of a verdict.
    struct Summary: Codable, Sendable {
        let scenario: String
        let backend: String
        let isPassed: Bool
        let availability: Double?
        let p99Milliseconds: Int?
        let payments: Int
    }

    struct File: Encodable, Sendable {
        let name: String
        /// Since 1970.
        let writtenMilliseconds: Int
        let verdicts: [Summary]
    }

    struct List: Encodable {
        let folder: String
        /// The newest first.
        let files: [File]
        /// Files that are no reports, or too large; and reports beyond the limit.
        let skippedCount: Int
    }

    let folder: String
    /// By name: a file is read again only when it has changed.
    private let known = Mutex<[String: File]>([:])

    /// Months of nightly runs.
    private static let fileCountMax = 200
    /// Twenty times the verdicts of all scenarios.
    private static let byteCountMax = 16 << 20

    init(folder: String) { self.folder = Files.absolute(folder) }

    func list() -> List {
        let names = Files.names(in: folder).filter { $0.hasSuffix(".json") }
        let newest = names.compactMap { name in written(name).map { ($0, name) } }.sorted(by: >)
        let earlier = known.withLock { $0 }
        let files = newest.prefix(Self.fileCountMax).map { written, name in
            if let file = earlier[name], file.writtenMilliseconds == written { return file }
            let verdicts = Files.read("\(folder)/\(name)").flatMap {
                JSON.decode([Summary].self, $0)
            }
            return File(name: name, writtenMilliseconds: written, verdicts: verdicts ?? [])
        }
        known.withLock { $0 = files.reduce(into: [:]) { $0[$1.name] = $1 } }
        let reports = files.filter { !$0.verdicts.isEmpty }
        return List(folder: folder, files: reports, skippedCount: names.count - reports.count)
    }

    /// Only what the list has: a name leads nowhere else.
    func read(_ name: String) throws(ConsoleRefusal) -> [UInt8] {
        guard list().files.contains(where: { $0.name == name }),
            let bytes = Files.read("\(folder)/\(name)")
        else {
            throw ConsoleRefusal(404, "there is no such report", remedy: "choose one from the list")
        }
        return bytes
    }

    /// Nil for anything but a regular file within the bound.
    private func written(_ name: String) -> Int? {
        var status = stat()
        guard lstat("\(folder)/\(name)", &status) == 0, status.st_mode & S_IFMT == S_IFREG,
            status.st_size <= Self.byteCountMax
        else { return nil }
        return Int(UInt32(clamping: status.st_mtim.tv_sec)) * 1000 + status.st_mtim.tv_nsec
            / 1_000_000
    }
}
