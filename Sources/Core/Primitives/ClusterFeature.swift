/// Something that a node may write or send only once every node can read it.
public enum ClusterFeature: Hashable, Sendable {
    /// The units that an attempt was sent in.
    case acquirerUnits
    /// Each currency's own maximum of a payment.
    case largerAmounts
    /// The terms of a payment as they were sent.
    case termsDetails
    /// Advices that carry the card.
    case cardsInAdvices
    /// Stamps that correct a clock.
    case correctedStamps

    /// Accounts, their keys and the audit log.
    case accounts
    /// Customers, setup intents, webhook endpoints, and changes of payments.
    case records
    /// Events, and the feed that keeps them.
    case events
    /// The circumstances of a confirmation.
    case confirmationContext
    /// The flag `chaos`, and faults on request.
    case chaosFlag

    /// Rotated keys, resealed cards and erasure.
    case keyRotation
    /// Peers without the post-quantum layer are refused.
    case postQuantumPeers

    /// Settlement, balance transactions, payouts, evidence, and holds that expire.
    case settlement
    /// The clock of test mode.
    case testClock

    /// The archive, restores and adoption.
    case backups
    /// Spans in the answers of peers.
    case traces

    /// Checkout sessions and payment links.
    case checkout
    /// Team members, and their lines in the audit log.
    case teams
    /// The totals of the console.
    case hourlyTotals
    /// Searches by description and email addresses.
    case furtherSearchFields
    /// Routes and fallbacks.
    case routing
    /// Risk decisions, profiles, rules and reviews.
    case radar
    /// Installed models.
    case riskModels
    /// Verification codes that are sealed in a series.
    case codeSeries

    /// Rising shares, their corrections, and failed captures.
    case risingShares
    /// Refunds of a hold that can still be captured.
    case refundsOfOpenHolds
    /// `confirmation_method=manual`.
    case manualConfirmation
    /// An event for every change that Stripe has one for.
    case furtherEvents
    /// Maestro, Elo, Mir and Troy.
    case furtherBrands
    /// Rules over the issuer's check, and the approvals that they block.
    case issuerCheckRules
    /// Models of one currency.
    case modelUnits
    /// Revoked operators and removed nodes.
    case revocations
    /// Erased evidence.
    case evidenceErasure
    /// Filters of balance transactions that a shard's leader applies.
    case balanceFilters

    /// Processors over HTTPS: their attempts, notices, credentials and books.
    case processors

    /// Products and prices.
    case catalog
    /// Sessions with stored prices, addresses, phones or custom fields; updates; orders of zero.
    case checkoutDetails
    /// Calls with a publishable key, and customer sessions.
    case browserCalls
    /// A merchant's logo, and receipts.
    case branding
    /// Searches by names and order references, and filters of the console.
    case supportSearch

    /// Merchant numbers, terminals and references that an acquirer assigns.
    case acquirerIdentities
    /// A merchant's country, address and tax id.
    case merchantProfiles
    /// Installed card ranges, and what they say of a card.
    case cardRanges
    /// Payouts that are delivered at most once.
    case singleDelivery
    /// Files in the formats of banks and acquirers.
    case foreignFiles
    /// Keys that are protected by a key which stays in the HSM.
    case residentKeys
    /// The trouble of an ISO 8583 link in its owner's report.
    case hostTroubles

    /// Payment methods other than cards, their mandates and their surpluses.
    case regionalMethods
    /// Settlement currencies, and packs of rates.
    case conversion

    /// Shards that split, and placements that change.
    case splits
    /// More than 16 nodes, their machines, and connections on demand.
    case largeClusters
    /// The replacement of dead nodes, and retries of attempts that a crash caught.
    case healing
    /// Nodes' load in their reports, and leaders and replicas that move by it.
    case loadBalancing
    /// The smaller rows of a payment.
    case compactRows

    /// Clients of OAuth, their grants and tokens.
    case oauth
    /// Teams' identity providers, and their members.
    case singleSignOn
    /// Rules of requests, reputation, decoys, and limits for the whole cluster.
    case firewall

    /// Cards' history across merchants, stored rings and rates, scores without labels.
    case sharedRisk
    /// Value lists, the further attributes of rules, and screened setup intents.
    case valueLists
    /// Report runs, and saved charts.
    case reports
    /// The changes of shards, as the lake reads them.
    case lake
    /// Rule packs, what they decide of a payment, and merchants' facts for authorities.
    case rulePacks
    /// Lists of sanctions, and payouts that a hit holds.
    case sanctions
    /// Redaction jobs, and closed merchants.
    case privacy
    /// Periods of retention, and legal holds.
    case retention
    /// The dates of certifications, audits and penetration tests.
    case assessments

    /// Edge nodes, and their revocations.
    case edges
    /// Merchants' offline terms, and payments that wait for a link.
    case deferredPayments
    /// Registered devices, and the payments that they queue.
    case devices
    /// Sets of nodes, and canaries.
    case releases
    /// Flags by merchant, region and percentage.
    case featureFlags

    /// Fixed fees in a merchant's settlement currency.
    case settlementFees
    /// Balance transactions for money that a payout leaves behind, and the query for its reasons.
    case heldFunds
    /// Further attempts of offline payments whose processor has failed.
    case offlineRetries
    /// Reports of fraud that count at their own merchant, and end with a won dispute.
    case fraudReports
    /// Parameters of Stripe's that are stored and shown, such as a customer's languages.
    case shopParameters
    /// The claim in which an identity provider names a person's address.
    case addressClaims
    /// The makers of invitations, keys, endpoints and devices.
    case makers

    /// One kind of row for the times at which records are due.
    case dueRows
    /// Typed fields in the operators' audit log.
    case auditFields
    /// Restricted keys that see a client secret only where they may confirm.
    case guardedSecrets
    /// The leader's refusal of a record that has a card number.
    case kindPolicies

