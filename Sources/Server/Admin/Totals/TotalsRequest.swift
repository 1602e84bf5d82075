package import Paillier
import Records

/// The body of a `TotalsInput`.
package struct TotalsRequest: Codable, Sendable {
    let key: TotalsKey
    let contributions: [TotalsContribution]

    package init(_ contributions: [TotalsContribution], under key: TotalsKey) {
        self.key = key
        self.contributions = contributions
    }
}

/// Has a `TotalsRequest` as its body.
///
///     contribute   names one contribution in the audit log, before it leaves its jurisdiction
///     add          answers with the sum of the contributions
///
/// A node stores neither, and has no secret of totals.
package struct TotalsInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case contribute, add }
    package static let route = ChangeRoute(
        "totals", rule: .business, audit: AuditPolicy(.compliance), longDigits: ["digest": .digest])

    let digest: String

    package init(digest: String) { self.digest = digest }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard digest == AdminCall.digest(of: call.body),
            let request = JSON.decode(TotalsRequest.self, call.body)
        else { throw .invalid("the body is unreadable, or does not match the digest") }
        guard action == .add || request.contributions.count == 1 else {
            throw .invalid("send one contribution")
        }
        let (key, given) = (request.key, request.contributions)
        func name(of one: TotalsContribution) -> String {
            "\(one.id.short) of \(one.label.jurisdiction)"
        }
        do throws(TotalsRefusal) {
            switch action {
            case .contribute:
                try given[0].check(under: key)
                let facts = "for \(given[0].label.period) under key \(key.id.short)"
                return ChangeAnswer("contribution \(name(of: given[0])) \(facts)")
            case .add:
                let sum = try TotalsSum(given, under: key)
                let logged =
                    "sum \(sum.id.short) for \(sum.period) under key \(key.id.short): "
                    + sum.contributions.map(name).joined(separator: ", ")
                return ChangeAnswer(JSON.text(sum), logged: logged)
            }
        } catch {
            throw .invalid(error.what)
        }
    }
}
