import Environment
import Journal
import Liveness
import Primitives
import Raft

// The node's part in the support between nodes: it performs the directives of `Liveness`.

extension ClusterNode {
    func performLiveness() {
        guard !isPerformingLiveness else { return }
        isPerformingLiveness = true
        defer { isPerformingLiveness = false }
        var hasChanged = false
        while !livenessDirectives.isEmpty || hasChanged {
            if livenessDirectives.isEmpty {
                // One pass over the groups covers all peers whose support has changed.
                hasChanged = false
                wakeGroups()
                continue
            }
            let batch = livenessDirectives
            livenessDirectives.removeAll(keepingCapacity: true)
            for directive in batch {
                switch directive {
                case .persist(let token, let durable): persist(token, durable)
                case .send(let message):
                    if case .heartbeat(_, let round, _) = message.body {
                        pace.meter.sent(round: round, to: message.to, at: loop.now)
                    }
                    _ = connections?.post(.liveness(message.encoded), to: message.to)
                case .supportWithdrawn, .supportLost, .supportGained: hasChanged = true
                }
            }
        }
        armLiveness()
    }

    private func persist(_ token: UInt64, _ durable: DurableLiveness) {
        pace.meter.beginWrite(at: loop.now)
        livenessIndex += 1
        let entry = LogEntry(
            index: livenessIndex, term: 1, kind: .command, payload: durable.encoded)
        journal.append(Self.livenessGroup, entries: [entry], hardState: nil) { [self] in
            onLoop { $0.persisted(token) }
        }
    }

    private func persisted(_ token: UInt64) {
        pace.meter.endWrite(at: loop.now)
        // The newest promise is on disk, and replaces all earlier ones.
        if livenessIndex > 1 {
            journal.compact(Self.livenessGroup, upTo: livenessIndex - 1, term: 1)
        }
        liveness?.onPersisted(token: token, now: loop.now, &livenessDirectives)
        performLiveness()
    }

    private func wakeGroups() {
        for group in sortedGroups { groups[group]?.wake() }
    }

    private func armLiveness() {
        livenessTimer?.cancel()
        livenessTimer = nil
        guard let deadline = liveness?.nextDeadline else { return }
        livenessTimer = loop.schedule(after: max(.zero, deadline - loop.now)) { [self] in
            onLoop { node in
                node.liveness?.onTick(now: node.loop.now, &node.livenessDirectives)
                node.performLiveness()
            }
        }
    }
}
