import Cluster
import Links
package import Payments
import Primitives
import Records

/// The `payment_method_types` of intents, and the check of a confirmation against them.
package struct MethodKinds {
    private let context: CommandContext
    private var shard: ShardGateway { context.shard }

    package init(_ context: CommandContext) { self.context = context }

    /// Cards, and the methods that fit, that a link serves and that the merchant has switched on;
    /// nil for cards alone.
    package func automatic(fitting fits: (Instrument.Kind) -> Bool) async -> [Instrument.Kind]? {
        guard shard.host.clusterVersion.supports(.regionalMethods),
            shard.routing.directory.hasRegionalMethods
        else { return nil }
        let served = context.offer.methods
        let fitting = Instrument.Kind.regional.filter { served.contains($0) && fits($0) }
        // No row is read where only cards could pay.
        guard !fitting.isEmpty else { return nil }
        let enabled = await shard.replica.methodConfiguration(of: context.owner).enabled
        let kinds = fitting.filter { enabled.contains($0) }
        return kinds.isEmpty ? nil : [.card] + kinds
    }

    /// The methods of a payment for which its merchant has named none.
    func unnamedMethods(of terms: PaymentTerms) async throws(Refusal) -> MethodTerms? {
        let automatic = terms.details.automaticMethods
        let options = terms.details.methods?.options ?? MethodTerms.Options()
        func refusal(of kind: Instrument.Kind) -> MethodRefusal? {
            automatic?.allowsRedirects == false && kind.rules?.mechanism == .redirect
                ? MethodRefusal(kind, .notListed) : MethodRefusal(of: kind, under: terms)
        }
        var kinds: [Instrument.Kind]?
        if let first = options.allowed.first {
            kinds = options.allowed.filter { refusal(of: $0) == nil }
            if kinds == [], let refusal = refusal(of: first) { throw .object(.method(refusal)) }
        } else if automatic?.isEnabled == true {
            kinds = await self.automatic { refusal(of: $0) == nil }
        }
        guard kinds != nil || terms.details.methods != nil else { return nil }
        return MethodTerms(kinds: kinds ?? [.card], options: options).unlessPlain
    }

    /// The methods of a payment after an update: automatic ones follow the new terms, and named
    /// ones have to fit them.
    func methods(
        of payment: Payment, after update: PaymentUpdate
    ) async throws(Refusal) -> MethodTerms? {
        let old = payment.terms.details.methods ?? MethodTerms(kinds: [.card])
        let given = update.methods.applied(to: nil) ?? MethodTerms(kinds: [])
        let kinds = given.kinds.isEmpty ? old.kinds : given.kinds
        var options = given.options.replacing(old.options)
        let isAutomatic =
            payment.terms.details.automaticMethods?.isEnabled == true || !options.allowed.isEmpty
        // No later update brings back a method that this one takes away.
        if isAutomatic, kinds != old.kinds { options.allowed = kinds }
        var terms = update.applied(to: payment.terms, .none)
        terms.details.methods = MethodTerms(kinds: kinds, options: options).unlessPlain
        if isAutomatic, given.kinds.isEmpty {
            return try await unnamedMethods(of: terms)
        }
        for kind in kinds {
            if let refusal = MethodRefusal(of: kind, under: terms) {
                throw .object(.method(refusal))
            }
        }
        return terms.details.methods
    }

    /// The circumstances of a confirmation with the part that its method needs.
    ///
    /// - Parameter facts: those of the command, which may create the method.
    func presence(
        _ given: ConfirmationContext?, paying terms: PaymentTerms, with used: PaymentMethodSnapshot,
        _ facts: [ShardEvent]
    ) async throws(Refusal) -> ConfirmationContext {
        if let refusal = MethodRefusal(of: used.instrument, under: terms) {
            throw .object(.method(refusal))
        }
        var presence = given ?? ConfirmationContext(declinesOnAction: true)
        guard used.instrument.regional != nil else {
            presence.regional = nil
            return presence
        }
        guard let method = await MethodResolver(context).method(used.id, among: facts) else {
            throw .noSuchPaymentMethod(used.id)
        }
        do {
            // `expires_at` is by the merchant's clock, which the test clock may be ahead of.
            presence.regional = try RegionalConfirmation.of(
                method, presence, terms, isKept: terms.details.futureUsage != nil,
                at: shard.clock.nextStamp())
            return presence
        } catch {
            throw .object(.method(error))
        }
    }
}
