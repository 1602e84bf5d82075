public import Primitives

// A frame between two nodes, little-endian:
//
//     offset  bytes
//          0      2  "SF"
//          2      1  version: 1
//          3      1  kind, opaque to this layer
//          4      4  payload bytes
//          8      8  request id; 0 for a message that is no request and no answer
//         16      4  group
//         20      4  budget in microseconds; all ones for none
//         24      4  CRC-32C of the payload
//         28      4  CRC-32C of the 28 bytes before
//         32         payload
//
// The header has a checksum of its own, so that a length is never used before it is checked. The
// checksums detect our own mistakes; the channel's encryption protects against attackers.

/// The header of a payload.
public struct PeerFrameHeader: Hashable, Sendable {
    /// The kind of payload. Its values belong to the writer of the payloads.
    public struct Kind: RawRepresentable, Hashable, Sendable {
        public let rawValue: UInt8

        public init(rawValue: UInt8) {
            self.rawValue = rawValue
        }
    }

    public var kind: Kind
    /// Joins an answer to its request, in one connection; 0 when there is none.
    public var requestID: UInt64
    /// The group that the payload is for; 0 also for a batch, whose messages name their own.
    public var group: GroupID
    /// The time that the sender will wait from now; nil without an answer to wait for. A duration,
    /// as the clocks of two nodes are unrelated. Written in whole microseconds, rounded down, and
    /// no more than 71 minutes (4,294,967,294 µs); an expired one is 0.
    public var budget: Duration?

    public init(
        kind: Kind, requestID: UInt64 = 0, group: GroupID = GroupID(0), budget: Duration? = nil
    ) {
        self.kind = kind
        self.requestID = requestID
        self.group = group
        self.budget = budget
    }
}

/// A frame that was read.
public struct PeerFrame: Hashable, Sendable {
    public let header: PeerFrameHeader
    /// A view into the received bytes: copy it to keep it for long.
    public let payload: ArraySlice<UInt8>

    public init(header: PeerFrameHeader, payload: ArraySlice<UInt8>) {
        self.header = header
        self.payload = payload
    }

    /// The one version that is written and read.
    public static let version: UInt8 = 1
    public static let headerByteCount = 32

    /// The largest payload: four times the largest log entry (1 MiB), so that an append of entries
    /// or a chunk of a snapshot always fits, and small enough that a heartbeat behind it waits for
    /// 34 ms at 1 Gbit/s. It also bounds the memory that a peer can make this node use.
    public static let payloadByteCountMax = 4 << 20

    static let magic = (UInt8(ascii: "S"), UInt8(ascii: "F"))
    /// The part of the header that its own checksum covers.
    static let checkedByteCount = headerByteCount - 4
    static let noBudget = UInt32.max
}

/// The reason why bytes are not frames. The connection has to be closed, as the start of the next
/// frame is unknown. Offsets count from the stream's first byte to the frame's first.
public enum PeerFrameError: Error, Hashable, Sendable {
    /// The bytes do not begin as frames do.
    case notAFrame(offset: Int)
    /// A version that this one cannot read.
    case unsupportedVersion(found: UInt8, offset: Int)
    /// The header does not match its checksum.
    case damagedHeader(offset: Int)
    /// A payload longer than the maximum.
    case tooLong(byteCount: Int, maximum: Int, offset: Int)
    /// The payload does not match its checksum.
    case damagedPayload(offset: Int)
}
