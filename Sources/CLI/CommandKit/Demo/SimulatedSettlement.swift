package import ArgumentParser

/// The format of a simulated ISO 8583 acquirer's settlement files.
package enum SimulatedSettlement: String, CaseIterable, Codable, Sendable, ExpressibleByArgument {
    case sunny, csv

    package static var help: ArgumentHelp {
        """
        The format of the settlement files: sunny, or csv for a daily report net of fees, which \
        the link reads with a column mapping. [default: sunny]
        """
    }

    /// The lines of the link's configuration.
    var settings: [String] {
        guard self == .csv else { return [] }
        return [
            "settlement:",
            "  units: minor",
            "  columns: {kind: Type, reference: RRN, batch: Batch, date: Date, currency: Currency,",
            "    gross: Gross, fees: Fee, net: Net, case: Case, reason: Reason, due: Reply By}",
            "  kinds: {sale: Sale, refund: Refund, refund_returned: Refund Return, total: End,",
            "    inquiry: Retrieval, dispute: Dispute, dispute_closed: Dispute Won,",
            "    chargeback: Chargeback, fraud_warning: Fraud}",
        ]
    }
}
