/// The parts of a request that look suspicious, without card data and credentials.
public struct InspectedRequest: Sendable {
    public let method: String
    /// As it was sent, without the query.
    public let path: String
    public let headers: [(name: String, value: String)]
    /// The decoded pairs of the query and the form.
    public let fields: [(name: String, value: String)]

    public init(
        method: String, path: String, headers: [(name: String, value: String)],
        fields: [(name: String, value: String)]
    ) {
        self.method = method
        self.path = path
        self.headers = headers
        self.fields = fields
    }
}

public enum InspectionVerdict: Hashable, Sendable {
    case clean
    /// The kind is in fixed words, such as "SQL injection", and quotes nothing of the request.
    case attack(rule: Int, kind: String)
    /// The budget ended before the text did, and the inspected part is clean.
    case unfinished
    /// The inspector is busy, or has no rules.
    case skipped
}

/// Holds requests against the OWASP Core Rule Set, off the loop.
public protocol RequestInspector: Sendable {
    /// A few words for operators: whether the rules are loaded, or why not.
    var state: String { get }

    /// Loop only.
    func inspect(_ request: InspectedRequest) async -> InspectionVerdict
}

/// The places of addresses, which have four bytes or sixteen. Answers at once, from memory.
public protocol AddressAtlas: Sendable {
    var hasCountries: Bool { get }

    /// Two capital letters.
    func country(of address: [UInt8]) -> String?
    /// The number of the autonomous system.
    func network(of address: [UInt8]) -> UInt32?
}
