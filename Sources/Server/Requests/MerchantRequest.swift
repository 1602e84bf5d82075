public import Payments
public import Primitives
public import Records
public import Telemetry

/// An authenticated and validated command of a merchant, for the merchant's shard.
public struct MerchantRequest: Sendable {
    public let merchant: MerchantID
    /// Live or test mode.
    public let isLive: Bool
    /// The `Request-Id` of the HTTP exchange.
    public let requestID: String
    /// The caller's key, or a minted id for a request without one.
    public let claim: IdempotencyClaim
    public let command: MerchantCommand
    /// The time by which the caller needs an answer.
    public let deadline: MonotonicInstant
    /// SHA-256 of the caller's key, which its account has to accept; nil where the asking node
    /// alone decides, as for operators and in older clusters.
    public let keyDigest: [UInt8]?
    /// Whether only a stored answer is given, as to a caller that may try no more cards.
    public let isReplayOnly: Bool
    /// Something that goes wrong on purpose; only in test mode.
    public let fault: OrderedFault?
    /// Nil while traces are off.
    public var timeline: Timeline?
    public var browser: BrowserDetails?
    /// The caller, for a lasting object that the command makes.
    public private(set) var maker: Maker?

    public var owner: MerchantMode { MerchantMode(merchant: merchant, isLive: isLive) }

    /// Whether the node that sends it has seen records in use.
    package var usesRecords: Bool {
        if case .object = command { return true }
        return keyDigest != nil
    }

    public init(
        merchant: MerchantID, isLive: Bool, requestID: String, claim: IdempotencyClaim,
        command: MerchantCommand, deadline: MonotonicInstant, keyDigest: [UInt8]? = nil,
        isReplayOnly: Bool = false, fault: OrderedFault? = nil
    ) {
        self.fault = isLive ? nil : fault
        self.keyDigest = keyDigest
        self.isReplayOnly = isReplayOnly
        self.merchant = merchant
        self.isLive = isLive
        self.requestID = requestID
        self.claim = claim
        self.command = command
        self.deadline = deadline
    }

    /// Leaves the maker out while older nodes could not read it.
    public mutating func record(_ maker: Maker?, in version: ClusterVersion) {
        self.maker = version.supports(.makers) ? maker : nil
    }
}

/// An idempotency key as the shard knows it: digests only, so that no text of a merchant's key
/// reaches the log.
///
/// A request without a key gets a minted one, so that a node can retry it at the shard without
/// acting twice. Its id is shorter than a digest, and never equals a caller's key.
public struct IdempotencyClaim: Hashable, Sendable {
    /// 16 bytes: a keyed digest of merchant, mode and key. 12 random bytes for a minted key.
    public let keyDigest: [UInt8]
    /// 32 bytes: a keyed digest of method, path and canonical parameters. Empty for a minted key,
    /// which only its node repeats.
    public let fingerprint: [UInt8]

    public init(keyDigest: [UInt8], fingerprint: [UInt8]) {
        self.keyDigest = keyDigest
        self.fingerprint = fingerprint
    }

    /// A claim for one request without a key. 96 random bits are unique within the minute for which
    /// the shard remembers them.
    public static func minted(from random: any RandomSource) -> IdempotencyClaim {
        IdempotencyClaim(keyDigest: random.bytes(12), fingerprint: [])
    }

    /// True for a claim that the ingress minted.
    public var isMinted: Bool { fingerprint.isEmpty }
}

extension MerchantRequest {
    /// Writes everything but the deadline and the verification code.
    func encode(to writer: inout ByteWriter) {
        writer.fields(merchant, isLive, requestID, claim)
        writer.writeMakerPrefix(maker)
        if let browser { writer.fields(BrowserDetails.tag, browser) }
        command.encode(to: &writer)
    }

    /// Reads the verification code, and then the output of `encode`.
    init(
        from reader: inout ByteReader, key: [UInt8]?, isReplayOnly: Bool, fault: OrderedFault?,
        deadline: MonotonicInstant
    ) throws(DecodingError) {
        keyDigest = key
        self.isReplayOnly = isReplayOnly
        let start = reader.offset
        let code = try reader.readVerificationCode()
        merchant = try reader.field()
        isLive = try reader.field()
        guard fault == nil || !isLive else {
            throw .invalid(what: "fault of live mode", offset: start)
        }
        self.fault = fault
        requestID = try reader.readRequestID()
        claim = try reader.field()
        maker = try reader.readMakerPrefix()
        var ahead = reader
        if try ahead.readByte() == BrowserDetails.tag {
            browser = try ahead.field(BrowserDetails.self)
            reader = ahead
        }
        command = try MerchantCommand(from: &reader, verificationCode: code)
        guard code == nil || command.newMethod != nil else {
            throw .invalid(what: "verification code without a card", offset: start)
        }
        self.deadline = deadline
    }
}

extension IdempotencyClaim: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(keyDigest, fingerprint)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        keyDigest = try reader.field()
        fingerprint = try reader.field()
        // A caller's key or a minted one, and nothing in between: a caller must not take the place
        // of a minted key, nor have its own forgotten as early.
        switch (keyDigest.count, fingerprint.count) {
        case (16, 32), (12, 0): break
        default: throw .invalid(what: "idempotency claim", offset: start)
        }
    }
}

extension ByteReader {
    /// 18 bytes today, with a reserve.
    private static let requestIDByteCountMax = 64

    mutating func readRequestID() throws(DecodingError) -> String {
        let start = offset
        let text: String = try field()
        guard text.utf8.count <= Self.requestIDByteCountMax else {
            throw .invalid(what: "size of a request id", offset: start)
        }
        return text
    }

    /// Reads a count and as many ASCII digits, into a buffer of their own; nil for none.
    fileprivate mutating func readVerificationCode() throws(DecodingError) -> SensitiveBytes? {
        let start = offset
        let digits = try readSlice()
        guard !digits.isEmpty else { return nil }
        guard (3...4).contains(digits.count),
            digits.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) })
        else { throw .invalid(what: "verification code", offset: start) }
        return SensitiveBytes(copying: digits)
    }
}
