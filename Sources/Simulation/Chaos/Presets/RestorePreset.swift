extension ChaosScenario {
    /// Two shops and a till whose cluster dies ahead of its archive. Seeds take the links in turn.
    public static func restore(seed: UInt64) -> ChaosScenario {
        let worlds: [[ChaosCluster.AcquirerKind]] = [
            [.iso8583], [.stripe], [.adyen], [.iso8583, .stripe], [.iso8583], [.stripe, .adyen],
            [.adyen, .iso8583], [.stripe, .pix], [.stripe], [.adyen, .sepa], [.adyen, .paystack],
        ]
        var dice = PlanDice(seed: seed, "restore")
        let kinds = worlds[Int(seed % UInt64(worlds.count))]
        // The second shop has no account of its own, so another link has to take its cards.
        let hasOwn = kinds.count(where: \.takesCards) > 1 && dice.oneIn(4)
        let (own, archivesFirst) = (kinds.first { hasOwn && $0 != .iso8583 }, dice.oneIn(8))
        let links = kinds.map { kind in
            var link = LinkPlan(kind, kind == .iso8583 ? [:] : ["timeout": "1s", "quiet": "500ms"])
            if kind == .iso8583, dice.oneIn(4) { link.options["mapped"] = "true" }
            if kind == own { link.options["payee"] = "merchant" }
            if archivesFirst { link.options["archive_first"] = "true" }
            return link
        }
        var cluster = ChaosCluster(nodeCount: 3, shardCount: dice.oneIn(4) ? 2 : 1, links: links)
        if dice.oneIn(3) { cluster.spreadOut(milliseconds: 20...160, &dice) }
        let speaksISO20022 = kinds.contains(.iso8583) && dice.oneIn(3)
        cluster.options = [
            "routing": "weighted", "holds": "7d", "iso20022": speaksISO20022 ? "true" : nil,
        ]
        let odds: KeyValuePairs<RestoreCase, Int> = [
            .lostCancels: 14, .leaderKilled: 3, .counterpartsDark: 2, .darkAtOpening: 6,
            .archiveFailing: 2, .fileResent: 3, .deviceReplayed: 2,
        ]
        var cases = odds.filter { dice.oneIn($0.value) }.map(\.key)
        if dice.oneIn(2) { cases.append(dice.pick([.toBackup, .toMoment])) }
        if dice.oneIn(3) { cases.append(dice.oneIn(4) ? .archiveCut : .secondRestore) }
        if dice.oneIn(2) {
            cases.append(dice.pick([.originalReturned, .unreadMark, .returnedDuringAdoption]))
        }
        if !speaksISO20022, !dice.oneIn(3) { cases.append(.faultyFiles) }
        let words = cases.isEmpty ? nil : cases.map(\.rawValue).joined(separator: " ")
        var load = ChaosLoad([WorkloadPlan(.retries, options: ["aimed": "true", "with": words])])
        load.merchantCount = 2
        return ChaosScenario(name: "restore", seed: seed, cluster: cluster, load: load)
    }
}
