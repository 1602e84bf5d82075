import Payments
import Primitives
import Records
import Requests

/// The names of a kind of record in the API. They are all that retrieving and listing need.
struct RecordResource: Sendable {
    let kind: RecordKind
    /// The address of its list.
    let url: String
    /// The beginning of its ids.
    let prefix: String
    /// Its name in errors.
    let name: String
    /// The `param` of the error for an unknown id in an address.
    var param = "id"
    /// Whether a deleted record is shown as such, instead of being unknown.
    var showsDeleted = false

    func missing(_ text: String) -> APIError { .noSuch(name, text, param: param, status: 404) }

    /// The stem of the id in an address.
    func stem(_ text: String) throws(APIError) -> IdentifierStem {
        guard let stem = IdentifierStem(prefix: prefix, text) else { throw missing(text) }
        return stem
    }

    /// The record that the call's address names.
    func record(of call: APICall) async throws(APIError) -> MerchantRecord {
        let id = RecordID(kind, try stem(call.id))
        let record = try await call.reader.ask(.record(id), requiring: kind.schema.feature)
        guard let record, showsDeleted || !record.isDeleted else { throw missing(call.id) }
        return record
    }

    /// Reads the page of its list, and rejects all parameters that are still unread.
    func page(_ parameters: inout Parameters) throws(APIError) -> ObjectPage {
        let page = try parameters.objectPage(.all(kind), name, prefix)
        try parameters.finish()
        return page
    }

    // MARK: Handlers

    func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        return try await call.reader.answer(showing: try await record(of: call), call.expansion)
    }

    func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let page = try page(&call.parameters)
        return try await call.reader.list(page, url: url, name, call.expansion)
    }
}
