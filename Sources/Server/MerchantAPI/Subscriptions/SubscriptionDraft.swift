import Payments
import Primitives
import Records
import Requests

/// A command that needs a look at the stored objects before it goes out, or whose answer is a part
/// of the record that it changes.
struct SubscriptionDraft: Sendable {
    enum Action: Sendable {
        case create(NewSubscription)
        /// `onlyItem` lacks its id.
        case update(SubscriptionID, SubscriptionUpdate, onlyItem: ItemChange?)
        /// The update has one item, which is the answer.
        case changeItem(SubscriptionID, SubscriptionUpdate)
        case deleteDiscount(SubscriptionID)
        case updateCustomer(CustomerID, CustomerUpdate)
        case deleteCustomerDiscount(CustomerID)
    }

    private var action: Action
    /// The default payment method, where a test token names it.
    private let testCard: TestCardName?
    /// The answer to a deletion, once the draft is completed.
    private var deletedDiscount: Discount?

    init(_ action: Action, testCard: TestCardName? = nil) {
        (self.action, self.testCard) = (action, testCard)
    }

    var command: CommandDraft { .object(.subscription(self)) }

    /// Whether the limit on a caller's declines applies.
    var attemptsCharge: Bool {
        guard case .create(let new) = action else { return false }
        return new.terms.payment != .defaultIncomplete
    }

    /// The command for the shard, of a completed draft.
    var objectCommand: ObjectCommand {
        switch action {
        case .create(let new): return .billing(.createSubscription(new))
        case .update(let id, let update, _), .changeItem(let id, let update):
            return .billing(.updateSubscription(id, update))
        case .deleteDiscount(let id):
            var update = SubscriptionUpdate()
            update.discounts = []
            return .billing(.updateSubscription(id, update))
        case .updateCustomer(let id, let update): return .updateCustomer(id, update)
        case .deleteCustomerDiscount(let id):
            var update = CustomerUpdate()
            update.billing.discount = .set(nil)
            return .updateCustomer(id, update)
        }
    }

    /// Fills in the facts that only the stored objects have.
    func completed(by reader: MerchantReader) async throws(APIError) -> CommandDraft {
        var draft = self
        switch action {
        case .create(var new):
            if let testCard {
                new.terms.defaultMethod = .set(try await testCard.find(of: new.customer, reader))
            }
            draft.action = .create(new)
        case .update(let id, var update, let onlyItem):
            guard testCard != nil || onlyItem != nil else { break }
            let stored = try await reader.subscription(id)
            if let testCard {
                update.defaultMethod = .set(try await testCard.find(of: stored.customer, reader))
            }
            if var item = onlyItem {
                guard stored.items.count == 1 else {
                    throw .invalid(
                        "Cannot update using the plan or quantity parameter when multiple plans "
                            + "exist on the subscription. Use the items parameter.",
                        param: item.price == nil ? "quantity" : "plan")
                }
                item.id = SubscriptionItemID(subscription: id, number: stored.items[0].number)
                update.items = [item]
            }
            draft.action = .update(id, update, onlyItem: nil)
        case .updateCustomer(let id, var update):
            if let testCard { update.defaultMethod = .set(try await testCard.find(of: id, reader)) }
            return .object(.command(.updateCustomer(id, update)))
        case .changeItem: break
        case .deleteDiscount(let id):
            draft.deletedDiscount = try await reader.subscription(id).discounts.first
            guard draft.deletedDiscount != nil else { throw .noDiscount("subscription", "\(id)") }
        case .deleteCustomerDiscount(let id):
            draft.deletedDiscount = try await reader.discount(of: id)
        }
        return draft.command
    }

