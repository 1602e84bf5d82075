import Primitives

extension ChaosFault {
    /// The usual faults of nodes, their connections and a host. Those that stand twice are drawn
    /// twice as often.
    public static let ofGateway: [ChaosFault] = [
        .powerLoss, .powerLoss, .kill, .kill, .stop, .pause, .diskStall, .clockJump, .lostDisk,
        .remove, .partition, .reset, .acquirerKilled, .acquirerSilent, .acquirerSlow, .acquirerLate,
        .acquirerTwice, .acquirerDropping, .acquirerHangingUp, .acquirerRefusing,
    ]

    /// The faults of a processor's calls and notices, except lost notices.
    public static let ofProcessors: [ChaosFault] =
        allCases.filter { $0.needsProcessor && $0 != .noticesNever }
        + [
            .acquirerSilent, .acquirerLate, .acquirerDropping, .acquirerHangingUp,
            .acquirerDeclining,
        ]
}

extension ChaosScenario {
    /// Adds steps through the whole load. A fault of the acquirer meets only a few messages. It
    /// meets a processor only if the list has faults that are peculiar to processors.
    ///
    /// - Parameter pauses: between two beginnings, in milliseconds.
    public mutating func drawSteps(
        of faults: [ChaosFault], every pauses: ClosedRange<Int>, _ dice: inout PlanDice
    ) {
        let meetsProcessors = faults.contains(where: \.needsProcessor)
        var time = dice.milliseconds(pauses)
        while time < load.duration {
            var step = drawStep(dice.pick(faults), at: time, isCounted: true, &dice)
            if step.fault.subject == .nodes, step.target != .everyNode || cluster.places.count > 1 {
                step.target = .node(dice.draw(1...cluster.places.count))
            }
            let kind = cluster.links[cluster.place(ofLink: step.link) ?? 0].kind
            if !step.meetsLink || meetsProcessors || kind == .iso8583 { addIfPossible(step) }
            time += max(.milliseconds(1), dice.milliseconds(pauses))
        }
    }

    /// Adds a step unless the cluster, another step or a workload rules it out.
    @discardableResult
    mutating func addIfPossible(_ step: ChaosStep) -> Bool {
        guard step.refusal(cluster, load) == nil, step.target.emptiness(in: cluster) == nil,
            step.fault.subject != .connections
                || !step.target.leavesNothing(to: step.from, in: cluster),
            !steps.contains(where: { $0.excludes(step, in: cluster) })
        else { return false }
        add(step)
        guard !suitsLoad else { return true }
        steps.removeLast()
        return false
    }

    func drawStep(
        _ fault: ChaosFault, at time: Duration, isCounted: Bool, _ dice: inout PlanDice
    ) -> ChaosStep {
        var step = ChaosStep(fault, by: dice.amount(of: fault), start: .at(time))
        dice.aim(&step, in: cluster)
        if step.meetsLink, cluster.links.count > 1 {
            for link in dice.shuffle(cluster.links) {
                step.link = link.name
                if step.refusal(cluster, load) == nil { break }
            }
        }
        if isCounted, fault.isCountable {
            step.count = dice.draw(1...4)
            if ![.acquirerDeclining, .acquirerRefusing].contains(fault), dice.oneIn(2) {
                step.messages = dice.pick(ChaosStep.Messages.allCases)
            }
        } else if !fault.isMomentary {
            step.duration = dice.milliseconds(1...dice.pick([10, 40, 120])) * 100
        }
        return step
    }
}

extension PlanDice {
    mutating func oneNode() -> ChaosTarget {
        pick([.leader, .leader, .anyNode, .linkOwner, .topologyLeader, .follower])
    }

    fileprivate mutating func aim(_ step: inout ChaosStep, in cluster: ChaosCluster) {
        let (fault, count) = (step.fault, cluster.places.count)
        switch fault.subject {
        case .nodes where count == 1 || fault == .upgrade || fault == .newAddresses:
            step.target = .everyNode
        case .nodes:
            let isOfOne =
                fault.destroysData || [.clockJump, .clockDrift, .remove, .transfer].contains(fault)
            step.target =
                isOfOne || !oneIn(3)
                ? oneNode() : pick([.majority, .region(cluster.places[0].region), .everyNode])
        case .connections:
            switch count == 1 ? 0 : draw(0...7) {
            case 0: step.target = .acquirer
            case 1: (step.target, step.from) = (oneNode(), .acquirer)
            case 2 where count > 2: step.target = count < 5 ? .bridge : pick([.bridge, .ring])
            case 3 where count > 2: step.target = .minority
            case 4: (step.target, step.from) = (.leader, .follower)
            default: step.target = oneNode()
            }
            if !step.target.isShape { step.direction = pick([.both, .both, .in, .out]) }
        default: break
        }
    }

    fileprivate mutating func amount(of fault: ChaosFault) -> ChaosAmount? {
        switch fault.measure {
        case .nothing: nil
        case .text(let example): .text(example)
        case .duration where fault == .dayEnd:
            .time(.seconds(86_400 * pick([1, 1, 1, 3, 8, 31, 92])))
        case .duration where fault == .restore: oneIn(4) ? nil : .time(.seconds(draw(1...6)))
        case .duration where fault == .acquirerLate: .time(.seconds(draw(9...20)))
        case .duration where fault.subject == .acquirer: .time(milliseconds(5...150) * 100)
        case .duration: .time(milliseconds(5...150) * 10)
        case .offset: .time(.seconds(pick([1, -1]) * draw(1...pick([5, 10_800]))))
        case .percent: .percent(draw(1...40))
        case .drift: .percent(pick([1, -1]) * draw(1...90))
        case .factor: .factor(draw(2...4))
        case .rate: .kilobytesPerSecond(draw(2...64))
        }
    }
}
