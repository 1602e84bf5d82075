import Clearing
import Connectors
import Environment
import Links
import Primitives
import WebWire

/// The cases `reports` and `daily_report` of a link's check.
struct ReportCheck: Sendable {
    let account: CheckedAccount
    let books: any ProcessorBooks
    /// The account's place in its batches; nil before it has one.
    let position: BookAccount?

    /// The number of the last report that was read or skipped; 0 without one.
    private var last: UInt32 {
        books.hasNumberedReports ? position?.last.flatMap { UInt32($0) } ?? 0 : 0
    }

    /// Asks for batches as the books do, up to the first answer that is no 404. It begins with the
    /// last numbered report, as the next one is seldom there.
    func run() async -> CheckResult {
        var (newest, failure): (WebAnswer?, CheckFailure?) = (nil, nil)
        func ask(_ call: WebCall) async throws(BooksFault) -> WebAnswer {
            do throws(CheckFailure) {
                newest = try await account.answer(to: call)
            } catch { failure = error }
            guard failure == nil, let newest, newest.status == 404 else { throw .unavailable("") }
            return newest
        }
        _ = try? await books.batch(
            after: last == 0 ? nil : "\(last - 1)", since: account.loop.wallTime, send: ask)
        guard failure == nil, let answer = newest else {
            return result(.failed, failure?.reason ?? "the answer cannot be read")
        }
        let facts = account.facts(of: answer)
        switch answer.status {
        case 200..<300: return result(.passed, "the processor gives them to this credential")
        case 401, 403:
            return result(
                .failed,
                "the key may not read them \(facts): set report_key to one that may, at Adyen "
                    + "that of a report user of this account")
        case 404 where books.hasNumberedReports: return absence(facts)
        case 300..<400, 404: return result(.failed, "nothing is at addresses.reports \(facts)")
        default: return result(.failed, "the processor has not taken the call \(facts)")
        }
    }

    /// Reads the accounting report of the last day that has ended in every time zone.
    func daily() async -> CheckResult {
        let day = CivilDay(account.loop.wallTime).advanced(by: -2)
        func told(_ verdict: CheckResult.Verdict, _ text: String) -> CheckResult {
            CheckResult("daily_report", verdict, "the accounting report of \(day) is \(text)")
        }
        var isWithheld = false
        func ask(_ call: WebCall) async throws(BooksFault) -> WebAnswer {
            let answer = try await account.answerForBooks(to: call)
            // The link's owner passes on only the status of a long report.
            isWithheld = answer.status == 200 && answer.body.isEmpty
            return answer
        }
        do throws(BooksFault) {
            let lines = try await books.dailyReport(of: day, send: ask)
            if lines != nil { return told(.passed, "readable") }
            return told(.failed, "missing: have it generated daily, as a restore waits for it")
        } catch {
            if isWithheld { return told(.skipped, "empty, or too long to check its columns here") }
            return told(.failed, "\(error)")
        }
    }

    /// A 404 does not say whether the file or the address is unknown.
    private func absence(_ facts: String) -> CheckResult {
        if last > 0, position?.isLastSkipped == false {
            return result(
                .failed,
                "report \(last) was read before, and is not there now \(facts): check "
                    + "addresses.reports and the credential's account")
        }
        if let addressFault {
            return result(.failed, "nothing is at addresses.reports \(facts): \(addressFault)")
        }
        let causes =
            last == 0
            ? "no batch is closed yet, or it is older than the report (sunny settlement skip)"
            : "no batch is closed since the report was switched on"
        return result(
            .skipped,
            "the key is not refused, but report \(UInt64(last) + 1) is not there \(facts): "
                + "\(causes), or the report is off, or its name has more than the batch's number")
    }

    /// The way in which the address of reports differs from the processor's own.
    private var addressFault: String? {
        let options = account.link.options
        guard let text = account.link.connector.address(of: .reports, isLive: options.isLive),
            let usual = HTTPURL(text), let given = options.web?.addresses[.reports]
        else { return nil }
        guard given.target.hasSuffix(usual.target) else {
            return "its path should end in \(usual.target)"
        }
        // A simulator or a relay serves payments too. The processor's own servers do not.
        let isStandIn =
            given.authority == options.web?.addresses[.payments]?.authority
            && !given.host.hasSuffix(usual.host.drop { $0 != "." })
        guard !isStandIn, given.authority != usual.authority else { return nil }
        return "its host is \(given.authority), and the processor has reports at \(usual.authority)"
    }

    private func result(_ verdict: CheckResult.Verdict, _ detail: String) -> CheckResult {
        CheckResult("reports", verdict, detail)
    }
}
