import Accounting
import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Primitives
import WebWire

/// The cluster, the mode and the period of a `books` command, and the form of its result.
struct BooksOptions: ParsableArguments {
    @Option(help: "A whole month in UTC, such as 2026-11.")
    var month: String?

    @Option(help: "The first day, such as 2026-11-01.")
    var from: String?

    @Option(help: "The last day.")
    var through: String?

    @OptionGroup var mode: ModeOption
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws { _ = try period() }

    func period() throws -> BooksPeriod {
        switch (month, from, through) {
        case (let month?, nil, nil):
            guard month.utf8.count == 7, let first = CivilDay(written: month + "-01") else {
                throw ValidationError("--month takes a month such as 2026-11")
            }
            return BooksPeriod(isLive: mode.value.isLive, days: first..<first.firstOfNextMonth)
        case (nil, let from?, let through?):
            guard let first = CivilDay(written: from), let last = CivilDay(written: through),
                first <= last
            else {
                throw ValidationError(
                    "--from and --through take days such as 2026-11-01, in this order")
            }
            return BooksPeriod(isLive: mode.value.isLive, days: first..<last.advanced(by: 1))
        default: throw ValidationError("name the period: --month, or --from and --through")
        }
    }

    func books() throws -> ProviderBooks { try BooksSource(node: node).books(period()) }

    /// By id.
    func merchantNames() throws(CommandFailure) -> [String: String] {
        let page: MerchantsPage = try node.page("merchants")
        return Dictionary(page.merchants.map { ($0.id, $0.name) }) { $1 }
    }

    func tell(_ sheet: BooksSheet, of books: ProviderBooks, into path: String?) throws {
        if let path { try Files.write(sheet.csv, to: path) }
        try tell(JSONValue.Member("rows", sheet.json), sheet.text, of: books)
    }

    /// Prints a result with its period, and says whether it is final.
    func tell(_ result: JSONValue.Member, _ text: String, of books: ProviderBooks) throws {
        let days = try period().days
        let (first, last) = (days.lowerBound, days.upperBound.advanced(by: -1))
        switch output.format {
        case .json:
            let members: [JSONValue.Member] = [
                .init("mode", .string("\(mode.value)")), .init("from", .string("\(first)")),
                .init("through", .string("\(last)")), .init("has_ended", .bool(books.hasEnded)),
                .init("begins", JSONValue(books.begins?.description)), result,
            ]
            Console.print(String(decoding: JSONValue.object(members).bytes, as: UTF8.self))
        case .text:
            let state = books.hasEnded ? "final" : "not final, as the period has not ended"
            Console.print("\(text)\n\n\(first) through \(last), \(mode.value) mode: \(state).")
            if let begins = books.begins, begins >= first {
                Console.print(
                    "The books begin on \(begins). Earlier history is an opening balance.")
            }
        }
        mode.warnIfDefaultHasNoLink(at: node)
    }
}
