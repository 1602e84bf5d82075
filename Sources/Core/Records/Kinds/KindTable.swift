public import Payments
import Primitives

// The tags and policies of all rows of a merchant shard. Tags are stored and sent: they never
// change. The switches have no default, so a kind without a policy does not compile.

extension RecordKind {
    public var schema: RecordSchema {
        switch self {
        case .customer:
            RecordSchema(
                .init(record: 1, query: 5, list: 0), needs: .records,
                created: .customerCreated, updated: .customerUpdated, deleted: .customerDeleted)
        case .method:
            RecordSchema(
                .init(record: 2, list: 1), needs: .records,
                updated: .methodUpdated)
        case .session: RecordSchema(.init(record: 7), needs: .checkout)
        case .setupIntent:
            RecordSchema(
                .init(record: 5, query: 12, list: 5), needs: .records)
        case .file: RecordSchema(.init(record: 6, list: 7), needs: .settlement)
        case .account: RecordSchema(.init(record: 0, list: 3), needs: .accounts)
        case .endpoint:
            RecordSchema(
                .init(record: 3, query: 6, list: 2), needs: .records)
        case .auditLine:
            RecordSchema(.init(record: 4, list: 4), needs: .accounts)
        case .payout: RecordSchema(.init(record: 6, list: 6), needs: .settlement)
        case .plan, .balance: RecordSchema(.init(record: 6), needs: .settlement)
        case .branding: RecordSchema(.init(record: 6), needs: .branding)
        case .sanctionsCase: RecordSchema(.init(record: 6), needs: .sanctions)
        case .adjustment: RecordSchema(.init(record: 6), needs: .breakActions)
        case .reportRun:
            RecordSchema(
                .init(record: 6, query: 221, list: 221), needs: .reports)
        case .paymentLink: RecordSchema(.init(record: 7), needs: .checkout)
        case .identityProvider:
            RecordSchema(.init(record: 210, query: 210), needs: .singleSignOn)
        case .privacyJob:
            RecordSchema(
                .init(record: 234, query: 234, list: 234), needs: .privacy)
        case .device, .deviceSale:
            RecordSchema(
                .init(record: rawValue, query: rawValue, list: rawValue),
                needs: .devices)
        case .chartBook:
            RecordSchema(.init(record: 233, query: 233), needs: .lake)
        case .cardFileBook: RecordSchema(.init(record: 140, query: 140), needs: .moving)
        case .assessmentBook:
            RecordSchema(.init(record: 246, query: 246), needs: .assessments)
        case .teamMember:
            RecordSchema(.init(record: 40, list: 40), needs: .teams)
        case .ruleBook: RecordSchema(.init(record: 50, list: 50), needs: .radar)
        case .valueList, .listItem:
            RecordSchema(
                .init(record: rawValue, query: rawValue), needs: .valueLists)
        case .product:
            RecordSchema(
                .init(record: 74, query: 74), needs: .catalog,
                created: .productCreated, updated: .productUpdated, deleted: .productDeleted)
        case .price:
            RecordSchema(
                .init(record: 75, query: 75), needs: .catalog,
                created: .priceCreated, updated: .priceUpdated)
        case .oauthClient, .oauthGrant:
            RecordSchema(
                .init(record: rawValue, query: rawValue, list: rawValue), needs: .oauth)
        case .lookupKey: RecordSchema(.init(record: 76), needs: .catalog)
        case .methodConfiguration:
            RecordSchema(.init(record: 115), needs: .regionalMethods)
        case .offlineSettings:
            RecordSchema(.init(record: 135), needs: .deferredPayments)
        case .firewallBook: RecordSchema(.init(record: 220), needs: .firewall)
        case .controlDefaults:
            RecordSchema(.init(record: rawValue, query: rawValue), needs: .merchantControls)
        case .flagBook: RecordSchema(.init(record: 162), needs: .featureFlags)
        case .promotionCodeEntry: RecordSchema(.init(record: rawValue), needs: .billing)
        case .storedCard, .cardRelease:
            RecordSchema(.init(record: rawValue), needs: .cardReferences)
        case .restoreNotice:
            RecordSchema(
                .init(record: rawValue, query: rawValue, list: rawValue),
                needs: .restoreNotices, created: .restoreNoticeCreated)
        case .keptDocument:
            RecordSchema(.init(record: rawValue, query: rawValue), needs: .fixedInvoices)
        case .mail: RecordSchema(.init(record: 128, query: 128, list: 128), needs: .mail)
        case .mailSettings: RecordSchema(.init(record: rawValue, query: rawValue), needs: .mail)
        case .mailCursor, .blockedAddress: RecordSchema(.init(record: rawValue), needs: .mail)
        case .cardStanding: RecordSchema(.init(record: rawValue), needs: .cardStops)
        case .credentialBook: RecordSchema(.init(record: 65), needs: .processors)
        case .subscription, .invoice, .invoiceItem, .customerTransaction, .testClock:
            RecordSchema(.init(record: rawValue, query: rawValue), needs: .billing)
        case .creditNote:
            RecordSchema(.init(record: rawValue, query: rawValue), needs: .creditNotes)
        case .coupon:
            RecordSchema(
                .init(record: rawValue, query: rawValue), needs: .billing,
                created: .couponCreated, updated: .couponUpdated, deleted: .couponDeleted)
        case .promotionCode:
            RecordSchema(
                .init(record: rawValue, query: rawValue), needs: .billing,
                created: .promotionCodeCreated, updated: .promotionCodeUpdated)
        case .taxRate:
            RecordSchema(
                .init(record: rawValue, query: rawValue), needs: .billing,
                created: .taxRateCreated, updated: .taxRateUpdated)
        case .portalConfiguration:
            RecordSchema(
                .init(record: rawValue, query: rawValue, list: rawValue), needs: .billing,
                created: .portalConfigurationCreated, updated: .portalConfigurationUpdated)
        case .portalSession:
            RecordSchema(
                .init(record: rawValue, query: rawValue), needs: .billing,
                created: .portalSessionCreated)
        case .billingSettings, .invoiceCounter:
            RecordSchema(.init(record: rawValue), needs: .billing)
        case .taxSettings: RecordSchema(.init(record: rawValue), needs: .automaticTax)
        case .alias, .handover: RecordSchema(.init(record: rawValue), needs: .moving)
        case .move: RecordSchema(.init(record: rawValue, query: rawValue), needs: .moving)
        case .moveFinding: RecordSchema(.init(record: rawValue, list: rawValue), needs: .moving)
        }
    }

