import Payments
import Primitives
import Records
import Requests

/// Reads the commands about tax rates, test clocks and the billing settings.
enum TermsParameters {
    private static let taxTypes = """
        admissions_tax amusement_tax attendance_tax communications_tax digital_excise_tax
        entertainment_tax get_fund gross_receipts_tax gst hospitality_tax hst igst jct lease_tax
        luxury_tax mass_transit_parking_tax nhil parking_tax pst qst resort_tax retail_delivery_fee
        rst sales_tax service_tax tourism_tax utility_users_tax vat
        """.split(whereSeparator: \.isWhitespace).map(String.init)
    /// Stripe retries for up to two months.
    private static let retryDaySumMax = 60

    static func createTaxRate(
        _: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let details = try taxDetails(&parameters)
        guard details.displayName != nil else { throw .missing("display_name") }
        guard let isInclusive = try parameters.boolean("inclusive") else {
            throw .missing("inclusive")
        }
        guard let percentage = try parameters.percentage("percentage") else {
            throw .missing("percentage")
        }
        return try parameters.finish(.createTaxRate(percentage, isInclusive: isInclusive, details))
    }

    static func updateTaxRate(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = TaxRateID(stem: try TermsRoutes.taxRates.stem(text))
        let update = try taxDetails(&parameters)
        return try parameters.finish(.updateTaxRate(id, update))
    }

    private static func taxDetails(_ parameters: inout Parameters) throws(APIError) -> TaxRateUpdate
    {
        var update = TaxRateUpdate()
        update.isActive = try parameters.boolean("active")
        update.displayName = try parameters.text("display_name", characterCountMax: 50)
        // Each line of an invoice has copies of its rates.
        update.description = try parameters.textUpdate("description", characterCountMax: 500)
        update.jurisdiction = try parameters.textUpdate("jurisdiction", characterCountMax: 50)
        if parameters.has("country") { update.country = .set(try parameters.country("country")) }
        update.state = try parameters.textUpdate("state", characterCountMax: 10)
        if let type = try parameters.choice("tax_type", of: taxTypes.map { ($0, $0) }) {
            update.taxType = .set(type)
        }
        update.metadata = try parameters.metadataUpdate()
        return update
    }

    static func createClock(
        _: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        guard let frozen = try parameters.moment("frozen_time") else {
            throw .missing("frozen_time")
        }
        let name = try parameters.clearableText("name", characterCountMax: 300)
        return try parameters.finish(.createClock(frozen: frozen, name: name))
    }

    static func advanceClock(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = TestClockID(stem: try TermsRoutes.clocks.stem(text))
        guard let target = try parameters.moment("frozen_time") else {
            throw .missing("frozen_time")
        }
        return try parameters.finish(.advanceClock(id, target: target))
    }

    static func deleteClock(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish(.deleteClock(TestClockID(stem: try TermsRoutes.clocks.stem(text))))
    }

    static func changeSettings(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        var update = BillingSettingsUpdate()
        if let texts = try parameters.texts("retry_days", countMax: BillingSettings.retryCountMax) {
            let days = texts.compactMap { Int($0) }.filter { (1...retryDaySumMax).contains($0) }
            guard days.count == texts.count, days.reduce(0, +) <= retryDaySumMax else {
                throw .invalid(
                    "Each of retry_days is a whole number from 1 on, and together they are at "
                        + "most \(retryDaySumMax).", param: "retry_days")
            }
            update.retryDays = days
        }
        update.lastResort = try parameters.word(
            "after_last_retry", of: BillingSettings.LastResort.allCases)
        let afterReturn = try parameters.word(
            "after_returned_debit", of: BillingSettings.AfterReturn.allCases)
        if context.clusterVersion.supports(.renewalRecovery) {
            update.afterReturn = afterReturn
        } else if afterReturn == .markPastDue {
            throw .invalid(
                "mark_past_due needs cluster version 26. The gateway's operator runs "
                    + "`sunny cluster version --raise`.", param: "after_returned_debit")
        }
        update.numberPrefix = try parameters.textUpdate("number_prefix", characterCountMax: 12)
        if case .set(let prefix?) = update.numberPrefix,
            !prefix.utf8.allSatisfy({ Base62.value(of: $0) != nil })
                || prefix != prefix.uppercased()
        {
            throw .invalid("number_prefix has only capitals and digits.", param: "number_prefix")
        }
        update.footer = try parameters.textUpdate("footer")
        return try parameters.finish(.changeSettings(update))
    }
}

extension Parameters {
    /// Rejects unread parameters, and returns the command.
    func finish(_ command: TermsCommand) throws(APIError) -> CommandDraft {
        try finish()
        return .object(.command(.terms(command)))
    }

    /// A number from 0 to 100 with at most four decimal places.
    mutating func percentage(_ name: String) throws(APIError) -> Percentage? {
        guard let text = try text(name) else { return nil }
        let step = DecimalAmount.partCount / 10_000
        if let (whole, fraction) = DecimalAmount(text)?.parts, whole <= 100, fraction % step == 0 {
            let millionths = whole * 10_000 + fraction / step
            if millionths <= Percentage.whole { return Percentage(millionths: millionths) }
        }
        throw .invalid(
            "Invalid decimal: \(APIError.shown(text)). It must be from 0 to 100, with at most 4 "
                + "decimal places.", param: name)
    }
}
