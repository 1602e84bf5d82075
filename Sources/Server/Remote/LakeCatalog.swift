package import Environment
package import Lake

/// The last states of a lake, which lie beside its tables. Every call blocks.
package struct LakeCatalog: Sendable {
    package let store: any ExclusiveStore

    static let folder = "_export"
    static let horizonName = folder + "/horizon"

    package init(_ store: any ExclusiveStore) { self.store = store }

    static func name(of sequence: Int64) -> String { "\(folder)/\(sequence)" }

    func sequences() throws -> [Int64] {
        try store.list(Self.folder).compactMap { Int64($0) }.sorted()
    }

    /// Nil before the first export.
    package func latest() throws -> LakeState? {
        // A fast exporter may remove the listed state before it is read.
        for _ in 0..<5 {
            guard let sequence = try sequences().last else { return nil }
            guard let bytes = try store.get(Self.name(of: sequence)) else { continue }
            guard let state = try? LakeState(bytes: bytes), state.sequence == sequence else {
                throw LakeError.damaged(
                    "\(Self.name(of: sequence)) is damaged, or of a later release: "
                        + "upgrade, or export to an empty destination")
            }
            return state
        }
        throw LakeError.conflict
    }

    /// An earlier state of the same lake, by which the next removal of files goes.
    func horizon(of state: LakeState) throws -> LakeState? {
        let found = try store.get(Self.horizonName).flatMap { try? LakeState(bytes: $0) }
        return found.flatMap { $0.id == state.id && $0.sequence <= state.sequence ? $0 : nil }
    }
}
