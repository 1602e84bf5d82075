import Environment
import Gateway
import Packs
import Primitives
import Records
import Sanctions

/// Looks for names in the node's copy of the sanctions list, off the loop.
struct NodeSanctions: SanctionsSource {
    let packs: PackCopy
    let worker: any BlockingWorker

    var mayHaveList: Bool { packs.mayHave(.sanctions) }
    var listID: PackID? { packs.pack(.sanctions)?.id }

    func screen(_ names: [String]) async -> NameScreening {
        let pack: PackCopy.Loaded?
        do { pack = try await packs.bindingPack(.sanctions) } catch { return .unavailable }
        guard let pack, let list = pack.content.sanctions else { return .noList }
        var results: [[SanctionsHit.Match]?] = []
        for name in names {
            results.append(await worker.run(on: packs.loop) { list.hit(for: name) })
        }
        return .done(list: pack.id, results)
    }
}

extension SanctionsList {
    /// Nil without a hit; empty for a name that cannot be compared.
    fileprivate func hit(for name: String) -> [SanctionsHit.Match]? {
        let found = matches(of: name).map {
            SanctionsHit.Match(
                entry: $0.party.number, name: $0.name, programs: $0.party.programs, score: $0.score)
        }
        return found.isEmpty && Self.canCompare(name) ? nil : found
    }
}
