import Chaos

/// The faults of the parts around a cluster: edges, devices, the shop's server and the back office.
struct OuterFaults {
    let run: SimulationRun
    private var gateway: GatewayWorld { run.gateway }
    private var devices: [DeviceWorkload] { run.workloads.compactMap { $0 as? DeviceWorkload } }

    func begin(_ disturbance: Disturbance) -> FaultInjector.Probe {
        let fault = disturbance.fault
        set(fault, isOn: true)
        switch fault {
        case .edgeKilled, .bankKilled:
            let (process, name) =
                fault == .edgeKilled
                ? (gateway.edges[0].process, "edge") : (run.counterparts.bank, "bank")
            return { process.incarnation == nil ? "the \(name) was down" : nil }
        case .edgeCutOff:
            let links = gateway.nodes.map {
                run.world.fabric.link(from: gateway.edges[0].process, to: $0.process)
            }
            return ChaosRun.probe("the edge's data was held back") {
                links.reduce(0) { $0 + $1.way.metCount(of: .edgeCutOff) }
            }
        case .devicesOffline, .devicesTwice:
            let probes = devices.map { $0.begin(fault) }
            return { probes.compactMap { $0() }.first }
        case .archiveDown, .archiveFaulty, .keyringDown:
            let store = fault == .keyringDown ? run.operations.keyringStore : run.archive
            return ChaosRun.probe("a call to the store failed") { store.failureCount }
        case .foldersFaulty:
            return ChaosRun.probe("a file met it") { [folders = run.folders] in folders.faultCount }
        case .lull:
            let clients = run.workloads.compactMap { $0 as? ContentionWorkload }
            for one in clients { one.rest(for: disturbance.duration) }
            return { [count = clients.count] in count > 0 ? "the clients rested" : nil }
        default:
            let hooks = gateway.hooks
            return ChaosRun.probe("an event was not taken") { hooks.troubledCount }
        }
    }

    /// - Parameter others: the faults that stay in force.
    func end(_ fault: ChaosFault, beside others: [ChaosFault]) {
        guard !others.contains(fault) else { return }
        set(fault, isOn: false)
        // The shop's server has one trouble at a time.
        for other in others where other.subject == .clients { set(other, isOn: true) }
    }

    private func set(_ fault: ChaosFault, isOn: Bool) {
        switch fault {
        case .edgeKilled:
            if isOn { gateway.edges[0].crash(.kill) } else { gateway.edges[0].restart() }
        case .edgeCutOff:
            let (edge, faults) = (gateway.edges[0].process, isOn ? [Disturbance(fault: fault)] : [])
            for node in gateway.nodes {
                run.world.fabric.set(faults, from: edge, to: node.process)
                run.world.fabric.set(faults, from: node.process, to: edge)
            }
        case .devicesOffline, .devicesTwice: for one in devices { one.set(fault, isOn: isOn) }
        case .webhooksFailing: gateway.hooks.trouble = isOn ? .failing : nil
        case .webhooksHanging: gateway.hooks.trouble = isOn ? .hanging : nil
        case .archiveDown: run.archive.hasOutage = isOn
        case .archiveFaulty: run.archive.isFaulty = isOn
        case .keyringDown: run.operations.keyringStore.hasOutage = isOn
        case .foldersFaulty: run.folders.isFaulty = isOn
        case .bankKilled:
            if isOn { run.counterparts.bank.crash(.kill) } else { run.counterparts.bank.restart() }
        default: break
        }
    }
}
