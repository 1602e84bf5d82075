import Primitives
public import WebWire

/// The ways in which an account at Stripe or Adyen differs from a plain one.
public struct AccountSettings: Hashable, Sendable {
    /// Whether Stripe refuses a Checkout Session that leaves Managed Payments on.
    public var managedPayments = false
    /// Whether Adyen generates its payment accounting report.
    public var hasDailyReports = false
    /// Further keys of the account, each with the permissions that it lacks.
    public var restrictedKeys: [String: [String]] = [:]
    /// The calls that each of Stripe's endpoints takes in a second; nil for no limit.
    public var endpointRate: Int64?
    /// Planted answers, in the form of docs/reference/links/simulators.md.
    public var differences: [JSONValue] = []

    /// Reads a member of the accounts file. False for another name or form.
    package mutating func read(_ member: JSONValue.Member) -> Bool {
        switch (member.name, member.value) {
        case ("managed_payments", .bool(let isOn)): managedPayments = isOn
        case ("daily_reports", .bool(let isOn)): hasDailyReports = isOn
        case ("endpoint_rate", let rate) where rate.integer ?? 0 > 0: endpointRate = rate.integer
        case ("differences", .array(let all)) where all.allSatisfy(Self.isDifference):
            differences = all
        case ("restricted_keys", .object(let keys)):
            for key in keys {
                let lacked = key.value.elements.compactMap(\.text)
                guard key.value == .array(lacked.map(JSONValue.string)) else { return false }
                restrictedKeys[key.name] = lacked
            }
        default: return false
        }
        return true
    }

    /// Those that are set.
    package var members: [JSONValue.Member] {
        let keys = restrictedKeys.sorted { $0.key < $1.key }
            .map { JSONValue.Member($0.key, .array($0.value.map(JSONValue.string))) }
        let all: JSONValue = [
            "managed_payments": .bool(managedPayments), "restricted_keys": .object(keys),
            "endpoint_rate": JSONValue(endpointRate ?? 0), "differences": .array(differences),
            "daily_reports": .bool(hasDailyReports),
        ]
        let unset: [JSONValue] = [false, [:], 0, []]
        return all.members.filter { !unset.contains($0.value) }
    }

    private static func isDifference(_ json: JSONValue) -> Bool {
        let isEdit = json["member"].text?.isEmpty == false
        let names = ["call", "if"] + (isEdit ? ["member", "value"] : ["status", "body"])
        return json["call"].text?.contains(" /") == true
            && (json["if"] == .null || json["if"].text != nil)
            && (isEdit || (200...599).contains(json.number("status")))
            && json.members.allSatisfy { names.contains($0.name) }
    }

    /// The answer to a call, with the differences that are planted for it.
    func answer(_ request: WebRequest, acting act: () -> WebResponse) -> WebResponse {
        let planted = differences.filter { Self.meets($0, request) }
        if let whole = planted.first(where: { $0["status"] != .null }) {
            return WebResponse(Int(whole.number("status")), json: whole["body"])
        }
        var response = act()
        guard !planted.isEmpty, var json = JSONValue(parsing: response.body) else {
            return response
        }
        for edit in planted {
            let path = (edit["member"].text ?? "").split(separator: ".").map(String.init)
            json = Self.replacing(path[...], in: json, by: edit["value"])
        }
        response.body = json.bytes
        return response
    }

    private static func meets(_ difference: JSONValue, _ request: WebRequest) -> Bool {
        let words = (difference["call"].text ?? "").split { $0 == " " || $0 == "/" }
        let (wanted, path) = (words.dropFirst(), request.path.split(separator: "/"))
        guard words.first == request.method[...],
            wanted.elementsEqual(path.suffix(wanted.count), by: { $0 == "*" || $0 == $1 })
        else { return false }
        guard let text = difference["if"].text else { return true }
        let pairs = FormText.pairs(request.query.utf8) + FormText.pairs(request.body)
        return String(decoding: request.body, as: UTF8.self).contains(text)
            || pairs.contains { "\($0.name)=\($0.value)".contains(text) }
    }

    private static func replacing(_ path: ArraySlice<String>, in json: JSONValue, by new: JSONValue)
        -> JSONValue
    {
        guard let name = path.first else { return new }
        if case .array(let all) = json {
            return .array(all.map { replacing(path, in: $0, by: new) })
        }
        guard case .object(let members) = json else { return json }
        let inner = replacing(path.dropFirst(), in: json[name], by: new)
        return inner == .null
            ? .object(members.filter { $0.name != name }) : json.with([name: inner])
    }
}

extension ProcessorTurn {
    /// The account of an API key, and the permissions that the key lacks.
    func caller(with key: String) -> (account: ProcessorAccount, lacked: [String])? {
        accounts.first { $0.apiKey == key || $0.settings.restrictedKeys[key] != nil }
            .map { ($0, $0.settings.restrictedKeys[key] ?? []) }
    }

    /// Draws apart from the objects' ids, which the replay of an older journal has to find again.
    func requestToken(_ count: Int, of alphabet: String = letters) -> String {
        var apart = self
        apart.random = .init(seed: apart.random.next())
        return apart.token(count, of: alphabet)
    }
}
