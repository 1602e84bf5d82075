public import Clearing
public import ISO20022

/// Reads one pain.002, camt.053 or camt.054.
// Proof: a `ForeignReader` is used by one thread at a time.
public final class BankFileReader: ForeignReader, @unchecked Sendable {
    private let stream = XMLStream()
    private var message: BankMessage

    /// - Parameter profile: nil to read the statements of any account.
    public init(profile: BankProfile?) {
        message = BankMessage(profile: profile)
    }

    public var facts: ForeignFacts { message.facts }

    public func feed(_ bytes: [UInt8]) throws(ClearingError) -> [ForeignLine] {
        let lines = try message.take(try stream.feed(bytes))
        if bytes.isEmpty { try message.end() }
        return lines
    }
}
