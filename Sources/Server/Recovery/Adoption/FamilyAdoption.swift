import Archive
import Clearing
import Gateway
import Primitives
import Topology

/// The strength of a shard's claim on the record of an acquirer or a processor.
package enum AdoptionClaim: String, Hashable, Sendable, BinaryCodable {
    case unrelated
    /// It has a merchant that fits.
    case merchant
    /// It has the payment, or the original's later log has it for one of its merchants.
    case payment
}

/// A step of an adoption for a shard that has split. A record names the shard that sent its first
/// message, and its merchant may be in any descendant by now.
struct FamilyAdoption {
    let router: GatewayRouter
    /// The named shard, and then its descendants.
    let family: [Int]

    func answer(_ ask: BackupAsk) async throws -> BackupAnswer {
        switch ask {
        case .adopt(let records, let payouts):
            let parts = try await divide(records, by: .claim(records.map { HostRecord($0) }, []))
            // Each shard takes the payouts and STANs that are its own.
            return try await send(parts.own.map { .adopt($0, payouts: payouts) })
        case .shutOut, .withdraw: return await router.ask(ask, of: family[0])
        case .keepSTANs: return try await send(family.map { _ in ask })
        case .adoptNamed(let records):
            let parts = try await divide(records, by: .claim(records, []))
            return try await send(
                parts.own.map { .adoptNamed($0) },
                conflicts: parts.disputed.map {
                    "\($0.record.link) \($0.record.reference): "
                        + "several merchants have its merchant number and terminal"
                })
        case .adoptListed(let records):
            return try await send(
                divide(records, by: .claim([], records)).own.map { .adoptListed($0) })
        case .summary, .lastBackup, .prepare, .finish, .restoration, .checkOriginal, .takeOver,
            .open, .claim, .openCovered, .accounts:
            return await router.ask(ask, of: family[0])
        }
    }

    /// The records of each member. The named shard gets the unclaimed ones, and reports them. Only
    /// a merchant number that an acquirer has assigned can fit in several shards.
    private func divide<Record>(_ records: [Record], by ask: BackupAsk) async throws -> (
        own: [[Record]], disputed: [Record]
    ) {
        var claims: [[AdoptionClaim]] = []
        for shard in family where !records.isEmpty {
            let answer = await router.ask(ask, of: shard)
            guard case .claims(let found) = answer, found.count == records.count else {
                throw Self.failure(answer)
            }
            claims.append(found)
        }
        var (own, disputed) = (family.map { _ in [Record]() }, [Record]())
        for (place, record) in records.enumerated() {
            let fitting = claims.indices.filter { claims[$0][place] == .merchant }
            if let holder = claims.firstIndex(where: { $0[place] == .payment }) {
                own[holder].append(record)
            } else if fitting.count > 1 {
                disputed.append(record)
            } else {
                own[fitting.first ?? 0].append(record)
            }
        }
        return (own, disputed)
    }

    private func send(_ asks: [BackupAsk], conflicts: [String] = []) async throws -> BackupAnswer {
        var (sum, conflicts) = (UInt64(0), conflicts)
        for (shard, ask) in zip(family, asks) {
            let answer = await router.ask(ask, of: shard)
            guard case .done(let count, let more) = answer else { throw Self.failure(answer) }
            (sum, conflicts) = (sum + count, conflicts + more)
        }
        return .done(count: sum, conflicts: conflicts)
    }

    private static func failure(_ answer: BackupAnswer) -> ArchiveError {
        if case .failed(let reason) = answer { return ArchiveError(reason) }
        return ArchiveError("a shard answered another question")
    }
}
