import Payments
import Primitives
import Records
import Requests
import Rules

extension JSONWriter {
    /// The members of the `outcome` of a charge.
    ///
    /// - Parameters:
    ///   - type: and `message`, as the attempt's state alone has them.
    mutating func outcome(
        of attempt: Attempt, _ decline: Decline?, type: String, message: String,
        _ expansion: Expansion?
    ) {
        let risk = attempt.risk ?? RiskDecision()
        var (type, message, reason) = (type, message, decline?.reason.declineCode)
        switch risk.action {
        case .block:
            (type, reason) = ("blocked", risk.rule == nil ? "highest_risk_level" : "rule")
            message =
                if risk.rule != nil {
                    "One of your rules blocked this payment."
                } else if risk.isCardTesting {
                    "This payment was blocked as a part of card testing."
                } else if risk.findings.contains(.reportedHere) {
                    "This card is blocked, as one of your payments with it was reported as fraud."
                } else {
                    "This payment was blocked as too risky."
                }
        case .review where attempt.hold != nil:
            (type, reason) = ("manual_review", risk.rule == nil ? "elevated_risk_level" : "rule")
            message =
                risk.rule == nil
                ? "This payment has an elevated risk, and was placed in your review queue."
                : "One of your rules placed this payment in your review queue."
        case .allow where attempt.hold != nil && risk.rule?.action == .allow: reason = "rule"
        case .allow, .review: break
        }
        if let rule = attempt.unmetRule { (type, message) = ("blocked", rule.unmetMessage) }
        member("reason", reason)
        if let law = attempt.presence.law { regulations(law) }
        member("risk_level", risk.level.name)
        if let score = risk.score { member("risk_score", Int64(score)) }
        if let score = risk.anomalyScore { member("anomaly_score", Int64(score)) }
        if let rule = risk.rule {
            reference("rule", rule.id.description, expansion?["rule"]) { writer, _ in
                writer.rule(rule)
            }
        }
        member("seller_message", message)
        member("type", type)
    }

    mutating func fraudDetails(_ attempt: Attempt, of payment: Payment) {
        object("fraud_details") { writer in
            if attempt.isBlocked, attempt.risk?.rule == nil, attempt.unmetRule == nil {
                writer.member("stripe_report", "fraudulent")
            }
            guard attempt.number == payment.attempts.count - 1 else { return }
            switch payment.terms.details.judgement.report {
            case .safe?: writer.member("user_report", "safe")
            case .fraudulent?: writer.member("user_report", "fraudulent")
            case .withdrawn?, nil: break
            }
        }
    }

    mutating func radarOptions(_ attempt: Attempt) {
        object("radar_options") { writer in
            guard let device = attempt.presence.screening?.payer.device else { return }
            writer.member("session", device)
        }
    }

    /// The member `review` of a payment, or of one of its charges.
    mutating func review(of payment: Payment, charge: Int? = nil, _ expansion: Expansion) {
        guard let found = payment.review, found.attempt == charge ?? found.attempt else {
            return null("review")
        }
        reference("review", payment.reviewID(found), expansion["review"]) {
            $0.review(found, of: payment, $1)
        }
    }

    /// The members of a `review`.
    mutating func review(_ review: Review, of payment: Payment, _ expansion: Expansion) {
        let attempt = payment.attempts[review.attempt]
        member("id", payment.reviewID(review))
        member("object", "review")
        member("billing_zip", attempt.method.billing.postalCode)
        reference("charge", payment.chargeID(attempt), expansion["charge"]) {
            $0.charge(attempt, of: payment, $1)
        }
        let isRefund = review.closing == .canceled && version.precedes(.canceledReviews)
        let closing = isRefund ? .refunded : review.closing
        member("closed_reason", closing?.rawValue)
        member("created", review.opened.seconds)
        member("ip_address", attempt.presence.screening?.payer.address)
        null("ip_address_location")
        member("livemode", payment.isLive)
        member("open", review.closing == nil)
        member("opened_reason", "rule")
        reference("payment_intent", payment.id.description, expansion["payment_intent"]) {
            $0.payment(payment, $1)
        }
        member("reason", closing?.rawValue ?? "rule")
        null("session")
    }

