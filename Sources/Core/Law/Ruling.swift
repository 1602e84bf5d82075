public import Payments
public import Primitives

/// The rule or parameter on which a decision rests.
public struct Ground: Hashable, Sendable {
    public let pack: String
    public let version: Int
    public let id: PackID
    public let rule: String
    public let citation: String
}

/// The value of a parameter at one time.
public struct LawFigure: Hashable, Sendable {
    public let thousandths: Int64
    public let ground: Ground

    public var whole: Int64 { thousandths / 1000 }
}

/// The demands of the law on one payment. Nil where no rule matches.
public struct Ruling: Hashable, Sendable {
    public enum Authentication: Hashable, Sendable {
        case required(Ground)
        case exempt(Exemption, Ground)

        public var ground: Ground {
            switch self {
            case .required(let ground), .exempt(_, let ground): ground
            }
        }
    }

    public struct Route: Hashable, Sendable {
        /// The names of the permitted links; empty where packs contradict each other.
        public let links: [String]
        public let ground: Ground
    }

    public var authentication: Authentication?
    public var refusal: Ground?
    /// Only where a card is to be stored.
    public var storingRefusal: Ground?
    public var route: Route?

    public init() {}

    /// The demands in the words of rules, such as `authenticate, refuse_storing`.
    public var outcome: String {
        let actions = actions
        return actions.isEmpty ? "nothing" : actions.map(\.description).joined(separator: ", ")
    }

    public var grounds: [Ground] {
        [authentication?.ground, refusal, storingRefusal, route?.ground].compactMap { $0 }
    }

    var actions: [LawAction] {
        var actions: [LawAction] = []
        switch authentication {
        case .required: actions.append(.authenticate)
        case .exempt(let exemption, _): actions.append(.exempt(exemption))
        case nil: break
        }
        if refusal != nil { actions.append(.refuse) }
        if storingRefusal != nil { actions.append(.refuseStoring) }
        if let route { actions.append(.route(route.links)) }
        return actions
    }

    /// Adds one pack's answer to a question. The stricter of two packs wins.
    mutating func add(_ action: LawAction, _ ground: Ground) {
        switch action {
        case .authenticate:
            if case .required = authentication { return }
            authentication = .required(ground)
        case .exempt(let exemption): authentication = authentication ?? .exempt(exemption, ground)
        case .refuse: refusal = refusal ?? ground
        case .refuseStoring: storingRefusal = storingRefusal ?? ground
        case .route(let links):
            route = Route(links: route?.links.filter(links.contains) ?? links, ground: ground)
        }
    }
}

/// The `then` of a rule.
enum LawAction: Hashable, Sendable, CustomStringConvertible {
    case authenticate
    case exempt(Exemption)
    case refuse
    case refuseStoring
    case route([String])

    init(_ text: some StringProtocol) throws(LawError) {
        let words = text.split(separator: " ").map { String($0) }
        let known = [.authenticate, .refuse, .refuseStoring] + Exemption.allCases.map(Self.exempt)
        if words.first == "route", words.count > 1 {
            self = .route(words.dropFirst().sorted())
        } else if let found = known.first(where: { "\($0)" == words.joined(separator: " ") }) {
            self = found
        } else {
            let choices = known.map(\.description).joined(separator: ", ")
            throw LawError("expected \(choices), or route and names of links")
        }
    }

    /// A bit for the question that it answers.
    var question: UInt8 {
        switch self {
        case .authenticate, .exempt: 1
        case .refuse: 2
        case .refuseStoring: 4
        case .route: 8
        }
    }

    var description: String {
        switch self {
        case .authenticate: "authenticate"
        case .exempt(let exemption): "exempt \(exemption.name)"
        case .refuse: "refuse"
        case .refuseStoring: "refuse_storing"
        case .route(let links): (["route"] + links).joined(separator: " ")
        }
    }
}
