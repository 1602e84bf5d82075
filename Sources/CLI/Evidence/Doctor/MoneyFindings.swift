import Admin
import ConfigText
import Links

/// Judges the way of live money: from the processor to the merchants' bank accounts.
struct MoneyFindings {
    let reading: Reading

    /// Judges the asked node's live links; `HealthFindings.files` compares the others' with them.
    private func withLinks(_ judge: ([SetupPage.Link]) -> [Finding]) -> [Finding] {
        guard let links = reading.setups[reading.cluster.node]?.links else {
            return [Reading.silent]
        }
        return links.isEmpty ? [.unknown("there is no live link", "mend link first")] : judge(links)
    }

    // MARK: Links

    var links: [Finding] {
        guard reading.setups[reading.cluster.node]?.links.isEmpty != true else {
            return [
                .failed(
                    "no link is in live mode",
                    "add one such as {name: stripe, kind: stripe, mode: live} to links "
                        + Finding.restart)
            ]
        }
        guard let regions = reading.links?.regions, !regions.isEmpty else {
            return [Reading.silent]
        }
        return withLinks { links in
            links.flatMap { link in
                regions.map { state(of: link, in: $0) } + warnings(of: link) + settlement(of: link)
            }
        }
    }

    private func state(of link: SetupPage.Link, in region: LinksPage.Region) -> Finding {
        let name = "\(link.name) in \(region.region)"
        guard let state = region.links?.first(where: { $0.name == link.name }) else {
            return .unknown("the state of \(name) is not known", "sunny links list")
        }
        guard state.standing == "open" else {
            return .failed("\(name) is \(state.standing)", "sunny links undrain \(link.name)")
        }
        if let trouble = LinkTrouble.allCases.first(where: { $0.name == state.trouble }) {
            return .failed(
                "\(name) is \(state.session) (\(trouble.name))",
                Self.remedy(for: trouble, of: link))
        }
        guard state.session == "up", state.breaker == "closed" else {
            let breaker =
                state.breaker == "closed" ? "" : ", and its circuit breaker is \(state.breaker)"
            return .failed("\(name) is \(state.session)\(breaker)", reach(link, from: region.owner))
        }
        let page = link.usesProcessorPage ? "; cards are entered on the processor's page" : ""
        return .ok("\(name) is up\(page)")
    }

    private static func remedy(for trouble: LinkTrouble, of link: SetupPage.Link) -> String {
        switch trouble {
        case .noCredential, .keyRefused: setCredential(link)
        case .rateLimited, .wrongServerName:
            "\(trouble.remedy) (change a setting \(Finding.restart))"
        default: trouble.remedy
        }
    }

    /// Only the owner dials, and its file may have another address than the asked node's.
    private func reach(_ link: SetupPage.Link, from owner: String?) -> String {
        let dialled = owner.flatMap { reading.setups[$0] }?.links.first { $0.name == link.name }
        let subject = owner.map { "the link's owner \($0)" } ?? "the link's owner"
        return "let \(subject) reach \(dialled?.address ?? "the acquirer"), "
            + "or correct the link's address \(Finding.restart)"
    }

    private func warnings(of link: SetupPage.Link) -> [Finding] {
        if link.isProcessor, link.isOnLoopback {
            return [
                .warning(
                    "\(link.name) goes to \(link.address): a simulator there moves no real money",
                    "for the real processor, take the link's address out \(Finding.restart)")
            ]
        }
        let seen = reading.safeguards[reading.cluster.node]?.links.first { $0.name == link.name }
        guard seen?.hasTls == false else { return [] }
        return [
            .warning(
                "\(link.name) has no TLS",
                "unless a tunnel encrypts its cards, add tls to it \(Finding.restart)")
        ]
    }

    private func settlement(of link: SetupPage.Link) -> [Finding] {
        guard link.isSettlementUnknown == true else { return [] }
        return [
            .warning(
                "\(link.name) lacks external_settlement, so after a restore payouts would wait "
                    + "for accounting reports that it may not have",
                "set it to false if Adyen settles all payments, and otherwise to true, "
                    + "\(Finding.restart) (docs/reference/links/adyen.md)")
        ]
    }

    // MARK: Credentials and notifications

    private static func setCredential(_ link: SetupPage.Link, by verb: String = "set") -> String {
        let merchant = link.paysMerchants ? " --merchant acct_…" : ""
        return "sunny links credentials \(verb) \(link.name)\(merchant) --file \(link.name).env"
    }

    /// Judges each processor with the credentials that its new payments use.
    private func eachProcessor(
        _ judge: (SetupPage.Link, [CredentialsPage.Credential]) -> [Finding]
    ) -> [Finding] {
        withLinks { links in
            guard let stored = reading.credentials else { return [Reading.silent] }
            return links.flatMap { link -> [Finding] in
                guard link.isProcessor else { return [.ok("\(link.name) needs none")] }
                let used = stored.filter {
                    $0.link == link.name && ($0.merchant != nil) == link.paysMerchants
                }
                return judge(link, used)
            }
        }
    }

