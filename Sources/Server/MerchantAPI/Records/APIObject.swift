import Records

/// A stored record as merchants see it: in answers, lists, expansions and events.
///
/// Rendering depends only on its arguments, so that a record has the same bytes on every node.
protocol APIObject {
    /// The permission that reads it.
    var resource: APIResource { get }
    /// The id for the request log and the audit log; nil for an object that no command returns.
    var shownID: String? { get }
    /// The objects that `expand` can show whole, each with the name of its member.
    var references: [(String, Reference?)] { get }
    /// The objects that it always shows whole. It can do without them, as in an event.
    func parts(for viewer: Viewer) -> [Reference]
    /// Writes its members into an object that the caller has opened.
    func write(to writer: inout JSONWriter, _ expansion: Expansion)
}

extension APIObject {
    var references: [(String, Reference?)] { [] }
    func parts(for _: Viewer) -> [Reference] { [] }
}

extension JSONWriter {
    mutating func record(_ record: MerchantRecord, _ expansion: Expansion = .none) {
        record.apiObject?.write(to: &self, expansion)
    }
}
