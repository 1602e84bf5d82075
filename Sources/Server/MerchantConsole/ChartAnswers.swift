import Analytics
import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import WebWire

/// The routes of charts: a merchant's own, and the page for operators.
package enum ChartAnswers {
    static let routes: [ConsoleRoute] = [
        .member("GET /chart", .read, show),
        .member("POST /exports/chart", .export, export),
        .member("GET /charts", .read, list),
        .member("POST /charts", .develop, save),
        .member("DELETE /charts", .develop, remove),
    ]

    /// `GET /admin/chart`: over all merchants of this node's jurisdiction, or over `account`.
    package static func page(
        _ service: isolated ConsoleService, _ given: [String: String]
    ) async -> [UInt8] {
        do throws(APIError) {
            var parameters = try Parameters(given.map { .init(path: [$0.key], value: $0.value) })
            let isLive = try parameters.choice("mode", of: [("live", true), ("test", false)])
            let isCSV = try parameters.choice("format", of: [("csv", true), ("json", false)])
            let account = try parameters.text("account")
            let merchant = account.flatMap { MerchantID($0) }
            guard merchant != nil || account == nil else {
                throw .invalid("Invalid account: must be an id such as acct_….", param: "account")
            }
            let request = try ChartRequest(
                &parameters, of: merchant, isLive: isLive ?? true, caller: "operator")
            guard isCSV == true else { return try await request.json(at: service).bytes }
            let file = request.csv(try await request.table(at: service))
            return (["csv": JSONValue(String(decoding: file, as: UTF8.self))] as JSONValue).bytes
        } catch {
            return (["error": JSONValue(error.message)] as JSONValue).bytes
        }
    }

    private static func request(
        _ user: SignedIn, _ call: inout ConsoleCall
    ) throws(APIError) -> ChartRequest {
        let isLive = call.isLive
        return try ChartRequest(
            &call.parameters, of: user.merchant, isLive: isLive, caller: "\(user.merchant)")
    }

    private static func show(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        var answer = Answer(download: try await request(user, &call).json(at: service).bytes)
        answer.contentType = "application/json"
        return .console(answer)
    }

    private static func export(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let request = try request(user, &call)
        let table = try await request.table(at: service)
        // The engine has a time limit of its own.
        call.deadline = service.newDeadline
        try await service.log(
            user.member, "export.chart", isLive: call.isLive, "\(table.rows.count) rows", call)
        var answer = Answer(download: request.csv(table))
        answer.contentType = "text/csv; charset=utf-8"
        return .console(answer)
    }

    // MARK: Saved charts

    private static func list(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        guard service.gateway.clusterVersion.supports(.lake),
            let book = try await service.ask(
                .record(ChartBook.self, user.merchant.stem), of: user.merchant, call)
        else { return listing([]) }
        return listing(book.charts)
    }

    private static func save(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let name = try call.label("name")
        let zone = try call.parameters.text("time_zone", characterCountMax: 64)
        var given = try ChartRequest.choices(finishing: &call.parameters)
        let choice = try APIError.checking { () throws(ChartMistake) in try ChartChoice(given) }
        given["measure"] = choice.measure.rawValue
        given["time_zone"] = zone
        let choices = given.map { "\($0.key)=\($0.value)" }.sorted()
        return try await store(SavedChart(name: name, choices: choices), service, user, call)
    }

    private static func remove(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let name = try call.label("name")
        try call.parameters.finish()
        return try await store(SavedChart(name: name, choices: []), service, user, call)
    }

    private static func store(
        _ chart: SavedChart, _ service: isolated ConsoleService, _ user: SignedIn,
        _ call: ConsoleCall
    ) async throws(APIError) -> APIResponse {
        guard service.gateway.clusterVersion.supports(.lake) else { throw .beingUpdated }
        let action = chart.choices.isEmpty ? "chart.delete" : "chart.save"
        return try await service.audited(user.member, action, nil, call) { () throws(APIError) in
            guard
                case .charts(let book) = try await service.perform(
                    .edit(.saveChart(user.merchant, chart)), of: user.merchant, until: call.deadline
                )
            else { throw .consoleUnavailable }
            guard chart.choices.isEmpty || book.charts.contains(chart) else {
                throw .invalid("A team saves up to \(ChartBook.countMax) charts. Remove one first.")
            }
            return (listing(book.charts), "done")
        }
    }

    private static func listing(_ charts: [SavedChart]) -> APIResponse {
        .console(list: charts) { writer, chart in
            writer.member("name", chart.name)
            writer.object("choices") { writer in
                for choice in chart.choices {
                    let name = choice.unicodeScalars.prefix { $0 != "=" }
                    writer.member(String(name), String(choice.dropFirst(name.count + 1)))
                }
            }
        }
    }
}
