import ISO8583

/// The head of a request between a shard and the link's owner, in every dialect but the standard.
///
///     ff  the dialect's digest, 8 bytes  the operation's index  the message
///
/// No message begins with ff. So an owner whose file names another dialect, or none, or whose
/// release has none, sends nothing.
enum RequestEnvelope {
    static let byteCount = 10
    private static let mark: UInt8 = 0xFF
    private static let operations = Dialect.Operation.allCases

    static func seal(_ message: [UInt8], _ operation: Dialect.Operation, _ dialect: Dialect)
        -> [UInt8]
    {
        guard !dialect.isStandard else { return message }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(byteCount + message.count)
        bytes.append(mark)
        for place in 1...8 {
            bytes.append(UInt8(truncatingIfNeeded: dialect.digest >> (64 - 8 * place)))
        }
        bytes.append(UInt8(operation.index))
        bytes += message
        return bytes
    }

    /// Nil for bytes without an envelope.
    static func open(_ bytes: [UInt8]) -> (digest: UInt64, operation: Dialect.Operation?)? {
        guard bytes.first == mark, bytes.count > byteCount else { return nil }
        let index = Int(bytes[9])
        return (
            bytes[1...8].reduce(0) { $0 << 8 | UInt64($1) },
            index < operations.count ? operations[index] : nil
        )
    }
}
