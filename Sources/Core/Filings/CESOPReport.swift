import Payments
package import Primitives

// A run writes the difference between the ledger and the register:
//
//   payee                            message                       document
//   -------------------------------  ----------------------------  ----------------------
//   new                              CESOP100                      CESOP1
//   unchanged                        none
//   changed                          CESOP101 to its last message  CESOP2
//   no longer reportable             CESOP101 to its last message  CESOP3
//   changed, and in several files    both                          CESOP3, and then CESOP1
//   none at all, and nothing filed   CESOP102
//
// Deletions come before new data, as CESOP rejects a transaction that it has already.

/// Takes messages, one after the other.
package protocol CESOPSink {
    /// A UUID of version 4.
    func newID() -> String
    func begin(_ id: String) throws
    func write(_ text: String) throws
    func end() throws
}

/// A quarter's report of cross-border payments. Its memory grows with the payees only.
package final class CESOPReport {
    private typealias Document = CESOPRegister.Document
    private typealias Message = CESOPRegister.Message

    package private(set) var register: CESOPRegister
    private let ledger: FilingLedger
    private let sink: any CESOPSink
    private let now: Timestamp
    /// The bytes of a file that payees may take.
    private let room: Int
    private var message: Message?
    private var used = 0

    /// More than a message's beginning and end, and a payee's tail.
    private static let frameByteCount = 1024

    package init(
        _ ledger: FilingLedger, after register: CESOPRegister, to sink: any CESOPSink,
        fileByteCountMax: Int, now: Timestamp
    ) {
        (self.ledger, self.register, self.sink, self.now) = (ledger, register, sink, now)
        room = fileByteCountMax - Self.frameByteCount
    }

    /// - Parameter threshold: a payee with more cross-border payments is reported.
    package func write(threshold: Int64) throws -> FilingSummary {
        var summary = FilingSummary()
        let payees = try payees(threshold, &summary.warnings)
        let (filed, earlierCount) = (register.current, register.messages.count)
        let byPayee = Dictionary(grouping: filed.map(\.document), by: \.payee)
        // A split may have moved a merchant to another jurisdiction: what was filed stays right.
        let present = Set(ledger.merchants.map { "\($0.id)"[...] })
        var kept = Set(byPayee.keys.filter { present.isDisjoint(with: $0.split(separator: " ")) })
        var added: [CESOPPayee] = []
        var changed: [String: (payee: CESOPPayee, size: Int)] = [:]
        for payee in payees {
            guard payee.isReported, let old = byPayee[payee.key] else {
                added.append(payee)
                continue
            }
            let head = CESOPText.head(of: payee)
            var (tie, size) = (summary.tie, head.utf8.count)
            var difference = old.reduce(0) { $0 &+ $1.digest }
            try payee.read(ledger, into: &tie) {
                size += $0.utf8.count
                difference &-= CESOPRegister.digest(of: $0)
            }
            if difference == 0, old.allSatisfy({ $0.head == head }) {
                kept.insert(payee.key)
                summary.tie = tie
            } else if old.count == 1, size <= room {
                changed[payee.key] = (payee, size)
            } else {
                added.append(payee)
            }
        }
        for old in filed where !kept.contains(old.document.payee) {
            try replace(old, by: changed[old.document.payee], &summary.tie)
        }
        for payee in added { try add(payee, &summary.tie) }
        if message == nil, register.messages.allSatisfy(\.isRejected) { try open(.nothing, for: 0) }
        try close()
        nameFiles(from: earlierCount)
        summary.warn(ofUnknownPayers: summary.tie.count(of: .payerUnknown), "are not reported")
        return summary
    }

    private func payees(_ threshold: Int64, _ warnings: inout [String]) throws -> [CESOPPayee] {
        let terms = register.terms
        var others: Set<String> = []
        let merchants = try ledger.merchants { country in
            let state = Union.eu.contains(country) ? country.code : terms.home
            if state != terms.country { others.insert(state) }
            return state == terms.country
        }
        if !others.isEmpty {
            warnings.append(
                "other merchants belong in the reports to "
                    + "\(others.sorted().joined(separator: ", ")): make each with --country")
        }
        let payees = try CESOPPayee.all(of: merchants, in: ledger, threshold: threshold)
        let unfit = payees.filter(\.isReported).flatMap(\.merchants).filter {
            !CESOPText.fits(taxID: $0.profile.taxID)
        }
        if !unfit.isEmpty {
            warnings.append("the schema cannot hold the tax ids of \(FilingLedger.list(unfit))")
        }
        return payees
    }

    /// Corrects a document, or deletes it.
    private func replace(
        _ old: CESOPRegister.Filed, by new: (payee: CESOPPayee, size: Int)?, _ tie: inout LedgerTie
    ) throws {
        let head = new.map { CESOPText.head(of: $0.payee) } ?? old.document.head
        try open(.correction, of: old.message, for: new?.size ?? head.utf8.count)
        var document = try begin(old.document.payee, head, correcting: old.document.id)
        try new?.payee.read(ledger, into: &tie) { try append($0, to: &document) }
        try end(document)
    }

    /// Continues in the next file where one is full.
    private func add(_ payee: CESOPPayee, _ tie: inout LedgerTie) throws {
        var document: Document?
        try payee.read(ledger, into: &tie) { text in
            if used + text.utf8.count > room, let full = document.take() { try end(full) }
            if document == nil {
                let head = CESOPText.head(of: payee)
                try open(.new, for: head.utf8.count + text.utf8.count)
                document = try begin(payee.key, head, correcting: nil)
            }
            try append(text, to: &document!)
        }
        if let document { try end(document) }
    }

    // MARK: Messages

    /// Begins another message, unless the present one is of this kind and has the room.
    private func open(_ kind: Message.Kind, of corrected: String? = nil, for size: Int) throws {
        if message?.kind == kind, message?.corrects == corrected, used + size <= room { return }
        try close()
        let next = Message(id: sink.newID(), kind: kind, corrects: corrected)
        try sink.begin(next.id)
        try sink.write(CESOPText.beginning(of: next, register, ledger.period, at: now))
        (message, used) = (next, 0)
    }

    private func close() throws {
        guard let done = message.take() else { return }
        try sink.write(CESOPText.end)
        try sink.end()
        register.messages.append(done)
    }

    private func begin(_ payee: String, _ head: String, correcting old: String?) throws -> Document
    {
        try put(head)
        return Document(id: sink.newID(), payee: payee, head: head, corrects: old)
    }

    private func append(_ transaction: String, to document: inout Document) throws {
        try put(transaction)
        document.count += 1
        document.digest &+= CESOPRegister.digest(of: transaction)
    }

    private func end(_ document: Document) throws {
        try put(CESOPText.tail(of: document))
        message?.documents.append(document)
    }

    private func put(_ text: String) throws {
        try sink.write(text)
        used += text.utf8.count
    }

    /// By the Commission's convention, which ends with the part and the number of parts so far.
    private func nameFiles(from first: Int) {
        let (terms, period, count) = (register.terms, ledger.period, register.messages.count)
        for place in first..<count {
            register.messages[place].file =
                "PMT-Q\(period.quarter)-\(period.year)-\(terms.country)-\(terms.bic)-"
                + "\(place + 1)-\(count).xml"
        }
    }
}
