import Archive
import Cluster
import Gateway
import Primitives

/// Runs the steps of a closed shard's `Takeover`. An original without an archive has none.
struct Succession {
    private let shard: ShardGateway
    private let archiver: Archiver?
    private let origin: String

    init(_ shard: ShardGateway, _ archiver: Archiver?, _ restoration: Restoration) {
        (self.shard, self.archiver, origin) = (shard, archiver, restoration.history)
    }

    func silentHistories() async throws -> [String] {
        try await run { try $0.silentHistories() } ?? []
    }

    /// Gives the copy its history, and returns those that it succeeds.
    func begin() async throws -> [String] {
        guard try await !silentHistories().isEmpty else { return [] }
        if await shard.replica.catalog().history.isEmpty {
            try await Archiver.beginHistory(of: shard)
        }
        // An older node would open the shard without a mark.
        if !shard.host.clusterVersion.supports(.windowOfDoubt) { try await shutOut() }
        return try await run { try $0.begin() } ?? []
    }

    func shutOut() async throws { try await run { try $0.shutOut() } }

    func withdraw() async throws {
        guard await !shard.replica.catalog().history.isEmpty else { return }
        try await run { try $0.withdraw() }
    }

    func linksArchivedFirst() async throws -> Set<String> {
        try await run { try $0.linksArchivedFirst() } ?? []
    }

    private func run<Value: Sendable>(_ step: @escaping @Sendable (Takeover) throws -> Value)
        async throws -> Value?
    {
        guard !origin.isEmpty else { return nil }
        guard let archiver else {
            throw ArchiveError("the original has an archive: name it under backup.destination")
        }
        let (own, now) = (await shard.replica.catalog().history, shard.clock.nextStamp())
        return try await archiver.run { [origin] in
            try step(Takeover(of: origin, by: own, in: $0, at: now))
        }
    }
}

extension ArchiveError {
    static let alreadyOpen = ArchiveError("it is open, so the original stays shut out")
}
