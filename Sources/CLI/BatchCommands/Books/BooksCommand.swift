import Accounting
import ArgumentParser
import CommandKit
import Payments
import Primitives
import WebWire

struct BooksCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "books",
        abstract: "Read the provider's books: trial balance, journal, cover and margin.",
        discussion: """
            EXAMPLE:
              sunny books balance --month 2026-11 --dir /tmp/shop

            Each report covers all shards, or fails. See docs/reference/money/books.md.
            """,
        subcommands: [Balance.self, Journal.self, Cover.self, Margin.self])

    private static var accountsHelp: ArgumentHelp { "A YAML file with your own account names." }
    private static var intoHelp: ArgumentHelp {
        "A file to which the rows are also written, as CSV."
    }

    struct Balance: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the trial balance of a period.",
            discussion: """
                EXAMPLE:
                  sunny books balance --month 2026-11 --dir /tmp/shop

                A positive balance is a debit, and a negative one is a credit.
                """)

        @OptionGroup var options: BooksOptions
        @Option(help: accountsHelp, completion: .file()) var accounts: String?
        @Option(help: intoHelp, completion: .file()) var into: String?

        func run() throws {
            let (names, books) = (try AccountNames(path: accounts), try options.books())
            var sheet = BooksSheet(
                labels: ["account"], amounts: ["opening", "debits", "credits", "closing"])
            for row in books.balances {
                sheet.add(
                    row.currency, [names.name(of: row.account, party: row.party)],
                    [row.opening, row.debits, row.credits, row.closing])
            }
            try options.tell(sheet, of: books, into: into)
            names.warnOfUnusedParties(in: books)
        }
    }

    struct Journal: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Write the journal of a period, as CSV or for beancount.",
            discussion: """
                EXAMPLE:
                  sunny books journal --month 2026-11 --into november.csv --dir /tmp/shop

                The file is replaced only when the whole journal has been read.
                """)

        @OptionGroup var options: BooksOptions
        @Option(help: accountsHelp, completion: .file()) var accounts: String?
        @Option(help: "The file to write.", completion: .file()) var into: String

        @Option(help: "The file's format. [default: beancount for .beancount and .bean, else csv]")
        var format: PostingsText.Format?

        @Flag(help: "Omit the opening balances, for books that have the earlier periods.")
        var noOpening = false

        /// The journal is written in parts of about this size.
        private static let byteCountMax = 1 << 18

        func validate() throws {
            // The finished file would replace the device.
            guard into != "-", !into.hasPrefix("/dev/") || into.hasPrefix("/dev/shm/") else {
                throw ValidationError("--into takes a file: a stream could end with half a journal")
            }
            guard !Files.exists(into + "/.") else {
                throw ValidationError("--into takes a file, and not a folder")
            }
        }

        func run() throws {
            let isNamedSo = [".beancount", ".bean"].contains(where: into.lowercased().hasSuffix)
            let (format, period) = (format ?? (isNamedSo ? .beancount : .csv), try options.period())
            let names = try AccountNames(path: accounts, isForBeancount: format == .beancount)
            var text = PostingsText(format, accounts: names, merchants: try options.merchantNames())
            let file = try DraftFile(into)
            let books = try BooksSource(node: options.node).journal(
                period,
                opening: {
                    // Beancount checks a day's balance assertions before its entries.
                    if !noOpening {
                        text.add(opening: $0, on: period.days.lowerBound.advanced(by: -1))
                    }
                },
                line: {
                    text.add($0)
                    guard text.bytes.count >= Self.byteCountMax else { return }
                    try file.add(text.bytes)
                    text.bytes.removeAll(keepingCapacity: true)
                })
            if format == .beancount, !books.hasEnded {
                text.bytes += "\n; Not final: the period has not ended.\n".utf8
            }
            try file.add(text.bytes)
            try file.finish()
            try options.tell(
                JSONValue.Member("entries", JSONValue(Int64(text.entryCount))),
                "Entries in \(into): \(text.entryCount)", of: books)
            names.warnOfUnusedParties(in: books)
        }
    }

    struct Cover: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Compare the money owed to merchants with the money held.",
            discussion: """
                EXAMPLE:
                  sunny books cover --month 2026-11 --dir /tmp/shop

                The amounts are those at the period's end. The surplus is the money at the bank \
                and due from processors, less the money owed.
                """)

        @OptionGroup var options: BooksOptions
        @Option(help: intoHelp, completion: .file()) var into: String?

        func run() throws {
            let books = try options.books()
            var sheet = BooksSheet(
                labels: [],
                amounts: [
                    "owed", "at_bank", "due_from_processors", "surplus", "debts", "in_conversion",
                    "unexplained",
                ])
            for row in books.cover {
                sheet.add(
                    row.currency, [],
                    [
                        row.owed, row.atBank, row.dueFromProcessors, row.surplus, row.debts,
                        row.inConversion, row.unexplained,
                    ])
            }
            try options.tell(sheet, of: books, into: into)
        }
    }

    struct Margin: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show fees less processors' fees and losses, by merchant and link.",
            discussion: """
                EXAMPLE:
                  sunny books margin --month 2026-11 --by link --dir /tmp/shop
                """)

        enum Grouping: String, CaseIterable, ExpressibleByArgument {
            case merchant, link
        }

        @OptionGroup var options: BooksOptions
        @Option(help: "Add up by only one of the two.") var by: Grouping?
        @Option(help: intoHelp, completion: .file()) var into: String?

        func run() throws {
            let books = try options.books()
            let names = by == .link ? [:] : try options.merchantNames()
            func labels(_ merchant: String, _ name: String, _ link: String) -> [String] {
                (by == .link ? [] : [merchant, name]) + (by == .merchant ? [] : [link])
            }
            var sheet = BooksSheet(
                labels: labels("merchant", "name", "link"),
                amounts: ["fees", "processor_fees", "losses", "margin"])
            for row in books.margins {
                let id = row.merchant?.description ?? ""
                sheet.add(
                    row.currency, labels(id, names[id] ?? "", row.link),
                    [row.fees, row.processorFees, row.losses, row.margin])
            }
            try options.tell(sheet, of: books, into: into)
        }
    }
}
