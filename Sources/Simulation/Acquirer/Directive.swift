public import ISO8583

/// A connection from a gateway, for as long as it lasts.
public struct SessionID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) {
        self.rawValue = rawValue
    }

    public static func < (left: SessionID, right: SessionID) -> Bool {
        left.rawValue < right.rawValue
    }

    public var description: String { "s\(rawValue)" }
}

/// Work for the shell, in this order. The records of a message are committed before
/// its answer is sent.
public enum Directive: Hashable, Sendable {
    /// Insert the transaction, or update the one with its id.
    case saveTransaction(AcquirerTransaction)
    case saveAdvice(AcquirerAdvice)
    /// The host's own reference for one of the gateway.
    case saveReference(String, own: String)
    case log(MessageLogEntry)
    case answer(Message, to: SessionID, Delivery)
    /// Close the connection once its earlier answers are sent.
    case close(SessionID)
    /// Close another connection at once.
    case end(SessionID)
    /// Close every connection at once.
    case closeAll

    /// When and how often an answer is sent, once it is committed.
    public struct Delivery: Hashable, Sendable {
        /// Whether later answers on the connection wait for this one.
        public let keepsOrder: Bool
        /// From now.
        public let afterMilliseconds: Int64
        /// 1, or 2 for a duplicate.
        public let copyCount: Int

        public init(keepsOrder: Bool = true, afterMilliseconds: Int64 = 0, copyCount: Int = 1) {
            self.keepsOrder = keepsOrder
            self.afterMilliseconds = afterMilliseconds
            self.copyCount = copyCount
        }
    }
}
