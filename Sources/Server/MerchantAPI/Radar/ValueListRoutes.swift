import Payments
import Primitives
import Records
import Requests
import Rules

enum ValueListRoutes {
    static let lists = RecordResource(
        kind: .valueList, url: "/v1/radar/value_lists", prefix: ValueListKind.prefix,
        name: "value list")
    static let items = RecordResource(
        kind: .listItem, url: "/v1/radar/value_list_items", prefix: ListItemKind.prefix,
        name: "value list item")

    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/radar/value_lists", .plain, create,
            key: .radar, team: .develop, feature: .valueLists),
        .query(
            "GET", "/v1/radar/value_lists", .plain, list,
            key: .radar, team: .read, feature: .valueLists),
        .query(
            "GET", "/v1/radar/value_lists/:id", .plain, retrieve,
            key: .radar, team: .read, feature: .valueLists),
        .command(
            "POST", "/v1/radar/value_lists/:id", .plain, update,
            key: .radar, team: .develop, feature: .valueLists
        ).presenting(by: updated),
        .command(
            "DELETE", "/v1/radar/value_lists/:id", .plain, delete,
            key: .radar, team: .develop, feature: .valueLists),
        .command(
            "POST", "/v1/radar/value_list_items", .plain, addItem,
            key: .radar, team: .develop, feature: .valueLists),
        .query(
            "GET", "/v1/radar/value_list_items", .plain, listItems,
            key: .radar, team: .read, feature: .valueLists),
        .query(
            "GET", "/v1/radar/value_list_items/:id", .plain, items.retrieve,
            key: .radar, team: .read, feature: .valueLists),
        .command(
            "DELETE", "/v1/radar/value_list_items/:id", .plain, removeItem,
            key: .radar, team: .develop, feature: .valueLists),
    ]

    // MARK: Commands

    private static func create(
        _: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let types = ValueList.ItemType.allCases.map { ($0.name, $0) }
        let type = try parameters.choice("item_type", of: types) ?? .string
        let update = try readUpdate(&parameters)
        guard update.alias != nil else { throw .missing("alias") }
        guard update.name != nil else { throw .missing("name") }
        return .object(.command(.lists(.create(type, update))))
    }

    private static func update(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = ValueListID(stem: try lists.stem(text))
        return .object(.command(.lists(.update(id, try readUpdate(&parameters)))))
    }

    private static func updated(
        _ record: MerchantRecord, _: CommandDraft, _ reader: MerchantReader
    ) async throws(APIError) -> Answer? {
        guard case .valueList(let list) = record else { return nil }
        return try await reader.answer(showing: list)
    }

    private static func delete(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .object(.command(.lists(.delete(ValueListID(stem: try lists.stem(text))))))
    }

    private static func addItem(
        _: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let (list, value) = (try parent(&parameters), try parameters.required("value"))
        try parameters.finish()
        // The shard knows the list's type, and checks the rest.
        if let flaw = ValueList.ItemType.string.flaw(of: value) {
            throw .invalid("Invalid value: it \(flaw), and would match nothing.", param: "value")
        }
        return .object(.command(.lists(.add(value, to: list))))
    }

    private static func removeItem(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .object(.command(.lists(.remove(ListItemID(stem: try items.stem(text))))))
    }

    private static func readUpdate(
        _ parameters: inout Parameters
    ) throws(APIError) -> ValueListUpdate {
        let update = ValueListUpdate(
            alias: try parameters.text("alias", characterCountMax: 100),
            name: try parameters.text("name", characterCountMax: 100),
            metadata: try parameters.metadataUpdate())
        try parameters.finish()
        guard update.alias.map(Condition.ListUse.isAlias) ?? true else {
            throw .invalid(
                "Invalid alias: it has letters, digits and the signs _ . - only.", param: "alias")
        }
        guard update.name?.hasControls != true else {
            throw .invalid("Invalid name: it must have no control characters.", param: "name")
        }
        return update
    }

    private static func parent(_ parameters: inout Parameters) throws(APIError) -> ValueListID {
        guard let id = ValueListID(try parameters.required("value_list")) else {
            throw APIError(.noSuchParent)
        }
        return id
    }

    // MARK: Queries

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard case .valueList(let list) = try await lists.record(of: call) else {
            throw .unavailable
        }
        return try await call.reader.answer(showing: list)
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let filter = ValueListFilter.lists(
            alias: try call.parameters.text("alias", characterCountMax: 100),
            containing: try call.parameters.text("contains", characterCountMax: 800))
        let (records, hasMore) = try await page(filter, of: lists, &call)
        let shown = try await call.reader.withItems(records.compactMap(ValueList.init(record:)))
        return Answer(for: call.viewer, list: shown, url: lists.url, hasMore: hasMore) {
            $1.write(to: &$0, .none)
        }
    }

    private static func listItems(_ call: inout APICall) async throws(APIError) -> Answer {
        let filter = ValueListFilter.items(
            of: try parent(&call.parameters),
            including: try call.parameters.text("value", characterCountMax: 800))
        let (records, hasMore) = try await page(filter, of: items, &call)
        return Answer(for: call.viewer, list: records, url: items.url, hasMore: hasMore) {
            $0.record($1)
        }
    }

    private static func page(
        _ filter: ValueListFilter, of resource: RecordResource, _ call: inout APICall
    ) async throws(APIError) -> ([MerchantRecord], hasMore: Bool) {
        let page = try call.parameters.page(of: filter, resource.name) {
            IdentifierStem(prefix: resource.prefix, $0)
        }
        try call.parameters.finish()
        guard let (records, hasMore) = try await call.reader.ask(.lists(page)) else {
            throw page.cursor == nil
                ? APIError(.noSuchParent) : .noSuchCursor(resource.name, isBefore: page.isBefore)
        }
        return (records, hasMore)
    }
}

extension String {
    fileprivate var hasControls: Bool {
        unicodeScalars.contains { $0.properties.generalCategory == .control }
    }
}
