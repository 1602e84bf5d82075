package import Payments
import Primitives
package import StateStore

/// A service with rows that have to follow their customer. Deletion, erasure and retention ask all
/// of these, in the order of the node's list, and name none.
package protocol CustomerDependent: ShardService {
    /// The lanes that `facts(for:of:)` needs beside the customer's own.
    func lanes(for end: CustomerEnd, of owner: MerchantMode) async -> [Lane]
    /// The facts that join the entry, ahead of its own.
    func facts(for end: CustomerEnd, of owner: MerchantMode) async -> [ShardEvent]
    /// Personal data in rows whose header does not name the customer, which no search finds.
    func traces(of customer: CustomerID, _ owner: MerchantMode) async -> CustomerTraces?
    /// Brings a subscriber's rows up to the cluster's version. A new leader may repeat the call.
    func upgrade(_ customer: CustomerID, of owner: MerchantMode) async
}

extension CustomerDependent {
    package func traces(of _: CustomerID, _: MerchantMode) async -> CustomerTraces? { nil }
    package func upgrade(_: CustomerID, of _: MerchantMode) async {}
}

/// An entry that ends customers, or takes their data away.
package enum CustomerEnd: Sendable {
    case deletion(CustomerID)
    /// One entry of an erasure on request. At most one of its rows is a customer.
    case erasure([AggregateKey])
    /// Rows whose period of retention is over. Nothing of their customers is still running.
    case expiry([AggregateKey])

    /// The customer whose running business has to stop with this entry.
    package var activeCustomer: CustomerID? {
        switch self {
        case .deletion(let id): id
        case .erasure(let rows):
            rows.first { $0.kind == .customer }.flatMap { IdentifierStem($0.id) }
                .map { CustomerID(stem: $0) }
        case .expiry: nil
        }
    }
}

package struct CustomerTraces: Sendable {
    /// They are erased in this order, after all other rows.
    package let rows: [AggregateKey]
    /// Whether the service still needs them, so that an erasure has to wait.
    package let areInUse: Bool

    package init(rows: [AggregateKey], areInUse: Bool) {
        (self.rows, self.areInUse) = (rows, areInUse)
    }
}

extension ShardServices {
    /// Empty after the term, when no entry is committed any more. Loop only.
    package nonisolated var customerDependents: [any CustomerDependent] {
        all.compactMap { $0 as? any CustomerDependent }
    }

    package func lanes(for end: CustomerEnd, of owner: MerchantMode) async -> [Lane] {
        var lanes: [Lane] = []
        for service in customerDependents { lanes += await service.lanes(for: end, of: owner) }
        return lanes
    }

    package func facts(for end: CustomerEnd, of owner: MerchantMode) async -> [ShardEvent] {
        var facts: [ShardEvent] = []
        for service in customerDependents { facts += await service.facts(for: end, of: owner) }
        return facts
    }
}
