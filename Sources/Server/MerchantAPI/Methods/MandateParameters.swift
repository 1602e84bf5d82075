package import Payments
package import Primitives
import Requests

/// Reads the parameters of mandates.
package enum MandateParameters {
    private static let group = "mandate_data[customer_acceptance]"
    /// Every debit keeps a copy of it.
    private static let userAgentCharacterCountMax = 512
    /// A merchant's clock may be so far ahead of the node's.
    private static let leadSecondsMax: Int64 = 300

    /// The mandate that a payer accepts in a browser, or without an address on paper.
    package static func accepted(
        from address: String?, userAgent: String?, at time: Timestamp? = nil, prefix: String? = nil,
        in context: ReadingContext
    ) -> Mandate {
        // Banks compare references without regard to case.
        let random = Base62.random(Mandate.randomCharacterCount, from: context.random).uppercased()
        return Mandate(
            reference: (prefix ?? "") + random, accepted: time ?? context.now, ipAddress: address,
            userAgent: userAgent.map {
                String(CardNumber.masked(in: $0).unicodeScalars.prefix(userAgentCharacterCountMax))
            })
    }

    /// `mandate_data`. A browser's is accepted online, now and by that browser.
    static func read(
        _ parameters: inout Parameters, prefix: String?,
        client: (address: String, userAgent: String)?, in context: ReadingContext
    ) throws(APIError) -> Mandate? {
        guard try parameters.group("mandate_data") else { return nil }
        let types = [("online", true)] + (client == nil ? [("offline", false)] : [])
        guard let isOnline = try parameters.choice(group + "[type]", of: types) else {
            throw .missing(group + "[type]")
        }
        if let client {
            _ = try parameters.boolean(group + "[online][infer_from_client]")
            return accepted(
                from: client.address, userAgent: client.userAgent, prefix: prefix, in: context)
        }
        let time = try time(&parameters, in: context)
        guard isOnline else {
            _ = try parameters.group(group + "[offline]")
            return accepted(from: nil, userAgent: nil, at: time, prefix: prefix, in: context)
        }
        let name = group + "[online][ip_address]"
        let address = try parameters.required(name)
        guard PayerAddress(address) != nil else {
            throw .invalid("Invalid \(name): it must be an IPv4 or IPv6 address.", param: name)
        }
        let agent = try parameters.required(group + "[online][user_agent]")
        return accepted(from: address, userAgent: agent, at: time, prefix: prefix, in: context)
    }

    /// `mandate`, which can only be that of the `payment_method` beside it.
    static func checkNamed(_ parameters: inout Parameters, for method: MethodDraft?)
        throws(APIError)
    {
        guard let text = try parameters.text("mandate") else { return }
        guard case .stored(let id) = method, text == id.mandateID else {
            throw .invalid(
                "Invalid mandate: it must be the mandate of the payment_method that is passed with "
                    + "it.", code: "payment_intent_mandate_invalid", param: "mandate")
        }
    }

    static func prefix(_ parameters: inout Parameters) throws(APIError) -> String? {
        let name = "payment_method_options[sepa_debit][mandate_options][reference_prefix]"
        guard let prefix = try parameters.clearableText(name, characterCountMax: 12) else {
            return nil
        }
        let allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.".utf8
        guard prefix.utf8.allSatisfy({ allowed.contains($0) }) else {
            throw .invalid(
                "Invalid \(name): it can hold capitals from A to Z, digits, '-' and '.', which all "
                    + "banks pass on.", code: "invalid_mandate_reference_prefix_format", param: name
            )
        }
        return prefix
    }

    private static func time(
        _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> Timestamp? {
        let name = group + "[accepted_at]"
        guard let seconds = try parameters.positiveInteger(name) else { return nil }
        guard seconds <= context.now.seconds + leadSecondsMax else {
            throw .invalid("Invalid \(name): it must be a past time, in seconds.", param: name)
        }
        return Timestamp(milliseconds: seconds * 1000)
    }
}
