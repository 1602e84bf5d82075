import Cluster
import Payments
import Primitives
import Vault

/// The key of a `BackupRow.adopted` row, which names an adopted payment. The texts are stored.
enum AdoptedKey {
    /// The adopted sales whose records name no payment, as those of ISO 8583 hosts. Each is in both
    /// of these linked lists, oldest first.
    enum List {
        case all(MerchantMode)
        case alike(Money, digits: String, MerchantMode)

        fileprivate var name: String {
            switch self {
            case .all(let owner): owner.listText
            case .alike(let amount, let digits, let owner):
                AdoptedKey.charge(amount, digits: digits, owner).id
            }
        }
    }

    /// The last charge with these clues.
    case charge(Money, digits: String, MerchantMode)
    /// The last of any amount at a host.
    case part(Currency, digits: String, MerchantMode)
    case capture(PaymentID, amount: Int64)
    case refund(PaymentID, amount: Int64)
    /// The first of the list for nil.
    case after(PaymentID?, List)
    case last(List)
    /// An invoice has taken the sale: with this card, or for nil with any.
    case claim(PaymentID, card: PaymentMethodID?)

    /// A digest, as the ids of rows are not sealed.
    var id: String {
        let bytes = sha256Digest(of: Array(text.utf8)).prefix(20)
        return String(decoding: bytes.map { Base62.alphabet[Int($0) % 62] }, as: UTF8.self)
    }

    private var text: String {
        switch self {
        case .charge(let amount, let digits, let owner):
            "\(owner.listText) \(amount.minorUnits) \(amount.currency.code) \(digits)"
        case .part(let currency, let digits, let owner):
            "\(owner.listText) part \(currency.code) \(digits)"
        case .capture(let payment, let amount): "\(payment) capture \(amount)"
        case .refund(let payment, let amount): "\(payment) refund \(amount)"
        case .after(nil, let list): "first \(list.name)"
        case .after(let payment?, let list): "after \(payment) \(list.name)"
        case .last(let list): "last \(list.name)"
        case .claim(let payment, nil): "claim \(payment)"
        case .claim(let payment, let card?): "claim \(payment) \(card)"
        }
    }

    func fact(naming payment: PaymentID) -> ShardEvent { .backup(.adopted(request: id, payment)) }
}

extension Replica where Machine == GatewayMachine {
    func adopted(_ key: AdoptedKey) async -> PaymentID? {
        let row = await fetch(.backup(key.id, in: group))
        return if case .backup(.adopted(_, let id))? = row { id } else { nil }
    }
}
