import Payments
import Primitives
import Records
import Requests

/// The identity of a request under an idempotency key.
///
/// Computed from the meaning of a request and not from its bytes: a retry has the same fingerprint
/// although its card is sealed again under another id, its parameters have another order, and its
/// percent encoding differs.
enum RequestFingerprint {
    /// The merchant, the method and the path of a request.
    struct Subject {
        let caller: Caller
        let method: String
        /// Decoded.
        let segments: [String]
    }

    /// - Parameter cardFingerprint: replaces the sealed number, which must not be derivable from a
    ///   digest; nil for a request without a number.
    static func claim(
        key: String, _ subject: Subject, _ parameters: Parameters, cardFingerprint: String?,
        by tokenizer: any CardTokenizer, deadline: MonotonicInstant
    ) async throws(APIError) -> IdempotencyClaim {
        let digests = await tokenizer.keyedDigests(
            of: messages(key: key, subject, parameters, cardFingerprint: cardFingerprint),
            for: subject.caller.merchant, deadline: deadline)
        guard let digests else { throw .unavailable }
        return IdempotencyClaim(keyDigest: Array(digests[0].prefix(16)), fingerprint: digests[1])
    }

    /// Of the key, and of the request.
    @inline(never)
    private static func messages(
        key: String, _ subject: Subject, _ parameters: Parameters, cardFingerprint: String?
    ) -> [[UInt8]] {
        // The first text keeps digests of one use from being taken for those of another.
        var keyMessage = ByteWriter(capacity: 128)
        keyMessage.fields("sunny idempotency key 1", subject.caller.merchant, subject.caller.isLive)
        keyMessage.fields(key)
        // A browser's keys are those of its intent: it cannot meet a server's or another browser's.
        if subject.caller.access == .publishable { keyMessage.fields(subject.segments) }

        var message = ByteWriter(capacity: 480)
        message.fields("sunny request fingerprint 1", subject.caller.merchant)
        message.fields(subject.caller.isLive, subject.method, subject.segments)
        for entry in parameters.entries {
            var value = entry.value
            if CardDraft.isSecret(entry.name) {
                if CardDraft.verificationCodeNames.contains(entry.name) { continue }
                let isNumber =
                    CardDraft.numberNames.contains(entry.name)
                    || entry.secret != nil && RegionalDraft.numberNames.contains(entry.name)
                if isNumber { value = cardFingerprint ?? "" }
            }
            message.fields(entry.path, value)
        }
        return [keyMessage.bytes, message.bytes]
    }
}
