import Environment
import Journal
import Synchronization

/// A destination's folder, on a volume that may be unmounted. That leaves an empty folder or none,
/// as at a new destination: a file in the data folder tells the two apart, also after a restart.
final class MountedFolder: ObjectStore {
    enum Content: String { case backup, keyring }

    struct Vanished: Error, CustomStringConvertible {
        let folder: String
        let content: Content

        var description: String {
            "\(folder) has vanished: mount its volume; "
                + (content == .backup
                    ? "if the backups are permanently lost, create that folder and make a backup"
                    : "if it is permanently lost, create that folder")
        }
    }

    private let files = PosixExchange()
    private let path: String
    private let content: Content
    /// The cluster's folder at the destination.
    private let folder: String
    /// The file that names `folder` once it has existed; nil where this process must not write it.
    private let record: String?
    private let hasExisted: Atomic<Bool>

    init(
        path: String, cluster: String, dataFolder: String, isNode: Bool,
        for content: Content = .backup
    ) {
        let (folder, record) = (
            "\(path)/\(cluster)", "\(dataFolder)/\(content.rawValue)-destination"
        )
        (self.path, self.folder, self.content) = (path, folder, content)
        self.record = isNode ? record : nil
        hasExisted = Atomic(Files.read(record) == Array(folder.utf8))
    }

    /// A volume that goes during a write must not be replaced by a new folder on this disk.
    private var objects: FolderStore {
        let isExpected = hasExisted.load(ordering: .sequentiallyConsistent)
        return FolderStore(path: path, files: PosixExchange(root: isExpected ? folder : nil))
    }

    func get(_ name: String) throws -> [UInt8]? { try mounted { try objects.get(name) } }

    func put(_ bytes: [UInt8], as name: String) throws {
        try mounted { try objects.put(bytes, as: name) }
    }

    func list(_ folder: String) throws -> [String] { try mounted { try objects.list(folder) } }

    func remove(_ name: String) throws { try mounted { try objects.remove(name) } }

    /// Checks afterwards too: a volume that went meanwhile would make objects look absent.
    private func mounted<Value>(_ work: () throws -> Value) throws -> Value {
        try check()
        let value = try work()
        try check()
        return value
    }

    private func check() throws {
        // Read first: another thread may be creating the folder.
        let isExpected = hasExisted.load(ordering: .sequentiallyConsistent)
        guard try files.revision(of: folder) != nil else {
            if isExpected { throw Vanished(folder: folder, content: content) }
            return
        }
        guard !hasExisted.exchange(true, ordering: .sequentiallyConsistent), let record else {
            return
        }
        // A full disk must not stop the archive; the next start writes it again.
        try? Files.write(folder, to: record)
    }
}
