/// The events that merchants are told of, by the names of the public API.
public enum EventType: UInt8, CaseIterable, Sendable {
    case paymentCreated = 1
    case paymentRequiresAction, paymentFailed, paymentSucceeded, paymentCapturableUpdated
    case paymentCanceled
    /// From version 8 of the cluster on.
    case paymentProcessing

    case chargeSucceeded = 16
    case chargeFailed, chargeCaptured, chargeUpdated, chargeRefunded, chargeExpired
    case chargeRefundUpdated

    case refundCreated = 32
    case refundUpdated, refundFailed

    case customerCreated = 48
    case customerUpdated, customerDeleted

    case methodAttached = 64
    case methodDetached, methodUpdated

    case setupCreated = 80
    case setupRequiresAction, setupSucceeded, setupFailed, setupCanceled

    /// After days of failures; not when its merchant disables it.
    case endpointDisabled = 96
    case disputeCreated = 112
    case disputeUpdated, disputeClosed, fundsWithdrawn, fundsReinstated, fraudWarningCreated
    case payoutCreated = 128
    case payoutUpdated, payoutPaid, payoutFailed, payoutCanceled, balanceAvailable, fileCreated
    /// Follows the creation of an automatic payout. From version 8 of the cluster on.
    case payoutReconciled
    case sessionCompleted = 144
    case sessionExpired, linkCreated, linkUpdated
    case reviewOpened = 160
    case reviewClosed

    public var name: String {
        switch self {
        case .paymentCreated: "payment_intent.created"
        case .paymentRequiresAction: "payment_intent.requires_action"
        case .paymentFailed: "payment_intent.payment_failed"
        case .paymentSucceeded: "payment_intent.succeeded"
        case .paymentCapturableUpdated: "payment_intent.amount_capturable_updated"
        case .paymentCanceled: "payment_intent.canceled"
        case .paymentProcessing: "payment_intent.processing"
        case .chargeSucceeded: "charge.succeeded"
        case .chargeFailed: "charge.failed"
        case .chargeCaptured: "charge.captured"
        case .chargeUpdated: "charge.updated"
        case .chargeRefunded: "charge.refunded"
        case .chargeExpired: "charge.expired"
        case .chargeRefundUpdated: "charge.refund.updated"
        case .refundCreated: "refund.created"
        case .refundUpdated: "refund.updated"
        case .refundFailed: "refund.failed"
        case .customerCreated: "customer.created"
        case .customerUpdated: "customer.updated"
        case .customerDeleted: "customer.deleted"
        case .methodAttached: "payment_method.attached"
        case .methodDetached: "payment_method.detached"
        case .methodUpdated: "payment_method.updated"
        case .setupCreated: "setup_intent.created"
        case .setupRequiresAction: "setup_intent.requires_action"
        case .setupSucceeded: "setup_intent.succeeded"
        case .setupFailed: "setup_intent.setup_failed"
        case .setupCanceled: "setup_intent.canceled"
        case .endpointDisabled: "webhook_endpoint.disabled"
        case .disputeCreated: "charge.dispute.created"
        case .disputeUpdated: "charge.dispute.updated"
        case .disputeClosed: "charge.dispute.closed"
        case .fundsWithdrawn: "charge.dispute.funds_withdrawn"
        case .fundsReinstated: "charge.dispute.funds_reinstated"
        case .fraudWarningCreated: "radar.early_fraud_warning.created"
        case .payoutCreated: "payout.created"
        case .payoutUpdated: "payout.updated"
        case .payoutPaid: "payout.paid"
        case .payoutFailed: "payout.failed"
        case .payoutCanceled: "payout.canceled"
        case .payoutReconciled: "payout.reconciliation_completed"
        case .balanceAvailable: "balance.available"
        case .fileCreated: "file.created"
        case .sessionCompleted: "checkout.session.completed"
        case .sessionExpired: "checkout.session.expired"
        case .linkCreated: "payment_link.created"
        case .linkUpdated: "payment_link.updated"
        case .reviewOpened: "review.opened"
        case .reviewClosed: "review.closed"
        }
    }

    /// The object that the event shows.
    public enum Subject: Sendable {
        case payment, charge, refund, dispute, fraudWarning, review, record
    }

    public var subject: Subject {
        switch self {
        case .paymentCreated, .paymentRequiresAction, .paymentFailed, .paymentSucceeded,
            .paymentCapturableUpdated, .paymentCanceled, .paymentProcessing:
            .payment
        case .chargeSucceeded, .chargeFailed, .chargeCaptured, .chargeUpdated, .chargeRefunded,
            .chargeExpired:
            .charge
        case .chargeRefundUpdated, .refundCreated, .refundUpdated, .refundFailed: .refund
        case .customerCreated, .customerUpdated, .customerDeleted, .methodAttached,
            .methodDetached, .methodUpdated, .setupCreated, .setupRequiresAction, .setupSucceeded,
            .setupFailed, .setupCanceled, .endpointDisabled, .payoutCreated, .payoutUpdated,
            .payoutPaid, .payoutFailed, .payoutCanceled, .balanceAvailable, .fileCreated,
            .payoutReconciled, .sessionCompleted, .sessionExpired, .linkCreated, .linkUpdated:
            .record
        case .disputeCreated, .disputeUpdated, .disputeClosed, .fundsWithdrawn, .fundsReinstated:
            .dispute
        case .fraudWarningCreated: .fraudWarning
        case .reviewOpened, .reviewClosed: .review
        }
    }

    /// Whether the event shows what its object was before.
    public var isChange: Bool {
        switch self {
        case .chargeUpdated, .chargeRefunded, .chargeRefundUpdated, .refundUpdated,
            .customerUpdated, .methodUpdated, .methodDetached, .disputeUpdated, .payoutUpdated,
            .linkUpdated:
            true
        case .paymentCreated, .paymentRequiresAction, .paymentFailed, .paymentSucceeded,
            .paymentCapturableUpdated, .paymentCanceled, .chargeSucceeded, .chargeFailed,
            .chargeCaptured, .chargeExpired, .refundCreated, .refundFailed, .customerCreated,
            .customerDeleted, .methodAttached, .setupCreated, .setupRequiresAction,
            .setupSucceeded, .setupFailed, .setupCanceled, .endpointDisabled, .disputeCreated,
            .disputeClosed, .fundsWithdrawn, .fundsReinstated, .fraudWarningCreated, .payoutCreated,
            .payoutPaid, .payoutFailed, .payoutCanceled, .balanceAvailable, .fileCreated,
            .payoutReconciled, .sessionCompleted, .sessionExpired, .linkCreated, .reviewOpened,
            .reviewClosed, .paymentProcessing:
            false
        }
    }
}
