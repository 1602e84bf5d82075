/// The common part of a request and its response: the response's type, and the values of the
/// matching elements that the request has.
struct ExchangeKey: Hashable, Sendable {
    /// A bit for each of the matching elements, by its place in their list.
    typealias Selection = UInt8

    /// Without the repeat mark, for hosts differ in whether they set it in an answer.
    private let responseType: MessageType
    let selection: Selection
    /// Each value behind its length. The first 16 bytes hold a STAN and a terminal without an
    /// allocation.
    private var head: UInt128 = 0
    private var headCount = 0
    private var tail: [UInt8] = []

    /// The key of the selected elements; nil when the message lacks one of them.
    init?(
        _ responseType: MessageType, _ message: Message, _ fields: [FieldNumber],
        _ selection: Selection
    ) {
        self.responseType = responseType.first
        self.selection = selection
        for (place, field) in fields.enumerated() where selection & 1 << place != 0 {
            guard let value = message[field] else { return nil }
            append(UInt8(truncatingIfNeeded: value.count))
            for byte in value { append(byte) }
        }
    }

    /// The key of a request; nil when it has none of the elements, or lacks the STAN among them.
    init?(_ responseType: MessageType, request: Message, _ fields: [FieldNumber]) {
        var selection: Selection = 0
        for (place, field) in fields.enumerated() {
            if request.contains(field) {
                selection |= 1 << place
            } else if field == .systemTraceAuditNumber {
                return nil
            }
        }
        guard selection != 0 else { return nil }
        self.init(responseType, request, fields, selection)
    }

    /// A quick hash, in which consecutive STANs differ. Only our own requests choose stored keys.
    var digest: UInt64 {
        let halves = (UInt64(truncatingIfNeeded: head >> 64), UInt64(truncatingIfNeeded: head))
        var digest = ((halves.0 &* Self.factor) ^ halves.1) &* Self.factor
        for byte in tail { digest = (digest ^ UInt64(byte)) &* Self.factor }
        return digest
    }

    /// 2^64 divided by the golden ratio.
    private static let factor: UInt64 = 0x9E37_79B9_7F4A_7C15

    func hash(into hasher: inout Hasher) { hasher.combine(digest) }

    private mutating func append(_ byte: UInt8) {
        guard headCount < 16 else { return tail.append(byte) }
        head = head << 8 | UInt128(byte)
        headCount += 1
    }
}
