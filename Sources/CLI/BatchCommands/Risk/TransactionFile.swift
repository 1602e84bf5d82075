import ArgumentParser
import CommandKit
import ConfigText
import FraudLab
import Glibc
import Payments
import Primitives

/// One of the words of an enumeration.
struct DialectArgument<Word>: ExpressibleByArgument
where Word: RawRepresentable<String> & CaseIterable & Sendable {
    let word: Word

    init?(argument: String) {
        guard let word = Word(rawValue: argument) else { return nil }
        self.word = word
    }

    static var allValueStrings: [String] { Word.allCases.map { $0.rawValue } }
}

struct CurrencyArgument: ExpressibleByArgument {
    let value: Currency

    init?(argument: String) {
        guard let value = Currency(code: argument) else { return nil }
        self.value = value
    }

    var defaultValueDescription: String { value.code }
}

struct TransactionFileOption: ParsableArguments {
    @Argument(
        help: ArgumentHelp("The transactions as CSV; - is standard input.", valueName: "file"),
        completion: .file())
    var path: String

    @Option(help: "The order of day and month in ambiguous dates such as 01/02/2026.")
    var dates: DialectArgument<CSVDialect.DateOrder>?

    @Option(help: "The decimal mark in ambiguous amounts such as 1,234.")
    var decimal: DialectArgument<CSVDialect.DecimalMark>?

    @Option(help: "The currency of the amounts, such as inr.")
    var currency = CurrencyArgument(argument: "usd")!

    @Option(help: "The delay between a fraudulent payment and its report.")
    var delay = DurationArgument.days(7)

    @Option(help: "The number of cards whose history is kept. [default: 65536, as on a node]")
    var cardHistories: Int?

    func validate() throws {
        guard cardHistories.map((1...4_194_304).contains) ?? true else {
            throw ValidationError("--card-histories must be from 1 to 4194304")
        }
        try delay.check("--delay", from: .days(0), to: .days(365), step: .days(1))
    }
}

/// A file of transactions that was read once, and found sound. One in the order of time is streamed
/// from then on; any other, and a pipe, is held in memory and sorted.
struct TransactionFile {
    let days: ClosedRange<Int64>
    let count: Int
    private let source: Source
    private let dialect: CSVDialect
    private let isSorted: Bool

    /// About 300 MB.
    private static let heldCountMax = 2_000_000

    private struct Source {
        let path: String
        /// Of a pipe, which cannot be read twice.
        var held: [UInt8]?

        private static let heldByteCountMax = 256 << 20

        init(_ path: String) throws {
            self.path = path == "-" ? "/dev/stdin" : path
            var status = stat()
            guard stat(self.path, &status) == 0 else { throw unreadable }
            guard status.st_mode & S_IFMT != S_IFREG else { return }
            var bytes: [UInt8] = []
            try forEachChunk { chunk in
                bytes += chunk
                guard bytes.count > Self.heldByteCountMax else { return }
                throw CommandFailure(
                    .usage, "more than 256 MB come from a pipe", at: path,
                    remedy: "save them in a file, which is read in bounded memory")
            }
            held = bytes
        }

        private var unreadable: CommandFailure {
            CommandFailure(
                .unavailable, "cannot read the file: \(String(cString: strerror(errno)))", at: path,
                remedy: "name a CSV file; sunny risk generate makes one")
        }

        /// The last chunk is empty.
        func forEachChunk(_ body: (ArraySlice<UInt8>) throws -> Void) throws {
            if let held {
                for start in stride(from: 0, to: held.count, by: 1 << 16) {
                    try body(held[start...].prefix(1 << 16))
                }
                return try body([])
            }
            let descriptor = open(path, O_RDONLY | O_CLOEXEC)
            guard descriptor >= 0 else { throw unreadable }
            defer { close(descriptor) }
            var buffer = [UInt8](repeating: 0, count: 1 << 16)
            while true {
                let count = Glibc.read(descriptor, &buffer, 1 << 16)
                guard count >= 0 || errno == EINTR else { throw unreadable }
                if count >= 0 { try body(buffer[..<count]) }
                if count == 0 { return }
            }
        }
    }

    init(_ option: TransactionFileOption) throws {
        let source = try Source(option.path)
        var dialect = CSVDialect(dateOrder: option.dates?.word, decimalMark: option.decimal?.word)
        dialect.decimalPlaces = option.currency.value.apiExponent
        var reader = TransactionReader(dialect: dialect)
        do {
            self = try TransactionFile(source, &reader)
        } catch let fault as CSVFault {
            guard reader.needsDateOrder else { throw Self.failure(fault, source) }
            // A thirteenth day anywhere in the file rules one order out.
            var (files, faults) = ([TransactionFile](), [CSVFault]())
            for order in CSVDialect.DateOrder.allCases {
                dialect.dateOrder = order
                reader = TransactionReader(dialect: dialect)
                do { files.append(try TransactionFile(source, &reader)) } catch let other
                    as CSVFault
                {
                    faults.append(other)
                }
            }
            guard files.count == 1 else {
                throw Self.failure(faults.max { $0.line ?? 0 < $1.line ?? 0 } ?? fault, source)
            }
            self = files[0]
        }
    }

    private init(_ source: Source, _ reader: inout TransactionReader) throws {
        dialect = reader.dialect
        var (first, last) = (Timestamp(milliseconds: .max), Timestamp(milliseconds: .min))
        var (count, isSorted) = (0, true)
        try source.forEachChunk { chunk in
            try reader.read(chunk) { one in
                isSorted = isSorted && one.at >= last
                (first, last, count) = (min(first, one.at), max(last, one.at), count + 1)
            }
        }
        guard count > 0 else {
            throw CommandFailure(
                .badConfiguration, "the file has no transactions", at: source.path,
                remedy: "sunny risk generate makes some")
        }
        guard isSorted || count <= Self.heldCountMax else {
            throw CommandFailure(
                .badConfiguration, "the \(count) transactions are not in the order of time",
                at: source.path, remedy: "sort the file by TX_DATETIME, the oldest first")
        }
        days = CivilDay(first).number...CivilDay(last).number
        (self.source, self.count, self.isSorted) = (source, count, isSorted)
    }

    /// In the order of time.
    func forEach(_ body: (Transaction) throws -> Void) throws {
        var (reader, held) = (TransactionReader(dialect: dialect), [Transaction]())
        do {
            try source.forEachChunk { chunk in
                try reader.read(chunk) { if isSorted { try body($0) } else { held.append($0) } }
            }
        } catch let fault as CSVFault {
            throw Self.failure(fault, source)
        }
        for place in held.indices.sorted(by: { held[$0].at < held[$1].at }) {
            try body(held[place])
        }
    }

    static func text(ofDay day: Int64) -> String {
        CivilDay(Timestamp(milliseconds: day * CivilDay.milliseconds)).description
    }

    private static func failure(_ fault: CSVFault, _ source: Source) -> CommandFailure {
        CommandFailure(
            .badConfiguration, fault.what, at: source.path + (fault.line.map { ":\($0)" } ?? ""),
            remedy: fault.remedy)
    }
}
