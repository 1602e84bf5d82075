import Admin
import CommandKit
import ConfigText

/// Parameters by name. Those without a value are not sent.
typealias MerchantForm = KeyValuePairs<String, String?>

private struct ListAnswer<Object: Decodable>: Decodable {
    let data: [Object]
    let hasMore: Bool
}

// Calls of the API whose answers are objects.
extension MerchantOption {
    func post<Object: Decodable>(
        _ path: String, _ form: MerchantForm
    ) throws(CommandFailure) -> Object {
        try object("POST", path, form)
    }

    /// All pages.
    func list<Object: Decodable & Identifiable<String>>(
        _ path: String, _ form: MerchantForm
    ) throws(CommandFailure) -> [Object] {
        var objects: [Object] = []
        while true {
            let cursor = objects.last.map { [("starting_after", $0.id)] } ?? []
            let page: ListAnswer<Object> = try object(
                "GET", path, form, [("limit", "100")] + cursor)
            objects += page.data
            guard page.hasMore, !page.data.isEmpty else { return objects }
        }
    }

    func object<Object: Decodable>(
        _ method: String, _ path: String, _ form: MerchantForm, _ more: [(String, String)] = []
    ) throws(CommandFailure) -> Object {
        let parameters = form.compactMap { name, value in value.map { (name, $0) } }
        guard let object = JSON.decode(Object.self, try call(method, path, parameters + more))
        else {
            throw CommandFailure(
                .unavailable, "the response is not from Sunny's API",
                remedy: "give --api the address of a node's API")
        }
        return object
    }
}

extension String {
    /// A merchant's text, fit for a terminal.
    var withoutControls: String {
        let scalars = unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 }
        return String(UnicodeScalarView(scalars))
    }
}
