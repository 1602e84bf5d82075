import Payments
import Primitives
import Records

extension ReportRun: APIObject {
    var resource: APIResource { .reportRuns }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        let (status, succeeded, error): (String, Timestamp?, String?) =
            switch state {
            case .waiting, .writing: ("pending", nil, nil)
            case .succeeded(let time, _), .removed(let time): ("succeeded", time, nil)
            case .failed(let failure): ("failed", nil, failure.message)
            }
        writer.member("id", id.description)
        writer.member("object", "reporting.report_run")
        writer.member("created", created.seconds)
        writer.member("error", error)
        writer.member("livemode", owner.isLive)
        writer.object("parameters") { $0.parameters(terms) }
        writer.member("report_type", terms.type.rawValue)
        if byteCount == nil {
            writer.null("result")
        } else {
            writer.object("result") { $0.result(of: self) }
        }
        writer.member("status", status)
        writer.member("succeeded_at", succeeded?.seconds)
    }
}

extension ReportRun.Failure {
    fileprivate var message: String {
        switch self {
        case .tooLarge:
            "The report has more than \(ReportRun.byteCountMax >> 20) MiB. Choose a shorter "
                + "interval, or fewer columns."
        case .interrupted:
            "The run was interrupted too often, or took \(ReportRun.keptDayCount) days. Run it "
                + "again."
        case .unknownZone: "The node that took the run over does not know its time zone."
        }
    }
}

extension JSONWriter {
    fileprivate mutating func parameters(_ terms: ReportTerms) {
        if !terms.chosenColumns.isEmpty {
            array("columns") { for name in terms.chosenColumns { $0.element(name) } }
        }
        if let currency = terms.currency { member("currency", currency.code) }
        if let end = terms.end { member("interval_end", end.seconds) }
        if let start = terms.start { member("interval_start", start.seconds) }
        if let payout = terms.payout { member("payout", payout.description) }
        if let category = terms.category { member("reporting_category", category) }
        if let zone = terms.zone { member("timezone", zone) }
    }

    /// The members of a `file`.
    mutating func result(of run: ReportRun) {
        member("id", run.file.description)
        member("object", "file")
        member("created", run.created.seconds)
        member("expires_at", run.expires?.seconds)
        member("filename", "\(run.id).csv")
        null("links")
        member("purpose", "finance_report_run")
        member("size", Int64(run.byteCount ?? 0))
        member("title", run.terms.type.name)
        member("type", "csv")
        member("url", run.terms.origin.map { "\($0)/v1/files/\(run.file)/contents" })
    }

    /// The members of a `reporting.report_type`. The ledger has everything up to the present.
    mutating func reportType(_ type: ReportType, isLive: Bool, from start: Int64, at now: Timestamp)
    {
        member("id", type.rawValue)
        member("object", "reporting.report_type")
        member("data_available_end", now.seconds)
        member("data_available_start", start)
        array("default_columns") { for name in type.defaultColumns { $0.element(name) } }
        member("livemode", isLive)
        member("name", type.name)
        member("updated", now.seconds)
        member("version", type.version)
    }
}
