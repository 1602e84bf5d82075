package import Primitives

// Decides which node gets a group whose leader cannot reach a counterpart. `ReachKeeper` probes,
// asks and moves.

/// Something outside the cluster that a group's leader has to reach.
package struct Counterpart: Hashable, Sendable, CustomStringConvertible, BinaryCodable {
    package enum Kind: String, Sendable, BinaryCodable {
        case link
        /// A source's folder, for reading.
        case inbox
        /// The same for writing.
        case outbox
        case archive
    }

    package let kind: Kind
    package let name: String

    package static let archive = Counterpart(.archive, "")

    package init(_ kind: Kind, _ name: String) { (self.kind, self.name) = (kind, name) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        kind = try reader.field()
        name = try reader.field()
    }

    package func encode(to writer: inout ByteWriter) { writer.fields(kind, name) }

    package var description: String { name.isEmpty ? kind.rawValue : "\(kind.rawValue) \(name)" }

    /// Whether link shards need it; merchants' shards need the others.
    var isOfLinks: Bool { kind == .link || kind == .inbox }

    /// The cost of lacking it: live before test, then payments before files. No file has the
    /// thousand links or folders that would outweigh the next class.
    package func weight(isLive: Bool) -> Int {
        1 << ((isLive ? 20 : 0) + (kind == .link || kind == .archive ? 10 : 0))
    }
}

/// A node's access to a counterpart, as its ordinary work shows it.
package enum ObservedAccess: Hashable, Sendable {
    case working
    /// Not tried yet, or the counterpart answers with a refusal.
    case undecided
    /// A reason for probes.
    case failing
    /// Connections open, but carry no answer: a probe cannot tell.
    case mute

    var isSuspect: Bool { self == .failing || self == .mute }
}

/// Derives the access from calls that may fail or hang.
package struct AccessMeter: Sendable {
    private var openCount = 0
    /// The start of the time without a success, while calls are open or the last one has failed.
    private var since: MonotonicInstant?

    /// Outlasts a slow write, and a failure that the next attempt mends.
    private static let patience = Duration.seconds(4)

    package init() {}

    package mutating func begin(at now: MonotonicInstant) {
        openCount += 1
        since = since ?? now
    }

    package mutating func end(hasFailed: Bool, at now: MonotonicInstant) {
        openCount -= 1
        if !hasFailed { noteSuccess(at: now) }
    }

    mutating func noteSuccess(at now: MonotonicInstant) { since = openCount > 0 ? now : nil }

    package func isFailing(at now: MonotonicInstant) -> Bool {
        since.map { now - $0 >= Self.patience } ?? false
    }
}

/// The counterparts that one node has failed to reach.
package struct ReachFinding: Hashable, Sendable, BinaryCodable {
    package let member: MemberID
    package let lacking: [Counterpart]
    /// Its probes succeed all the same.
    package let isMute: Bool

    package init(_ member: MemberID, lacking: [Counterpart], isMute: Bool = false) {
        (self.member, self.lacking, self.isMute) = (member, lacking, isMute)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        member = MemberID(try reader.field())
        lacking = try reader.field()
        isMute = try reader.field()
    }

    package func encode(to writer: inout ByteWriter) {
        writer.fields(member.rawValue, lacking, isMute)
    }
}