    /// The members of a `radar.rule`.
    mutating func rule(_ rule: StoredRule) {
        member("id", rule.id.description)
        member("object", "radar.rule")
        member("action", rule.action.name)
        member("predicate", rule.predicate)
    }

    /// The same for the rule's author.
    fileprivate mutating func rule(_ stored: StoredRule, _ warnings: RuleWarnings) {
        rule(stored)
        self.warnings(
            stored.condition.map {
                warnings.about(
                    $0, requestsChallenge: stored.action == .challenge,
                    blocks: stored.action == .block)
            } ?? ["This release cannot read the rule, and leaves it out."])
    }

    mutating func warnings(_ texts: [String]) {
        array("warnings") { writer in for text in texts { writer.element(text) } }
    }

    mutating func rules(_ rules: [StoredRule], _ warnings: RuleWarnings) {
        list(url: "/v1/radar/rules", hasMore: false) { writer in
            for rule in rules { writer.object { $0.rule(rule, warnings) } }
        }
    }

    /// The answer to a change that has led to `book`.
    mutating func result(of change: RuleChange, in book: RuleBook, _ warnings: RuleWarnings) {
        switch change {
        case .add(let added): rule(book.twin(of: added) ?? added, warnings)
        case .remove(let id): deleted(id.description, "radar.rule")
        case .replace: rules(book.rules, warnings)
        case .thresholds: thresholds(book.thresholds, warnings)
        }
    }
}

extension Payment {
    fileprivate func reviewID(_ review: Review) -> String {
        PartID(payment: id, number: review.attempt).text(prefix: PartID.reviewPrefix)
    }
}

extension PartID {
    static let reviewPrefix = "prv_"
}

extension APIError {
    static func noSuchReview(_ text: String) -> APIError {
        .noSuch("review", text, param: "id", status: 404)
    }

    init(_ refusal: RuleRefusal) {
        func missing(_ name: String, status: Int = 404, param: String = "id") -> APIError {
            APIError(
                status: status, kind: .invalidRequest, code: "resource_missing",
                message: "No such \(name).", param: param)
        }
        switch refusal {
        case .noSuchRule: self = missing("rule")
        case .noSuchList: self = missing("value list")
        case .noSuchItem: self = missing("value list item")
        case .noSuchParent: self = missing("value list", status: 400, param: "value_list")
        case .noSuchAlias:
            self = .invalid(
                "The rule names a value list that does not exist in this mode. Create it first.")
        case .otherItemType:
            self = .invalid(
                "The rule looks an attribute up in a value list of another item_type. Use a list "
                    + "of the attribute's type, or one of strings.")
        case .aliasTaken:
            self = .invalid(
                "A value list with this alias already exists.", code: "resource_already_exists",
                param: "alias")
        case .listInUse:
            self = .invalid(
                "A rule names this value list. Remove the rule before you delete the list or "
                    + "change its alias.")
        case .listsExhausted:
            self = .invalid(
                "You can have \(ValueList.countMax) value lists with \(ListItem.countMax) items "
                    + "together. Delete some first.")
        case .unfitValue:
            self = .invalid(
                "Invalid value: it must be one value of the list's item_type and nothing else: no "
                    + "name in front of an e-mail address, no separator behind it, and no number "
                    + "in place of a fingerprint.", param: "value")
        case .valueListed:
            self = .invalid(
                "This item already exists in this value list.", code: "resource_already_exists",
                param: "value")
        case .rulesExhausted:
            self = .invalid(
                "You can have \(RuleBook.countMax) rules with \(RuleBook.byteCountMax) bytes "
                    + "together. Remove one, or join several with `in`.")
        }
    }
}
