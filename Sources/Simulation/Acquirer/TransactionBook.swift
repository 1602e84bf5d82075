import ISO8583
import Primitives

/// The host's transactions and answered advices, with the ways in which messages name them.
struct TransactionBook: Sendable {
    /// Which advice a key is of: 0220 and 0420 may share a trace number.
    private struct AdviceKey: Hashable {
        let isReversal: Bool
        let key: TransactionKey
    }

    /// Transaction n is at index n − 1.
    private(set) var transactions = ChunkedArray<AcquirerTransaction>()
    private(set) var adviceList: [AcquirerAdvice] = []
    var adviceCount: Int { adviceList.count }
    private var advices = PartitionedTable<AdviceKey, AcquirerAdvice>()
    /// Authorizations and sales only, as below: nothing is about a refund.
    private var referenceChains = HashChains()
    private var traceChains = HashChains()
    var references = HostReferences([:])

    init() {}

    /// The book that a journal holds; `transactions` ascend from 1 without a gap.
    init(transactions: [AcquirerTransaction], advices: [AcquirerAdvice]) {
        for transaction in transactions { append(transaction) }
        for advice in advices { append(advice) }
    }

    var nextTransactionID: Int64 { Int64(transactions.count) + 1 }
    var nextAdviceID: Int64 { Int64(adviceCount) + 1 }

    subscript(id: Int64) -> AcquirerTransaction { transactions[Int(id) - 1] }

    mutating func append(_ transaction: AcquirerTransaction) {
        precondition(
            transaction.id == nextTransactionID,
            "transaction \(transaction.id) follows \(transactions.count)")
        transactions.append(transaction)
        index(transaction)
    }

    /// Puts a changed transaction in the place of the one with its id.
    mutating func replace(_ transaction: AcquirerTransaction) {
        let previous = self[transaction.id]
        transactions[Int(transaction.id) - 1] = transaction
        // Only a tombstone changes its key, when its original brings the reference.
        if previous.key != transaction.key { index(transaction) }
    }

    mutating func append(_ advice: AcquirerAdvice) {
        precondition(advice.id == nextAdviceID, "advice \(advice.id) follows \(adviceCount)")
        adviceList.append(advice)
        let key = AdviceKey(isReversal: advice.kind == .reversal, key: advice.key)
        if advices[key] == nil { advices[key] = advice }
    }

    /// The reference under which settlement files have a transaction.
    func fileReference(of row: AcquirerTransaction) -> String {
        references.own(for: row.key.reference) ?? row.key.reference
    }

    /// The advice that was answered under this key.
    func advice(_ key: TransactionKey, isReversal: Bool) -> AcquirerAdvice? {
        advices[AdviceKey(isReversal: isReversal, key: key)]
    }

    /// The authorization or sale with this key, or the tombstone that is set up for it.
    func request(_ key: TransactionKey) -> AcquirerTransaction? {
        let ids = ids(withReference: key.reference)
        if let id = ids.first(where: { self[$0].key == key }) { return self[id] }
        // A reversal may have named its original by the reference alone.
        if ids.count == 1, self[ids[0]].outcome == .tombstone, self[ids[0]].transmissionTime == nil
        {
            return self[ids[0]]
        }
        let bare = self.ids(with: key.terminal, key.trace).first { self[$0].key.reference.isEmpty }
        guard let bare, key.reference.isEmpty || self[bare].outcome == .tombstone else {
            return nil
        }
        return self[bare]
    }

    /// The original of a reversal: one authorization or sale, named by DE 90 (DE 11 when there is
    /// no DE 90) and DE 37.
    ///
    /// With a reference in DE 37 the trace number alone is never enough, since it repeats:
    /// an old transaction must not be taken for one that never arrived.
    func original(of reversal: Message, key: TransactionKey) -> AcquirerTransaction? {
        let elements = reversal.originalDataElements
        let trace = elements?.trace ?? key.trace
        let named = TransactionKey(
            terminal: key.terminal, trace: trace, reference: key.reference)
        if !key.reference.isEmpty {
            let ids = ids(withReference: key.reference)
            if let id = ids.first(where: { self[$0].key == named }) { return self[id] }
            // The terminal may have changed since.
            if let id = ids.last(where: { self[$0].key.trace == trace }) { return self[id] }
            if elements == nil, ids.count == 1 { return self[ids[0]] }
        }
        return byTrace(elements, trace, key)
    }

    /// The originals of a capture or refund: all authorizations and sales with the reference in DE
    /// 37, an increment being one of its own, or the one that DE 90 names. The one that DE 90 names
    /// comes first, the others follow in the order of arrival.
    func originals(of advice: Message, key: TransactionKey) -> [AcquirerTransaction] {
        let elements = advice.originalDataElements
        let ids = ids(withReference: key.reference)
        guard !ids.isEmpty else {
            return elements.flatMap { byTrace($0, $0.trace, key) }.map { [$0] } ?? []
        }
        let family = ids.map { self[$0] }
        let named = family.filter { $0.key.trace == elements?.trace }
        return named + family.filter { $0.key.trace != elements?.trace }
    }

    /// The approved parts of a hold that was raised, the first one first; nil when `original` is
    /// not the first of several.
    func holds(raisedFrom original: AcquirerTransaction) -> [AcquirerTransaction]? {
        let family = ids(withReference: original.key.reference).map { self[$0] }
            .filter { $0.kind == .authorization && $0.approval != nil }
        guard !original.key.reference.isEmpty, family.count > 1, family[0].id == original.id
        else { return nil }
        return family
    }

    /// The latest with the terminal and the trace number. A message that has a reference of its own
    /// has to name the time too.
    func byTrace(
        _ elements: OriginalDataElements?, _ trace: TraceNumber, _ key: TransactionKey
    ) -> AcquirerTransaction? {
        let ids = ids(with: key.terminal, trace)
        guard let time = elements?.transmissionTime?.description else {
            return key.reference.isEmpty ? ids.last.map { self[$0] } : nil
        }
        return ids.last { self[$0].transmissionTime == time }.map { self[$0] }
    }

    /// None for the empty reference.
    private func ids(withReference reference: String) -> [Int64] {
        guard !reference.isEmpty else { return [] }
        return referenceChains.ids(under: Self.hash(reference)) {
            self[$0].key.reference == reference
        }
    }

    private func ids(with terminal: String, _ trace: TraceNumber) -> [Int64] {
        traceChains.ids(under: Self.hash(terminal, trace)) {
            self[$0].key.trace == trace && self[$0].key.terminal == terminal
        }
    }

    private mutating func index(_ transaction: AcquirerTransaction) {
        guard transaction.kind != .refund else { return }
        let (id, key) = (transaction.id, transaction.key)
        if !key.reference.isEmpty { referenceChains.add(id, under: Self.hash(key.reference)) }
        traceChains.add(id, under: Self.hash(key.terminal, key.trace))
    }

    /// Counts in base 43, the distance from `0` to `Z`.
    private static func hash(_ text: String) -> UInt {
        text.utf8.reduce(0) { $0 &* 43 &+ UInt($1) }
    }

    /// The prime sets the STANs of neighbouring terminals far apart.
    private static func hash(_ terminal: String, _ trace: TraceNumber) -> UInt {
        hash(terminal) &* 648_391 &+ UInt(trace.rawValue)
    }
}
