import Payments
import Primitives
import Records
import Requests

/// A value list with its newest items.
struct ShownValueList: APIObject {
    let list: ValueList
    var items: [MerchantRecord] = []
    var hasMore = false

    var resource: APIResource { .radar }
    var shownID: String? { list.id.description }

    func write(to writer: inout JSONWriter, _: Expansion) {
        guard !list.header.isDeleted else {
            return writer.deleted("\(list.id)", "radar.value_list")
        }
        writer.member("id", "\(list.id)")
        writer.member("object", "radar.value_list")
        writer.member("alias", list.alias)
        writer.member("created", list.created.seconds)
        writer.member("created_by", "API")
        writer.member("item_type", list.itemType.name)
        writer.object("list_items") { writer in
            let url = "\(ValueListRoutes.items.url)?value_list=\(list.id)"
            writer.list(url: url, hasMore: hasMore) { writer in
                for item in items { writer.object { $0.record(item) } }
            }
        }
        writer.member("livemode", list.owner.isLive)
        writer.metadata(list.metadata)
        writer.member("name", list.name)
    }
}

extension ListItem: APIObject {
    var resource: APIResource { .radar }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _: Expansion) {
        guard !header.isDeleted else { return writer.deleted("\(id)", "radar.value_list_item") }
        writer.member("id", "\(id)")
        writer.member("object", "radar.value_list_item")
        writer.member("created", created.seconds)
        writer.member("created_by", "API")
        writer.member("livemode", owner.isLive)
        writer.member("value", value)
        writer.member("value_list", "\(list)")
    }
}

extension MerchantReader {
    func answer(showing list: ValueList) async throws(APIError) -> Answer {
        let shown = try await withItems([list])[0]
        return Answer(for: viewer) { shown.write(to: &$0, .none) }
    }

    func withItems(_ lists: [ValueList]) async throws(APIError) -> [ShownValueList] {
        var shown = lists.map { ShownValueList(list: $0) }
        let pages = lists.map { ValueListPage(kind: .items(of: $0.id, including: nil), limit: 10) }
        for reply in try await ask(inBatches: pages.map { .lists($0) }) {
            guard let (items, hasMore) = reply, case .listItem(let first)? = items.first,
                let place = lists.firstIndex(where: { $0.id == first.list })
            else { continue }
            (shown[place].items, shown[place].hasMore) = (items, hasMore)
        }
        return shown
    }
}
