extension ChaosVerdict {
    /// A test suite with a case for each promise, figure and fault, as CI servers read it.
    public static func junit(_ verdicts: [ChaosVerdict]) -> String {
        let suites = verdicts.map(\.suite).joined(separator: "\n")
        return
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n\(suites)\n</testsuites>\n"
    }

    private var suite: String {
        var cases = promises.map {
            testCase(
                $0.promise, $0.isKept ? nil : $0.details.joined(separator: "\n"),
                skipped: $0.notChecked)
        }
        cases += figures.map {
            testCase($0.what, $0.isKept ? nil : $0.finding)
        }
        cases += steps.map {
            let lack = $0.evidence == nil ? "it had none" : nil
            return testCase("\($0.name) takes effect", requiresEffects ? lack : nil, skipped: lack)
        }
        if let abortReason { cases.append(testCase("the run is not aborted", abortReason)) }
        let idleCount = requiresEffects ? steps.count { $0.evidence == nil } : 0
        let failed =
            promises.count { !$0.isKept } + figures.count { !$0.isKept }
            + idleCount + (abortReason == nil ? 0 : 1)
        return
            "<testsuite name=\"\(Markup.text("\(scenario) \(backend)"))\" tests=\"\(cases.count)\" "
            + "failures=\"\(failed)\">\n\(cases.joined(separator: "\n"))\n</testsuite>"
    }

    private func testCase(_ name: String, _ failure: String?, skipped: String? = nil) -> String {
        let head = "<testcase classname=\"\(Markup.text(scenario))\" name=\"\(Markup.text(name))\""
        if failure == nil, let skipped {
            return head + "><skipped message=\"\(Markup.text(skipped))\"/></testcase>"
        }
        guard let failure else { return head + "/>" }
        return head + "><failure>\(Markup.text(failure))</failure></testcase>"
    }
}
