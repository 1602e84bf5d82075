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
    private var indexByID: [Int64: Int] = [:]

    public init() {}

    public var isEmpty: Bool { transactions.isEmpty && advices.isEmpty && messages.isEmpty }

    /// Adds the records of the directive, if it has any.
    public mutating func add(_ directive: Directive) {
        switch directive {
        case .saveTransaction(let transaction):
            if let index = indexByID[transaction.id] {
                transactions[index] = transaction
            } else {
                indexByID[transaction.id] = transactions.count
                transactions.append(transaction)
            }
        case .saveAdvice(let advice): advices.append(advice)
        case .saveReference(let reference, let own): hostReferences[reference] = own
        case .log(let entry): messages.append(entry)
        case .answer, .close, .end, .closeAll: break
        }
    }
}
