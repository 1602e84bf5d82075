import Clearing
import Environment
import Gateway
import Primitives

/// The files in the folder of a source with its own file names, and the time of each file's last
/// change.
struct InboxFolder: Sendable {
    struct File: Sendable {
        let version: FileVersion
        let since: MonotonicInstant
        /// Whether it has stopped changing.
        var isQuiet = false
    }

    private let source: ClearingSource
    private(set) var files: [String: File] = [:]
    /// The names of those that are not quiet.
    private(set) var changing: [String] = []
    /// The place in the listing at which the next look checks files that were dealt with.
    private var turn = 0
    private var hadFiles = false
    /// Whether the folder is gone, as with an unmounted volume.
    private(set) var hasVanished = false

    /// Ignored: files of transfer programs, and documents beside the files.
    private static let otherEndings = [
        ".part", ".partial", ".tmp", ".filepart", ".crdownload", ".pdf", ".sig", ".md5", ".sha256",
        ".done", ".ok",
    ]
    /// A folder may hold years of files, of which hardly one changes.
    private static let checkCount = 64

    init(_ source: ClearingSource) { self.source = source }

    /// Many files have no end mark, so an upload has to be over. Tests wait for their files.
    private var quietTime: Duration { source.isLive ? .seconds(60) : .milliseconds(200) }

    func path(of name: String) -> String { "\(source.folder.incoming)/\(name)" }

    /// Returns the names that have changed or gone, and those that have stopped changing. Blocks.
    ///
    /// - Parameter watched: names that are checked at every look.
    mutating func look(
        in exchange: any FileExchange, watched: Set<String>, at now: MonotonicInstant
    )
        throws -> (changed: [String], quiet: [String])
    {
        let names = try exchange.list(source.folder.incoming)
        hadFiles = hadFiles || !names.isEmpty
        hasVanished = try hadFiles && names.isEmpty && !source.folder.isPresent(in: exchange)
        let listed = Set(names)
        var (changed, quiet) = (files.keys.filter { !listed.contains($0) }, [String]())
        for name in changed { files[name] = nil }
        turn = turn + Self.checkCount < names.count ? turn + Self.checkCount : 0
        for (place, name) in names.enumerated() {
            let known = files[name]
            let isDue = (turn..<turn + Self.checkCount).contains(place) || watched.contains(name)
            guard known.map({ isDue || !$0.isQuiet }) ?? reads(name) else { continue }
            let revision = try exchange.revision(of: path(of: name))
            if revision != known?.version.revision {
                files[name] = revision.map {
                    File(version: FileVersion(name: name, revision: $0), since: now)
                }
                changed.append(name)
            } else if let known, !known.isQuiet, now - known.since >= quietTime {
                files[name]?.isQuiet = true
                quiet.append(name)
            }
        }
        changing = files.filter { !$0.value.isQuiet }.map(\.key)
        return (changed, quiet)
    }

    private func reads(_ name: String) -> Bool {
        let lower = name.lowercased()
        return !Self.otherEndings.contains { lower.hasSuffix($0) }
            && source.mapping?.reads(fileNamed: name) ?? true
    }
}

/// One pass over a foreign file, a portion at a time.
struct InboxPass: Sendable {
    enum Fault: Error {
        /// Final until the file changes.
        case malformed(String)
        case unreadable(String)
        case changed
        case folder
    }

    private let path: String
    private let revision: [Int64]
    private(set) var scan: ForeignScan
    private var offset = 0
    private(set) var hasEnded = false

    /// `EISDIR`.
    private static let isFolder: Int32 = 21

    init(_ path: String, revision: [Int64], _ scan: ForeignScan) {
        self.path = path
        self.revision = revision
        self.scan = scan
    }

    /// The next lines that are not ignored.
    mutating func next(_ exchange: ExchangeParts) async throws(Fault) -> [ForeignLine] {
        let outcome = await exchange.run { [self] files in
            var after = self
            let lines = Result { () throws(Fault) in try after.read(files) }
            return (after, lines)
        }
        switch outcome {
        case .success(let (after, lines)):
            self = after
            return try lines.get()
        case .failure(let error): throw .unreadable("\(error)")
        }
    }

    private mutating func read(_ files: any FileExchange) throws(Fault) -> [ForeignLine] {
        let (bytes, present): ([UInt8], [Int64]?)
        do {
            bytes = try files.read(path, at: offset, count: 64 << 10)
            present = try files.revision(of: path)
        } catch {
            throw error.code == Self.isFolder ? .folder : .unreadable("\(error)")
        }
        guard present == revision else { throw .changed }
        offset += bytes.count
        hasEnded = bytes.isEmpty
        do {
            return try scan.feed(bytes).filter {
                if case .ignored = $0.content { false } else { true }
            }
        } catch {
            throw .malformed("\(error)")
        }
    }
}
