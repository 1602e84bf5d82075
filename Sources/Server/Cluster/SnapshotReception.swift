import Environment
import Primitives
import Raft
import StateStore

/// A snapshot whose rows are written beside the shard's own as they arrive. A value.
///
/// Behind the rows of each piece the store gets a bookmark, so a crash loses both or only the
/// bookmark. It counts only with its marker, an empty file: older releases remove the marker at
/// their start, and then the rows, but would leave the bookmark.
struct SnapshotReception: Sendable {
    let descriptor: SnapshotDescriptor
    let generation: StateGeneration
    /// The marker's name.
    let marker: String
    var reader: SnapshotReader
    /// True from a start that found it until its next piece.
    var isResuming = false

    private static let form: UInt8 = 1

    /// - Parameter nonce: a random value.
    init(_ descriptor: SnapshotDescriptor, _ generation: StateGeneration, nonce: UInt64) {
        self.descriptor = descriptor
        self.generation = generation
        marker = "\(generation.group.rawValue)-\(String(nonce, radix: 16)).receiving"
        reader = SnapshotReader(
            SnapshotHeader(group: generation.group, position: descriptor.position))
    }

    /// Continues at the stored bookmark; nil for any other file, or a bookmark of the past. Blocks.
    init?(marker: String, in store: StateStore) {
        guard let group = UInt32(marker.prefix { $0 != "-" }).map({ GroupID($0) }),
            let bytes = try? store.fact(Self.fact(of: group))
        else { return nil }
        var stored = ByteReader(bytes)
        guard (try? stored.readByte()) == Self.form, (try? stored.field(String.self)) == marker,
            let descriptor = try? SnapshotDescriptor(from: &stored),
            let number = try? stored.field(Int64.self),
            let bookmark = try? SnapshotReader.Bookmark(from: &stored, of: group),
            let generation = store.resumeGeneration(number, of: group)
        else { return nil }
        (self.descriptor, self.generation, self.marker) = (descriptor, generation, marker)
        reader = SnapshotReader(
            SnapshotHeader(group: group, position: descriptor.position), from: bookmark)
        isResuming = true
    }

    private static func fact(of group: GroupID) -> String { "receiving \(group.rawValue)" }

    /// Stores the bookmark, once the rows before it are written. On the writing thread.
    func save(in store: StateStore, _ storage: SnapshotStorage) throws(SnapshotError) {
        try SnapshotStorage.inFiles { () throws(FileError) in
            guard !storage.fileSystem.exists(storage.path(marker)) else { return }
            try storage.fileSystem.open(storage.path(marker), create: true).close()
            try storage.fileSystem.synchronizeDirectory(storage.directory)
        }
        var writer = ByteWriter()
        writer.fields(Self.form, marker, descriptor, generation.number)
        reader.bookmark.encode(to: &writer)
        try SnapshotStorage.inStore { () throws(StateStoreError) in
            try store.setFact(Self.fact(of: generation.group), writer.bytes)
        }
    }

    /// Removes the bookmark before any of its rows can go. On the writing thread.
    func discard(in store: StateStore) throws(SnapshotError) {
        try SnapshotStorage.inStore { () throws(StateStoreError) in
            try store.setFact(Self.fact(of: generation.group), [0])
        }
        store.abandon(generation)
    }
}