    var credentials: [Finding] {
        eachProcessor { link, used in
            let set = Self.setCredential(link)
            guard !used.isEmpty else { return [.failed("\(link.name) has no credential", set)] }
            guard !link.paysMerchants else {
                return [
                    .warning(
                        "the merchants' keys at \(link.name) were not tried (\(used.count) set)",
                        "sunny links check \(link.name) --merchant acct_…")
                ]
            }
            switch reading.linkChecks[link.name] {
            case .success(let cases):
                let failed = cases.filter { $0.result == "failed" }
                guard cases.contains(where: { $0.result != "skipped" }) else {
                    return [
                        .unknown(
                            "the key of \(link.name) was not tried: every case was skipped",
                            "see the reasons with: sunny links check \(link.name)")
                    ]
                }
                if failed.isEmpty { return [.ok("\(link.name) accepts its key")] }
                return failed.map {
                    .failed(
                        "\(link.name) fails the check \($0.name): \($0.detail)",
                        "if the link is up, give it a live key that may read payouts and open the "
                            + "processor's page: \(set)")
                }
            case .failure(let failure):
                return [
                    .unknown(
                        "the key of \(link.name) was not tried: \(failure.what)", failure.remedy)
                ]
            case nil: return [Reading.silent]
            }
        }
    }

    var notifications: [Finding] {
        eachProcessor { link, used in
            guard let changed = used.map(\.changed).min() else {
                return [.unknown("\(link.name) has no credential", Self.setCredential(link))]
            }
            let roll =
                "put the webhook's signing secret into the file as notice_secret=…, then: "
                + Self.setCredential(link, by: "roll")
            let lacking = used.filter {
                link.needsNoticeSecret && $0.noticeSecretFingerprint == nil
            }
            guard lacking.isEmpty else {
                return lacking.map { .failed("\($0.noticePath) has no notice secret", roll) }
            }
            let seen = reading.setups.values.flatMap(\.links).filter { $0.name == link.name }
                .flatMap(\.notifications).filter { $0.at >= changed }.sorted { $0.at < $1.at }
            // Any stranger can cause a refusal, so one counts only while none was accepted.
            if let last = seen.last(where: { $0.outcome == "acknowledged" }) {
                return [.ok("a webhook of \(link.name) was accepted at \(last.at)")]
            }
            if let last = seen.last(where: { ["forged", "foreign"].contains($0.outcome) }) {
                return [.failed("\(link.name)'s webhooks are refused as \(last.outcome)", roll)]
            }
            let path = used.count == 1 ? used[0].noticePath : "/notices/\(link.name)/acct_…"
            return [
                .unknown(
                    "no webhook of \(link.name) was accepted since the nodes started or its "
                        + "credential changed",
                    "enter https://YOUR-API\(path) as a webhook at the processor, and make a "
                        + "payment or resend an event")
            ]
        }
    }

    // MARK: Payouts

    private func ifGatewayIsPaid(_ judge: () -> [Finding]) -> [Finding] {
        guard let links = reading.setups[reading.cluster.node]?.links, !links.isEmpty,
            links.allSatisfy(\.paysMerchants)
        else { return judge() }
        return [.ok("not needed: the processors pay the merchants")]
    }

    var bank: [Finding] {
        ifGatewayIsPaid { reading.eachNode(reading.setups, Self.folders) }
    }

    private static func folders(of setup: SetupPage) -> [Finding] {
        var found = setup.folders.map { folder -> Finding in
            let name = "the folder \(folder.path) of \(folder.source)"
            guard let trouble = folder.trouble else { return .ok("\(name) can be written") }
            return .failed(
                "\(name) cannot be used: \(trouble)",
                "if the path is wrong, correct folder \(Finding.restart); otherwise "
                    + "mount the shared volume, then: install -d -o sunny -g sunny -m 2770 "
                    + "\(folder.path){,/in,/out} (the service writes only below /srv/sunny)")
        }
        if !setup.folders.contains(where: \.isBank) {
            found.append(
                .failed(
                    "there is no bank in live mode, so no merchant is paid out",
                    "add one with mode: live to banks \(Finding.restart) (docs/connect/banks.md)"))
        }
        for link in setup.links
        where !link.isProcessor && !setup.folders.contains(where: { $0.source == link.name }) {
            found.append(
                .failed(
                    "\(link.name) has no folder of settlement files, so its money stays pending",
                    "give the link folder: /srv/sunny/\(link.name) \(Finding.restart)"))
        }
        return found
    }

    var payoutAccounts: [Finding] {
        ifGatewayIsPaid {
            guard let plans = reading.plans else { return [Reading.silent] }
            guard !plans.isEmpty else {
                return [
                    .failed(
                        "no merchant has a live key",
                        "sunny keys create --merchant acct_… --mode live")
                ]
            }
            let faults = plans.compactMap(Self.fault(of:))
            let text = "each merchant with a live key has one (\(plans.count) in all)"
            return faults.isEmpty ? [.ok(text)] : faults
        }
    }

    private static func fault(of plan: Reading.Plan) -> Finding? {
        guard let page = plan.page else { return Reading.silent }
        let stuck = page.heldBack?.first { $0.reason == "no_bank_account" }
        guard page.accounts.isEmpty || stuck != nil else { return nil }
        return .failed(
            "\(plan.merchant) has no bank account in live mode"
                + (stuck.map { " for \($0.currency)" } ?? ""),
            "sunny payouts --merchant \(plan.merchant) --mode live --account IBAN --holder NAME")
    }
}
