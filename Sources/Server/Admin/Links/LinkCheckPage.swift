package import Node
import Payments
import Primitives
import Records

/// `/admin/link-check?link=…`: the last check of a link that this node has started.
package struct LinkCheckPage: Codable, Sendable {
    package struct Case: Codable, Sendable {
        package let name: String
        /// `passed`, `failed` or `skipped`.
        package let result: String
        package let detail: String
        /// Of its payments, as the processor shows them.
        package let references: [String]
    }

    package let link: String
    /// Left out without a check.
    package let id: String?
    /// Both are left out while it runs.
    package let cases: [Case]?
    package let passed: Bool?
    /// Only while it runs: the payments that the operator has to make.
    package let prompts: [String]?

    /// Adyen's notices usually come within a minute.
    package static let waitSecondsMax = 600

    package init(_ node: Node, _ parameters: [String: String]) async {
        link = parameters["link"] ?? ""
        let run = await node.linkChecker.runs[link]
        id = run?.id
        prompts = run?.results == nil ? run?.prompts : nil
        passed = run?.results?.allSatisfy { $0.verdict != .failed }
        cases = run?.results?.map {
            Case(
                name: $0.name, result: $0.verdict.rawValue, detail: $0.detail,
                references: $0.references)
        }
    }
}

/// Starts a check of a link, and answers with the check's id. `wait` is in seconds.
package struct LinkCheckInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case start
        /// Only the cases of a live link, which move no money.
        case probe
    }

    package static let route = ChangeRoute(
        "link-check", rule: .business, audit: AuditPolicy(.staff))

    let link: String
    let merchant: String?
    let currency: String
    let wait: Int

    package init(link: String, merchant: String?, currency: String, wait: Int) {
        (self.link, self.merchant, self.currency, self.wait) = (link, merchant, currency, wait)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (merchant, node) = (try merchant.map(MerchantID.init(parameter:)), call.node)
        guard let currency = Currency(code: currency) else { throw .wrong("currency") }
        guard (0...LinkCheckPage.waitSecondsMax).contains(wait) else { throw .wrong("wait") }
        do {
            let id = try await node.linkChecker.startCheck(
                of: link, merchant: merchant, currency: currency, patience: .seconds(wait),
                isHarmless: action == .probe, on: node)
            return ChangeAnswer(id, logged: "started")
        } catch {
            switch error {
            case .noSuchLink: throw AdminError(404, "there is no such link")
            case .isRunning: throw AdminError(409, "a check of this link still runs at this node")
            case .noOwner: throw AdminError(503, "this node's region has no links yet: try again")
            }
        }
    }
}
