public import Primitives

// The wire form, version 1:
//
//   'S' 'G' version  cluster:8  sender  recipient?  kind  body  update count, updates
//
// Integers are varints, texts have their length in front. An update is a flag byte (bits 0 and 1
// the standing, bit 2 a profile follows), subject, incarnation, the accuser of a suspect, profile.
// The tests have golden bytes; a change is a new version.

extension Message {
    /// The version that this build writes, and the only one that it reads.
    public static let version: UInt8 = 1
    static let magic: [UInt8] = [UInt8(ascii: "S"), UInt8(ascii: "G")]

    /// Bytes that a message of this kind may have.
    public var byteCountMax: Int { body.byteCountMax }

    /// Decodes a message of `cluster`, or returns the reason why it is invalid.
    public static func decode(
        _ bytes: [UInt8], cluster: ClusterID
    ) throws(Refusal) -> Message {
        // Before anything is looked at: no kind has more.
        guard bytes.count <= GossipLimits.pageByteCountMax else { throw .oversized }
        var reader = ByteReader(bytes)
        do throws(DecodingError) {
            guard try reader.readByte() == magic[0], try reader.readByte() == magic[1] else {
                throw DecodingError.invalid(what: "magic", offset: 0)
            }
        } catch { throw .malformed(error) }
        guard let version = try? reader.readByte(), version == Self.version else {
            throw .otherVersion
        }
        do {
            let found = ClusterID(try reader.readFixed(UInt64.self))
            guard found == cluster else { throw Refusal.otherCluster }
            let message = try Message(cluster: found, after: &reader)
            try reader.finish()
            guard bytes.count <= message.byteCountMax else { throw Refusal.oversized }
            return message
        } catch let error as DecodingError {
            throw .malformed(error)
        } catch let refusal as Refusal {
            throw refusal
        } catch {
            throw .malformed(.invalid(what: "message", offset: 0))
        }
    }

    private init(cluster: ClusterID, after reader: inout ByteReader) throws {
        self.cluster = cluster
        sender = try reader.field()
        recipient = try reader.field()
        body = try Body(from: &reader)
        updates = try reader.field()
        var subjects = Set<MemberID>(minimumCapacity: updates.count)
        for update in updates where !subjects.insert(update.claim.subject).inserted {
            throw Refusal.duplicateSubject
        }
        for update in updates where update.claim.incarnation > GossipLimits.incarnationMax {
            throw Refusal.incarnationOutOfRange
        }
        for case let profile? in updates.map(\.profile) where !profile.isValid {
            throw Refusal.profileOutOfRange
        }
        if case .digest(let page) = body { try page.check() }
        if case .records(let wanted) = body, !Self.isRising(wanted) { throw Refusal.listOutOfOrder }
    }

    /// The bytes that go over the wire.
    public var encoded: [UInt8] {
        var writer = ByteWriter(capacity: 256)
        writer.writeRaw(Self.magic)
        writer.fields(Self.version)
        writer.writeFixed(cluster.rawValue)
        writer.fields(sender, recipient, body, updates)
        return writer.bytes
    }

    static func isRising(_ members: [MemberID]) -> Bool {
        zip(members, members.dropFirst()).allSatisfy { $0 < $1 }
    }

    /// The largest size without the updates: their count takes up to two bytes.
    static func overheadByteCount(
        sender: MemberID, recipient: MemberID?, body: Body
    ) -> Int {
        3 + 8 + WireSize.varint(sender.rawValue) + 1
            + (recipient.map { WireSize.varint($0.rawValue) } ?? 0) + body.byteCount + 2
    }
}

extension DigestPage {
    fileprivate func check() throws(Refusal) {
        let isInRange = entries.first.map { lower <= $0.member } ?? true
        let isWithin = entries.last.map { $0.member <= upper } ?? true
        guard lower <= upper, isInRange, isWithin, Message.isRising(entries.map(\.member)) else {
            throw .listOutOfOrder
        }
        guard entries.count <= GossipLimits.digestEntryCountMax else { throw .oversized }
        for entry in entries {
            guard entry.incarnation <= GossipLimits.incarnationMax,
                entry.profileVersion <= GossipLimits.incarnationMax
            else { throw .incarnationOutOfRange }
        }
    }
}

/// Bytes that values take on the wire, counted without writing them.
enum WireSize {
    static func varint(_ value: UInt64) -> Int {
        max(1, (UInt64.bitWidth - value.leadingZeroBitCount + 6) / 7)
    }

    static func text(_ text: String) -> Int {
        varint(UInt64(text.utf8.count)) + text.utf8.count
    }
}

