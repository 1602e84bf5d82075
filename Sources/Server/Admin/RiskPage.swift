import ConfigText
import Gateway
package import Node
import Primitives
import Records
import Risk
import Vault

/// `GET /admin/risk`: the models of every shard.
package struct RiskPage: Codable, Sendable {
    package struct Model: Codable, Hashable, Sendable {
        package let id: String
        package let signedBy: String
        /// In milliseconds since 1970, as all times here.
        package let trainedAt: Int64
        /// The time at which it got its role.
        package let since: Int64
        package let examples: Int
        package let frauds: Int

        fileprivate init(_ card: ModelCard) {
            id = card.id.description
            signedBy = card.signer
            trainedAt = card.trainedAt.milliseconds
            since = card.since.milliseconds
            examples = card.exampleCount
            frauds = card.fraudCount
        }
    }

    package struct Shard: Codable, Sendable {
        package let shard: Int
        package let champion: Model?
        package let challenger: Model?
        package let previous: Model?
    }

    package let now: Int64
    /// The time of test mode.
    package let testNow: Int64
    /// False below version 7 of the cluster.
    package let isSupported: Bool
    package let shards: [Shard]
    /// The shards whose leaders do not answer.
    package let silentShards: [Int]

    package init(_ node: Node) async {
        let found = await ModelStore(node).models()
        let answers = found ?? []
        let time = await node.now
        now = time.milliseconds
        testNow =
            time.advanced(byMilliseconds: answers.map { $0?.testLead ?? 0 }.max() ?? 0).milliseconds
        isSupported = found != nil
        shards = answers.enumerated().compactMap { place, models in
            models.map {
                Shard(
                    shard: place, champion: $0.champion.map(Model.init),
                    challenger: $0.challenger.map(Model.init), previous: $0.previous.map(Model.init)
                )
            }
        }
        silentShards = answers.indices.filter { answers[$0] == nil }
    }

    package static let tooOld =
        "models need version 7 of the cluster, those with a currency of their own version 8, and "
        + "those that use the newest features, such as countries, version 15"

    /// `GET /admin/decisions`: a line of hexadecimal digits for each `PastDecision`.
    static func decisions(of node: Node) async -> PaymentLines? {
        await ModelStore(node).decisionLines { Array(Hexadecimal.text($0.encoded).utf8) }
    }
}

/// Gives a risk model a role, or takes it away. `as` is `champion` or `challenger`.
///
/// The body of `install` is the model file in hexadecimal. Its id is the start of its hash, so the
/// operator's signature and the audit log cover it.
package struct ModelInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case install, promote, dismiss, rollback }
    package static let route = ChangeRoute(
        "risk", rule: .business, audit: AuditPolicy(.staff), longDigits: ["model": .fileID])

    let model: String
    let `as`: String?

    package init(model: String, as: String? = nil) {
        (self.model, self.as) = (model, `as`)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard let id = ModelID(model) else {
            throw .invalid("name the model by its 16 hexadecimal digits")
        }
        guard action == .install ? ["champion", "challenger"].contains(`as`) : `as` == nil else {
            throw .wrong("as")
        }
        let (node, now) = (call.node, await call.node.now)
        switch action {
        case .install:
            let isChampion = `as` == "champion"
            let change = ModelChange.install(try await model(id, call, now), asChampion: isChampion)
            try await make(change, node) { (isChampion ? $0.champion : $0.challenger)?.id == id }
            return ChangeAnswer("model \(id) is the \(isChampion ? "champion" : "challenger")")
        case .promote:
            try await make(.promote(id, at: now), node) { $0.champion?.id == id }
            return ChangeAnswer("model \(id) is the champion")
        case .dismiss:
            try await make(.dismiss(id), node) { $0.challenger?.id != id }
            return ChangeAnswer("model \(id) dismissed")
        case .rollback:
            try await make(.rollBack(from: id), node) { $0.champion?.id != id }
            return ChangeAnswer("model \(id) rolled back")
        }
    }

    private func make(_ change: ModelChange, _ node: Node, isDone: (ShardModels) -> Bool)
        async throws(AdminError)
    {
        guard let answers = await ModelStore(node).models(after: change) else {
            throw AdminError(409, RiskPage.tooOld)
        }
        func list(_ shards: [Int]) -> String { shards.map { "\($0)" }.joined(separator: ", ") }
        let silent = answers.indices.filter { answers[$0] == nil }
        guard silent.isEmpty else {
            throw AdminError(
                503, "no answer from shard \(list(silent)); the others have the change")
        }
        let others = answers.indices.filter { answers[$0].map(isDone) == false }
        guard others.isEmpty else {
            throw AdminError(409, "the model has another role, or none, in shard \(list(others))")
        }
    }

    private func model(
        _ id: ModelID, _ call: AdminCall, _ now: Timestamp
    ) async throws(AdminError) -> InstalledModel {
        let file: ModelFile
        do throws(ModelFile.Refusal) {
            guard let bytes = Hexadecimal.bytes(String(decoding: call.body, as: UTF8.self)) else {
                throw .notAModel
            }
            file = try ModelFile(bytes: bytes)
        } catch {
            throw .invalid(error.description)
        }
        guard file.model(sha256: sha256Digest).id == id else {
            throw .invalid("the file is not model \(id)")
        }
        let signer = try await FileSigners(call.host).signer(
            of: file.signedText, file.signature, in: "the model file")
        return InstalledModel(file, id: id, signer: signer, at: now)
    }
}
