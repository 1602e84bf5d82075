import Cluster
import Connectors
import Law
import Links
import Node
package import Packs
import Primitives
import Records
import Settings
import Vault
import WebWire

/// Changes the book of rule packs.
///
///     install     the body is the pack's file in Base64; `force` takes an older version
///     promote     the pack in the shadow comes into force
///     rollback    the pack leaves the shadow, or its predecessor comes into force again
package struct RulePackInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case install, promote, rollback }
    package static let route = ChangeRoute(
        "rule-packs", rule: .business, audit: AuditPolicy(.compliance),
        longDigits: ["pack": .fileID])

    let pack: String
    let force: Bool

    package init(pack: String, force: Bool = false) {
        (self.pack, self.force) = (pack, force)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard let id = PackID(pack) else { throw .wrong("pack") }
        do {
            return try await PackInstaller(call.host).perform(
                action, id, call.body, isForced: force)
        } catch { throw AdminError(error) }
    }
}

/// Installs the rule packs of operators, and the packs that feeds deliver.
package struct PackInstaller: Sendable {
    private let signers: FileSigners
    /// The names of the links of each mode that has any.
    private let links: [[String]]
    private var node: Node { signers.node }

    /// Whether it has live links, none of which runs 3-D Secure.
    private let lacksChallenges: Bool

    private static let challengeWarning =
        "no live link runs 3-D Secure: once in force, the pack blocks live payments that need "
        + "authentication, unless shops import a result"

    package init(_ host: AdminHost) {
        signers = FileSigners(host)
        let modes = Dictionary(grouping: host.file.configuration.links, by: \.isLive)
        links = modes.values.map { $0.map(\.name) }
        lacksChallenges =
            modes[true]?.allSatisfy {
                $0.connector.map(ConnectorRegistry.builtIn.connector)?.abilities.challenges != true
            } ?? false
    }

    fileprivate func perform(
        _ action: RulePackInput.Action, _ id: PackID, _ body: [UInt8], isForced: Bool
    ) async throws(PackFailure) -> ChangeAnswer {
        let store = RuleBookStore(node)
        let pack: RulePack
        if action == .install {
            guard let bytes = Base64.decoded(body),
                let file = try? PackFile(bytes: bytes, sha256: sha256Digest),
                file.head.id(sha256: sha256Digest) == id
            else { throw .refused("the body is not pack \(id) in Base64") }
            let signed = try await rules(in: file)
            pack = signed.pack
            try await store.changeRuleBook(.install(signed, isForced: isForced), links: links)
        } else {
            guard let found = try await store.ruleBook().active.first(where: { $0.id == id }) else {
                throw .refused("pack \(id) is neither in force nor in the shadow")
            }
            pack = found
            try await store.changeRuleBook(
                action == .promote ? .promote(id) : .rollBack(id), links: links)
        }
        let warning = action == .rollback ? nil : await warning(about: pack)
        return ChangeAnswer(await state(of: pack.text), warning: warning)
    }

    private func warning(about pack: RulePack) async -> String? {
        var parts = lacksChallenges && pack.demandsAuthentication ? [Self.challengeWarning] : []
        if !pack.text.countries.isEmpty, let merchants = await MerchantsPage(node)?.merchants,
            case let count = merchants.count(where: { $0.country == nil }), count > 0
        {
            parts.append(
                "the pack also binds its jurisdiction's merchants without a country (\(count) in "
                    + "the cluster): set it with sunny merchants update --country")
        }
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }

    private func rules(in file: PackFile) async throws(PackFailure) -> SignedRules {
        let signer = try await signers.signer(of: file.head, file.signature)
        let pack: RulePack
        do { pack = try file.rulePack(sha256: sha256Digest) } catch { throw .refused("\(error)") }
        let known = await RuleBookStore(node).jurisdictionsOfNodes
        guard known.contains(pack.text.jurisdiction) else {
            throw .refused(
                "the pack is signed for the jurisdiction \(pack.text.jurisdiction), and the "
                    + "cluster has \(known.joined(separator: ", "))")
        }
        return SignedRules(pack, signer: signer)
    }

    private func state(of text: RulePackText) async -> String {
        let entry = try? await RuleBookStore(node).ruleBook().entries.first {
            $0.name == text.name && $0.jurisdiction == text.jurisdiction
        }
        let subject = "\(text.name) in \(text.jurisdiction)"
        guard let entry else { return "\(subject) is changed" }
        let inForce = entry.inForce.map { "version \($0.pack.text.version)" } ?? "no version"
        let shadow = entry.shadow.map { ", and version \($0.pack.text.version) in the shadow" }
        return "\(subject): \(inForce) is in force\(shadow ?? "")"
    }

    // MARK: Feeds

    /// Installs a feed's pack, unless the cluster has it. Returns the reason of a refusal.
    ///
    /// - Parameter name: of the rule pack, or of the other kind, that the feed is for.
    package func deliver(_ file: PackFile, as name: String) async -> String? {
        guard await !node.cluster.isClosed else { return "the cluster is closed" }
        do throws(PackFailure) {
            guard file.head.kind == PackKind(name: name) ?? .rules else {
                throw .refused("the feed has a pack of \(file.head.kind.name)")
            }
            if file.head.kind == .rules {
                try await deliver(rules: file, as: name)
            } else {
                try await deliver(data: file)
            }
            return nil
        } catch {
            return AdminError(error).text
        }
    }

    private func deliver(rules file: PackFile, as name: String) async throws(PackFailure) {
        let signed = try await rules(in: file)
        guard signed.pack.text.name == name else {
            throw .refused("the feed has the rule pack \(signed.pack.text.name)")
        }
        let change = LawBook.Change.install(signed)
        guard
            try await RuleBookStore(node).preview(
                change, of: RuleBookStore(node).ruleBook(), links: links) != nil
        else {
            return
        }
        try await audited(name, signed.pack.id, signed.signer) { () async throws(PackFailure) in
            try await RuleBookStore(node).changeRuleBook(change, links: links)
        }
    }

    private func deliver(data file: PackFile) async throws(PackFailure) {
        let (head, kind, id) = (file.head, file.head.kind, file.head.id(sha256: sha256Digest))
        let signer = try await signers.signer(of: head, file.signature)
        let delivery = LawBook.Delivery(kind: kind.name, date: head.date, id: id)
        let hasPassed = try await RuleBookStore(node).ruleBook().hasPassed(delivery)
        let shelf = try await PackStore(node).packShelf(kind)
        if shelf.current?.id != id {
            guard !hasPassed, shelf.previous?.id != id else {
                throw .refused("pack \(id) of \(head.date) is not newer than one installed before")
            }
            if let doubt = shelf.doubt(about: head) { throw .refused(doubt) }
            try await audited(kind.name, id, signer) { () async throws(PackFailure) in
                let pack = ShelvedPack(head, id: id, signer: signer, at: await node.now)
                _ = try await PackStore(node).packShelf(kind, after: .stage(pack))
                for (number, piece) in file.pieces.enumerated() {
                    try await PackStore(node).storePiece(piece, at: number, of: kind)
                }
                try await PackStore(node).installPack(id, of: kind)
            }
        }
        if !hasPassed { try await RuleBookStore(node).changeRuleBook(.delivered(delivery)) }
    }

    private func audited(
        _ name: String, _ id: PackID, _ signer: String,
        _ install: () async throws(PackFailure) -> Void
    ) async throws(PackFailure) {
        let request = OperatorRequest(
            name: "", text: "FEED /admin/feed/\(name)?pack=\(id)&signed_by=\(signer)",
            certificate: [],
            signature: [])
        let policy = AuditPolicy(.staff)
        let entry = policy.request(request, known: ["pack", "signed_by"])
        guard let line = await AuditLog(node).log(entry, mayWait: true, checked: ["pack"]) else {
            throw .unavailable
        }
        var failure: PackFailure?
        do { try await install() } catch { failure = error }
        let text = failure.map { AdminError($0).text + "\n" } ?? "installed\n"
        _ = await AuditLog(node).log(
            policy.result(of: line.number, isDone: failure == nil, text: text), mayWait: true)
        if let failure { throw failure }
    }
}
