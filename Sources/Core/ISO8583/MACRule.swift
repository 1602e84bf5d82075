/// Which bytes of a message its MAC covers, and where the MAC stands.
///
/// The MAC is the last element: DE 128 in a message with a second bitmap, DE 64 in any other. It is
/// computed elsewhere, as that may take a call to an HSM:
///
///     sending:    prepare ─▶ covered bytes ─▶ MAC ─▶ place ─▶ encode
///     receiving:  decode ─▶ coveredBytes ─▶ MAC ─▶ matches
public struct MACRule: Hashable, Sendable {
    public typealias Algorithm = MACAlgorithm

    public enum Coverage: Hashable, Sendable {
        /// The bytes on the wire from the type up to the MAC, whose bit is set in the bitmap.
        case message
        /// The bytes on the wire of those that are present, in this order, without their prefixes.
        case fields([FieldNumber])
    }

    public let algorithm: MACAlgorithm
    public let coverage: Coverage
    /// So many of the MAC's first bytes are sent; the rest of the element is zeros.
    public let byteCount: Int
    public let coversNetworkMessages: Bool

    public init(
        algorithm: MACAlgorithm, coverage: Coverage, byteCount: Int, coversNetworkMessages: Bool
    ) {
        self.algorithm = algorithm
        self.coverage = coverage
        self.byteCount = min(byteCount, algorithm.byteCount)
        self.coversNetworkMessages = coversNetworkMessages
    }

    /// Whether messages of this type carry a MAC.
    public func applies(to type: MessageType) -> Bool {
        coversNetworkMessages || type.messageClass != .networkManagement
    }

    /// Gives the message an empty MAC, and returns the covered bytes, which the caller wipes.
    public func prepare(
        _ message: inout Message, specification: MessageSpecification
    ) throws(EncodingError) -> [UInt8] {
        message.remove(64)
        message.remove(128)
        let field = Self.field(of: message)
        guard let definition = specification.fields[field] else {
            throw EncodingError(.noDefinition, field)
        }
        message.set(field, repeatElement(0, count: definition.room))
        var bytes = try Codec.encode(message, specification: specification)
        defer { for index in bytes.indices { bytes[index] = 0 } }
        guard let layout = try? Codec.layout(of: bytes.span, specification: specification),
            let covered = coveredBytes(bytes[...], layout, field)
        else { throw EncodingError(.noDefinition, field) }
        return covered
    }

    /// Puts the whole MAC of a prepared message into it.
    public func place(_ mac: [UInt8], in message: inout Message) {
        let field = Self.field(of: message)
        let room = message[field]?.count ?? byteCount
        let kept = mac.prefix(min(byteCount, room))
        message.set(field, kept + repeatElement(0, count: room - kept.count))
    }

    /// The covered bytes of a message as it was decoded, which the caller wipes; nil when it has no
    /// MAC.
    public func coveredBytes(ofReceived message: Message) -> [UInt8]? {
        coveredBytes(message.storage, message.layout, Self.field(of: message))
    }

    /// Whether the message carries `mac`. Takes the same time wherever they differ.
    public func matches(_ mac: [UInt8], _ message: Message) -> Bool {
        guard let carried = message[Self.field(of: message)], carried.count >= byteCount,
            mac.count >= byteCount
        else { return false }
        return zip(carried, mac.prefix(byteCount)).reduce(0) { $0 | ($1.0 ^ $1.1) } == 0
    }

    private static func field(of message: Message) -> FieldNumber {
        message.fieldNumbers.last.map { $0 > 64 } == true ? 128 : 64
    }

    private func coveredBytes(
        _ bytes: ArraySlice<UInt8>, _ layout: MessageLayout, _ field: FieldNumber
    ) -> [UInt8]? {
        guard let end = layout.range(of: field)?.lowerBound else { return nil }
        var covered: [UInt8] = []
        covered.reserveCapacity(end)
        switch coverage {
        case .message: covered += bytes.prefix(end)
        case .fields(let numbers):
            for number in numbers where number != field {
                guard let range = layout.range(of: number) else { continue }
                covered += bytes.dropFirst(range.lowerBound).prefix(range.count)
            }
        }
        return covered
    }
}
