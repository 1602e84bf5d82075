import ArgumentParser

/// One run of `sunny reconcile --adopt --original-is-off`, for the guided restore.
package struct CopyOpening {
    package let isOpen: Bool
    package let conflicts: [String]
    package let dropped: [String]
    /// The adopted money, and the original's state.
    package let summary: [String]

    /// The caller has the operator's word that the original is off.
    package init(admin: String, operatorFolder: String, acceptsConflicts: Bool) throws {
        let report = try ReconcileCommand.parse(
            ["--adopt", "--original-is-off", "--admin", admin, "--operator", operatorFolder]
                + (acceptsConflicts ? ["--accept-conflicts"] : [])
        ).adoption()
        (isOpen, conflicts, dropped) = (report.isOpen, report.conflicts, report.dropped)
        summary =
            ["adopted \(report.payments) payments and \(report.payouts) payouts"]
            + (report.original?.lines ?? [])
    }
}