    /// Refunds, captures and ends of holds that a processor has made unasked; its deadlines.
    case processorActs
    /// The money of a break, and the entries by which an operator ends it.
    case breakActions
    /// A processor's reason for a refusal, and fallbacks of unsent attempts without a policy.
    case refusalReasons

    /// The money of an archive's later log, adopted under its own ids and keys.
    case laterMoney
    /// A restored shard's window of doubt, and the money that counterparts tell of it.
    case windowOfDoubt
    /// References that name the merchant, and processors' keys that follow from the shop's.
    case derivedKeys
    /// Snapshots of any size, in pieces that resume.
    case largeSnapshots

    /// Cards that stay at a processor, and the facts of a card that was entered on its page.
    case cardReferences
    /// Setup intents that wait for a processor's page or challenge.
    case processorSetups

    /// Recurring prices, subscriptions, invoices and all that comes with them.
    case billing

    /// Imported ids, the move from Stripe, and card files.
    case moving

    /// Shorter forms of a payment's entries, rows and frames.
    case leanPayments

    /// Adoption as a stored fact of payments and payouts.
    case adoptionFacts
    /// Duties that move to a node which reaches their counterpart.
    case reachability
    /// The mark of an upgrade, apart from the operators' switches.
    case upgradeMarks
    /// The answer that a change of leader has interrupted a backup.
    case backupInterruptions
    /// A decline's advice, and approval rates by the issuer's country.
    case declineAdvice
    /// Cards that get no automatic attempt, and renewals that wait for the gateway.
    case cardStops
    /// Announced renewals, returned debits, first purchases, and cards that an invoice keeps.
    case renewalRecovery
    /// Plans with ids of their own, and payment methods from tokens.
    case planIDs
    /// Fields that an operator has exempted from the guard against card numbers.
    case textExemptions
    /// Each merchant's approved cards, on disk.
    case knownCards
    /// A merchant's own risk thresholds.
    case riskThresholds
    /// Merchants' notices of a restore, for whose confirmation renewals wait.
    case restoreNotices
    /// The log of postings, from which the provider's books are read.
    case postings
    /// The list of merchants' debts, and their repayments and write-offs.
    case merchantDebts
    /// Operators' controls over merchants, and debts that hold back payouts.
    case merchantControls
    /// Prices by payment method and card origin, and the report of fees.
    case methodPrices
    /// Merchants' sales, refunds and disputes by day, and their ranking by exposure.
    case turnover
    /// An invoice's own copy of its seller, due dates, and invoices of single payments.
    case fixedInvoices
    /// Tax registrations, packs of VAT rates, and the tax that follows from them.
    case automaticTax
    /// Credit notes, and their sums on invoices.
    case creditNotes
    /// The outbox of mail, and the links that mail carries.
    case mail
    /// The index of the objects that name a customer, a card or another object.
    case mentions
    /// The win of a dispute that was lost.
    case lateWins

    /// The first version that has it.
    public var version: ClusterVersion {
        switch self {
        case .acquirerUnits, .largerAmounts, .termsDetails, .cardsInAdvices, .correctedStamps:
            .second
        case .accounts, .records, .events, .confirmationContext, .chaosFlag: .third
        case .keyRotation, .postQuantumPeers: .fourth
        case .settlement, .testClock: .fifth
        case .backups, .traces: .sixth
        case .checkout, .teams, .hourlyTotals, .furtherSearchFields, .routing, .radar, .riskModels,
            .codeSeries:
            .seventh
        case .risingShares, .refundsOfOpenHolds, .manualConfirmation, .furtherEvents,
            .furtherBrands, .issuerCheckRules, .modelUnits, .revocations, .evidenceErasure,
            .balanceFilters:
            .eighth
        case .processors: .ninth
        case .catalog, .checkoutDetails, .browserCalls, .branding, .supportSearch: .tenth
        case .acquirerIdentities, .merchantProfiles, .cardRanges, .singleDelivery, .foreignFiles,
            .residentKeys, .hostTroubles:
            .eleventh
        case .regionalMethods, .conversion: .twelfth
        case .splits, .largeClusters, .healing, .loadBalancing, .compactRows: .thirteenth
        case .oauth, .singleSignOn, .firewall: .fourteenth
        case .sharedRisk, .valueLists, .reports, .lake: .fifteenth
        case .rulePacks, .sanctions, .privacy, .retention, .assessments: .sixteenth
        case .edges, .deferredPayments, .devices, .releases, .featureFlags: .seventeenth
        case .settlementFees, .heldFunds, .offlineRetries, .fraudReports, .shopParameters,
            .addressClaims, .makers:
            .eighteenth
        case .dueRows, .auditFields, .guardedSecrets, .kindPolicies: .nineteenth
        case .processorActs, .breakActions, .refusalReasons: .twentieth
        case .laterMoney, .windowOfDoubt, .derivedKeys, .largeSnapshots: .twentyFirst
        case .cardReferences, .processorSetups: .twentySecond
        case .billing: .twentyThird
        case .moving: .twentyFourth
        case .leanPayments: .twentyFifth
        case .adoptionFacts, .reachability, .upgradeMarks, .backupInterruptions, .declineAdvice,
            .cardStops, .renewalRecovery, .planIDs, .textExemptions, .knownCards, .riskThresholds,
            .restoreNotices, .postings, .merchantDebts, .merchantControls, .methodPrices, .turnover,
            .fixedInvoices, .automaticTax, .creditNotes, .mail, .mentions, .lateWins:
            .twentySixth
        }
    }
}

extension ClusterVersion {
    public func supports(_ feature: ClusterFeature) -> Bool { self >= feature.version }
}
