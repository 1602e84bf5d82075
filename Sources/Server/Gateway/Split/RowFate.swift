import Clearing
import Payments
package import Primitives
import Records
package import StateStore

/// The treatment of a row by a split: its kind's policy, applied to the row.
package enum RowFate: Hashable, Sendable {
    /// A merchant's row: it is in the shard that serves the slot.
    case follows(Slot)
    /// A profile of fraud screening, which follows the merchant with this digest.
    case followsOwner(UInt64)
    /// The parent keeps its row, and the child gets this one.
    case shared(GatewayAggregate)
    case stays

    package var slot: Slot? { if case .follows(let slot) = self { slot } else { nil } }

    package init(_ key: AggregateKey, _ aggregate: GatewayAggregate) {
        switch key.kind.policy.split {
        case .stays: self = .stays
        // `RowCopier` leaves out the lake's lines of the merchants that stay.
        case .shared:
            self = .shared(PostingHead(aggregate).map { .postings($0.emptied) } ?? aggregate)
        case .followsMerchant, .byRow: self.init(byOwnerOf: key, aggregate)
        }
    }

    private init(byOwnerOf key: AggregateKey, _ aggregate: GatewayAggregate) {
        switch aggregate {
        case .payment(let recorded): self.init(recorded.payment.merchant.stem)
        case .method(let method): self.init(method.merchant.stem)
        case .idempotency(_, let merchant): self.init(merchant.stem)
        // The sums with links stay: `RowCopier` carries the difference.
        case .books(_, let owner): self.init(MerchantID(owner)?.stem)
        case .attempt(let place), .place(let place): self.init(place.payment.stem)
        case .due(let object, _): self.init(object.owner?.merchant.stem ?? object.stem)
        case .record(let record): self.init(record.merchant.stem)
        case .feed, .eventCopy: self.init(IdentifierStem(beginning: key.id))
        case .delivery(let progress): self.init(progress.endpoint.stem)
        case .totals(let totals): self.init(totals.owner.merchant.stem)
        case .turnover(let turnover): self.init(turnover.owner.merchant.stem)
        case .money(let row): self.init(row)
        case .backup(let row): self.init(row)
        case .opaque(let row) where row.kind == .retention: self = RetentionRows.fate(of: row)
        case .opaque(let row) where row.kind == .mention:
            self.init(IdentifierStem(beginning: row.id))
        case .opaque(let row): self = row.merchantDigest.map { .followsOwner($0) } ?? .stays
        case .shard, .auditPlace, .changes, .postings: self = .stays
        }
    }

    private init(_ stem: IdentifierStem?, else other: RowFate = .stays) {
        self = stem.map { .follows($0.slot) } ?? other
    }

    package init(_ row: MoneyRow) {
        switch row {
        case .transaction(let line), .share(let line): self.init(line.id.stem)
        case .purse(let purse): self.init(purse.owner.merchant.stem)
        case .piece(let file, _, _): self.init(file.stem)
        case .submission(let submission): self.init(submission.payment.stem)
        case .order(let delivery): self.init(delivery.payout.stem)
        case .bookings(let bookings): self.init(bookings.payout.stem)
        // Both shards go on from the same line, and from the same day of payouts.
        case .cursor(let cursor): self = .shared(.money(.cursor(cursor.inherited)))
        case .progress(let progress):
            self.init(
                BookSource(progress.file.header.source)?.merchant?.stem,
                else: .shared(.money(.progress(progress.inherited))))
        case .account(let account):
            self.init(
                BookSource(account.cursor.source)?.merchant?.stem,
                else: .shared(.money(.account(account.inherited))))
        case .inbox(.arrival(let file)): self = .shared(.money(.inbox(.arrival(file.inherited))))
        case .terminal, .inbox(.mark), .inbox(.seen), .inbox(.refused), .inbox(.tally):
            self = .shared(.money(row))
        // Pages add these up over all shards.
        case .inbox(.books), .inbox(.transfer), .inbox(.repeated): self = .stays
        // Each shard refuses a file by itself.
        case .break(let found) where found.kind == .file: self = .shared(.money(row))
        // A payment, transaction or payout finds its break by its own id. That of a line stays.
        case .break(let found):
            let prefix = ["pi_", "txn_", PayoutKind.prefix, DeviceKind.prefix]
                .first { found.id.hasPrefix($0) }
            self.init(prefix.flatMap { IdentifierStem(beginning: found.id.dropFirst($0.count)) })
        }
    }

    package init(_ row: BackupRow) {
        switch row {
        case .replay: self = .shared(.backup(row))
        case .catalog, .archivedFirst: self = .stays
        case .adopted(_, let payment): self.init(payment.stem)
        case .charge(let charge): self.init(charge.payment.stem)
        case .doubt(let doubt): self.init(doubt.merchant?.stem, else: .shared(.backup(row)))
        // The child needs the period whose idempotency keys are lost.
        case .restoration(var restoration):
            restoration.history = ""
            self = .shared(.backup(.restoration(restoration)))
        }
    }
}

extension IdentifierStem {
    /// The stem at the start of a row's id.
    package init?(beginning text: some StringProtocol) {
        self.init(utf8: text.utf8.prefix(Self.characterCount))
    }
}
