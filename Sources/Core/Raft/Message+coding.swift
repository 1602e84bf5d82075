public import Primitives

// The bytes of a message, version 1. A peer connection carries many messages in one frame, which
// has the checksum. New bodies get new tags; old tags never change.

extension Message: BinaryCodable {
    private static let version: UInt8 = 1

    public func encode(to writer: inout ByteWriter) {
        writer.fields(Self.version)
        writer.writeFixed(cluster.rawValue)
        writer.writeFixed(group.rawValue)
        writer.fields(from.rawValue, to.rawValue, term)
        body.encode(to: &writer)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let version = try reader.readByte()
        guard version == Self.version else {
            throw .unsupportedVersion(found: UInt64(version), offset: reader.offset - 1)
        }
        cluster = ClusterID(try reader.readFixed(UInt64.self))
        group = GroupID(try reader.readFixed(UInt32.self))
        from = MemberID(try reader.field())
        to = MemberID(try reader.field())
        term = try reader.field()
        body = try Body(from: &reader)
    }
}

extension Message.Body {
    private enum Tag: UInt8 {
        case preVote = 1
        case preVoteReply, vote, voteReply, append, appendReply, heartbeat, heartbeatReply
        case staleTerm, timeoutNow, readIndex, readIndexReply, snapshotOffer, snapshotChunk
        case snapshotReply, release, releaseReply, recovering
    }

    fileprivate func encode(to writer: inout ByteWriter) {
        switch self {
        case .preVote(let candidacy): writer.fields(Tag.preVote.rawValue, candidacy)
        case .preVoteReply(let isGranted): writer.fields(Tag.preVoteReply.rawValue, isGranted)
        case .vote(let candidacy): writer.fields(Tag.vote.rawValue, candidacy)
        case .voteReply(let isGranted): writer.fields(Tag.voteReply.rawValue, isGranted)
        case .append(let append): writer.fields(Tag.append.rawValue, append)
        case .appendReply(let reply): writer.fields(Tag.appendReply.rawValue, reply)
        case .heartbeat(let commitIndex, let round):
            writer.fields(Tag.heartbeat.rawValue, commitIndex, round)
        case .heartbeatReply(let reply):
            writer.fields(Tag.heartbeatReply.rawValue, reply.round, reply.promise)
            writer.fields(reply.commitIndex)
        case .staleTerm: writer.fields(Tag.staleTerm.rawValue)
        case .timeoutNow: writer.fields(Tag.timeoutNow.rawValue)
        case .readIndex(let context): writer.fields(Tag.readIndex.rawValue, context)
        case .readIndexReply(let context, let index):
            writer.fields(Tag.readIndexReply.rawValue, context, index)
        case .snapshotOffer(let descriptor): writer.fields(Tag.snapshotOffer.rawValue, descriptor)
        case .snapshotChunk(let chunk):
            writer.fields(Tag.snapshotChunk.rawValue, chunk.id, chunk.offset, chunk.bytes)
        case .snapshotReply(let id, let storedByteCount):
            writer.fields(Tag.snapshotReply.rawValue, id, storedByteCount)
        case .release(let ledTerm): writer.fields(Tag.release.rawValue, ledTerm)
        case .releaseReply(let ledTerm): writer.fields(Tag.releaseReply.rawValue, ledTerm)
        case .recovering(let notice):
            writer.fields(Tag.recovering.rawValue)
            notice.last.encode(to: &writer)
            writer.fields(notice.goal)
        }
    }

