import Payments
import Primitives

/// Reads the parameters with which an intent takes regional methods.
enum MethodParameters {
    /// `payment_method_types` and the methods' `payment_method_options`; nil without both. The
    /// kinds are empty where only options were sent.
    static func terms(
        _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> MethodTerms? {
        try terms(
            try kinds(&parameters, "payment_method_types"), allowed: [], &parameters, in: context)
    }

    /// The two lists of an intent. Each type of `payment_method_types` has to fit it; those of
    /// `allowed_payment_method_types` that do not are left out.
    static func lists(
        _ parameters: inout Parameters
    ) throws(APIError) -> (named: [Instrument.Kind], allowed: [Instrument.Kind]) {
        let name = "allowed_payment_method_types"
        let named = try kinds(&parameters, "payment_method_types")
        let allowed = try kinds(&parameters, name)
        guard named.isEmpty || allowed.isEmpty || named == allowed else {
            throw .invalid(
                "You may only specify one of these parameters: \(name), payment_method_types.",
                param: name)
        }
        // A card fits every intent.
        let isPlain = allowed == [.card] && !parameters.has("automatic_payment_methods[enabled]")
        return isPlain ? (allowed, []) : (named, named.isEmpty ? allowed : [])
    }

    static func kinds(_ parameters: inout Parameters, _ list: String) throws(APIError)
        -> [Instrument.Kind]
    {
        var kinds: [Instrument.Kind] = []
        for (place, name) in try parameters.takeArray(list).enumerated() {
            guard let kind = Instrument.Kind(name: name) else {
                throw .invalid(
                    "The payment method type '\(APIError.shown(name))' is not supported by this "
                        + "gateway: \(list) can hold "
                        + Instrument.Kind.allCases.map(\.name).joined(separator: ", ") + ".",
                    param: "\(list)[\(place)]")
            }
            let listed = kind == .processorPage ? .card : kind
            if !kinds.contains(listed) { kinds.append(listed) }
        }
        return kinds
    }

    static func terms(
        _ kinds: [Instrument.Kind], allowed: [Instrument.Kind], _ parameters: inout Parameters,
        in context: ReadingContext
    ) throws(APIError) -> MethodTerms? {
        var options = try options(&parameters, in: context)
        if context.clusterVersion.supports(.regionalMethods) || allowed != [.card] {
            options.allowed = allowed
        }
        guard !kinds.isEmpty || options != MethodTerms.Options() else { return nil }
        let terms = MethodTerms(kinds: kinds, options: options)
        if context.clusterVersion.supports(.regionalMethods) { return terms }
        guard terms.unlessPlain == nil else { throw .beingUpdated }
        return nil
    }

    /// `mandate_data` and the options of one confirmation; nil without both.
    ///
    /// - Parameter client: the payer's browser, where that sends the request.
    static func confirmation(
        _ parameters: inout Parameters, confirms: Bool = true,
        client: (address: String, userAgent: String)? = nil,
        in context: ReadingContext
    ) throws(APIError) -> RegionalConfirmation? {
        let options = try options(&parameters, in: context)
        let mandate = try MandateParameters.read(
            &parameters, prefix: options.mandatePrefix, client: client, in: context)
        guard confirms || mandate == nil else {
            throw .invalid(
                "The parameter mandate_data can only be used with confirm=true.",
                param: "mandate_data")
        }
        let lifetime = options.pixLifetime(at: context.now)
        guard mandate != nil || lifetime != nil else { return nil }
        guard context.clusterVersion.supports(.regionalMethods) else { throw .beingUpdated }
        return RegionalConfirmation(mandate: mandate, lifetimeSeconds: lifetime)
    }

    /// The merchant has one configuration, which may be named.
    static func readConfiguration(
        _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> Bool {
        let name = "payment_method_configuration"
        guard let id = try parameters.text(name) else { return false }
        try MethodConfigurationRoutes.check(id, of: context.merchant, param: name, status: 400)
        return true
    }

    /// Refuses an unread parameter of another type, and names that type.
    static func refuseIfMisplaced(_ entry: Parameters.Entry, among entries: [Parameters.Entry])
        throws(APIError)
    {
        let name = APIError.shown(entry.name)
        if entry.path.suffix(2) == ["billing_details", "tax_id"] {
            throw .invalid("\(name) can only be used for a new method of type pix.", param: name)
        }
        let types = Instrument.Kind.allCases.map(\.name) + ["online", "offline"]
        guard let depth = entry.path.firstIndex(where: types.contains),
            let type = entries.first(where: { $0.path == entry.path[..<depth] + ["type"] }),
            type.value != entry.path[depth]
        else { return }
        throw .invalid("\(name) can only be used with type \(entry.path[depth]).", param: name)
    }

    private static func options(
        _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> MethodTerms.Options {
        var options = MethodTerms.Options()
        guard parameters.hasGroup("payment_method_options") else { return options }
        let after = "payment_method_options[pix][expires_after_seconds]"
        let at = "payment_method_options[pix][expires_at]"
        guard !parameters.has(after) || !parameters.has(at) else {
            throw .invalid(
                "You may only specify one of these parameters: \(after), \(at).", param: at)
        }
        options.pixLifetimeSeconds = try pixEnd(&parameters, after, in: PixMethod.lifetimes).map {
            Int($0)
        }
        // A retry gets its stored answer for a day. The shard refuses a time that has passed.
        let now = context.now.seconds
        let times = now - 86_400...now + PixMethod.lifetimes.upperBound
        options.pixExpires = try pixEnd(&parameters, at, in: times).map {
            Timestamp(milliseconds: $0 * 1000)
        }
        options.mandatePrefix = try MandateParameters.prefix(&parameters)
        // The other clients are apps, for which there is no next action here.
        _ = try parameters.choice("payment_method_options[wechat_pay][client]", of: [("web", true)])
        return options
    }

    private static func pixEnd(
        _ parameters: inout Parameters, _ name: String, in range: ClosedRange<Int64>
    ) throws(APIError) -> Int64? {
        guard let end = try parameters.integer(name) else { return nil }
        let allowed = PixMethod.lifetimes
        guard range.contains(end) else {
            throw .invalid(
                "Invalid \(name): a Pix must expire in \(allowed.lowerBound) to "
                    + "\(allowed.upperBound) seconds.", param: name)
        }
        return end
    }
}