// Not a conformance of `MemberID`: that would be of the whole program, and other rooms may write
// ids otherwise.
extension Claim {
    var byteCount: Int {
        let accuser: Int
        if case .suspect(let by) = standing {
            accuser = WireSize.varint(by.rawValue)
        } else {
            accuser = 0
        }
        return 1 + WireSize.varint(subject.rawValue) + WireSize.varint(incarnation) + accuser
    }
}

extension Update: BinaryCodable {
    private static let profileFlag: UInt8 = 4

    public func encode(to writer: inout ByteWriter) {
        let rank = UInt8(claim.standing.rank)
        writer.fields(profile == nil ? rank : rank | Self.profileFlag, claim.subject)
        writer.fields(claim.incarnation)
        if case .suspect(let accuser) = claim.standing { writer.fields(accuser) }
        if let profile { writer.fields(profile) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let flags = try reader.readByte()
        guard flags < 8 else { throw .invalid(what: "update", offset: start) }
        let subject: MemberID = try reader.field()
        let incarnation: UInt64 = try reader.field()
        let standing: Standing =
            switch flags & 3 {
            case 0: .alive
            case 1: .suspect(by: try reader.field())
            case 2: .dead
            default: .left
            }
        claim = Claim(subject: subject, incarnation: incarnation, standing: standing)
        profile = flags & Self.profileFlag == 0 ? nil : try reader.field(Profile.self)
    }
}

extension Profile: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(version, name, address, metadata.region)
        writer.fields(metadata.zone, UInt64(metadata.protocolVersion), metadata.buildVersion)
        writer.fields(metadata.load)
        writer.writeFixed(metadata.breakers.openCount)
        writer.writeFixed(metadata.breakers.halfOpenCount)
        writer.writeFixed(metadata.breakers.fingerprint)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            version: try reader.field(), name: try reader.field(),
            address: try reader.field(),
            metadata: Metadata(
                region: try reader.field(), zone: try reader.field(),
                protocolVersion: try reader.readInteger(UInt16.self),
                buildVersion: try reader.field(), load: try reader.readByte(),
                breakers: BreakerDigest(
                    openCount: try reader.readFixed(UInt16.self),
                    halfOpenCount: try reader.readFixed(UInt16.self),
                    fingerprint: try reader.readFixed(UInt32.self))))
    }
}

extension DigestEntry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(member, incarnation, rank, profileVersion)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        member = try reader.field()
        incarnation = try reader.field()
        rank = try reader.readByte()
        guard rank < 4 else { throw .invalid(what: "standing", offset: reader.offset - 1) }
        profileVersion = try reader.field()
    }
}

extension Message.Body: BinaryCodable {
    var byteCountMax: Int {
        switch self {
        case .ping, .acknowledgement, .pingRequest, .negativeAcknowledgement, .gossip:
            GossipLimits.packetByteCountMax
        case .digest, .records: GossipLimits.pageByteCountMax
        }
    }

    /// Bytes on the wire, the kind included.
    var byteCount: Int {
        switch self {
        case .ping(let sequence), .acknowledgement(let sequence),
            .negativeAcknowledgement(let sequence):
            1 + WireSize.varint(sequence)
        case .pingRequest(let sequence, let target):
            1 + WireSize.varint(sequence) + WireSize.varint(target.rawValue)
        case .gossip: 1
        case .digest, .records:
            // Written once for each page, not for each packet.
            encoded.count
        }
    }

    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .ping(let sequence): writer.fields(1, sequence)
        case .acknowledgement(let sequence): writer.fields(2, sequence)
        case .pingRequest(let sequence, let target): writer.fields(3, sequence, target)
        case .negativeAcknowledgement(let sequence): writer.fields(4, sequence)
        case .gossip: writer.fields(5)
        case .digest(let page): writer.fields(6, page.lower, page.upper, page.entries)
        case .records(let wanted): writer.fields(7, wanted)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 1: self = .ping(sequence: try reader.field())
        case 2: self = .acknowledgement(sequence: try reader.field())
        case 3:
            self = .pingRequest(
                sequence: try reader.field(), target: try reader.field())
        case 4: self = .negativeAcknowledgement(sequence: try reader.field())
        case 5: self = .gossip
        case 6:
            self = .digest(
                DigestPage(
                    lower: try reader.field(), upper: try reader.field(),
                    entries: try reader.field()))
        case 7:
            self = .records(
                wanted: try reader.field())
        default: throw .invalid(what: "kind", offset: start)
        }
    }
}
