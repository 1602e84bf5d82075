import ConfigText

/// The path and the query of a change, as a client sends them.
package struct AdminTarget: Sendable {
    /// Below `/admin`.
    private let path: String
    private var parameters: [(String, String?)]

    package init<Input: AdminInput>(_ action: Input.Action, _ input: Input) {
        path = Input.route.section + "/" + action.rawValue
        parameters = Mirror(reflecting: input).children.map {
            (snakeCase($0.label ?? ""), ($0.value as? any QueryValue)?.queryText)
        }
    }

    /// Nil for an unknown path, or for a field that its input does not read.
    package init?(path: String, fields: [String: String]) {
        guard let names = AdminRoutes.changes.first(where: { $0.path == path })?.fields,
            fields.keys.allSatisfy(names.contains)
        else { return nil }
        (self.path, parameters) = (path, names.map { ($0, fields[$0]) })
    }

    /// The text that an operator signs.
    package var text: String {
        let query = PercentCoding.query(parameters)
        return "/admin/" + path + (query.isEmpty ? "" : "?" + query)
    }

    /// The page with the change's plan.
    package var plan: String {
        "/admin/plan?" + PercentCoding.query([("change", path)] + parameters)
    }

    /// Names the person who has signed in to the operators' console.
    package func onBehalf(of email: String?, subject: String) -> Self {
        var named = self
        named.parameters += [("person", email), ("subject", subject)]
        return named
    }
}

/// Decodes an input from the parameters of a query.
struct QueryDecoder: Decoder {
    private let lookUp: (_ name: String) -> String?

    var codingPath: [any CodingKey] { [] }
    var userInfo: [CodingUserInfoKey: Any] { [:] }

    static func decode<Input: Decodable>(
        _ type: Input.Type, from parameters: [String: String]
    ) throws(AdminError) -> Input {
        do { return try Input(from: QueryDecoder { parameters[$0] }) } catch {
            throw error as? AdminError ?? Self.nested
        }
    }

    /// The parameters that an input reads, in their order. Every `QueryValue` accepts `0`.
    static func names(of type: any Decodable.Type) -> [String] {
        var names: [String] = []
        _ = try? type.init(
            from: QueryDecoder { name in
                if names.last != name { names.append(name) }
                return "0"
            })
        return names
    }

    func container<Key>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
        KeyedDecodingContainer(Fields(lookUp: lookUp))
    }

    private static let nested = AdminError(500, "a query has no nested values")
    func unkeyedContainer() throws -> any UnkeyedDecodingContainer { throw Self.nested }
    func singleValueContainer() throws -> any SingleValueDecodingContainer { throw Self.nested }

    private struct Fields<Key: CodingKey>: KeyedDecodingContainerProtocol {
        let lookUp: (_ name: String) -> String?

        var codingPath: [any CodingKey] { [] }
        var allKeys: [Key] { [] }

        func contains(_ key: Key) -> Bool { lookUp(snakeCase(key.stringValue)) != nil }
        func decodeNil(forKey key: Key) -> Bool { !contains(key) }

        func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
            let name = snakeCase(key.stringValue)
            guard
                let value = (type as? any QueryValue.Type)?.init(queryText: lookUp(name)) as? Value
            else { throw AdminError.wrong(name) }
            return value
        }

        func nestedContainer<Inner>(keyedBy type: Inner.Type, forKey key: Key) throws
            -> KeyedDecodingContainer<Inner>
        { throw nested }
        func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
            throw nested
        }
        func superDecoder() throws -> any Decoder { throw nested }
        func superDecoder(forKey key: Key) throws -> any Decoder { throw nested }
    }
}

/// A type that the property of an input may have. Its text is nil for an absent parameter.
private protocol QueryValue {
    init?(queryText: String?)
    var queryText: String? { get }
}

extension QueryValue where Self: LosslessStringConvertible {
    fileprivate init?(queryText: String?) {
        guard let queryText else { return nil }
        self.init(queryText)
    }

    fileprivate var queryText: String? { description }
}

extension String: QueryValue {}
extension Int: QueryValue {}
extension Int64: QueryValue {}

extension Bool: QueryValue {
    fileprivate init?(queryText: String?) { self = queryText == "true" }
    fileprivate var queryText: String? { self ? "true" : nil }
}

private func snakeCase(_ name: String) -> String {
    name.map { $0.isUppercase ? "_" + $0.lowercased() : String($0) }.joined()
}
