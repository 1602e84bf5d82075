public import Payments
import Primitives
public import Records

// Safety:
// - An invoice's notes never exceed it, by line, by tax rate or in total: see `Uncredited`.
// - A note and the change of its invoice's payment are one entry, in the lanes of both.
// - The amount due changes only while no attempt runs.
// - A note gives back only money that the merchant still has from the invoice: see `Repaying`.

/// The facts outside billing on which a credit note depends.
public struct CreditBasis: Sendable {
    public var payment: Payment?
    /// The shard's `EventID.era`.
    public var era: UInt8 = 0

    public init() {}
}

/// The change of an invoice's payment, without which a credit note must not be committed.
public enum CreditOrder: Hashable, Sendable {
    case refund(Int64)
    /// The payment is to ask for this amount. At zero the invoice's own timer cancels it.
    case charge(Int64)
}

/// Issues, changes and voids credit notes.
struct CreditCommands {
    let work: BillingWork

    /// Of one invoice, with the void ones. Each command reads all, and one entry may void all.
    private static let countMax = 50
    private static let byteCountMax = 192 << 10

    func run(_ command: CreditCommand) throws(BillingStop) {
        switch command {
        case .create(let new): try create(new)
        case .update(let id, let memo, let metadata):
            let (old, invoice) = try open(id)
            var note = old
            note.memo = memo.applied(to: note.memo)
            note.metadata = try metadata.checked(on: note.metadata)
            guard note != old else { return }
            store(note, of: invoice, .creditNoteUpdated)
            try checkSize(of: invoice)
        case .void(let id):
            var (note, invoice) = try open(id)
            guard note.voidedAt == nil else { throw .invalid("This credit note is already void.") }
            guard invoice.takesMoney else {
                throw .invalid("You can only void a credit note while its invoice is open.")
            }
            try invoice.requireRest()
            void(&note, of: &invoice)
            work.outcome.creditOrder = .charge(invoice.amountDue)
            work.put(invoice)
            work.tell(.invoiceUpdated, invoice.id.row)
        case .settle(let id, let repayment):
            var (note, invoice) = try open(id)
            guard note.amountOwed > 0 else {
                throw .invalid("Nothing is owed on this credit note.")
            }
            try Repaying(work: work).repay(&note, of: &invoice, by: repayment)
            store(note, of: invoice, .creditNoteUpdated)
        }
    }

    /// Voids the notes of an invoice that is being voided, as nothing is left to correct.
    func voidAll(of invoice: inout Invoice) throws(BillingStop) {
        for var note in try work.notes(of: invoice) where note.voidedAt == nil {
            void(&note, of: &invoice)
        }
    }

    /// A note with its lines and its `prePayment`, and its unchanged invoice.
    func draft(_ new: NewCreditNote) throws(BillingStop) -> (CreditNote, Invoice) {
        let invoice = try open(new.invoice)
        guard invoice.takesMoney || invoice.paidAt != nil, let issue = invoice.finalization else {
            throw .invalid(
                "You can only create a credit note for an open, uncollectible or paid invoice.",
                param: "invoice")
        }
        let earlier = try work.notes(of: invoice)
        guard earlier.count == invoice.credits.notes.count else {
            throw .invalid("This invoice is past its retention period.", param: "invoice")
        }
        guard earlier.count < Self.countMax else {
            throw .invalid(
                "An invoice can have up to \(Self.countMax) credit notes.", param: "invoice")
        }
        // A day to either side allows for the caller's time zone.
        if let time = new.effective,
            time < issue.at.adding(days: -1) || time > work.now.adding(days: 1)
        {
            throw .invalid(
                "effective_at must be between the invoice's date and today.", param: "effective_at")
        }
        let id: CreditNoteID = work.newID(.creditNote)
        var note = CreditNote(
            id: id, of: invoice, created: work.newCreated(), number: nextNumber(of: invoice),
            secret: work.ids.secret(of: id.stem, entropy: work.context.entropy))
        var rest = Uncredited(invoice, after: earlier)
        note.lines = try rest.take(new)
        var rates = Set(note.parts.flatMap(\.taxes).map(\.rate))
        note.taxRates = invoice.allTaxRates.filter { rates.remove($0.id) != nil }
        note.prePayment = invoice.takesMoney ? min(note.total, invoice.amountDue) : 0
        (note.effective, note.reason) = (new.effective ?? note.created, new.reason)
        (note.memo, note.metadata, note.wantsMail) = (new.memo, new.metadata, new.wantsMail)
        return (note, invoice)
    }

