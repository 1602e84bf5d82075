import Payments
package import Primitives
import Records

/// A question to a merchant's shard, with the type of its answer.
///
///     let payment: Payment? = try await reader.ask(.payment(id))
///
/// The questions are static members, in one file for each subject. Each wraps a message of the
/// wire, and checks that the reply is about the requested object and belongs to the asker.
package struct ShardQuery<Reply: Sendable>: Sendable {
    package let message: MerchantQuery
    private let read: @Sendable (QueryReply, MerchantMode) -> Reply?

    /// - Parameter read: returns nil for a reply to another question, or of another owner.
    init(_ message: MerchantQuery, read: @escaping @Sendable (QueryReply, MerchantMode) -> Reply?) {
        self.message = message
        self.read = read
    }

    /// A reply that does not fit counts as none.
    package func result(of reply: QueryReply, for asker: MerchantAsker)
        -> Result<Reply, GatewayFailure>
    {
        if case .failure(let failure) = reply { return .failure(failure) }
        guard let value = read(reply, MerchantMode(asker)) else { return .failure(.unavailable) }
        return .success(value)
    }

    package func map<Other>(_ transform: @escaping @Sendable (Reply) -> Other) -> ShardQuery<Other>
    {
        ShardQuery<Other>(message) { [read] in read($0, $1).map(transform) }
    }

    /// The same question, for an object that every merchant has.
    func required<Value>() -> ShardQuery<Value> where Reply == Value? {
        ShardQuery<Value>(message) { [read] reply, owner in
            guard case .some(.some(let value)) = read(reply, owner) else { return nil }
            return value
        }
    }
}

/// One page of a list. A question answers nil in its place if the cursor names no object.
package typealias Listed<Item> = (items: [Item], hasMore: Bool)

extension MerchantGateway {
    package func ask<Reply>(
        _ query: ShardQuery<Reply>, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> Result<Reply, GatewayFailure> {
        query.result(of: await answer(query.message, by: asker, deadline: deadline), for: asker)
    }
}

/// Checks a peer's reply where only the message is known, so that a misfit can be asked again.
/// No switch over messages has a default: a new one does not compile without its question.
struct ReplyCheck {
    let reply: QueryReply
    let asker: MerchantAsker

    func passes<Reply>(_ query: ShardQuery<Reply>) -> Bool {
        if case .success = query.result(of: reply, for: asker) { true } else { false }
    }
}

extension MerchantQuery {
    func accepts(_ check: ReplyCheck) -> Bool {
        switch self {
        case .payment(let id): check.passes(.payment(id))
        case .paymentMethod(let id): check.passes(.paymentMethod(id))
        case .payments(let page): check.passes(.payments(page))
        case .parts(let page): check.passes(.parts(page))
        case .offer: check.passes(.needsProcessorPage)
        case .methods: check.passes(.methods)
        case .offline: check.passes(.offline)
        case .key(let digest): check.passes(.key(digest))
        case .account: check.passes(.account)
        case .record(let id): check.passes(.record(id))
        case .objects(let page): check.passes(.objects(page))
        case .catalog(let page): check.passes(.catalog(page))
        case .lists(let page): check.passes(.lists(page))
        case .event(let number): check.passes(.event(number))
        case .events(let page): check.passes(.events(page))
        case .search(let page): check.passes(.positions(matching: page))
        case .console(let query): query.accepts(check)
        case .money(let query): query.accepts(check)
        case .checkout(let query): query.accepts(check)
        case .billing(let query): query.accepts(check)
        case .move(let query): query.accepts(check)
        }
    }
}

extension MerchantMode {
    func has(_ payment: Payment) -> Bool {
        payment.merchant == merchant && payment.isLive == isLive
    }

    func has(_ method: PaymentMethod) -> Bool {
        method.merchant == merchant && method.isLive == isLive
    }

    /// An account belongs to both modes.
    func has(_ record: MerchantRecord) -> Bool {
        record.merchant == merchant && (record.kind == .account || record.isLive == isLive)
    }

    func has(_ event: MerchantEvent) -> Bool {
        event.id.merchant == merchant && event.id.isLive == isLive
    }
}
