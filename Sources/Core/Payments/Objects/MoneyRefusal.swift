public import Primitives

/// Reasons to reject a command about a payout, a file, evidence or a report.
public enum MoneyRefusal: String, Hashable, Sendable, CaseIterable, BinaryCodable {
    case noSuchPayout
    /// The nodes' files name no bank for the mode.
    case noBank
    case noBankAccount
    case noSuchFile
    /// The file is evidence of too many open disputes.
    case fileIsBusy
    case filesExhausted
    case evidenceOverdue
    /// From version 10 on.
    case noSuchLogo
    /// From version 15 on.
    case reportEndsLater, unknownZone, noAutomaticPayout, reportsExhausted
    /// From version 16 on.
    case reportStartsEarlier
    /// From version 16 on.
    case payoutsHeld
    /// A restore's window of doubt is open. From version 21 on.
    case inDoubt
}
