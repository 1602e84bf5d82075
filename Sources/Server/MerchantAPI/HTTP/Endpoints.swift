import Payments

// The API's endpoints. A new one is a row of this table: a command with the function that reads its
// parameters (`CommandDraft.swift`), or a query with its answer (`MerchantService+queries.swift`).

extension Endpoint {
    static let all: [Endpoint] = [
        command(
            "POST", "/v1/payment_intents", .paymentIntent, CommandDraft.readPayment,
            mayCarryCard: true),
        command(
            "POST", "/v1/payment_intents/:id/confirm", .paymentIntent,
            CommandDraft.readConfirmation, mayCarryCard: true),
        command(
            "POST", "/v1/payment_intents/:id/capture", .paymentIntent, CommandDraft.readCapture),
        command(
            "POST", "/v1/payment_intents/:id/increment_authorization", .paymentIntent,
            CommandDraft.readIncrement),
        command(
            "POST", "/v1/payment_intents/:id/cancel", .paymentIntent,
            CommandDraft.readCancellation),
        command(
            "POST", "/v1/payment_intents/:id", .paymentIntent, CommandDraft.readPaymentChange,
            mayCarryCard: true),
        query("GET", "/v1/payment_intents", .list(.paymentIntent), MerchantService.paymentIntents),
        query(
            "GET", "/v1/payment_intents/search", .searchResult(.paymentIntent),
            MerchantService.searchPayments),
        query("GET", "/v1/payment_intents/:id", .paymentIntent, MerchantService.paymentIntent),
        command(
            "POST", "/v1/payment_methods", .paymentMethod, CommandDraft.readPaymentMethod,
            mayCarryCard: true),
        query("GET", "/v1/payment_methods/:id", .paymentMethod, MerchantService.paymentMethod),
        query("GET", "/v1/payment_methods", .list(.paymentMethod), MerchantService.paymentMethods),
        command(
            "POST", "/v1/payment_methods/:id", .paymentMethod, CommandDraft.readMethodChange),
        command(
            "POST", "/v1/payment_methods/:id/attach", .paymentMethod, CommandDraft.readAttachment),
        command(
            "POST", "/v1/payment_methods/:id/detach", .paymentMethod, CommandDraft.readDetachment),
        query("GET", "/v1/charges", .list(.charge), MerchantService.charges),
        query("GET", "/v1/charges/search", .searchResult(.charge), MerchantService.searchCharges),
        query("GET", "/v1/charges/:id", .charge, MerchantService.charge),
        command("POST", "/v1/charges", .charge, CommandDraft.readCharge),
        command("POST", "/v1/charges/:id", .charge, CommandDraft.readChargeChange),
        command("POST", "/v1/charges/:id/capture", .charge, CommandDraft.readChargeCapture),
        query("GET", "/v1/charges/:id/refunds", .list(.refund), MerchantService.refunds),
        command("POST", "/v1/charges/:id/refunds", .refund, CommandDraft.readRefund),
        command(
            "POST", "/v1/tokens", .token, CommandDraft.readToken, mayCarryCard: true),
        query("GET", "/v1/tokens/:id", .token, MerchantService.token),
        command("POST", "/v1/refunds", .refund, CommandDraft.readRefund),
        command("POST", "/v1/refunds/:id/cancel", .refund, CommandDraft.readRefundCancellation),
        query("GET", "/v1/refunds", .list(.refund), MerchantService.refunds),
        query("GET", "/v1/refunds/:id", .refund, MerchantService.refund),
        command("POST", "/v1/refunds/:id", .refund, CommandDraft.readRefundChange),
        command(
            "POST", "/v1/setup_intents", .setupIntent, CommandDraft.readSetup, mayCarryCard: true),
        command(
            "POST", "/v1/setup_intents/:id/confirm", .setupIntent,
            CommandDraft.readSetupConfirmation,
            mayCarryCard: true),
        command(
            "POST", "/v1/setup_intents/:id/cancel", .setupIntent, CommandDraft.readSetupCancellation
        ),
        command(
            "POST", "/v1/setup_intents/:id", .setupIntent, CommandDraft.readSetupChange,
            mayCarryCard: true),
        query("GET", "/v1/setup_intents", .list(.setupIntent), MerchantService.setupIntents),
        query("GET", "/v1/setup_intents/:id", .setupIntent, MerchantService.setupIntent),
        command("POST", "/v1/customers", .customer, CommandDraft.readCustomer),
        query("GET", "/v1/customers", .list(.customer), MerchantService.customers),
        query(
            "GET", "/v1/customers/search", .searchResult(.customer), MerchantService.searchCustomers
        ),
        query("GET", "/v1/customers/:id", .customer, MerchantService.customer),
        command("POST", "/v1/customers/:id", .customer, CommandDraft.readCustomerChange),
        command("DELETE", "/v1/customers/:id", .plain, CommandDraft.readCustomerDeletion),
        query(
            "GET", "/v1/customers/:id/payment_methods", .list(.paymentMethod),
            MerchantService.customerMethods),
        query(
            "GET", "/v1/customers/:id/sources", .plain,
            MerchantService.emptyListOfCustomer("sources")),
        query(
            "GET", "/v1/customers/:id/subscriptions", .plain,
            MerchantService.emptyListOfCustomer("subscriptions")),
        query(
            "GET", "/v1/customers/:id/tax_ids", .plain,
            MerchantService.emptyListOfCustomer("tax_ids")),
        command("POST", "/v1/checkout/sessions", .session, CommandDraft.readSession),
        command(
            "POST", "/v1/checkout/sessions/:id/expire", .session, CommandDraft.readSessionExpiry),
        query("GET", "/v1/checkout/sessions", .list(.session), MerchantService.sessions),
        query("GET", "/v1/checkout/sessions/:id", .session, CheckoutKind.sessions.retrieval),
        query(
            "GET", "/v1/checkout/sessions/:id/line_items", .list(.lineItem),
            CheckoutKind.sessions.lines),
        command("POST", "/v1/payment_links", .paymentLink, CommandDraft.readLink),
        command("POST", "/v1/payment_links/:id", .paymentLink, CommandDraft.readLinkChange),
        query("GET", "/v1/payment_links", .list(.paymentLink), MerchantService.links),
        query("GET", "/v1/payment_links/:id", .paymentLink, CheckoutKind.links.retrieval),
        query(
            "GET", "/v1/payment_links/:id/line_items", .list(.lineItem), CheckoutKind.links.lines),

        query("GET", "/v1/events", .plain, MerchantService.events),
        query("GET", "/v1/events/:id", .plain, MerchantService.event),
        query("POST", "/v1/events/:id/retry", .plain, MerchantService.resendEvent),
        command("POST", "/v1/webhook_endpoints", .plain, CommandDraft.readEndpoint),
        query("GET", "/v1/webhook_endpoints", .plain, MerchantService.webhookEndpoints),
        query("GET", "/v1/webhook_endpoints/:id", .plain, MerchantService.webhookEndpoint),
        command("POST", "/v1/webhook_endpoints/:id", .plain, CommandDraft.readEndpointChange),
        command(
            "DELETE", "/v1/webhook_endpoints/:id", .plain, CommandDraft.readEndpointDeletion),
        command(
            "POST", "/v1/webhook_endpoints/:id/roll_secret", .plain, CommandDraft.readSecretChange),
        query("GET", "/v1/balance", .balance, MerchantService.balance),
        query(
            "GET", "/v1/balance_transactions", .list(.balanceTransaction),
            MerchantService.transactions),
        query(
            "GET", "/v1/balance_transactions/:id", .balanceTransaction,
            MerchantService.transaction),
        command("POST", "/v1/payouts", .payout, CommandDraft.readPayout),
        command("POST", "/v1/payouts/:id", .payout, CommandDraft.readPayoutChange),
        command("POST", "/v1/payouts/:id/cancel", .payout, CommandDraft.readPayoutCancellation),
        query("GET", "/v1/payouts", .list(.payout), MerchantService.payouts),
        query("GET", "/v1/payouts/:id", .payout, MerchantService.payout),

        query("GET", "/v1/disputes", .list(.dispute), CaseKind.disputes.listing),
        query("GET", "/v1/disputes/:id", .dispute, CaseKind.disputes.retrieval),
        command("POST", "/v1/disputes/:id", .dispute, CommandDraft.readDisputeChange),
        command("POST", "/v1/disputes/:id/close", .dispute, CommandDraft.readDisputeClosing),
        query(
            "GET", "/v1/radar/early_fraud_warnings", .list(.fraudWarning), CaseKind.warnings.listing
        ),
        query(
            "GET", "/v1/radar/early_fraud_warnings/:id", .fraudWarning,
            CaseKind.warnings.retrieval),
        query("GET", "/v1/reviews", .list(.review), MerchantService.reviews),
        query("GET", "/v1/reviews/:id", .review, MerchantService.review),
        command("POST", "/v1/reviews/:id/approve", .review, CommandDraft.readApproval),
        query("GET", "/v1/radar/rules", .plain, MerchantService.rules),
        command("POST", "/v1/radar/rules", .plain, CommandDraft.readRule),
        command("POST", "/v1/radar/rules/replace", .plain, CommandDraft.readRuleReplacement),
        query("POST", "/v1/radar/rules/test", .plain, MerchantService.testRule),
        command("DELETE", "/v1/radar/rules/:id", .plain, CommandDraft.readRuleDeletion),
        upload("POST", "/v1/files"),
        query("GET", "/v1/files", .list(.file), MerchantService.files),
        query("GET", "/v1/files/:id", .file, MerchantService.file),
        query("GET", "/v1/files/:id/contents", .plain, MerchantService.fileContents),

        query("GET", "/v1/account", .account, MerchantService.account),
        query("GET", "/v1/accounts", .list(.account), MerchantService.connectedAccounts),
        query("GET", "/v1/accounts/:id", .account, MerchantService.account),
        query(
            "GET", "/v1/accounts/:id/external_accounts", .list(.bankAccount),
            MerchantService.externalAccounts),
    ]
}
