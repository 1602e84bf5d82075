// The numbers of all rows of a merchant shard. They are stored and sent, so they never change.
// Their tags and policies are in `Records/Kinds/KindTable.swift`.

/// A kind of record. Its raw value is the number of its rows.
public enum RecordKind: UInt8, CaseIterable, Sendable {
    case customer = 10
    case method = 2
    case session = 36
    case setupIntent = 19
    case file = 31
    case account = 9
    case endpoint = 11
    case auditLine = 18
    case payout = 29
    case plan = 30
    case paymentLink = 37
    case teamMember = 40
    case ruleBook = 51
    case credentialBook = 65
    case storedCard, cardRelease
    case cardStanding = 100
    case keptDocument = 141
    case restoreNotice = 103
    case product = 74
    case price, lookupKey
    case branding = 92
    case oauthClient = 195
    case oauthGrant
    case methodConfiguration = 115
    case offlineSettings = 135
    case identityProvider = 210
    case valueList, listItem
    case flagBook = 162
    case controlDefaults = 163
    case firewallBook = 220
    case reportRun = 221
    case sanctionsCase = 223
    case assessmentBook = 246
    case chartBook = 233
    case taxSettings = 120
    case cardFileBook = 140
    case privacyJob = 234
    case device = 152
    case deviceSale = 153
    case adjustment = 154
    case subscription = 170
    case invoice, invoiceItem, customerTransaction, coupon, promotionCode, taxRate, testClock
    case billingSettings, invoiceCounter
    case promotionCodeEntry = 180
    case creditNote = 125
    case portalConfiguration = 184
    case portalSession
    case mail = 128
    case mailSettings, mailCursor, blockedAddress
    case alias = 190
    case move, handover, moveFinding
    /// Has no row: only events keep it.
    case balance = 0

    /// The tag of `ObjectRefusal.noSuchRecord`; nil where the kind's feature has its own refusal.
    package var missingTag: UInt8? {
        switch self {
        case .customer: 1
        case .endpoint: 2
        case .setupIntent: 8
        case .privacyJob, .device, .deviceSale, .restoreNotice: rawValue
        default: nil
        }
    }
}

/// A kind of row that is no record. Its raw value is the number of its rows.
public enum RowKind: UInt8, CaseIterable, Sendable {
    case payment = 1
    case idempotency = 3
    case books, shard
    /// Minted keys, which expire after a minute and not a day.
    case mintedIdempotency
    case attempt, due
    /// The last page of a feed, which grows.
    case feed = 12
    case feedPage, eventCopy, delivery, refundPlace, customerPayment
    case setupDue = 20
    case transaction, share, purse, cursor, progress, clearingBreak, piece, submission
    case fileDue = 32
    case disputePlace, warningPlace, backup
    case sessionDue = 38
    case totals = 41
    case auditPlace, turnover
    /// An approved card or customer without a slot. Its number is below that of the slots, so that
    /// a split purges it after them.
    case knownProfile = 49
    case profile = 50
    case reviewPlace = 52
    case models = 55
    /// The shelf of a kind of packs, or a piece of a pack.
    case pack
    /// A card's payments and reports at all merchants of the jurisdiction.
    case cardHistory = 200
    /// The last page of the log of changes for the lake, and the full ones.
    case changes = 227
    case changePage
    /// The marks and the last page of a posting log, and its other pages.
    case postings = 230
    case postingPage
    /// Periods, legal holds, and the sums of removed payments.
    case retention = 240
    /// That an object names a customer, a card or another object.
    case mention

    /// Numbers that are taken for further rows of risk models: released nodes store them unread.
    public static let reservedForModels: ClosedRange<UInt8> = 57...59
}