    fileprivate init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let tag = Tag(rawValue: try reader.readByte()) else {
            throw .invalid(what: "message", offset: start)
        }
        switch tag {
        case .preVote: self = .preVote(try reader.field())
        case .preVoteReply: self = .preVoteReply(isGranted: try reader.field())
        case .vote: self = .vote(try reader.field())
        case .voteReply: self = .voteReply(isGranted: try reader.field())
        case .append: self = .append(try reader.field())
        case .appendReply: self = .appendReply(try reader.field())
        case .heartbeat:
            self = .heartbeat(
                commitIndex: try reader.field(), round: try reader.field())
        case .heartbeatReply:
            self = .heartbeatReply(
                Message.HeartbeatReply(
                    round: try reader.field(), promise: try reader.field(),
                    commitIndex: try reader.field()))
        case .staleTerm: self = .staleTerm
        case .timeoutNow: self = .timeoutNow
        case .readIndex: self = .readIndex(try reader.field())
        case .readIndexReply:
            self = .readIndexReply(try reader.field(), index: try reader.field())
        case .snapshotOffer: self = .snapshotOffer(try reader.field())
        case .snapshotChunk:
            self = .snapshotChunk(
                Message.SnapshotChunk(
                    id: try reader.field(), offset: try reader.field(),
                    bytes: try reader.field()))
        case .snapshotReply:
            self = .snapshotReply(
                id: try reader.field(), storedByteCount: try reader.field())
        case .release: self = .release(ledTerm: try reader.field())
        case .releaseReply: self = .releaseReply(ledTerm: try reader.field())
        case .recovering:
            self = .recovering(
                Message.Recovery(
                    last: try LogPosition(from: &reader), goal: try reader.field()))
        }
    }
}

extension LogPosition {
    fileprivate func encode(to writer: inout ByteWriter) {
        writer.fields(index, term)
    }

    fileprivate init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(index: try reader.field(), term: try reader.field())
    }
}

extension Message.Candidacy: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        last.encode(to: &writer)
        writer.fields(isTransfer)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        last = try LogPosition(from: &reader)
        isTransfer = try reader.field()
    }
}

extension Message.Append: BinaryCodable {
    /// Flag in the byte of an entry's kind: the entry is sealed, and the key's id follows.
    private static let isSealed: UInt8 = 0x80

    /// Indexes are consecutive, and are not written.
    public func encode(to writer: inout ByteWriter) {
        previous.encode(to: &writer)
        writer.fields(commitIndex)
        writer.writeArray(entries) { writer, entry in
            writer.fields(entry.term)
            if entry.keyID == 0 {
                writer.fields(entry.kind.rawValue)
            } else {
                writer.fields(entry.kind.rawValue | Self.isSealed)
                writer.writeFixed(entry.keyID)
            }
            writer.fields(entry.payload)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        previous = try LogPosition(from: &reader)
        commitIndex = try reader.field()
        var index = previous.index
        entries = try reader.readArray { (reader: inout ByteReader) throws(DecodingError) in
            let term: UInt64 = try reader.field()
            let start = reader.offset
            let tag = try reader.readByte()
            guard let kind = LogEntry.Kind(rawValue: tag & ~Self.isSealed) else {
                throw .invalid(what: "kind of entry", offset: start)
            }
            let isSealed = tag & Self.isSealed != 0
            let keyID = isSealed ? try reader.readFixed(UInt32.self) : 0
            guard !isSealed || keyID != 0 && kind == .command else {
                throw .invalid(what: "seal of an entry", offset: start)
            }
            guard index < Options.counterMax else {
                throw .invalid(what: "index", offset: start)
            }
            index += 1
            return LogEntry(
                index: index, term: term, kind: kind, keyID: keyID,
                payload: try reader.field())
        }
    }
}

extension Message.AppendReply: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch outcome {
        case .stored(let index): writer.fields(true, index)
        case .mismatch(let previous, let hint):
            writer.fields(false, previous)
            hint.encode(to: &writer)
        }
        writer.fields(commitIndex)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        if try reader.field(Bool.self) {
            outcome = .stored(through: try reader.field())
        } else {
            outcome = .mismatch(
                previous: try reader.field(), hint: try LogPosition(from: &reader))
        }
        commitIndex = try reader.field()
    }
}

extension Message.ReadContext: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeFixed(life)
        writer.fields(number)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        life = try reader.readFixed(UInt64.self)
        number = try reader.field()
    }
}

extension SnapshotDescriptor: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeFixed(id)
        position.encode(to: &writer)
        writer.fields(configuration, byteCount)
        writer.writeFixed(checksum)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.readFixed(UInt64.self)
        position = try LogPosition(from: &reader)
        configuration = try reader.field()
        byteCount = try reader.field()
        checksum = try reader.readFixed(UInt32.self)
    }
}
