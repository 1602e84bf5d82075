import Payments
import Primitives
import Records

extension JSONWriter {
    mutating func offlineSettings(_ standing: OfflineStanding, isLive: Bool) {
        member("object", "offline_settings")
        offlineTerms(standing.terms)
        member("livemode", isLive)
        object("waiting") { writer in
            writer.member("count", standing.count)
            writer.object("sums") { writer in
                for sum in standing.sums { writer.member(sum.currency.code, sum.minorUnits) }
            }
        }
    }

    mutating func offlineTerms(_ terms: OfflineTerms) {
        member("defer_payments", terms.defersPayments)
        member("enabled", terms.isEnabled)
        object("limits") { writer in
            for limit in terms.limits {
                writer.object(limit.currency.code) { writer in
                    writer.member("max_amount", limit.amountMax)
                    writer.member("max_sum", limit.sumMax)
                }
            }
        }
        member("max_age_seconds", terms.ageSecondsMax)
    }

    /// Only a payment or charge that was taken offline has this member.
    mutating func offline(
        _ facts: OfflineFacts?, expires: Timestamp? = nil, needsAttention: Bool = false
    ) {
        guard let facts else { return }
        object("offline") { writer in
            writer.declare(.offline)
            writer.member("device", facts.device)
            writer.member("expires_at", expires?.seconds)
            writer.member("needs_attention", needsAttention)
            writer.member("number", facts.device == nil ? nil : Int64(clamping: facts.number))
            writer.member("stored_at", facts.storedAt.seconds)
        }
    }

    /// The members of `last_payment_error`.
    mutating func deferralError(_ end: Deferral.End, of payment: Payment) {
        member("code", end.code)
        member("message", end.message)
        if let method = payment.deferral?.method { embed(method, of: payment) }
        member("type", APIError.Kind.apiError.rawValue)
    }
}

extension ObjectSchema {
    fileprivate static let offline = Self([], publicMembers: "expires_at stored_at")
}

extension Deferral.End {
    fileprivate var message: String {
        switch self {
        case .expired:
            "No acquirer could take this offline payment within max_age_seconds. Nothing was "
                + "charged."
        case .restored:
            "The gateway was restored from a backup while this offline payment waited. It may "
                + "have been charged under another id: look for a payment with "
                + "metadata.sunny_adopted before you confirm it again."
        }
    }
}
