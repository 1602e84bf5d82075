public import Primitives

/// The periods of keys, and the steps of a rotation that follow from them.
public struct KeyPolicy: Hashable, Sendable {
    /// The age at which a key is replaced.
    public var rotationDays = 30
    /// How long copies of a node's data are kept, and with them a retired key.
    public var backupDays = 35

    private static let dayMilliseconds: Int64 = 86_400_000
    /// A request may carry a card under the old key for 25 seconds.
    private static let retirementMinMilliseconds: Int64 = 60_000

    public init() {}

    public func rotationDate(of keyring: Keyring) -> Timestamp {
        keyring.newest.created.advanced(byMilliseconds: Int64(rotationDays) * Self.dayMilliseconds)
    }

    /// Nil unless the version is retired.
    public func destructionDate(of version: Keyring.Version) -> Timestamp? {
        guard case .retired(let time) = version.stage else { return nil }
        return expiry(after: time)
    }

    /// The planned destruction of the last key that has sealed data until now.
    public func erasureDate(of keyring: Keyring, at now: Timestamp) -> Timestamp {
        expiry(after: copyDate(of: keyring, at: now))
    }

    /// The day by which a rotation needs its copy of the keyring, for `erasureDate` to hold.
    public func copyDate(of keyring: Keyring, at now: Timestamp) -> Timestamp {
        max(now, rotationDate(of: keyring))
    }

    private func expiry(after time: Timestamp) -> Timestamp {
        let period = Int64(backupDays) * Self.dayMilliseconds
        return time.advanced(byMilliseconds: max(period, Self.retirementMinMilliseconds))
    }

    /// Nil while no key waits for its retirement or destruction.
    ///
    /// - Parameter needed: the oldest version of a recorded backup.
    public func goal(of keyring: Keyring, at now: Timestamp, needed: UInt32 = .max) -> CountGoal? {
        let expired = keyring.versions.prefix {
            $0.number < needed && destructionDate(of: $0).map { $0 <= now } ?? false
        }
        guard !expired.isEmpty || keyring.versions.count(where: { $0.stage == .active }) > 1 else {
            return nil
        }
        return CountGoal(sealing: keyring.sealing.number, expiredThrough: expired.last?.number ?? 0)
    }
}

extension Keyring {
    /// Whether each of these nodes has the newest key.
    public func isShared(by reports: [KeyReport]) -> Bool {
        reports.allSatisfy { $0.isConfirmed && $0.keyring.newest.wrappedKey == newest.wrappedKey }
    }

    /// Takes the next step that the nodes allow.
    ///
    /// - Parameters:
    ///   - reports: of all nodes of the jurisdiction, this one among them.
    ///   - isRecoverable: false keeps a staged key waiting. Older keys still end on their dates.
    public func advanced(by reports: [KeyReport], isRecoverable: Bool = true, at now: Timestamp)
        -> Keyring
    {
        guard isShared(by: reports) else { return self }
        var next = self
        if newest.stage == .staged, isRecoverable {
            next.versions[versions.count - 1].stage = .active
            return next
        }
        let isResealed = reports.allSatisfy {
            $0.count?.goal.sealing == sealing.number && $0.count?.residue.isZero == true
        }
        guard isResealed else { return self }
        for place in versions.indices
        where versions[place].number < sealing.number && versions[place].stage <= .active {
            next.versions[place].stage = .retired(at: now)
        }
        let unneeded = reports.map(\.unneededThrough).min() ?? 0
        next.versions.removeAll { $0.number <= unneeded && $0.number < sealing.number }
        return next
    }
}
