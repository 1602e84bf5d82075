public import Primitives

/// The breakers of an acquirer: one for each key, of which there are few, and a parent for all of
/// them.
///
/// Both must admit a call, and both get its outcome. A fault of one key opens that breaker
/// alone, while the others' successes keep the parent closed, and a fault of the whole opens the
/// parent before each child has detected it.
public struct BreakerFamily<Key: Hashable & Sendable>: Sendable {
    /// The right to make one call, to be given back with its outcome.
    public struct Permit: Hashable, Sendable {
        let key: Key?
        let child: CircuitBreaker.Token?
        let parent: CircuitBreaker.Token
        /// True when one of the two looks closely at this call.
        public var isProbe: Bool { parent.isProbe || child?.isProbe == true }
    }

    /// The answer to a wish to call.
    public enum Admission: Hashable, Sendable {
        case allowed(Permit)
        /// By the key's breaker, or the parent's.
        case rejected(CircuitBreaker.Rejection, byParent: Bool)
    }

    /// A transition and whose it is; nil is the parent.
    public struct Move: Hashable, Sendable {
        public let key: Key?
        public let transition: CircuitBreaker.Transition

        init?(_ key: Key?, _ transition: CircuitBreaker.Transition?) {
            guard let transition else { return nil }
            self.key = key
            self.transition = transition
        }
    }

    public private(set) var parent: CircuitBreaker
    private var children: [Key: CircuitBreaker] = [:]
    private let childPolicy: BreakerPolicy

    public init(parent: BreakerPolicy, child: BreakerPolicy, at now: MonotonicInstant) {
        self.parent = CircuitBreaker(policy: parent, at: now)
        childPolicy = child
    }

    public var hasChildren: Bool { !children.isEmpty }

    /// The breaker of a key; nil before its first call.
    public func child(_ key: Key) -> CircuitBreaker? { children[key] }

    /// Decides whether a call may be made now. The child is asked first: its rejection uses none of
    /// the parent's probes. A call without a key has the parent alone.
    @_specialize(where Key == UInt8)
    public mutating func admit(
        _ key: Key?, at now: MonotonicInstant, chance: UInt64
    ) -> (admission: Admission, moves: [Move]) {
        if let key, children[key] == nil {
            children[key] = CircuitBreaker(policy: childPolicy, at: now)
        }
        var moves: [Move] = []
        var childToken: CircuitBreaker.Token?
        if let key, let (admission, transition) = children[key]?.admit(at: now, chance: chance) {
            if let move = Move(key, transition) { moves.append(move) }
            switch admission {
            case .rejected(let reason): return (.rejected(reason, byParent: false), moves)
            case .allowed(let token): childToken = token
            }
        }
        let (admission, transition) = parent.admit(at: now, chance: chance)
        if let move = Move(nil, transition) { moves.append(move) }
        switch admission {
        case .rejected(let reason):
            if let key, let childToken { children[key]?.cancel(childToken, at: now) }
            return (.rejected(reason, byParent: true), moves)
        case .allowed(let token):
            return (.allowed(Permit(key: key, child: childToken, parent: token)), moves)
        }
    }

    /// Returns a permit with the outcome of its call, for both breakers.
    @_specialize(where Key == UInt8)
    public mutating func record(
        _ permit: Permit, _ outcome: CallOutcome, at now: MonotonicInstant, chance: UInt64
    ) -> [Move] {
        var moves: [Move] = []
        if let key = permit.key, let token = permit.child,
            let move = Move(key, children[key]?.record(token, outcome, at: now, chance: chance))
        {
            moves.append(move)
        }
        let own = parent.record(permit.parent, outcome, at: now, chance: chance)
        if let move = Move(nil, own) { moves.append(move) }
        return moves
    }

    /// Gives a permit back whose call was never made.
    public mutating func cancel(_ permit: Permit, at now: MonotonicInstant) {
        if let key = permit.key, let child = permit.child { children[key]?.cancel(child, at: now) }
        parent.cancel(permit.parent, at: now)
    }
}
