import Analytics
import Environment
import Lake
import Law
import MerchantAPI
import Payments
import Primitives
import Requests
import Risk
import WebWire

/// Takes a chart from its parameters, through the node's engine, to JSON or CSV.
struct ChartRequest: Sendable {
    private let choices: [String: String]
    private let zone: ExportZone
    /// Nil for all of them.
    private let merchant: MerchantID?
    private let isLive: Bool
    /// The name under which it waits for the engine.
    private let caller: String

    init(
        _ parameters: inout Parameters, of merchant: MerchantID?, isLive: Bool, caller: String
    ) throws(APIError) {
        zone = try ExportZone(&parameters)
        choices = try Self.choices(finishing: &parameters)
        (self.merchant, self.isLive, self.caller) = (merchant, isLive, caller)
    }

    static func choices(finishing parameters: inout Parameters) throws(APIError) -> [String: String]
    {
        var choices: [String: String] = [:]
        for name in ChartChoice.names {
            choices[name] = try parameters.text(name, characterCountMax: 64)
        }
        try parameters.finish()
        return choices
    }

    /// A node without a lake is no failure: the page says what is missing.
    func json(at service: isolated ConsoleService) async throws(APIError) -> JSONValue {
        do throws(APIError) {
            if choices == ["measure": "rings"] { return try await rings(at: service) }
            return try await table(at: service).json
        } catch {
            guard error.code == APIError.noChartCode else { throw error }
            return ["unavailable": JSONValue(error.message)]
        }
    }

    func table(at service: isolated ConsoleService) async throws(APIError) -> ChartTable {
        let (zone, now) = (zone, service.now)
        var chart = Chart(
            try APIError.checking { () throws(ChartMistake) in try ChartChoice(choices) },
            of: merchant.map { .account("\($0)") } ?? .allAccounts, isLive: isLive, now: now,
            clock: { zone.local($0) })
        if let statutes = await service.statutes() {
            chart.law = { statutes.figures($0, at: $1).map(\.thousandths).min() }
        }
        let survey = try await run(try APIError.checking(chart.survey), at: service)
        let plan = try APIError.checking { () throws(ChartMistake) in try chart.plan(after: survey)
        }
        return plan.read(try await run(plan.query, at: service))
    }

    func csv(_ table: ChartTable) -> [UInt8] {
        let currency = table.currency.flatMap { Currency(code: $0) }
        let zoneName = choices["measure"] == ChartMeasure.disputeLimits.rawValue ? "UTC" : zone.name
        var csv = CSVWriter()
        csv.header(table.columns + ["currency", "time_zone"])
        for row in table.rows {
            for (column, cell) in zip(table.columns, row) {
                if table.amounts.contains(column), let currency, let amount = cell.integer {
                    csv.amount(amount, currency)
                } else if case .number(let digits) = cell {
                    csv.text(digits)
                } else {
                    csv.text(cell.text ?? cell.flag.map { "\($0)" })
                }
            }
            csv.text(table.currency)
            csv.text(zoneName)
            csv.endRow()
        }
        return csv.bytes
    }

    private func run(
        _ query: LakeQuery, at service: isolated ConsoleService
    ) async throws(APIError) -> LakeAnswer {
        if let merchant, let guide = service.api.guide,
            case let home = guide.jurisdiction(of: merchant), home != guide.jurisdiction
        {
            throw .noChart(
                "This account's data stays in the jurisdiction \(home). Open its charts at "
                    + "\(guide.addresses(in: home).first ?? "a node there").")
        }
        guard let lake = service.lake else {
            throw .noChart("Charts are not enabled. Ask your operator to set up analytics.")
        }
        return try await lake.run(query, for: caller).mapError { APIError($0) }.get()
    }

    /// From the merchant's shard: the lake has no devices or addresses.
    private func rings(at service: isolated ConsoleService) async throws(APIError) -> JSONValue {
        guard let merchant else {
            throw .noChart("Fraud rings are shown per merchant. Name an account.")
        }
        guard service.gateway.clusterVersion.supports(.sharedRisk) else { throw .beingUpdated }
        guard
            case .success(let rings) = await service.gateway.ask(
                .rings, by: MerchantAsker(merchant: merchant, isLive: isLive),
                deadline: service.newDeadline)
        else { throw .consoleUnavailable }
        let data = rings.map { ring -> JSONValue in
            let nodes = ring.nodes.map { node -> JSONValue in
                [
                    "kind": .string(node.kind.name), "label": .string(node.label),
                    "is_fraud": .bool(node.isFraud),
                ]
            }
            let edges = ring.edges.map { JSONValue.array([.init($0.account), .init($0.token)]) }
            return ["nodes": .array(nodes), "edges": .array(edges)]
        }
        return ["measure": "rings", "data": .array(data)]
    }
}

extension APIError {
    fileprivate static let noChartCode = "chart_unavailable"

    fileprivate static func noChart(_ message: String) -> APIError {
        .invalid(message, code: noChartCode)
    }

    static func checking<Value>(_ body: () throws(ChartMistake) -> Value) throws(APIError) -> Value
    {
        do { return try body() } catch { throw .invalid(error.message, param: error.parameter) }
    }

    /// The engine's own texts may have paths, and are left out.
    fileprivate init(_ failure: QueryFailure) {
        let advice = "Choose fewer days, or add a filter."
        self =
            switch failure {
            case .noEngine:
                .noChart("Charts are not enabled. Ask your operator to install DuckDB.")
            case .noLake:
                .noChart("Charts have no data yet. Ask your operator to start the export.")
            case .busy:
                APIError(
                    status: 429, kind: .invalidRequest, code: "rate_limit",
                    message: "Too many charts are being drawn. Try again in a few seconds.")
            case .timeout: .invalid("This chart takes too long. \(advice)", code: failure.code)
            case .outOfMemory, .tooLarge:
                .invalid("This chart needs too much memory. \(advice)", code: failure.code)
            case .rejected, .unavailable:
                APIError(
                    status: 503, kind: .apiError, code: failure.code,
                    message: "The data for charts is unavailable. Try again in a minute.")
            }
    }
}
