package import Environment
package import NodeTLS
package import Primitives
import Vault

// Inside TLS, once both sides have offered the layer:
//
//   dialler ── public key of X-Wing ──▶ listener
//           ◀── ciphertext ──
//           ◀── records ──▶      header u32: the length, and in its top bit "under the next key";
//                                AES-256-GCM of the bytes, with the header beside them
//
// The keys of the two directions are derived from the X-Wing secret, salted with the TLS exporter:
// an exchange that is relayed into another TLS connection gives other keys.

/// One end of a channel between nodes.
package final class PostQuantumChannel: SecureChannel {
    private enum Phase {
        case securing
        /// The dialler has its private key.
        case exchanging(VerifiedPeer, binding: [UInt8], XWing?)
        case sealed(sending: TrafficKey, receiving: TrafficKey)
        /// The peer has no inner layer.
        case classical
        case failed(SecureChannelError)
    }

    private let outer: any OuterChannel
    private let isDialler: Bool
    private let now: @Sendable () -> MonotonicInstant
    private let recordsPerKey: UInt64
    private var phase = Phase.securing
    /// An incomplete message or record.
    private var incoming: [UInt8] = []
    /// How often this side has renewed its key.
    package private(set) var rekeyCount = 0

    private static let keyAgeMax = Duration.seconds(3600)
    /// A sixth of the limit of AES-GCM (RFC 8446, 5.5).
    private static let bytesPerKey = 64 << 30
    private static let headerByteCount = 4
    private static let rekeyFlag: UInt32 = 1 << 31

    package init(
        _ outer: any OuterChannel, isDialler: Bool, recordsPerKey: UInt64 = 1 << 20,
        now: @escaping @Sendable () -> MonotonicInstant
    ) {
        self.outer = outer
        self.isDialler = isDialler
        self.recordsPerKey = recordsPerKey
        self.now = now
    }

    package var state: SecureChannelState {
        switch (phase, outer.state) {
        case (.failed(let error), _): .failed(error)
        case (.exchanging, .open): .handshaking
        case (_, let state): state
        }
    }

    package var isClassical: Bool { if case .classical = phase { true } else { false } }

    package func takeOutgoing() -> [UInt8] { outer.takeOutgoing() }
    package func close() { outer.close() }
    package func receiveEnd() -> [SecureChannelEvent] { outer.receiveEnd() }

    // MARK: Sending

    package func send(_ plaintext: [UInt8]) -> Bool {
        guard case .sealed(let present, let receiving) = phase else {
            return isClassical && outer.send(plaintext)
        }
        guard plaintext.count < SecureChannelLimits.outgoingByteCountMax else { return false }
        let now = now()
        let isSpent =
            present.recordCount >= recordsPerKey || present.byteCount >= Self.bytesPerKey
            || now - present.madeAt >= Self.keyAgeMax
        let key = isSpent ? present.next(at: now) : present
        var writer = ByteWriter(capacity: Self.headerByteCount)
        writer.writeFixed(UInt32(plaintext.count + Seal.byteCount) | (isSpent ? Self.rekeyFlag : 0))
        let header = writer.bytes
        let record = key.cipher.seal(
            plaintext, number: key.recordCount, beside: header, behind: header)
        // A rejected record never leaves the process, so that its nonce is still unused.
        guard outer.send(record) else { return false }
        key.recordCount += 1
        key.byteCount += plaintext.count
        if isSpent {
            phase = .sealed(sending: key, receiving: receiving)
            rekeyCount += 1
        }
        return true
    }

    // MARK: Receiving

    package func receive(_ ciphertext: [UInt8]) -> [SecureChannelEvent] {
        var events: [SecureChannelEvent] = []
        do {
            for event in outer.receive(ciphertext) { try take(event, &events) }
        } catch {
            let failure = error as? SecureChannelError ?? .malformed(reason: "X-Wing exchange")
            phase = .failed(failure)
            outer.close()
            events.append(.failed(failure))
        }
        return events
    }

    private func take(_ event: SecureChannelEvent, _ events: inout [SecureChannelEvent]) throws {
        switch event {
        case .established(let peer):
            guard let binding = outer.binding else {
                phase = .classical
                return events.append(event)
            }
            let key = isDialler ? try XWing() : nil
            if let key { _ = outer.send(key.publicKey) }
            phase = .exchanging(peer, binding: binding, key)
        case .received(let bytes) where !isClassical:
            if incoming.isEmpty { incoming = bytes } else { incoming += bytes }
            var rest = incoming[...]
            if let peer = try exchange(&rest) { events.append(.established(peer)) }
            while let plaintext = try open(&rest) {
                if !plaintext.isEmpty { events.append(.received(plaintext)) }
            }
            if rest.count < incoming.count { incoming = Array(rest) }
        case .closed where !incoming.isEmpty: throw SecureChannelError.truncated
        case .received, .closed, .failed: events.append(event)
        }
    }

    /// Returns the peer when these bytes complete the exchange.
    private func exchange(_ rest: inout ArraySlice<UInt8>) throws -> VerifiedPeer? {
        let count = isDialler ? XWing.ciphertextByteCount : XWing.publicKeyByteCount
        guard case .exchanging(let peer, let binding, let key) = phase, rest.count >= count else {
            return nil
        }
        let message = Array(rest.prefix(count))
        rest = rest.dropFirst(count)
        var secret: Secret<[UInt8]>
        if let key {
            secret = try key.decapsulate(message)
        } else {
            let ciphertext: [UInt8]
            (secret, ciphertext) = try XWing.encapsulate(to: message)
            _ = outer.send(ciphertext)
        }
        defer { secret.wipe() }
        let (own, other) = isDialler ? ("dialler", "listener") : ("listener", "dialler")
        phase = .sealed(
            sending: TrafficKey(from: secret, salt: binding, use: own, at: now()),
            receiving: TrafficKey(from: secret, salt: binding, use: other, at: now()))
        return peer
    }

    /// The plaintext of the next record; nil when more bytes are needed.
    private func open(_ rest: inout ArraySlice<UInt8>) throws(SecureChannelError) -> [UInt8]? {
        var reader = ByteReader(rest)
        guard case .sealed(let sending, var key) = phase,
            let header = try? reader.readFixed(UInt32.self)
        else { return nil }
        let count = Int(header & ~Self.rekeyFlag)
        guard count <= SecureChannelLimits.outgoingByteCountMax else {
            throw .malformed(reason: "inner record too long")
        }
        guard let sealed = try? reader.readRaw(count) else { return nil }
        if header & Self.rekeyFlag != 0 {
            key = key.next(at: now())
            phase = .sealed(sending: sending, receiving: key)
        }
        let beside = Array(rest.prefix(Self.headerByteCount))
        guard let plaintext = key.cipher.open(sealed, number: key.recordCount, beside: beside)
        else {
            throw .malformed(reason: "inner record not authentic")
        }
        key.recordCount += 1
        rest = rest.dropFirst(Self.headerByteCount + count)
        return plaintext
    }
}
