import Accounting
import CommandKit
import Payments
import Primitives

/// `/api/books?mode=live&from=DAY&through=DAY`: the provider's books, in minor units.
struct BooksView: Encodable {
    /// The merchants' accounts are added up, and have no party.
    private struct Balance: Encodable {
        let account, party, currency: String
        let opening, debits, credits, closing: Int64
    }

    private struct Held: Encodable {
        let currency: String
        let owed, atBank, dueFromProcessors, debts, inConversion, unexplained, surplus: Int64
    }

    private struct Earnings: Encodable {
        let name, currency: String
        let fees, processorFees, losses, margin: Int64
    }

    struct Merchant: Codable {
        let id, name: String
    }

    /// The part of the admin page `merchants` that names them.
    struct Names: Decodable {
        let merchants: [Merchant]
    }

    private let hasEnded: Bool
    private let begins: String?
    private let balances: [Balance]
    private let cover: [Held]
    private let marginsByMerchant, marginsByLink: [Earnings]
    var merchants: [Merchant] = []

    init(_ parameters: [String: String], from source: BooksSource) throws {
        guard let isLive = ["live": true, "test": false][parameters["mode"]],
            let first = CivilDay(written: parameters["from"] ?? ""),
            let last = CivilDay(written: parameters["through"] ?? ""), first <= last
        else {
            throw ConsoleRefusal(
                400, "this is no period",
                remedy: "choose a mode, a first day, and a last day that is not before it")
        }
        let books = try source.books(
            BooksPeriod(isLive: isLive, days: first..<last.advanced(by: 1)))
        (hasEnded, begins) = (books.hasEnded, books.begins?.description)
        let accounts = Self.groups(of: books.balances) {
            [$0.currency.code, $0.account.name, $0.account.belongsToMerchant ? "" : $0.party]
        }
        balances = accounts.map { key, sum in
            Balance(
                account: key[1], party: key[2], currency: key[0], opening: sum(\.opening),
                debits: sum(\.debits), credits: sum(\.credits), closing: sum(\.closing))
        }
        cover = books.cover.map {
            Held(
                currency: $0.currency.code, owed: $0.owed, atBank: $0.atBank,
                dueFromProcessors: $0.dueFromProcessors, debts: $0.debts,
                inConversion: $0.inConversion, unexplained: $0.unexplained, surplus: $0.surplus)
        }
        marginsByMerchant = Self.earnings(books.margins) { $0.merchant?.description ?? "" }
        marginsByLink = Self.earnings(books.margins) { $0.link }
    }

    private static func earnings(_ rows: [Margin], by name: (Margin) -> String) -> [Earnings] {
        groups(of: rows) { [$0.currency.code, name($0)] }.map { key, sum in
            Earnings(
                name: key[1], currency: key[0], fees: sum(\.fees),
                processorFees: sum(\.processorFees), losses: sum(\.losses), margin: sum(\.margin))
        }
    }

    /// Each key, in their order, with the sums of its rows.
    private static func groups<Row>(of rows: [Row], by key: (Row) -> [String])
        -> [([String], (KeyPath<Row, Int64>) -> Int64)]
    {
        Dictionary(grouping: rows, by: key).sorted { $0.key.lexicographicallyPrecedes($1.key) }
            .map { key, rows in (key, { column in rows.reduce(0) { $0 + $1[keyPath: column] } }) }
    }
}
