import ConfigText
package import Node
import Payments
import Primitives
import Records
import Vault

/// The query of a change. The command line and the operators' console send a value of this type,
/// and the node decodes it: each stored property is a parameter, named in snake case.
package protocol AdminInput: Decodable, Sendable {
    /// The last segments of the paths that take this input.
    associatedtype Action: RawRepresentable<String>, CaseIterable, Sendable

    static var route: ChangeRoute { get }

    /// Runs behind all guards of `AdminChain`.
    func perform(_ action: Action, _ call: AdminCall) async throws(AdminError) -> ChangeAnswer

    /// The effect that the change would have now; nil for a change without plans.
    func plan(_ action: Action, on node: Node) async -> PlanPage?
}

extension AdminInput {
    package func plan(_ action: Action, on node: Node) async -> PlanPage? { nil }
}

/// The guards of an input's changes, and the exceptions to them.
package struct ChangeRoute: Sendable {
    package enum Rule: String, Sendable {
        /// Needs an operator's certificate, and a line in the audit log.
        case named
        /// The same, and a cluster that is not closed: a restored one shares its original's
        /// folders.
        case business
        /// Needs neither, as older programs send no certificate, and as such changes repair a
        /// cluster whose audit log has no majority. Logged where that is possible.
        case open
        /// Neither signed nor logged: a signed change has named its content by a hash.
        case unsigned
    }

    /// The segment of the path behind `/admin`.
    let section: String
    let rule: Rule
    let audit: AuditPolicy
    let cardGuard: CardGuard

    /// - Parameters:
    ///   - longDigits: the parameters whose values may look like card numbers.
    ///   - bodyTexts: the free texts of the body, by name. Without it the body is ignored, or is a
    ///     file that a hash in the query names.
    init(
        _ section: String, rule: Rule, audit: AuditPolicy,
        longDigits: [String: CardGuard.LongDigits] = [:],
        bodyTexts: @escaping @Sendable ([UInt8]) -> [String: String] = { _ in [:] }
    ) {
        (self.section, self.rule, self.audit) = (section, rule, audit)
        cardGuard = CardGuard(longDigits: longDigits, bodyTexts: bodyTexts)
    }
}

/// A change that has passed the guards.
package struct AdminCall: Sendable {
    let host: AdminHost
    /// Empty for an unsigned request.
    let operatorName: String
    let body: [UInt8]

    var node: Node { host.node }
    var maker: Maker { .operator(name: operatorName) }
}

/// Any answer but 200: an HTTP status, and one sentence.
package struct AdminError: Error, Hashable {
    package let status: Int
    package let text: String

    init(_ status: Int, _ text: String) { (self.status, self.text) = (status, text) }

    static func invalid(_ text: String) -> Self { Self(400, text) }
    static func wrong(_ parameter: String) -> Self {
        .invalid("the parameter \(parameter) is missing or wrong")
    }

    static let noSuchMerchant = Self(404, "there is no such merchant")
    static let silentMerchant = Self(503, "the merchant's shard does not answer now: try again")

    /// - Parameter name: of a node that keeps the cluster's version down.
    static func tooOld(_ name: String?) -> Self {
        let holder = name.map { "\($0) runs an older release" } ?? "its version is about to rise"
        return Self(409, "the cluster cannot do this yet: \(holder)")
    }
}

extension MerchantID {
    /// The parameter `merchant` of a change, which cannot name the operators' own account.
    init(parameter text: String) throws(AdminError) {
        guard let id = MerchantID(text), id != .operators else { throw .wrong("merchant") }
        self = id
    }
}

extension AdminCall {
    /// The digest in a query puts the body under the operator's signature.
    package static func digest(of body: [UInt8]) -> String {
        Hexadecimal.text(sha256Digest(of: body))
    }
}
