import Primitives

/// The fate of a kind of stored row. Splits, restores, retention, erasure and the guard against
/// card numbers read it from the table in `KindTable.swift`, and keep no lists of their own.
///
/// Nothing here has a default, so a new kind needs a decision for each duty. The texts of the cases
/// are printed in the manual.
package struct KindPolicy: Sendable {
    package enum Split: Hashable, Sendable {
        case followsMerchant
        /// The parent keeps the row, and the child gets a copy.
        case shared
        case stays
        /// The kind has rows of merchants and rows of the shard, which `RowFate` tells apart.
        case byRow
    }

    /// The treatment of changes after the restored moment. Deletions and erasures are always
    /// carried, and so is a version that asks for it in its header.
    package enum Restore: Hashable, Sendable {
        /// Archived at once, and taken from the later log.
        case carried
        /// Taken from the later log, as far as that has no gap.
        case replayed
        /// Lost, and named in the restore's report.
        case named
        case rebuilt(from: String)
        case lost(because: String)
    }

    package enum Retention: Hashable, Sendable {
        /// This period erases the row, and that of `payments` removes it. That of `invoices`
        /// removes its rows alone.
        case period(DataKind, Turn)
        /// Removed when the period of `payments` has passed since its merchant was closed.
        case withAccount
        /// Each replica removes the row in its own time, so many milliseconds after its creation.
        case expires(after: Int64)
        /// Each replica removes the row once an entry has emptied it.
        case untilEmptied
        /// Removed with its payment, payout or other object.
        case withParent
        /// Replaced by its month's sums when the period of `payments` has passed since that month.
        case withMonth
        case forever(because: String)
    }

    /// The order of a pass of retention. A kind comes before the kinds that it keeps alive.
    package enum Turn: Comparable, Sendable {
        case payments, intents, sessions, customers, cards, others
    }

    package enum Erasure: Hashable, Sendable {
        case noPerson
        /// An object of a payer, with its `object` and the prefix of its ids in the API.
        case erased(Step, object: String, prefix: String)
        /// Holds copies of such objects, and is erased after them.
        case copies
        /// Made from such objects, and removed by its feature when they are erased.
        case derived
        /// Names persons who are no payers, or is kept by law.
        case kept(because: String)
    }

    /// The order of an erasure, in which an interrupted one still finds the rest.
    package enum Step: Comparable, Sendable {
        /// Only the values in the person's other rows lead to these.
        case mentions
        /// Once the customer and the cards are erased, no further payment begins.
        case owner
        case objects, copies
    }

    /// The protection of its free texts against card numbers.
    package enum Texts: Hashable, Sendable {
        case absent
        /// The leader searches them before it proposes a caller's change.
        case searched
        /// The leader cannot refuse them, or must not spend a payment's time on them.
        case screened(by: String)
    }

    package let split: Split
    package let restore: Restore
    package let retention: Retention
    package let erasure: Erasure
    package let texts: Texts

    init(
        _ split: Split, _ restore: Restore, _ retention: Retention, _ erasure: Erasure,
        _ texts: Texts
    ) {
        (self.split, self.restore, self.retention) = (split, restore, retention)
        (self.erasure, self.texts) = (erasure, texts)
    }

    /// Nil for a kind that a pass of retention does not read.
    package var turn: Turn? {
        switch retention {
        case .period(_, let turn): turn
        case .withAccount: .others
        case .expires, .untilEmptied, .withParent, .withMonth, .forever: nil
        }
    }

    /// Nil for a kind that an erasure does not search.
    package var step: Step? {
        switch erasure {
        case .erased(let step, _, _): step
        case .copies: .copies
        case .noPerson, .derived, .kept: nil
        }
    }
}

/// A kind of data with a period of its own.
package enum DataKind: String, CaseIterable, Sendable, BinaryCodable {
    /// Payments, payouts and all rows that come with them are removed.
    case payments
    /// Payments, sessions, setups and guests' cards lose their personal data.
    case personalData = "personal_data"
    /// Unused customers are erased, with their cards.
    case customers
    /// Unused cards without a customer are erased.
    case guestCards = "guest_cards"
    /// Invoices and credit notes outlast erasures as copies. From version 26 of the cluster on.
    case invoices

    /// Visa admits some disputes for 540 days, and SEPA for 13 months.
    package static let disputeDayCount = 540
    /// A century.
    package static let dayCountMax = 36_500
}
