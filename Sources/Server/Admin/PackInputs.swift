import Node
import Packs
import Primitives
import Records
import Vault
import WebWire

/// Changes the pack of a kind; `force` overrules a doubt.
///
///     stage       the body is the head and its signature, in Base64
///     install     the staged pack becomes the current one
///     rollback    the previous one does
///
/// The id is the start of the head's hash, so an operator's request and the audit log cover the
/// content.
package struct PackInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case stage, install, rollback }
    package static let route = ChangeRoute(
        "packs", rule: .business, audit: AuditPolicy(.staff), longDigits: ["pack": .fileID])

    let kind: String
    let pack: String
    let force: Bool

    package init(kind: String, pack: String, force: Bool = false) {
        (self.kind, self.pack, self.force) = (kind, pack, force)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (kind, id, body) = try parse(self.kind, pack, call.body)
        let store = PackStore(call.node)
        do throws(PackFailure) {
            switch action {
            case .stage: return try await stage(id, kind, body, call)
            case .install:
                try await store.installPack(id, of: kind, isForced: force)
                return ChangeAnswer("\(kind.name) pack \(id) installed")
            case .rollback:
                let change = PackChange.rollBack(from: id, at: await call.node.now)
                let shelf = try await store.packShelf(kind, after: change)
                guard shelf.current?.id != id else { throw .unavailable }
                let next = shelf.current.map { "pack \($0.id) of \($0.head.date)" } ?? "no pack"
                return ChangeAnswer("\(kind.name) pack \(id) rolled back: \(next) is in use")
            }
        } catch { throw AdminError(error) }
    }

    private func stage(_ id: PackID, _ kind: PackKind, _ body: [UInt8], _ call: AdminCall)
        async throws(PackFailure) -> ChangeAnswer
    {
        let node = call.node
        var reader = ByteReader(body)
        guard let head = try? reader.field(PackHead.self), head.kind == kind,
            head.id(sha256: sha256Digest) == id
        else { throw .refused("the body is not the head of pack \(id)") }
        let signer = try await FileSigners(call.host).signer(
            of: head, try? reader.field(PackSignature?.self))
        let now = await node.now
        if !force, let doubt = try await PackStore(node).packShelf(kind).doubt(about: head) {
            throw .doubted(doubt)
        }
        let pack = ShelvedPack(head, id: id, signer: signer, at: now)
        _ = try await PackStore(node).packShelf(kind, after: .stage(pack))
        let facts =
            "of \(head.date) with "
            + "\(head.entryCount) \(head.entryCount == 1 ? "entry" : "entries"), "
            + "signed by \(signer)"
        return ChangeAnswer("\(kind.name) pack \(id) \(facts), staged")
    }
}

/// A piece of the staged pack, in Base64. Only the one that the staged head names is stored.
package struct PieceInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case piece }
    package static let route = ChangeRoute(
        "packs", rule: .unsigned, audit: AuditPolicy(.staff), longDigits: ["pack": .fileID])

    let kind: String
    let pack: String
    let number: Int

    package init(kind: String, pack: String, number: Int) {
        (self.kind, self.pack, self.number) = (kind, pack, number)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (kind, _, body) = try parse(self.kind, pack, call.body)
        guard UInt16(exactly: number) != nil else { throw .wrong("number") }
        do { try await PackStore(call.node).storePiece(body, at: number, of: kind) } catch {
            throw AdminError(error)
        }
        return ChangeAnswer("piece \(number) stored")
    }
}

private func parse(_ kind: String, _ pack: String, _ body: [UInt8]) throws(AdminError)
    -> (PackKind, PackID, body: [UInt8])
{
    guard let kind = PackKind(name: kind), let id = PackID(pack), let body = Base64.decoded(body)
    else { throw .invalid("name the kind and the pack, and send the body in Base64") }
    guard kind != .rules else { throw .invalid("rule packs are changed by sunny compliance packs") }
    return (kind, id, body)
}

extension AdminError {
    init(_ failure: PackFailure) {
        self =
            switch failure {
            case .refused(let reason): .invalid(reason)
            case .tooOld(let name): .tooOld(name)
            case .unavailable: Self(503, "the shard that stores packs does not answer now")
            case .doubted(let doubt): .invalid("\(doubt); --force installs it anyway")
            case .notStaged: Self(409, "this is not the staged pack, nor a piece of it")
            case .unsound(.missing(let piece)): Self(409, "no node has piece \(piece)")
            case .unsound(.refused(let refusal)): .invalid("\(refusal)")
            }
    }
}
