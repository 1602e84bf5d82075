import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Filings
import Payments
import Primitives

struct ComplianceReportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Write a regulatory or tax report from the ledger.",
        discussion: """
            EXAMPLE:
              sunny compliance report cesop 2026-Q3 --bic SUNNDEFF --into cesop/2026-Q3

            A report covers the merchants in the jurisdiction of the node that you connect to. The \
            command reconciles the report with their balance transactions. It sends nothing to the \
            authority.
            """,
        subcommands: [
            CESOPCommand.self, EBAReportCommand.self, Form1099KCommand.self, FraudRateCommand.self,
        ])

    static func valid<Value>(_ value: Value?, else message: String) throws -> Value {
        guard let value else { throw ValidationError(message) }
        return value
    }

    static func country(_ code: String, in union: Set<Country>, else message: String) throws
        -> Country
    {
        let found = Country(anyCode: code.uppercased() == "EL" ? "GR" : code)
        return try valid(found.flatMap { union.contains($0) ? $0 : nil }, else: message)
    }
}

struct EBAReportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "eba", abstract: "Write the figures of the EBA's half-yearly fraud report.",
        discussion: """
            EXAMPLE:
              sunny compliance report eba 2026-H1 --country DE --into fraud.csv
            """)

    @Argument(help: "The half year, such as 2026-H1.")
    var half: String

    @Option(help: "The provider's country: payers there are domestic.")
    var country: String

    @Option(help: "The currency of the figures.")
    var currency = "eur"

    @Option(help: "The CSV file.", completion: .file())
    var into: String

    @OptionGroup var rates: FilingRatesOption
    @OptionGroup var options: FilingOptions

    func run() throws {
        let period = try ComplianceReportCommand.valid(
            FilingPeriod(half, .half), else: "a half year is written as 2026-H1")
        let home = try ComplianceReportCommand.country(
            country, in: Union.eea, else: "--country must be a country of the EEA, such as DE")
        let unit = try ComplianceReportCommand.valid(
            Currency(code: currency), else: "--currency must be a code such as eur")
        let rates = try rates.read(to: unit, over: period, isAveraged: true)
        let session = try FilingSession(period, options)
        try session.write(
            session.read { try FraudFigures.sheet(of: $0, home: home, rates) }, to: into)
    }
}

struct Form1099KCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "1099-k", abstract: "Write the boxes of Form 1099-K for merchants in the US.",
        discussion: """
            EXAMPLE:
              sunny compliance report 1099-k 2026 --into 1099-k.csv
            """)

    @Argument(help: "The calendar year, such as 2026.")
    var year: String

    @Option(help: "The CSV file.", completion: .file())
    var into: String

    @OptionGroup var rates: FilingRatesOption
    @OptionGroup var options: FilingOptions

    func run() throws {
        let period = try ComplianceReportCommand.valid(
            FilingPeriod(year, .year), else: "a year is written as 2026")
        let rates = try rates.read(to: Form1099K.dollar, over: period, isAveraged: false)
        let session = try FilingSession(period, options)
        let threshold = (session.page.networkDollars, session.page.networkCount)
        try session.write(
            session.read { try Form1099K.sheet(of: $0, threshold: threshold, rates) }, to: into)
    }
}

struct FraudRateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "fraud-rate",
        abstract: "Measure the 90-day fraud rate for PSD2's risk analysis (TRA) exemption.",
        discussion: """
            EXAMPLE:
              sunny compliance report fraud-rate eea --into fraud-rate.yaml
              sunny compliance packs install fraud-rate.yaml

            The file is a rule pack that declares the rate for the next 90 days.
            """)

    enum Area: String, ExpressibleByArgument, CaseIterable { case eea, uk }

    @Argument(help: "The area of merchants and cards.")
    var area: Area

    @Option(help: "Write the rule pack to this file.", completion: .file())
    var into: String?

    @OptionGroup var rates: FilingRatesOption
    @OptionGroup var options: FilingOptions

    private static let dayCount: Int64 = 90

    func run() throws {
        // The test clock may lead.
        let local = CivilDay(CivilClock.now)
        _ = try options.node.page()
        let now = try options.page(FilingsPage.name(isLive: options.isLive, local..<local)).now
        let today = CivilDay(Timestamp(milliseconds: now))
        let period = FilingPeriod(
            dayCount: Self.dayCount, before: today.advanced(by: options.soFar ? 1 : 0))
        let countries = area == .eea ? Union.eea : [Country(code: "GB")!]
        let rates = try rates.read(
            to: Currency(code: area == .eea ? "eur" : "gbp")!, over: period, isAveraged: true)
        let session = try FilingSession(period, options)
        let (tally, summary) = try session.read {
            try FraudFigures.rate(of: $0, in: countries, rates)
        }
        guard let rate = tally.rate.map({ decimalText($0, places: 3) }) else {
            throw CommandFailure(
                .badConfiguration, "there is no card payment within the area from \(period.name)",
                remedy: "without a rate no payment is exempt by risk analysis")
        }
        let result = "\(rate) % of the value, \(tally.fraudCount) of \(tally.count) payments"
        // Test payments must not earn an exemption for live ones.
        let parameter = "\(options.isLive ? "declared" : "test")_fraud_rate_percent"
        let pack = """
            name: \(options.isLive ? "fraud" : "test")-rate-\(area)
            version: \("\(today)".filter(\.isNumber))
            countries: \(countries.map(\.code).sorted())
            from: \(today)
            until: \(today.advanced(by: Self.dayCount))
            parameters:
              - name: \(parameter)
                value: \(rate)
                until: \(today.advanced(by: Self.dayCount))
                citation: "The ledger of \(period.name), \(session.scope): \(result)"
                checked: source
            examples:
              - expect: nothing
                holds: ":\(parameter): = \(rate)"

            """
        if let into { try Files.write(pack, to: into) }
        session.tell(result, files: into.map { [$0] } ?? [], summary)
    }
}
