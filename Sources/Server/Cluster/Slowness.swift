package import Primitives

// A node whose disk is slow, or whose network loses packets, keeps its leases and delays every
// payment. So it leaves its work to its peers, if they do better.
//
//   normal ◀──▶ suspect ── bad, while a majority without it is quick ──▶ slow
//      ▲──────── half a minute without suspicion, or that majority is gone ──┘
//
// A slow node is part of no such majority, so only a minority is slow. Where all nodes suffer, none
// is quick, and nothing moves.

/// A node's speed, as it reports it.
package enum Pace: UInt8, Sendable {
    /// Its disk and its network are good.
    case quick = 1
    case ordinary = 2
    /// It leads only groups that no peer can lead.
    case slow = 3
}

/// A part of a node that can be slow.
public enum SlowPart: String, CaseIterable, Sendable {
    case disk, network
}

/// Whether a node's disk, or its network, is much slower than those of its peers. A value.
package struct Slowness: Sendable {
    /// The state of a majority without this node.
    package enum Majority: Sendable {
        case absent
        /// It can lead.
        case able
        /// It can lead, and has just reported `Pace.quick`.
        case quick
    }

    private enum State {
        case normal
        case suspect(since: MonotonicInstant)
        case slow(suspectAt: MonotonicInstant, relievedAt: MonotonicInstant)
    }

    private var state = State.normal

    /// The pause between the reports that a suspect node asks for, and the age up to which they
    /// count. A suspicion lasts at least as long, so that a shared fault shows in them.
    static let reportInterval = Duration.seconds(1)
    /// Outlasts the reopening of a connection that loses packets.
    private static let absenceMax = Duration.seconds(10)

    package init() {}

    package var isOn: Bool { if case .slow = state { true } else { false } }
    var isSuspect: Bool { if case .suspect = state { true } else { false } }

    package mutating func look(
        _ grade: PaceMeter.Grade, at now: MonotonicInstant, majority: () -> Majority
    ) {
        switch state {
        case .normal:
            if grade >= .suspect { state = .suspect(since: now) }
        case .suspect(let since):
            if grade < .suspect || now < since {
                state = .normal
            } else if grade == .bad, now - since >= Self.reportInterval, majority() == .quick {
                state = .slow(suspectAt: now, relievedAt: now)
            }
        case .slow(let lastSuspect, let lastRelieved):
            let suspectAt = grade >= .suspect ? now : min(now, lastSuspect)
            let relievedAt = majority() == .absent ? min(now, lastRelieved) : now
            let stays = now - suspectAt < Probation.duration && now - relievedAt < Self.absenceMax
            state = stays ? .slow(suspectAt: suspectAt, relievedAt: relievedAt) : .normal
        }
    }
}

/// A node's measurements of its own speed, and their results.
struct PaceWatch {
    var meter = PaceMeter()
    var disk = Slowness()
    var network = Slowness()
    /// Nil before version 26, as older peers would hand the groups back.
    var reported: Pace?
    var actedAt: MonotonicInstant?

    func isSlow(_ part: SlowPart) -> Bool { (part == .disk ? disk : network).isOn }
}
