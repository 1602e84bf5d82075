import Chaos
import Primitives

/// The shop's devices in a scenario, and their faults. Each sells once a second.
final class ChaosDevices {
    private let front: any GatewayFront
    let devices: [SimulatedDevice]
    /// Whether a sale may end as a failed payment, or be refused for its time.
    private let mayLoseSales: Bool
    private var isClosed = false

    init(_ scenario: ChaosScenario, _ front: any GatewayFront) {
        self.front = front
        devices = (0..<scenario.load.deviceCount).map { number in
            let name = "device\(number + 1)"
            return SimulatedDevice(front, name: name, seed: derivedSeed(scenario.seed, name))
        }
        let excuses: [ChaosFault] = [.acquirerDeclining, .clockJump, .dayEnd]
        mayLoseSales = excuses.contains(where: scenario.has)
    }

    var areReady: Bool { devices.allSatisfy(\.isReady) }
    var areDone: Bool { devices.allSatisfy(\.isDone) }

    var violations: [String] {
        let lost = mayLoseSales ? [] : devices.flatMap(\.uncharged)
        var waiting = devices.flatMap(\.waiting)
        if waiting.isEmpty, !areDone { waiting = ["the devices' last requests have no answer"] }
        return devices.flatMap(\.violations) + lost.map { "P1 not charged: \($0)" }
            + waiting.map { "P7 still waiting: \($0)" }
    }

    func register() {
        for device in devices { device.start() }
    }

    /// - Parameter price: of the next sale; nil to draw it.
    func keepSelling(at price: @escaping () -> Int64? = { nil }) {
        guard !isClosed, !devices.isEmpty else { return }
        for device in devices { device.sell(price()) }
        front.schedule(after: .seconds(1)) { [self] in keepSelling(at: price) }
    }

    func stopSelling() { isClosed = true }

    func close() {
        stopSelling()
        for device in devices { device.close() }
    }

    func begin(_ fault: ChaosFault) -> FaultInjector.Probe {
        set(fault, isOn: true)
        let devices = devices
        if fault == .devicesOffline {
            return ChaosRun.probe("a sale was queued without a network") {
                devices.reduce(0) { $0 + $1.soldCount }
            }
        }
        return ChaosRun.probe("sales were uploaded meanwhile") {
            devices.reduce(0) { $0 + $1.soldCount - $1.queuedCount }
        }
    }

    func set(_ fault: ChaosFault, isOn: Bool) {
        for device in devices {
            if fault == .devicesOffline { device.isOffline = isOn } else { device.isTwice = isOn }
        }
    }
}