    private func create(_ new: NewCreditNote) throws(BillingStop) {
        var (note, invoice) = try draft(new)
        if invoice.takesMoney { try invoice.requireRest() }
        invoice.credits.prePayment += note.prePayment
        invoice.credits.postPayment += note.postPayment
        try Repaying(work: work).repay(&note, of: &invoice, by: new.repayment)
        invoice.credits.notes.append(note.id)
        store(note, of: invoice, .creditNoteCreated)
        try checkSize(of: invoice)
        work.tell(.invoiceUpdated, invoice.id.row)
        guard invoice.takesMoney else {
            return try CreditedTime(work: work).trimItems(for: invoice)
        }
        let due = invoice.currency.payable(invoice.amountDue)
        work.outcome.creditOrder = .charge(due)
        guard due == 0 else { return }
        invoice.credits.carried = invoice.amountDue
        CustomerBalance(work: work).carry(
            invoice.credits.carried, from: invoice, as: .invoiceTooSmall, key: "credited rest")
        try Settling(work: work).payOutOfBand(&invoice)
        work.put(invoice)
    }

    /// A restore may have lost notes of an older invoice, whose numbers must not come again.
    private func nextNumber(of invoice: Invoice) -> String {
        let (place, era) = (invoice.credits.notes.count + 1, work.context.creditBasis.era)
        let base = invoice.number ?? invoice.id.description
        let mark = era == invoice.finalization?.number?.era ?? 0 ? "" : "R\(era)-"
        return
            "\(base)-CN-\(mark)\(place < 10 ? "0" : "")\(place)"
    }

    private func void(_ note: inout CreditNote, of invoice: inout Invoice) {
        note.voidedAt = work.now
        invoice.credits.prePayment -= note.prePayment
        work.put(.creditNote(note))
        work.tell(.creditNoteVoided, note.id.row)
    }

    private func open(_ id: CreditNoteID) throws(BillingStop) -> (CreditNote, Invoice) {
        guard let note: CreditNote = try work.record(id.stem) else {
            throw .noSuch("credit note", id)
        }
        let invoice = try open(note.invoice)
        work.shown = id.row
        return (note, invoice)
    }

    private func open(_ id: InvoiceID) throws(BillingStop) -> Invoice {
        guard let found = try work.invoice(id), found.isVisible else {
            throw .noSuch("invoice", id, param: "invoice")
        }
        try work.load([.creditBasis(found.payment)])
        return try InvoiceCommands(work: work).open(id)
    }

    private func store(_ note: CreditNote, of invoice: Invoice, _ type: EventType) {
        // No later erasure would come for a new text about an erased person.
        work.put(.creditNote(invoice.isErased ? note.erased : note))
        work.put(invoice)
        work.tell(type, note.id.row)
        work.shown = note.id.row
    }

    private func checkSize(of invoice: Invoice) throws(BillingStop) {
        let count: Int = try work.notes(of: invoice).reduce(0) { $0 + $1.encoded.count }
        guard count > Self.byteCountMax else { return }
        throw .invalid(
            "The credit notes of this invoice would be larger than \(Self.byteCountMax >> 10) KiB. "
                + "Use less metadata, shorter texts or fewer lines.")
    }
}

extension BillingEngine {
    /// A preview needs no repayment, as callers learn from it how much to repay.
    public static func preview(
        _ new: NewCreditNote, in context: BillingContext
    ) throws(BillingStop) -> CreditNote {
        let work = BillingWork(context, seed: new.invoice.encoded, isPreview: true)
        var (note, invoice) = try CreditCommands(work: work).draft(new)
        guard new.repayment != Repayment() else { return note }
        invoice.credits.prePayment += note.prePayment
        try Repaying(work: work).repay(&note, of: &invoice, by: new.repayment)
        (note.refunds, note.transaction) = (
            Array(note.refunds.prefix(new.repayment.links.count)), nil
        )
        return note
    }
}

extension BillingWork {
    func notes(of invoice: Invoice) throws(BillingStop) -> [CreditNote] {
        try all(invoice.credits.notes.map(\.stem))
    }
}

extension Invoice {
    /// Refuses to change the amount due while an attempt may still bring it.
    fileprivate func requireRest() throws(BillingStop) {
        guard isBeingAttempted || waitsFor == .acquirer else { return }
        throw awaitsAnswer
            ? .busy
            : .invalid("This invoice has a payment that is still processing. Wait for its outcome.")
    }
}

extension ObjectID where Kind == CreditNoteKind {
    fileprivate var row: RecordID { RecordID(.creditNote, stem) }
}
