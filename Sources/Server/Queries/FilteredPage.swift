import Gateway

/// Fills a page with the items that a caller may see, from as many pages of the whole list as that
/// takes: an empty page would end the caller's paging.
struct FilteredPage<List: PagedList, Item> {
    private let page: ListPage<List>
    private var items: [Item] = []
    /// The page of the whole list to read next.
    private(set) var next: ListPage<List>
    /// Nil until the page is full, or the list is at its end.
    private(set) var result: ([Item], hasMore: Bool)?

    /// The largest page of a list.
    private static var readLimit: Int { 100 }

    init(_ page: ListPage<List>) { (self.page, next) = (page, page) }

    /// - Parameter positions: of all items of `next`, newest first.
    mutating func add(_ visible: [Item], of positions: [List.Position], hasMore: Bool) {
        items = page.isBefore ? visible + items : items + visible
        guard hasMore, items.count < page.limit,
            let edge = page.isBefore ? positions.first : positions.last
        else {
            let (shown, isCut) = page.trim(items)
            result = (shown, isCut || hasMore)
            return
        }
        next = ListPage(
            kind: page.kind, limit: Self.readLimit,
            cursor: page.isBefore ? .before(edge) : .after(edge), createdFrom: page.createdFrom,
            createdThrough: page.createdThrough)
    }
}
