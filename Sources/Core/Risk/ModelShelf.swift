public import Primitives

/// The facts of an installed model, without its trees.
public struct ModelCard: Hashable, Sendable {
    public let id: ModelID
    /// The operator who signed its file.
    public let signer: String
    public let trainedAt: Timestamp
    public let exampleCount: Int
    public let fraudCount: Int
    /// The time at which it got its role.
    public fileprivate(set) var since: Timestamp
}

/// A model whose signature a node has checked.
public struct InstalledModel: Hashable, Sendable {
    public fileprivate(set) var card: ModelCard
    private let file: ModelFile

    public init(_ file: ModelFile, id: ModelID, signer: String, at: Timestamp) {
        self.file = file
        card = ModelCard(
            id: id, signer: signer, trainedAt: file.trainedAt, exampleCount: file.exampleCount,
            fraudCount: file.fraudCount, since: at)
    }

    /// The newest feature of the cluster that storing it takes.
    public var need: ClusterFeature {
        file.hasRecentFeatures ? .sharedRisk : file.unit == .cents ? .riskModels : .modelUnits
    }

    var model: RiskModel {
        RiskModel(id: card.id, forest: file.forest, scale: file.scale, unit: file.unit)
    }
}

/// A change of a shard's models. Each names its model, so that it can be repeated.
public enum ModelChange: Hashable, Sendable {
    case install(InstalledModel, asChampion: Bool)
    case promote(ModelID, at: Timestamp)
    case dismiss(ModelID)
    case rollBack(from: ModelID)
}

/// A shard's models.
///
///     install ─▶ challenger ─ promote ─▶ champion ─ the next one ─▶ previous
///                    │ dismiss               ▲─────── roll back ───────┘
public struct ModelShelf: Hashable, Sendable {
    public private(set) var champion: InstalledModel?
    public private(set) var challenger: InstalledModel?
    public private(set) var previous: InstalledModel?

    public init() {}

    public var scorers: Scorers {
        Scorers(champion: champion?.model, challenger: challenger?.model)
    }

    /// A change that names another model than the one in its role does nothing.
    public mutating func apply(_ change: ModelChange) {
        switch change {
        case .install(let model, asChampion: true):
            crown(model)
        case .install(let model, asChampion: false):
            let id = model.card.id
            if id != champion?.card.id, id != challenger?.card.id { challenger = model }
        case .promote(let id, let now):
            guard var model = challenger, model.card.id == id else { return }
            model.card.since = now
            crown(model)
        case .dismiss(let id):
            if challenger?.card.id == id { challenger = nil }
        case .rollBack(let id):
            // The challenger's record is one against the champion that goes.
            if champion?.card.id == id { (champion, challenger, previous) = (previous, nil, nil) }
        }
    }

    private mutating func crown(_ model: InstalledModel) {
        guard model.card.id != champion?.card.id else { return }
        (champion, previous) = (model, champion)
        if challenger?.card.id == model.card.id { challenger = nil }
    }
}

extension ModelCard: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, signer, trainedAt)
        writer.fields(exampleCount, fraudCount, since)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        signer = try reader.field()
        trainedAt = try reader.field()
        exampleCount = try reader.field()
        fraudCount = try reader.field()
        since = try reader.field()
    }
}

extension InstalledModel: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(card, file) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        card = try reader.field()
        file = try reader.field()
    }
}

extension ModelChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .install(let model, let asChampion): writer.fields(0, model, asChampion)
        case .promote(let id, let now): writer.fields(1, id, now)
        case .dismiss(let id): writer.fields(2, id)
        case .rollBack(let id): writer.fields(3, id)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .install(try reader.field(), asChampion: try reader.field())
        case 1: self = .promote(try reader.field(), at: try reader.field())
        case 2: self = .dismiss(try reader.field())
        case 3: self = .rollBack(from: try reader.field())
        default: throw .invalid(what: "change of models", offset: start)
        }
    }
}

extension ModelShelf: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(champion, challenger, previous)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        champion = try reader.field()
        challenger = try reader.field()
        previous = try reader.field()
    }
}
