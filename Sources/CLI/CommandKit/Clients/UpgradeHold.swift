package import Admin
import Primitives
import Topology

// The hold of a cluster's version during an upgrade; see `Topology.isUpgrading`.
//
// Before version 26 it overwrites two of the operators' flags. The old release has no other place
// for their values than its audit log, so the hold sets each flag twice: to its present value, and
// then to the hold's. Its end restores the value of the last line but one.

extension ClusterPage {
    package var isUpgrading: Bool {
        hasUpgradeFlag ? setting(of: .upgradeHold) == true : hasOlderHold
    }

    /// Also after a confirmation that was interrupted once the version had risen.
    package var hasOlderHold: Bool {
        FlagSetting.ofUpgrade.allSatisfy { setting(of: $0.flag) == $0.isOn }
    }

    fileprivate var hasUpgradeFlag: Bool {
        ClusterVersion(rawValue: version ?? 1).supports(.upgradeMarks)
    }

    fileprivate func setting(of flag: ClusterFlag) -> Bool? {
        flags.first { $0.name == flag.name && $0.isSet }?.isOn
    }
}

extension AdminOption {
    /// - Parameter earlier: the page from before the version was raised, if it was.
    package func setUpgradeHold(_ isHeld: Bool, since earlier: ClusterPage? = nil) throws {
        let cluster = try earlier ?? page()
        if cluster.hasUpgradeFlag { return try set(.upgradeHold, to: isHeld ? true : nil) }
        guard isHeld != cluster.isUpgrading else { return }
        try setOlderHold(isHeld, in: cluster)
    }

    package func setOlderHold(_ isHeld: Bool, in cluster: ClusterPage) throws {
        let former = isHeld ? [] : settingsBeforeHold()
        // Rebalancing is held last and restored first, so an interruption leaves only the checksums
        // on, which is their default.
        for held in isHeld ? FlagSetting.ofUpgrade : FlagSetting.ofUpgrade.reversed() {
            if isHeld { try set(held.flag, to: cluster.setting(of: held.flag)) }
            try set(held.flag, to: isHeld ? held.isOn : former.first { $0.flag == held.flag }?.isOn)
        }
    }

    private func set(_ flag: ClusterFlag, to value: Bool?) throws {
        try change(
            .flag, SwitchInput(name: flag.name, value: value.map { $0 ? "on" : "off" }),
            remedy: "does a majority of the nodes run?")
    }

    private func settingsBeforeHold() -> [FlagSetting] {
        guard let log = try? AuditPage.whole({ try page("audit?after=\($0)") }) else {
            Console.complain(
                "warning: the audit log cannot be read, so the flags rebalancing and "
                    + "state_checksums return to their defaults")
            return []
        }
        let refused = Set(log.lines.filter { $0.isDone == false }.compactMap(\.ofLine))
        let changes = log.lines.filter { $0.operator != nil && !refused.contains($0.number) }
            .compactMap { $0.request?.split(separator: " ") }
            .filter { $0.starts(with: ["cluster", "flag"]) }
        let found = FlagSetting.ofUpgrade.compactMap { held -> FlagSetting? in
            let words = changes.filter { $0.contains("name=\(held.flag.name)") }.dropLast().last
            return words?.first { $0.hasPrefix("value=") }
                .map { FlagSetting(flag: held.flag, isOn: $0 == "value=on") }
        }
        // An older release's command repeats the hold when it is run again.
        return found == FlagSetting.ofUpgrade ? [] : found
    }
}
