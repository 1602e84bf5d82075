public import Clearing

/// The content of a journal, from which the host is rebuilt.
public struct JournalRecords: Hashable, Sendable {
    /// In the order of their ids, from 1 without a gap.
    public var transactions: [AcquirerTransaction]
    /// In the order of their ids, from 1 without a gap.
    public var advices: [AcquirerAdvice]
    public var files: [ClearingFile] = []
    /// The host's own references, by those of the gateway.
    public var hostReferences: [String: String] = [:]

    public init(transactions: [AcquirerTransaction] = [], advices: [AcquirerAdvice] = []) {
        self.transactions = transactions
        self.advices = advices
    }
}

/// The records of one commit.
public struct JournalBatch: Hashable, Sendable {
    /// The latest form of each transaction that changed, in the order of the first change.
    public private(set) var transactions: [AcquirerTransaction] = []
    public private(set) var advices: [AcquirerAdvice] = []
    public private(set) var messages: [MessageLogEntry] = []
    private(set) var hostReferences: [String: String] = [:]
    /// The highest id in `transactions`. Most changes are of a new one.
    private var lastID: Int64 = 0

    /// The requests of a busy gateway in one commit.
    private static let usualCount = 8

    public init() {}

    public var isEmpty: Bool { transactions.isEmpty && advices.isEmpty && messages.isEmpty }

    /// Adds the records of the directive, if it has any.
    public mutating func add(_ directive: Directive) {
        switch directive {
        case .saveTransaction(let transaction):
            if transaction.id <= lastID,
                let index = transactions.lastIndex(where: { $0.id == transaction.id })
            {
                transactions[index] = transaction
            } else {
                lastID = max(lastID, transaction.id)
                if transactions.isEmpty { transactions.reserveCapacity(Self.usualCount) }
                transactions.append(transaction)
            }
        case .saveAdvice(let advice): advices.append(advice)
        case .saveReference(let reference, let own): hostReferences[reference] = own
        case .log(let entry):
            if messages.isEmpty { messages.reserveCapacity(2 * Self.usualCount) }
            messages.append(entry)
        case .answer, .close, .end, .closeAll: break
        }
    }
}
