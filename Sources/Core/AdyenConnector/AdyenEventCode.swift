import Connectors

/// The meaning of an event of a standard webhook. A test holds the list to Adyen's OpenAPI file.
enum AdyenEventCode {
    case authorisation, offerClosed, expire, cancel, cancelOrRefund
    case capture, captureFailed, refund, refundFailed
    /// - endsInquiry: the same code also ends a request for information.
    case dispute(ProcessorDispute.Stage, endsInquiry: Bool = false)
    case movesNoMoney
    /// The gateway cannot follow it, and money may have moved: it becomes a break.
    case unknown

    init(_ code: String) { self = Self.meanings[code] ?? .unknown }

    static let meanings: [String: AdyenEventCode] = [
        "AUTHORISATION": .authorisation, "OFFER_CLOSED": .offerClosed, "EXPIRE": .expire,
        "CANCELLATION": .cancel, "TECHNICAL_CANCEL": .cancel, "CANCEL_OR_REFUND": .cancelOrRefund,
        "CAPTURE": .capture, "CAPTURE_FAILED": .captureFailed, "REFUND": .refund,
        "REFUND_FAILED": .refundFailed, "REFUNDED_REVERSED": .refundFailed,

        "REQUEST_FOR_INFORMATION": .dispute(.inquiry),
        "NOTIFICATION_OF_CHARGEBACK": .dispute(.open), "CHARGEBACK": .dispute(.open),
        "ISSUER_RESPONSE_TIMEFRAME_EXPIRED": .dispute(.won, endsInquiry: true),
        "PREARBITRATION_WON": .dispute(.won), "PREARBITRATION_ISSUER_WITHDRAWN": .dispute(.won),
        "SCHEME_ARBITRATION_WON": .dispute(.won),
        "DISPUTE_DEFENSE_PERIOD_ENDED": .dispute(.lost, endsInquiry: true),
        "SECOND_CHARGEBACK": .dispute(.lost), "PREARBITRATION_ACCEPTED": .dispute(.lost),
        "PREARBITRATION_LOST": .dispute(.lost), "SCHEME_ARBITRATION_LOST": .dispute(.lost),

        // It only says that the issuer has the defense. The report's row brings the money back.
        "CHARGEBACK_REVERSED": .movesNoMoney,
        // Steps and remarks of a dispute, whose outcome has an event of its own.
        "INFORMATION_SUPPLIED": .movesNoMoney, "ISSUER_COMMENTS": .movesNoMoney,
        "PREARBITRATION_OPEN": .movesNoMoney, "PREARBITRATION_DECLINED": .movesNoMoney,
        "SCHEME_ARBITRATION": .movesNoMoney,
        // A warning: a chargeback may follow.
        "NOTIFICATION_OF_FRAUD": .movesNoMoney,
        // The cancel or refund after a review, and a refund that has waited, have their own events.
        "MANUAL_REVIEW_ACCEPT": .movesNoMoney, "MANUAL_REVIEW_REJECT": .movesNoMoney,
        "POSTPONED_REFUND": .movesNoMoney,
        // The hold has another amount. Only its capture moves money.
        "AUTHORISATION_ADJUSTMENT": .movesNoMoney,
        // Each payment of an order, and each retry of Auto Rescue, has its own AUTHORISATION.
        "ORDER_OPENED": .movesNoMoney, "ORDER_CLOSED": .movesNoMoney, "AUTORESCUE": .movesNoMoney,
        "CANCEL_AUTORESCUE": .movesNoMoney,
        // About a cardholder's authentication, a stored card, or a payer's new bank account.
        "AUTHENTICATION": .movesNoMoney, "RECURRING_CONTRACT": .movesNoMoney,
        "ACH_NOTIFICATION_OF_CHANGE": .movesNoMoney,
        "DIRECT_DEBIT_NOTICE_OF_CHANGE_NOTIFICATION": .movesNoMoney,
        // Reports are fetched by their numbers.
        "REPORT_AVAILABLE": .movesNoMoney,

        // Payouts to third parties, refunds without a payment or at a terminal, and a payment that
        // has left Adyen. The gateway orders none, so with its reference they need an operator.
        "PAYOUT_THIRDPARTY": .unknown, "PAYOUT_DECLINE": .unknown, "PAYOUT_EXPIRE": .unknown,
        "PAIDOUT_REVERSED": .unknown, "REFUND_WITH_DATA": .unknown, "VOID_PENDING_REFUND": .unknown,
        "HANDLED_EXTERNALLY": .unknown,
    ]
}

extension AdyenConnector {
    /// The codes that have a meaning in the list.
    package static var eventCodes: Set<String> { Set(AdyenEventCode.meanings.keys) }
}
