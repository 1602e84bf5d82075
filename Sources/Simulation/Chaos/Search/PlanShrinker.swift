import Primitives

/// Makes a failing plan as small as its failure allows.
///
/// It tries a group of simplifications at once, and halves a group that loses the failure. Few
/// parts of a plan matter, so this needs far fewer runs than trying each part.
public enum PlanShrinker {
    private typealias Edit = (inout ChaosScenario) -> Void

    /// - Parameter fails: plays a candidate. Each one that fails is the smallest so far.
    public static func shrink(
        _ plan: ChaosScenario, fails: (ChaosScenario) throws -> Bool
    ) rethrows -> ChaosScenario {
        // A script of `simulate gateway` may overlap faults that a scenario file may not.
        let isFile = ScenarioWriter.isReadable(plan)
        var (best, tried) = (plan, Set([plan]))
        var groups: [ArraySlice<Edit>] = []
        var roundStart: ChaosScenario?
        while !groups.isEmpty || best != roundStart {
            guard let group = groups.popLast() else {
                roundStart = best
                groups =
                    (isFile ? [reseedings(best), reductions(best), settings(best)] : [])
                    .map { $0[...] } + [(steps(best) + (isFile ? loads(best) : []))[...]]
                continue
            }
            var candidate = best
            for edit in group {
                var edited = candidate
                edit(&edited)
                guard edited != candidate, edited.cluster.suitsFiles(of: plan.cluster),
                    edited.suitsLoad
                else { continue }
                if !isFile || ScenarioWriter.isReadable(edited) { candidate = edited }
            }
            guard candidate != best else { continue }
            if tried.insert(candidate).inserted, try fails(candidate) {
                best = candidate
            } else if group.count > 1 {
                groups += [group.dropFirst(group.count / 2), group.prefix(group.count / 2)]
            }
        }
        return best
    }

    private static func steps(_ plan: ChaosScenario) -> [Edit] {
        plan.steps.map { step in { $0.removeStep(named: step.name) } }
    }

    /// A race may need a step only for its effect on timing, which another seed also has.
    private static func reseedings(_ plan: ChaosScenario) -> [Edit] {
        steps(plan).map { remove in
            { plan in
                let count = plan.steps.count
                if count > 3 { remove(&plan) }
                if plan.steps.count < count { plan.seed &+= 1 }
            }
        }
    }

    private static func loads(_ plan: ChaosScenario) -> [Edit] {
        let others: [Edit] = [
            { $0.load.hasWebhooks = false }, { $0.load.deviceCount = 0 },
            { $0.load.subscriptionCount = 0 }, { $0.load.paymentsInTenSeconds = 0 },
        ]
        return plan.load.workloads.map { workload -> Edit in
            { $0.load.workloads.removeAll { $0.name == workload.name } }
        } + others
    }

    private static func settings(_ plan: ChaosScenario) -> [Edit] {
        var edits: [Edit] = [
            { $0.cluster.edgeCount = 0 }, { $0.cluster.roundTrips = [] },
            { $0.cluster.founderCount = nil },
            { $0.cluster.places = Array($0.cluster.places.prefix(3)) },
            { $0.cluster.replicaCount = nil }, { $0.cluster.replaceAfter = nil },
            { $0.cluster.shardCount = 1 }, { $0.load.storedMegabytes = 0 },
            { $0.load.mix = ChaosMix() }, { $0.load.retryCount = nil },
            { $0.load.merchantCount = $0.load.workloads.map(\.merchant).max() ?? 1 },
        ]
        for name in plan.cluster.options.names { edits.append { $0.cluster.options[name] = nil } }
        for name in plan.cluster.bounds.names { edits.append { $0.cluster.bounds[name] = nil } }
        for link in plan.cluster.links.reversed() {
            edits.append {
                // A file without links reads as one with the default link.
                guard $0.cluster.links.count > 1 else { return }
                $0.cluster.links.removeAll { $0.name == link.name }
            }
            for name in link.options.names {
                edits.append {
                    $0.cluster.links.change(link.name, \.name) { $0.options[name] = nil }
                }
            }
        }
        for workload in plan.load.workloads {
            for name in workload.options.names {
                edits.append {
                    $0.load.workloads.change(workload.name, \.name) { $0.options[name] = nil }
                }
            }
        }
        return edits
    }

    private static func reductions(_ plan: ChaosScenario) -> [Edit] {
        func half(_ time: Duration, least: Int64) -> Duration {
            min(time, .seconds(max(least, time.wholeMilliseconds / 2000)))
        }
        var edits: [Edit] = [
            { $0.load.duration = half($0.load.duration, least: 5) },
            { $0.load.subscriptionCount -= $0.load.subscriptionCount / 2 },
        ]
        for workload in plan.load.workloads {
            edits.append {
                $0.load.workloads.change(workload.name, \.name) { $0.size -= $0.size / 2 }
            }
        }
        for step in plan.steps {
            edits.append {
                $0.steps.change(step.name, \.name) {
                    $0.duration = $0.isPermanent ? .seconds(8) : half($0.duration, least: 1)
                    if $0.fault.subject == .operators { $0.amount = nil }
                }
            }
        }
        return edits
    }
}

extension ChaosCluster {
    /// An operator's files are not edited, so the nodes and links that they name stay.
    fileprivate func suitsFiles(of given: ChaosCluster) -> Bool {
        guard let files else { return true }
        guard links == given.links else { return false }
        return files.nodes.isEmpty
            || (places, shardCount, replicaCount)
                == (given.places, given.shardCount, given.replicaCount)
    }
}

extension Array {
    fileprivate mutating func change(
        _ name: String, _ key: (Element) -> String, _ edit: (inout Element) -> Void
    ) {
        if let place = firstIndex(where: { key($0) == name }) { edit(&self[place]) }
    }
}

extension ChaosScenario {
    /// Steps that followed it take over its start.
    fileprivate mutating func removeStep(named name: String) {
        guard let gone = steps.firstIndex(where: { $0.name == name }) else { return }
        let start = steps.remove(at: gone).start
        for place in steps.indices {
            guard case .after(let earlier, let pause) = steps[place].start, earlier >= gone else {
                continue
            }
            steps[place].start = earlier == gone ? start : .after(earlier - 1, pause)
        }
    }
}
