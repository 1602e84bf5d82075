package import Environment

/// The object that serves a group's present term on this node, and the callers that wait for its
/// start.
package struct ServedTerm<Server: AnyObject & Sendable> {
    package private(set) var server: Server?
    /// Whether it has taken over the open work of earlier terms.
    package private(set) var hasBegun = false
    private var waiters: [Resumption<Void>] = []

    package init() {}

    package mutating func start(_ server: Server) {
        self.server = server
        hasBegun = false
    }

    /// The server has taken over. Ignored when another one has started meanwhile.
    package mutating func begin(_ server: Server) {
        guard self.server === server else { return }
        hasBegun = true
        wake()
    }

    package mutating func end() {
        server = nil
        hasBegun = false
        wake()
    }

    package mutating func wait(_ resumption: Resumption<Void>) { waiters.append(resumption) }

    /// Lets all waiting callers look again.
    package mutating func wake() {
        let waiting = waiters
        waiters.removeAll()
        for waiter in waiting { waiter.resume() }
    }
}

/// An actor that serves the terms of a group on this node.
package protocol TermServing: LoopActor {
    associatedtype Server: AnyObject & Sendable
    var serving: ServedTerm<Server> { get set }
}

extension TermServing {
    /// The server of the present term, once it has taken over open work; nil without one.
    package func current() async -> Server? {
        while let server = serving.server {
            if serving.hasBegun { return server }
            await loop.suspend { serving.wait($0) }
            guard serving.server === server else { return nil }
        }
        return nil
    }
}
