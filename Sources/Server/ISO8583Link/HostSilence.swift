import Cluster
import Links
import Primitives

/// Tells a lost route from a slow issuer: a host answers sign-ons and echo tests by itself.
struct HostSilence {
    /// The first request, and the first sign-on or echo test, since the host's last byte.
    private var since: MonotonicInstant?
    private var controlAt: MonotonicInstant?
    private var isTurnedAway = false

    /// A round trip between continents, and less than the pause between two checks.
    private static let controlPatience = Duration.milliseconds(800)
    /// One check before the silence is suspicious, so that the echo test has its result by then.
    private static var echoSilence: Duration { LinkTiming.suspiciousSilence - .seconds(1) }

    mutating func wrote(isControl: Bool, at now: MonotonicInstant) {
        since = since ?? now
        if isControl { controlAt = controlAt ?? now }
    }

    mutating func heard() { self = HostSilence() }

    /// A connection has failed before its sign-on was answered.
    mutating func wasTurnedAway() { (since, controlAt, isTurnedAway) = (nil, nil, true) }

    func wantsEcho(at now: MonotonicInstant) -> Bool {
        controlAt == nil && now - (since ?? now) >= Self.echoSilence
    }

    /// - Parameters:
    ///   - isWaiting: whether requests are in flight.
    ///   - timeout: the link's time for an answer.
    func access(isUp: Bool, isWaiting: Bool, timeout: Duration, at now: MonotonicInstant)
        -> ObservedAccess
    {
        let length: Duration = now - (since ?? now)
        if length >= LinkTiming.suspiciousSilence {
            if let controlAt, now - controlAt >= Self.controlPatience {
                return length >= timeout ? .mute : .failing
            }
            // A dialect without echo tests.
            if controlAt == nil, isWaiting, length >= LinkTiming.suspiciousSilence * 2 {
                return .failing
            }
        }
        return isUp ? .working : isTurnedAway ? .failing : .undecided
    }
}
