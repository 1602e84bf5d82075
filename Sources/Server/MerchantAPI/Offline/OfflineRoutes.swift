import Payments
import Primitives
import Records
import Requests

/// A merchant has one set of offline terms in each mode.
enum OfflineRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/offline_settings", .plain, retrieve, key: .account, team: .read,
            feature: nil),
        .command(
            "POST", "/v1/offline_settings", .plain, update, key: .account, team: .develop,
            feature: .deferredPayments
        ).presenting(by: updated),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let standing = try await call.reader.offlineStanding()
        return Answer(for: call.viewer) { $0.offlineSettings(standing, isLive: call.caller.isLive) }
    }

    private static func update(
        _ id: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        var change = OfflineChange()
        change.isEnabled = try parameters.boolean("enabled")
        change.defersPayments = try parameters.boolean("defer_payments")
        if try parameters.boolean("accept_liability") != true, change.isEnabled == true {
            throw .invalid(
                "An issuer may decline an offline payment after the customer has left, and you "
                    + "bear that loss. To agree, also pass accept_liability=true.",
                param: "accept_liability")
        }
        change.ageSecondsMax = try parameters.integer("max_age_seconds")
        let ages = OfflineTerms.ageSecondsRange
        if let age = change.ageSecondsMax, !ages.contains(age) {
            throw .invalid(
                "max_age_seconds must be between \(ages.lowerBound) and \(ages.upperBound) "
                    + "(72 hours).", param: "max_age_seconds")
        }
        for currency in Currency.all {
            if let limit = try limit(of: currency, &parameters) { change.limits.append(limit) }
        }
        try parameters.finish()
        return .object(.command(.edit(.changeOffline(change))))
    }

    private static func updated(
        _ record: MerchantRecord, _: CommandDraft, _ reader: MerchantReader
    ) async throws(APIError) -> Answer? {
        guard case .offlineSettings(let settings) = record else { return nil }
        var standing = try await reader.offlineStanding()
        standing.terms = settings.terms
        return Answer(for: reader.viewer) {
            $0.offlineSettings(standing, isLive: reader.caller.isLive)
        }
    }

    private static func limit(
        of currency: Currency, _ parameters: inout Parameters
    ) throws(APIError) -> OfflineTerms.Limit? {
        let name = "limits[\(currency.code)]"
        guard try parameters.group(name) else {
            return parameters.has(name) ? .init(currency, amountMax: 0, sumMax: 0) : nil
        }
        func amount(_ part: String, in range: ClosedRange<Int64>) throws(APIError) -> Int64 {
            let param = "\(name)[\(part)]"
            guard let value = try parameters.integer(param) else { throw .missing(param) }
            guard range.contains(value) else {
                throw .invalid(
                    "\(param) must be between \(range.lowerBound) and \(range.upperBound).",
                    param: param)
            }
            return value
        }
        let largest = try amount("max_amount", in: currency.chargeMinimum...currency.chargeMaximum)
        let sum = try amount("max_sum", in: largest...Money.chargeMaximum)
        return OfflineTerms.Limit(currency, amountMax: largest, sumMax: sum)
    }
}

extension MerchantReader {
    /// Switched off while the cluster has older nodes.
    func offlineStanding() async throws(APIError) -> OfflineStanding {
        guard clusterVersion.supports(.deferredPayments) else {
            return OfflineStanding(OfflineTerms())
        }
        return try await ask(.offline)
    }
}
