/// A requirement, in our own words, with the evidence for it.
struct Control: Encodable {
    /// SOC 1 has no fixed criteria. These are the usual objectives of a payment processor's report.
    enum Objective: String, Encodable {
        case access = "logical access"
        case physical = "physical security"
        case change = "change management"
        case operations = "computer operations"
        case transmission = "data transmission"
        case processing = "transaction processing"
        case environment = "control environment"
    }

    enum State: String, CaseIterable, Encodable {
        case failed, unknown, gap, passed, tested
        case operators = "operator"
        case notApplicable = "not-applicable"

        var label: String {
            self == .operators ? "operator's" : rawValue.replacing("-", with: " ")
        }

        var meaning: String {
            switch self {
            case .failed: "A check of this cluster has failed."
            case .unknown: "A check could not be made."
            case .gap: "Sunny does not meet it, under any setting."
            case .passed: "Its checks have passed. A duty that it names stays the operator's."
            case .tested: "Named tests in Sunny's sources show it. They were not run for this."
            case .operators: "It lies outside the software."
            case .notApplicable:
                "It protects card numbers or their keys, and no node takes or stores a number. "
                    + "The assessor decides the scope."
            }
        }
    }

    /// The requirement of PCI DSS 4.0.1; `S.…` for a control that only the other frameworks have.
    let id: String
    let title: String
    let soc1: Objective
    /// A criterion of the Trust Services Criteria of 2017.
    let soc2: String
    /// A control of Annex A of 2022.
    let iso27001: String
    let checks: [Check]
    /// As `PATH::FUNCTION`.
    let tests: [String]
    /// The part that is the operator's.
    let duty: String?
    /// How Sunny falls short.
    let gap: String?

    static let all = DataControls.all + AccessControls.all + OversightControls.all

    /// - Parameter tests: `operate/vault::a_key` for `test_a_key` in the client tests
    ///   `operate/test_vault.py`, and `System/VaultTests/KeyFileTests::reopen` for a Swift test.
    init(
        _ id: String, _ title: String, _ soc1: Objective, _ soc2: String, _ iso27001: String,
        checks: [Check] = [], tests: [String] = [], duty: String? = nil, gap: String? = nil
    ) {
        (self.id, self.title, self.checks) = (id, title, checks)
        (self.soc1, self.soc2, self.iso27001) = (soc1, soc2, iso27001)
        (self.duty, self.gap) = (duty, gap)
        self.tests = tests.map {
            $0.contains("Tests/")
                ? "Tests/" + $0.replacing("::", with: ".swift::")
                : "Tests/Clients/"
                    + $0.replacing("/", with: "/test_").replacing("::", with: ".py::test_")
        }
    }

    /// - Parameter results: of its checks.
    func state(after results: [CheckResult]) -> State {
        switch results.map(\.verdict).max() {
        case .failed: .failed
        case .unknown: .unknown
        case _ where gap != nil: .gap
        case .passed: .passed
        case nil: tests.isEmpty ? .operators : .tested
        }
    }
}