/// The nodes that have lacked a counterpart, and have not proved their access since.
package struct ReachBook: Sendable {
    private struct Doubt {
        /// No proof counts before this, so that a flapping route moves a group ever more rarely.
        var until: MonotonicInstant
        /// Before this, not even a failing leader hands over to the node.
        var restsUntil = MonotonicInstant(nanoseconds: 0)
        var relapseCount = 0
        var isCleared = false
    }

    /// The counterparts of this node's file.
    package var weights: [Counterpart: Int] = [:]
    private var doubts: [MemberID: [Counterpart: Doubt]] = [:]

    /// Long beside the seconds that a wrong move costs.
    private static let pause = Duration.seconds(30)
    /// Longer, as only a further outage can show that the node is still mute.
    private static let mutePause = Duration.seconds(600)
    /// A rest may prolong an outage, so it stays short.
    private static let restMax = Duration.seconds(120)
    /// Pauses double up to half an hour, or ten hours.
    private static let relapseCountMax = 6
    /// A failure this long after the last pause is a new one.
    private static let relapseWindow = Duration.seconds(3600)

    package init() {}

    package var isEmpty: Bool { doubts.isEmpty }

    package mutating func note(_ finding: ReachFinding, at now: MonotonicInstant) {
        for counterpart in finding.lacking where weights[counterpart] != nil {
            var doubt = Doubt(until: now)
            if let last = doubts[finding.member]?[counterpart],
                now < last.until + Self.relapseWindow
            {
                let count = last.relapseCount + (now < last.until ? 0 : 1)
                doubt = Doubt(until: last.until, relapseCount: min(count, Self.relapseCountMax))
            }
            let factor: Int = 1 << doubt.relapseCount
            let pause: Duration = (finding.isMute ? Self.mutePause : Self.pause) * factor
            doubt.until = max(doubt.until, now + pause)
            let rest: Duration = min(Self.pause * factor, Self.restMax)
            doubt.restsUntil = now + rest
            doubts[finding.member, default: [:]][counterpart] = doubt
        }
    }

    package mutating func noteProof(
        of counterpart: Counterpart, by member: MemberID, at now: MonotonicInstant
    ) {
        guard !isPaused(member, for: counterpart, at: now) else { return }
        doubts[member]?[counterpart]?.isCleared = true
    }

    package func isDoubted(_ member: MemberID, for counterpart: Counterpart) -> Bool {
        doubts[member]?[counterpart]?.isCleared == false
    }

    /// Stands in for a probe that would disturb a working link. An old doubt must not keep the
    /// links at an owner that fails.
    package func hasLately(
        lacked counterpart: Counterpart, _ member: MemberID, at now: MonotonicInstant
    ) -> Bool {
        guard let doubt = doubts[member]?[counterpart], !doubt.isCleared else { return false }
        return now < doubt.until + Self.mutePause
    }

    package func isPaused(
        _ member: MemberID, for counterpart: Counterpart, at now: MonotonicInstant
    ) -> Bool {
        doubts[member]?[counterpart].map { now < $0.until } ?? false
    }

    /// The leader's own finding. A mute link may be the host's fault, so other nodes try it only
    /// where that disturbs no working link.
    ///
    /// - Parameter failed: the leader's failed probes.
    package static func finding(
        of leader: MemberID, tried: [Counterpart], failed: [Counterpart],
        access: [Counterpart: ObservedAccess]
    ) -> ReachFinding {
        let lacking = failed.filter { access[$0] != .working }
        guard !lacking.contains(where: { access[$0]?.isSuspect == true }) else {
            return ReachFinding(leader, lacking: lacking)
        }
        let mute = access.values.contains(.working) ? [] : tried.filter { access[$0] == .mute }
        return ReachFinding(leader, lacking: mute.isEmpty ? [] : mute + lacking, isMute: true)
    }

    /// Without the counterparts that all have lacked: their outage speaks against no node.
    package static func differences(_ findings: [ReachFinding]) -> [ReachFinding] {
        findings.map { finding in
            let own = finding.lacking.filter { counterpart in
                findings.contains { !$0.lacking.contains(counterpart) }
            }
            return ReachFinding(finding.member, lacking: own, isMute: finding.isMute)
        }
    }

    /// The first of the peers that lack the least, if that is less than the leader lacks. Every
    /// move lowers this loss, so leadership settles. Rests slow it where all nodes fail by turns.
    package func successor(
        of leader: ReachFinding, among peers: [ReachFinding], at now: MonotonicInstant
    ) -> MemberID? {
        var best: (member: MemberID?, loss: Int) = (nil, loss(of: leader))
        for peer in peers where loss(of: peer) < best.loss {
            let hasTried = leader.lacking.contains { counterpart in
                guard let doubt = doubts[peer.member]?[counterpart] else { return false }
                return now < (leader.isMute ? doubt.until : doubt.restsUntil)
            }
            if !hasTried { best = (peer.member, loss(of: peer)) }
        }
        return best.member
    }

    private func loss(of finding: ReachFinding) -> Int {
        finding.lacking.reduce(0) { $0 + weights[$1, default: 0] }
    }
}
