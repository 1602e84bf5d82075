package import Payments

/// The service of the sessions and links that sell subscriptions.
package protocol SubscriberRole: ShardService {
    func run(_ command: SubscribeCommand, in context: CommandContext) async -> CommandReply
    /// The view with the amounts that a form would agree to now.
    func quoted(_ view: CheckoutView) async -> CheckoutView
    /// Creates a session's subscription, or gives its redemption back, if that is due.
    func settle(_ id: SessionID) async
}

extension ShardGateway {
    /// Nil outside the term.
    nonisolated var subscriber: (any SubscriberRole)? { services.first((any SubscriberRole).self) }
}
