package import Primitives
package import Records

/// A certification, an audit or a test that has to be repeated.
package enum AssessmentKind: String, CaseIterable, Sendable {
    case pciDSS = "pci-dss"
    case soc1, soc2, iso27001
    case internalAudit = "internal-audit"
    case externalPentest = "external-pentest"
    case internalPentest = "internal-pentest"
    case segmentationTest = "segmentation-test"
    case externalScan = "external-scan"
    case internalScan = "internal-scan"
    case scopeReview = "scope-review"
    case accessReview = "access-review"
    case incidentDrill = "incident-drill"

    /// The longest time between two. Those of PCI DSS are the ones for service providers; a
    /// certificate of ISO 27001 lasts only with an audit each year.
    package var months: Int {
        switch self {
        case .externalScan, .internalScan: 3
        case .segmentationTest, .scopeReview, .accessReview: 6
        case .pciDSS, .soc1, .soc2, .iso27001, .internalAudit, .externalPentest, .internalPentest,
            .incidentDrill:
            12
        }
    }

    /// The same day so many months later, or the last of a shorter month.
    package func latestDue(after done: CivilDay) -> CivilDay {
        func place(_ day: CivilDay) -> (month: Int, day: Int) {
            let time = CivilTime(day.start)
            return (time.year * 12 + time.month, time.day)
        }
        let end = (place(done).month + months, place(done).day)
        var due = done.advanced(by: Int64(months) * 31)
        while place(due) > end { due = due.advanced(by: -1) }
        return due
    }
}

/// `/admin/assessments`: the latest of each kind in each region, the next due first.
package struct AssessmentsPage: Codable, Sendable {
    package struct Entry: Codable, Sendable {
        package enum State: String, Codable, Sendable {
            case current, overdue
            case dueSoon = "due_soon"
        }

        package let kind: String
        package let region: String
        package let done: String
        package let due: String
        package let assessor: String
        package let reference: String
        package let state: State

        /// The time to engage an assessor; as in the alert `SunnyAssessmentDue`.
        private static let warningDays: Int64 = 30

        package init(_ stored: AssessmentEntry, today: CivilDay) {
            kind = String(stored.name.prefix { $0 != "/" })
            region = String(stored.name.dropFirst(kind.count + 1))
            (done, due) = ("\(stored.done)", "\(stored.due)")
            (assessor, reference) = (stored.assessor, stored.reference)
            let daysLeft = stored.due.number - today.number
            state = daysLeft < 0 ? .overdue : daysLeft < Self.warningDays ? .dueSoon : .current
        }
    }

    /// The region of an assessment of the whole cluster.
    package static let everyRegion = "all"

    package let assessments: [Entry]

    package init(_ stored: [AssessmentEntry], today: CivilDay) {
        assessments = stored.sorted { ($0.due, $0.name) < ($1.due, $1.name) }.map {
            Entry($0, today: today)
        }
    }
}
