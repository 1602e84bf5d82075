public import Primitives

/// A model as it travels: from the trainer to a file, to a node, into each shard's log.
///
///     "SUNNYRISK" │ version │ length │ body │ CRC-32C of the body │ signature, if any
///     body: names of the features │ facts of the training │ scale │ trees
///
/// The name of the first feature has its unit: `amount` for cents, `amount_in_356` for paise. The
/// second form needs version 8 of the cluster. Recent features are named only as far as the trees
/// use them.
public struct ModelFile: Hashable, Sendable {
    /// An operator's signature over `signedText`.
    public typealias Signature = PackSignature

    public enum Refusal: Error, Hashable, Sendable {
        case notAModel
        case cut
        case otherVersion(UInt64)
        /// It needs features that this release does not compute, or has in another order.
        case otherFeatures
        case damaged
    }

    public let forest: Forest
    public let scale: ScoreScale
    public let unit: AmountUnit
    public let trainedAt: Timestamp
    public let exampleCount: Int
    public let fraudCount: Int
    /// Whether it needs version 15 of the cluster.
    public let hasRecentFeatures: Bool
    public var signature: Signature?
    private let body: [UInt8]

    private static let magic: [UInt8] = Array("SUNNYRISK".utf8)
    private static let version: UInt64 = 1
    private static let unitPrefix = "amount_in_"
    /// The largest forest with a signature; in hexadecimal it fits a request to the admin port.
    public static let byteCountMax = 120 << 10

    /// A file without a signature, with the scale that the good examples give.
    public init(
        _ trees: Forest, trainedOn examples: [Example], in unit: AmountUnit = .cents, at: Timestamp
    ) {
        // A file may have a country in every row, and a cluster in none.
        let forest = trees.tolerating(
            missing: Feature.allCases.filter { feature in
                feature.isRecent && examples.allSatisfy { $0.features[feature] != nil }
            })
        self.forest = forest
        hasRecentFeatures = forest.featureCount > Feature.firstCount
        self.unit = unit
        let served = forest.toleratingMissingAmounts
        scale = ScoreScale(
            goodMargins: examples.compactMap { $0.isFraud ? nil : served.margin(of: $0.features) })
        trainedAt = at
        exampleCount = examples.count
        fraudCount = examples.count { $0.isFraud }
        var writer = ByteWriter()
        let names = Array(Self.featureNames(unit).prefix(forest.featureCount))
        writer.fields(names, at, exampleCount, fraudCount)
        for number in [scale.elevatedMargin, scale.highestMargin, forest.baseMargin] {
            writer.writeFixed(number.bitPattern)
        }
        writer.writeArray(forest.roots) { $0.writeFixed($1) }
        writer.writeArray(forest.nodes) { writer, node in
            writer.writeFixed(node.threshold.bitPattern)
            writer.writeFixed(node.value.bitPattern)
            writer.writeFixed(node.left)
            writer.fields(node.feature.rawValue, node.missingGoesLeft)
        }
        body = writer.takeBytes()
    }

    public init(bytes: [UInt8]) throws(Refusal) {
        guard bytes.starts(with: Self.magic), bytes.count <= Self.byteCountMax else {
            throw Self.magic.starts(with: bytes) ? .cut : .notAModel
        }
        var reader = ByteReader(bytes.dropFirst(Self.magic.count))
        let checksum: UInt32
        do throws(DecodingError) {
            try reader.expect(version: Self.version)
            body = Array(try reader.readCounted())
            checksum = try reader.readFixed(UInt32.self)
            signature = try reader.field()
            try reader.finish()
        } catch {
            switch error {
            case .truncated: throw .cut
            case .unsupportedVersion(let found, _): throw .otherVersion(found)
            case .invalid, .trailing: throw .damaged
            }
        }
        reader = ByteReader(body)
        guard CRC32C.checksum(body) == checksum, let names = try? [String](from: &reader) else {
            throw .damaged
        }
        let currency = names.first.flatMap { UInt32($0.dropFirst(Self.unitPrefix.count)) }
        unit = AmountUnit(currency: currency ?? 0)
        guard Self.featureNames(unit).starts(with: names) else { throw .otherFeatures }
        do throws(DecodingError) {
            trainedAt = try reader.field()
            exampleCount = try reader.field()
            fraudCount = try reader.field()
            (scale, forest) = try reader.readTrees()
            try reader.finish()
        } catch {
            throw .damaged
        }
        hasRecentFeatures = max(names.count, forest.featureCount) > Feature.firstCount
    }

    private static func featureNames(_ unit: AmountUnit) -> [String] {
        Feature.allCases.map {
            $0 == .amount && unit != .cents ? "\(unitPrefix)\(unit.currency)" : $0.name
        }
    }

    public var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.writeRaw(Self.magic)
        writer.fields(Self.version)
        writer.writeCounted { $0.writeRaw(body) }
        writer.writeFixed(CRC32C.checksum(body))
        writer.fields(signature)
        return writer.takeBytes()
    }

    /// Begins unlike a signed request, so that neither signature can stand for the other.
    public var signedText: [UInt8] { Array("model of risk \(Self.version)\n".utf8) + body }

    public func model(sha256: ([UInt8]) -> [UInt8]) -> RiskModel {
        RiskModel(id: ModelID(digest: sha256(signedText)), forest: forest, scale: scale, unit: unit)
    }
}

extension ModelFile.Refusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .notAModel: "this is not a model file"
        case .cut: "the model file is truncated"
        case .otherVersion(let found): "the model file has the unsupported version \(found)"
        case .otherFeatures: "the model needs other features than this release computes"
        case .damaged: "the model file is damaged"
        }
    }
}

extension ByteReader {
    fileprivate mutating func expect(version: UInt64) throws(DecodingError) {
        let found: UInt64 = try field()
        guard found == version else { throw .unsupportedVersion(found: found, offset: 0) }
    }

    private mutating func readFloat() throws(DecodingError) -> Float {
        Float(bitPattern: try readFixed(UInt32.self))
    }

    fileprivate mutating func readTrees() throws(DecodingError) -> (ScoreScale, Forest) {
        let scale = ScoreScale(elevatedMargin: try readFloat(), highestMargin: try readFloat())
        let base = try readFloat()
        let roots = try readArray { (reader) throws(DecodingError) in
            try reader.readFixed(UInt16.self)
        }
        let nodes = try readArray { (reader) throws(DecodingError) in
            let (threshold, value) = (try reader.readFloat(), try reader.readFloat())
            let left = try reader.readFixed(UInt16.self)
            guard let feature = Feature(rawValue: try reader.readByte()) else {
                throw .invalid(what: "feature", offset: reader.offset)
            }
            return Forest.Node(
                threshold: threshold, value: value, left: left, feature: feature,
                missingGoesLeft: try reader.field())
        }
        guard let scale, let forest = Forest(baseMargin: base, roots: roots, nodes: nodes) else {
            throw .invalid(what: "trees", offset: offset)
        }
        return (scale, forest)
    }
}

extension ModelFile: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(bytes) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        guard let file = try? ModelFile(bytes: try reader.field()) else {
            throw .invalid(what: "model file", offset: reader.offset)
        }
        self = file
    }
}