    package var policy: KindPolicy {
        let setting = KindPolicy.Retention.forever(because: "a setting")
        let catalog = KindPolicy.Retention.forever(because: "the catalog")
        return switch self {
        case .customer:
            .init(
                .followsMerchant, .replayed, .period(.customers, .customers),
                .erased(.owner, object: "customer", prefix: CustomerKind.prefix), .searched)
        case .method:
            .init(
                .followsMerchant, .replayed, .period(.guestCards, .cards),
                .erased(.owner, object: "payment_method", prefix: "pm_"), .searched)
        case .session:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .sessions),
                .erased(.objects, object: "checkout.session", prefix: "cs_"), .searched)
        case .setupIntent:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .intents),
                .erased(.objects, object: "setup_intent", prefix: "seti_"), .searched)
        case .file:
            .init(
                .followsMerchant, .replayed, .period(.payments, .others),
                .erased(.objects, object: "file", prefix: "file_"), .searched)
        case .listItem:
            .init(
                .followsMerchant, .named, .withAccount,
                .erased(.mentions, object: "radar.value_list_item", prefix: "rsli_"), .searched)
        case .account, .endpoint, .oauthClient, .device:
            .init(.followsMerchant, .carried, setting, .noPerson, .searched)
        case .oauthGrant, .offlineSettings, .identityProvider:
            .init(.followsMerchant, .carried, setting, .noPerson, .absent)
        case .plan, .teamMember:
            .init(.followsMerchant, .carried, .withAccount, .kept(because: "staff"), .searched)
        case .sanctionsCase, .cardFileBook:
            .init(
                .followsMerchant, .carried, .forever(because: "evidence"), .kept(because: "staff"),
                .screened(by: "the admin routes"))
        case .ruleBook, .valueList, .chartBook:
            .init(.followsMerchant, .named, setting, .noPerson, .searched)
        case .branding, .methodConfiguration:
            .init(.followsMerchant, .named, setting, .noPerson, .absent)
        case .paymentLink, .product, .price:
            .init(.followsMerchant, .named, catalog, .noPerson, .searched)
        case .promotionCodeEntry: .init(.followsMerchant, .replayed, catalog, .noPerson, .absent)
        case .lookupKey:
            .init(
                .followsMerchant, .lost(because: "its price is named"), catalog, .noPerson, .absent)
        case .payout:
            .init(
                .followsMerchant, .replayed, .period(.payments, .intents),
                .kept(because: "staff"), .searched)
        case .reportRun, .cardStanding:
            .init(.followsMerchant, .replayed, .period(.payments, .others), .derived, .absent)
        case .privacyJob:
            .init(.followsMerchant, .replayed, .period(.payments, .others), .noPerson, .absent)
        case .deviceSale:
            .init(.followsMerchant, .carried, .period(.payments, .others), .noPerson, .absent)
        case .adjustment:
            .init(
                .followsMerchant, .replayed,
                .period(.payments, .others), .noPerson, .screened(by: "the readers of files"))
        case .storedCard:
            .init(
                .followsMerchant, .rebuilt(from: "its method"),
                .forever(because: "until its card is removed"), .derived, .absent)
        case .cardRelease:
            .init(
                .followsMerchant, .carried, .forever(because: "until it is done"), .noPerson,
                .absent)
        case .subscription:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .intents),
                .erased(.objects, object: "subscription", prefix: "sub_"), .searched)
        case .invoice:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .sessions),
                .erased(.objects, object: "invoice", prefix: "in_"), .searched)
        case .creditNote:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .sessions),
                .erased(.objects, object: "credit_note", prefix: "cn_"), .searched)
        case .keptDocument:
            .init(
                .followsMerchant, .carried, .period(.invoices, .others), .kept(because: "tax law"),
                .screened(by: "its original"))
        case .invoiceItem:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .sessions),
                .erased(.objects, object: "invoiceitem", prefix: "ii_"), .searched)
        case .customerTransaction:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .sessions),
                .erased(.objects, object: "customer_balance_transaction", prefix: "cbtxn_"),
                .searched)
        case .taxSettings: .init(.followsMerchant, .carried, setting, .noPerson, .searched)
        case .coupon, .promotionCode, .taxRate, .testClock:
            .init(.followsMerchant, .replayed, catalog, .noPerson, .searched)
        case .billingSettings: .init(.followsMerchant, .carried, setting, .noPerson, .searched)
        case .portalConfiguration: .init(.followsMerchant, .replayed, setting, .noPerson, .searched)
        case .portalSession:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .sessions),
                .erased(.objects, object: "billing_portal.session", prefix: "bps_"), .searched)
        case .mail:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .sessions),
                .erased(.objects, object: "mail", prefix: "mail_"), .searched)
        case .mailSettings: .init(.followsMerchant, .carried, setting, .noPerson, .searched)
        case .mailCursor:
            .init(.followsMerchant, .replayed, .forever(because: "a position"), .noPerson, .absent)
        case .blockedAddress: .init(.followsMerchant, .replayed, .withAccount, .derived, .absent)
        case .alias, .restoreNotice:
            .init(.followsMerchant, .replayed, .withAccount, .noPerson, .absent)
        case .move: .init(.followsMerchant, .carried, setting, .noPerson, .absent)
        case .handover:
            .init(.followsMerchant, .replayed, .period(.payments, .sessions), .noPerson, .absent)
        case .moveFinding:
            .init(
                .followsMerchant, .lost(because: "the next run finds it again"),
                .period(.payments, .others), .noPerson, .absent)
        case .invoiceCounter:
            .init(
                .followsMerchant, .rebuilt(from: "its invoices"), .forever(because: "a position"),
                .noPerson, .absent)
        case .balance:
            .init(
                .followsMerchant, .rebuilt(from: "the books"), .forever(because: "has no row"),
                .noPerson, .absent)
        // The operators' records are in slot 0, which never moves.
        case .auditLine:
            .init(
                .stays, .lost(because: "the copy continues the chain"),
                .forever(because: "evidence"), .kept(because: "staff"),
                .screened(by: "the audit log"))
        case .credentialBook, .firewallBook, .flagBook, .assessmentBook, .controlDefaults:
            .init(.stays, .carried, setting, .noPerson, .screened(by: "the admin routes"))
        }
    }
}

