import Glibc
public import Primitives
import Synchronization

/// The operating system's random source, fit for keys and identifiers.
public struct SystemRandom: RandomSource {
    /// The words of one system call; a payment takes some twenty. A word is overwritten as it is
    /// taken, and no process of ours forks without starting a new program.
    private struct Stock {
        /// The most that `getentropy` gives.
        var words = [UInt64](repeating: 0, count: 32)
        var count = 0
    }

    private static let stock = Mutex(Stock())

    public init() {}

    public func next() -> UInt64 {
        Self.stock.withLock { stock in
            if stock.count == 0 {
                let status = unsafe stock.words.withUnsafeMutableBytes {
                    unsafe getentropy($0.baseAddress!, $0.count)
                }
                precondition(status == 0, "the system gives no random bytes")
                stock.count = stock.words.count
            }
            stock.count -= 1
            defer { stock.words[stock.count] = 0 }
            return stock.words[stock.count]
        }
    }
}
