public import Primitives

/// Work that keeps failing. After a minute it pauses for a twentieth of the time that it has been
/// failing, so that the end of an outage is noticed at most 5 % late.
public struct Retries<Key: Hashable & Sendable>: Sendable {
    private var runs: [Key: (first: MonotonicInstant, last: MonotonicInstant)] = [:]
    private let pauseMax: Duration

    public init(pauseMax: Duration) { self.pauseMax = pauseMax }

    /// The time from the first failure to the last one, of the work that has failed longest.
    public var longest: Duration { runs.values.map { $0.last - $0.first }.max() ?? .zero }

    /// - Parameter usual: the shortest pause.
    public func isDue(_ key: Key, at now: MonotonicInstant, after usual: Duration = .zero) -> Bool {
        guard let run = runs[key] else { return true }
        let pause = min((run.last - run.first - .seconds(60)) / 20, pauseMax)
        return now - run.last >= max(pause, usual)
    }

    /// Notes a try. True for the first failure after 15 minutes, at which the alert begins.
    @discardableResult
    public mutating func tried(_ key: Key, at now: MonotonicInstant, hasFailed: Bool) -> Bool {
        guard hasFailed else {
            runs[key] = nil
            return false
        }
        let run = runs[key] ?? (now, now)
        runs[key] = (run.first, now)
        let alertAt = run.first + .seconds(900)
        return run.last <= alertAt && alertAt < now
    }

    /// Forgets work that has ended in another way. The closure also gets the last failure's time.
    public mutating func keep(where isOpen: (Key, MonotonicInstant) -> Bool) {
        runs = runs.filter { isOpen($0.key, $0.value.last) }
    }
}

/// Work that is done at an interval. A round that was left unfinished is retried sooner.
public struct Rounds<Key: Hashable & Sendable>: Sendable {
    private var begun: [Key: MonotonicInstant] = [:]
    private var unfinished: Retries<Key>
    private let interval: Duration

    public init(every interval: Duration) {
        self.interval = interval
        unfinished = Retries(pauseMax: interval)
    }

    public func isDue(_ key: Key, at now: MonotonicInstant) -> Bool {
        begun[key].map { now - $0 >= interval } ?? unfinished.isDue(key, at: now)
    }

    public mutating func note(_ key: Key, begunAt start: MonotonicInstant, isFinished: Bool) {
        begun[key] = isFinished ? start : nil
        unfinished.tried(key, at: start, hasFailed: !isFinished)
    }
}
