package import Primitives

/// The last report of each of a node's peers. A value.
package struct PeerReports: Sendable {
    private enum Word {
        case report(NodeReport)
        /// It answers as the first release does.
        case ofFirstRelease
    }

    private var words: [MemberID: (word: Word, heardAt: MonotonicInstant)] = [:]
    package var clocks = ClockComparison()
    /// In a large cluster, the reports of all nodes that run, by gossip.
    package var told: [MemberID: NodeReport] = [:]

    /// The age at which a report expires: a few lost ones. A peer that is down may return with
    /// another release.
    private static let ageMax = Duration.seconds(20)

    package init() {}

    package mutating func hear(
        _ report: NodeReport, from member: MemberID, at now: MonotonicInstant
    ) {
        words[member] = (.report(report), now)
    }

    /// The member's answer is that of the first release, which has no reports.
    package mutating func hearFirstRelease(from member: MemberID, at now: MonotonicInstant) {
        words[member] = (.ofFirstRelease, now)
    }

    package mutating func forget(_ member: MemberID) {
        words[member] = nil
    }

    package mutating func forget(allBut members: [MemberID]) {
        words = words.filter { members.contains($0.key) }
        clocks.forget(allBut: members)
    }

    private func word(of member: MemberID, _ now: MonotonicInstant) -> Word? {
        guard let (word, heardAt) = words[member], now - heardAt <= Self.ageMax else {
            return told[member].map(Word.report)
        }
        return word
    }

    /// Nil for a member without a recent report.
    package func versions(
        of member: MemberID, at now: MonotonicInstant
    ) -> SupportedVersions? {
        switch word(of: member, now) {
        case .report(let report)?: report.versions
        case .ofFirstRelease?: .ofFirstRelease
        case nil: nil
        }
    }

    package func unfitness(
        of member: MemberID, at now: MonotonicInstant
    ) -> LeaderUnfitness? {
        guard case .report(let report)? = word(of: member, now) else { return nil }
        return report.unfitness
    }

    package func settings(of member: MemberID, at now: MonotonicInstant) -> [UInt64]? {
        guard case .report(let report)? = word(of: member, now) else { return nil }
        return report.settings
    }

    func activity(of member: MemberID, at now: MonotonicInstant) -> NodeReport.Activity? {
        guard case .report(let report)? = word(of: member, now) else { return nil }
        return report.activity
    }

    func heardAt(_ member: MemberID) -> MonotonicInstant? { words[member]?.heardAt }

    /// Whether the member has reported after a time that it heard a majority throughout.
    package func wasSteady(_ member: MemberID, throughout time: Range<MonotonicInstant>) -> Bool {
        guard case (.report(let report), let heardAt)? = words[member],
            let activity = report.activity, heardAt >= time.upperBound
        else { return false }
        return heardAt - time.lowerBound < .milliseconds(activity.steadyMilliseconds)
    }

    /// Members that report a connection to this one, sorted by id.
    package func members(connectedTo member: MemberID, at now: MonotonicInstant) -> [MemberID] {
        words.keys.sorted().filter { peer in
            guard case .report(let report)? = word(of: peer, now) else { return false }
            return report.connected.contains(member)
        }
    }

    /// The number of members that answer as the first release does.
    package func countOfFirstRelease(at now: MonotonicInstant) -> Int {
        words.keys.count { member in
            if case .ofFirstRelease? = word(of: member, now) { true } else { false }
        }
    }
}