    /// The answer to a completed draft, from the record that the shard has changed.
    func answer(_ record: MerchantRecord, _ expansion: Expansion, for viewer: Viewer) -> Answer {
        if let deletedDiscount {
            return Answer(for: viewer) { writer in
                deletedDiscount.write(to: &writer, .none)
                writer.member("deleted", true)
            }
        }
        guard case .changeItem(_, let update) = action, let change = update.items.first,
            case .subscription(let subscription) = record
        else { return Answer(for: viewer) { $0.record(record, expansion) } }
        if let id = change.id, change.isDeleted {
            return Answer(for: viewer) { $0.deleted(id.description, "subscription_item") }
        }
        // The record is the newest one, in which another request may have changed the items.
        let found = subscription.items.last { item in
            if let id = change.id { return item.number == id.number }
            guard case .stored(let price) = change.price else { return true }
            return item.price.id == price
        }
        guard let found else {
            return Answer(.noSuchItem(change.id?.description ?? ""), for: viewer)
        }
        return Answer(for: viewer) { $0.subscriptionItem(found, of: subscription, expansion) }
    }

    /// The shard's errors name the parameters of a subscription's update, which an item's own
    /// routes do not have.
    func reworded(_ error: APIError) -> APIError {
        guard case .changeItem(_, let update) = action else { return error }
        var error = error
        let isUnknown = error.code == "resource_missing"
        if let id = update.items.first?.id {
            if error.status == 404 || (isUnknown && error.param == "items[0][id]") {
                return .noSuchItem(id.description)
            }
        } else if error.status == 404 {
            (error.status, error.param) = (400, "subscription")
        }
        let prefix = "items[0]["
        if let param = error.param, param.hasPrefix(prefix) {
            let rest = param.dropFirst(prefix.count)
            let member = rest.prefix { $0 != "]" }
            error.param = String(member + rest.dropFirst(member.count + 1))
        }
        return error
    }
}

/// A test token such as `pm_card_visa` as a default payment method. It stands for the customer's
/// newest card of that number.
struct TestCardName: Sendable {
    private let token: String
    private let param: String
    private let brand: CardBrand
    private let lastFour: String

    /// Nil unless the parameter is a test token.
    init?(
        _ parameters: inout Parameters, _ name: String, in context: ReadingContext
    ) throws(APIError) {
        guard let text = try parameters.take(name),
            let card = try CardDraft(token: text, in: context)
        else { return nil }
        (token, param) = (text, name)
        (brand, lastFour) = (card.number.brand, card.number.lastFour)
    }

    fileprivate func find(
        of customer: CustomerID, _ reader: MerchantReader
    ) async throws(APIError) -> PaymentMethodID {
        let page = ObjectPage(kind: .methods(of: customer), limit: 100)
        if let records = try await reader.ask(.objects(page))?.items {
            for method in records.compactMap({ PaymentMethod(record: $0) }) {
                let card = method.instrument.card
                if card?.brand == brand, card?.lastFour == lastFour { return method.id }
            }
        }
        var error = APIError.noSuch("PaymentMethod", token, param: param, status: 400)
        error.message += ". The payment method must be attached to the customer."
        throw error
    }
}

extension MerchantReader {
    /// The subscription in an address.
    func subscription(_ id: SubscriptionID) async throws(APIError) -> Subscription {
        guard let found = try await findSubscription(id) else {
            throw SubscriptionRoutes.resource.missing(id.description)
        }
        return found
    }

    func findSubscription(_ id: SubscriptionID) async throws(APIError) -> Subscription? {
        let found = try await ask(.record(Subscription.self, id.stem), requiring: .billing)
        return found?.header.isDeleted == false ? found : nil
    }

    /// The discount of the customer in an address.
    func discount(of id: CustomerID) async throws(APIError) -> Discount {
        guard let details = try await ask(.customer(id))?.details
        else { throw CustomerRoutes.resource.missing(id.description) }
        guard let discount = details.billing.discount else {
            throw .noDiscount("customer", "\(id)")
        }
        return discount
    }
}

extension APIError {
    fileprivate static func noDiscount(_ kind: String, _ id: String) -> APIError {
        APIError(
            status: 404, kind: .invalidRequest, code: "resource_missing",
            message: "No active discount for \(kind): '\(id)'", param: "id")
    }
}
