import Payments
public import Primitives

/// The readers of a field of the audit log. Each one also reads the fields of those before it.
public enum AuditAudience: String, Comparable, Sendable, CaseIterable, BinaryCodable {
    /// The owners and admins of the merchant that the line is about.
    case merchant
    /// Readers of the open admin pages, and viewers of the operators' console.
    case staff
    /// Readers of the pages that `operators.signed_reads` closes: holds, sanctions and breaks.
    case compliance
    /// Operators who sign their read. For values that no page shows, such as a whole IBAN.
    case operators

    public static func < (left: Self, right: Self) -> Bool {
        allCases.first { $0 == left || $0 == right } != right
    }
}

/// A parameter of a request, or a result, in the audit log.
public struct AuditField: Hashable, Sendable {
    public let name: String
    public let value: String
    public let audience: AuditAudience

    /// An identity provider's subject may be any number.
    private var searchName: String { name == "subject" ? "id" : name }

    public var hasCardNumber: Bool {
        CardNumber.appears(in: name) || CardNumber.appears(in: value, named: searchName)
    }

    /// The value without card numbers; nil if it is not for this reader.
    public func value(for reader: AuditAudience) -> String? {
        audience <= reader ? CardNumber.masked(in: value, named: searchName) : nil
    }
}

/// Gives each field of a change its audience, and makes the change's two lines.
public struct AuditPolicy: Sendable {
    private let audience: AuditAudience
    private let exceptions: [String: AuditAudience]

    /// - Parameter audience: of the parameters, and of the result of a change that was done. With
    ///   `.merchant`, the change is listed for the merchant of the parameter `merchant`.
    public init(_ audience: AuditAudience, except exceptions: [String: AuditAudience] = [:]) {
        self.audience = audience
        self.exceptions = exceptions
    }

    /// - Parameter known: the parameters that the route reads. Any other is for operators alone.
    public func request(_ request: OperatorRequest, known: Set<String>) -> AuditLine.Entry {
        .requested(request, fields: fields(of: request) { known.contains($0) })
    }

    /// The reason of a refusal may be a sanctions hit or a legal hold, whatever the route.
    public func result(of line: UInt64, isDone: Bool, text: String) -> AuditLine.Entry {
        .concluded(request: line, isDone: isDone, text: text, audience: resultAudience(isDone))
    }

    fileprivate func resultAudience(_ isDone: Bool) -> AuditAudience {
        isDone ? audience : max(audience, .compliance)
    }

    fileprivate func fields(of request: OperatorRequest, isKnown: (String) -> Bool) -> [AuditField]
    {
        request.parameters.map { name, value in
            // The operators' console adds these two to every change.
            let isAuthor = name == "person" || name == "subject"
            let usual = isAuthor ? .staff : isKnown(name) ? audience : .operators
            return AuditField(name: name, value: value, audience: exceptions[name] ?? usual)
        }
    }

    /// The policy of a line without audiences, as clusters before version 19 write it. The list is
    /// complete, since later routes are logged with their own policy.
    public init(ofEarlier request: OperatorRequest) {
        let route = request.route
        switch route.first {
        case "merchants", "oauth", "team": self.init(.merchant)
        case "settlement" where route.last == "skip": self.init(.compliance)
        case "settlement":
            let audience: AuditAudience = route == ["settlement", "plan"] ? .merchant : .compliance
            self.init(audience, except: ["account": .operators])
        case "retention", "rule-packs", "sanctions", "totals": self.init(.compliance)
        case "assessments", "backups", "cluster", "credentials", "edges", "features", "feed",
            "firewall", "link-check", "links", "packs", "release", "restore", "risk", "vault":
            self.init(.staff)
        default: self.init(.operators)
        }
    }
}

extension AuditLine.Entry {
    /// The parameters of an operator's request; none for other entries.
    public var fields: [AuditField] {
        guard case .requested(let request, let fields) = self else { return [] }
        return fields ?? AuditPolicy(ofEarlier: request).fields(of: request) { _ in true }
    }

    /// The text of a result; nil for other entries.
    ///
    /// - Parameter request: gives an earlier result its audience; without it, that is operators.
    public func result(of request: Self?) -> AuditField? {
        guard case .concluded(_, let isDone, let text, let stored) = self else { return nil }
        let earlier: AuditAudience =
            switch request {
            case .acted?, .atSource?: .merchant
            case .requested(let asked, _)?: AuditPolicy(ofEarlier: asked).resultAudience(isDone)
            case .concluded?, nil: .operators
            }
        return AuditField(name: "result", value: text, audience: stored ?? earlier)
    }

    /// Whether the entry's bytes have a card number, as those of earlier releases may.
    public var hasCardNumber: Bool { hasCardNumber(outside: []) }

    private func hasCardNumber(outside checked: Set<String>) -> Bool {
        switch self {
        case .requested(let request, _):
            request.route.contains { CardNumber.appears(in: $0) }
                || fields.contains { !checked.contains($0.name) && $0.hasCardNumber }
        case .acted(let action):
            CardNumber.appears(in: action.email)
                || CardNumber.appears(in: action.object ?? "", named: "id")
        case .atSource(let change):
            change.objects.contains { CardNumber.appears(in: $0, named: "id") }
        case .concluded(_, _, let text, _): CardNumber.appears(in: text)
        }
    }

    /// The entry as a cluster of this version stores it. Nil for a request with a card number:
    /// masking would break its signature.
    ///
    /// - Parameter checked: fields whose long digits the caller has accepted, such as a digest.
    public func stored(in version: ClusterVersion, checked: Set<String> = []) -> Self? {
        let isTyped = version.supports(.auditFields)
        switch self {
        case .requested(let request, let fields):
            guard !hasCardNumber(outside: checked) else { return nil }
            return .requested(request, fields: isTyped ? fields : nil)
        case .acted, .atSource: return hasCardNumber ? nil : self
        case .concluded(let request, let isDone, let text, let audience):
            return .concluded(
                request: request, isDone: isDone, text: CardNumber.masked(in: text),
                audience: isTyped ? audience : nil)
        }
    }
}

extension OperatorRequest {
    /// The path and the query. They end the signed text, as in `POST /admin/keys/add?name=A%20B`.
    private var target: [ArraySlice<UInt8>] {
        let line = Array(text.utf8).split(separator: UInt8(ascii: "\n")).last ?? []
        return line.drop { $0 != UInt8(ascii: "/") }
            .split(separator: UInt8(ascii: "?"), maxSplits: 1)
    }

    /// The segments of the path below `/admin`.
    public var route: [String] {
        (target.first ?? []).split(separator: UInt8(ascii: "/")).dropFirst().map { decoded($0) }
    }

    fileprivate var parameters: [(name: String, value: String)] {
        (target.dropFirst().first ?? []).split(separator: UInt8(ascii: "&")).map { pair in
            let name = pair.prefix { $0 != UInt8(ascii: "=") }
            return (decoded(name), decoded(pair.dropFirst(name.count + 1)))
        }
    }

    /// Undoes percent-encoding. Control characters become blanks, as they would move a cursor.
    private func decoded(_ text: ArraySlice<UInt8>) -> String {
        var (bytes, rest) = ([UInt8](), text)
        while var byte = rest.popFirst() {
            if byte == UInt8(ascii: "%"),
                let value = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16)
            {
                (byte, rest) = (value, rest.dropFirst(2))
            }
            bytes.append(max(byte, UInt8(ascii: " ")))
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}

extension AuditField: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(name, value, audience) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        name = try reader.field()
        value = try reader.field()
        audience = try reader.field()
    }
}