extension RowKind {
    package var policy: KindPolicy {
        let (minute, hour, day): (Int64, Int64, Int64) = (60_000, 3_600_000, 86_400_000)
        let learned = KindPolicy.Restore.lost(because: "screening learns again")
        // The margins protect decisions that have just read a row.
        let events = KindPolicy.Retention.expires(after: RecordedPayment.historyMilliseconds + day)
        let keys = IdempotencyRecord.lifetimeMilliseconds + hour
        let mintedKeys = IdempotencyRecord.mintedLifetimeMilliseconds + minute
        let sums = KindPolicy.Retention.forever(because: "sums")
        let position = KindPolicy.Retention.forever(because: "a position")
        let copied = KindPolicy.Texts.screened(by: "its object")
        let masked = KindPolicy.Texts.screened(by: "the readers of files")
        return switch self {
        case .payment:
            .init(
                .followsMerchant, .replayed, .period(.personalData, .payments),
                .erased(.objects, object: "payment_intent", prefix: "pi_"),
                .screened(by: "the API"))
        case .idempotency:
            .init(.followsMerchant, .replayed, .expires(after: keys), .copies, copied)
        case .mintedIdempotency:
            .init(.followsMerchant, .replayed, .expires(after: mintedKeys), .copies, copied)
        case .eventCopy: .init(.followsMerchant, .replayed, events, .copies, copied)
        case .feedPage: .init(.followsMerchant, .replayed, events, .noPerson, .absent)
        case .feed, .delivery: .init(.followsMerchant, .replayed, position, .noPerson, .absent)
        case .attempt, .refundPlace, .customerPayment, .disputePlace, .warningPlace, .reviewPlace,
            .transaction, .share, .submission:
            .init(.followsMerchant, .replayed, .withParent, .noPerson, .absent)
        case .mention:
            .init(.followsMerchant, .rebuilt(from: "its object"), .withParent, .noPerson, .absent)
        case .due, .setupDue, .fileDue, .sessionDue:
            .init(.followsMerchant, .rebuilt(from: "its object"), .untilEmptied, .noPerson, .absent)
        case .piece:
            .init(
                .followsMerchant, .replayed, .untilEmptied, .derived, .absent)
        case .purse, .totals, .turnover:
            .init(.followsMerchant, .replayed, sums, .noPerson, .absent)
        case .books: .init(.byRow, .replayed, sums, .noPerson, .absent)
        case .cursor, .progress: .init(.byRow, .replayed, position, .noPerson, masked)
        case .clearingBreak:
            .init(.byRow, .replayed, .period(.payments, .others), .noPerson, masked)
        case .backup:
            .init(
                .byRow, .rebuilt(from: "the restore"), .period(.payments, .others), .noPerson,
                .absent)
        case .shard: .init(.stays, .rebuilt(from: "the restore"), position, .noPerson, .absent)
        case .auditPlace:
            .init(
                .stays, .lost(because: "with its line"), .forever(because: "evidence"), .noPerson,
                .absent)
        case .profile, .knownProfile:
            .init(.followsMerchant, learned, .expires(after: 90 * day), .derived, .absent)
        // It is no merchant's, and reaches the child's nodes only within its jurisdiction.
        case .cardHistory: .init(.stays, learned, .expires(after: 90 * day), .derived, .absent)
        case .models: .init(.shared, .named, .forever(because: "a setting"), .noPerson, .absent)
        case .pack:
            .init(
                .stays, .named, .forever(because: "a setting"), .noPerson,
                .screened(by: "the readers of packs"))
        case .postings: .init(.shared, .replayed, position, .noPerson, .absent)
        case .postingPage: .init(.stays, .replayed, .withMonth, .noPerson, .absent)
        case .changes:
            .init(.shared, .lost(because: "the lake is rebuilt"), position, .noPerson, .absent)
        // Outlasts a long weekend, and is well within the history of payments.
        case .changePage:
            .init(
                .shared, .lost(because: "the lake is rebuilt"), .expires(after: 7 * day), .noPerson,
                .absent)
        case .retention:
            .init(
                .byRow, .carried, .forever(because: "a setting"), .noPerson,
                .screened(by: "the admin routes"))
        }
    }
}
