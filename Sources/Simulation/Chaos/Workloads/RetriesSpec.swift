/// The circumstances that the workload `retries` can give its own restore.
public enum RestoreCase: String, CaseIterable, Sendable {
    case toBackup = "to_backup"
    case toMoment = "to_moment"
    case secondRestore = "second_restore"
    /// The log's last object is cut short.
    case archiveCut = "archive_cut"
    /// The archive fails at the first step: in a second restore, before it has the opening.
    case longestLag = "longest_lag"
    case archiveFailing = "archive_failing"
    /// The archive has a deferred payment and a payout, and lacks their cancels.
    case lostCancels = "lost_cancels"
    /// A payer pays a canceled Pix, and the original returns that, all ahead of its archive.
    case returnedCredit = "returned_credit"
    /// In place of all others: two lost charges that only Adyen's report shows.
    case unreportedCharges = "unreported_charges"
    case originalReturned = "original_returned"
    case returnedDuringAdoption = "original_returned_during_adoption"
    /// The original returns while the archive is down.
    case unreadMark = "unread_mark"
    case leaderKilled = "leader_killed"
    case counterpartsDark = "counterparts_dark"
    case darkAtOpening = "dark_at_opening"
    case faultyFiles = "files_cut_and_doubled"
    case fileResent = "file_resent"
    case deviceReplayed = "device_replayed_in_window"
}

/// A restore at an exact moment, which the workload `retries` plays in place of its shops.
public enum RestoreStory: String, CaseIterable, Sendable {
    case lostFollowUps = "lost_follow_ups"
    case amidPreparation = "amid_preparation"
    case paidBetweenRestores = "paid_between_restores"
    case refundSettlesLate = "refund_settles_late"
    case captureOutlivesKey = "capture_outlives_key"
    case debitFallsDue = "debit_falls_due"
    case settledElsewhere = "settled_elsewhere"
    case chargedElsewhere = "charged_elsewhere"
    case adoptedBetweenReaders = "adopted_between_readers"

    fileprivate var links: [ChaosCluster.AcquirerKind] {
        switch self {
        case .lostFollowUps, .adoptedBetweenReaders: [.iso8583]
        case .amidPreparation: [.stripe]
        case .paidBetweenRestores, .refundSettlesLate: [.stripe, .pix]
        case .captureOutlivesKey, .settledElsewhere, .chargedElsewhere: [.adyen]
        case .debitFallsDue: [.stripe, .sepa]
        }
    }

    fileprivate func refusal(in plan: ChaosScenario) -> PlanRefusal? {
        let (cluster, regions) = (plan.cluster, plan.cluster.places.map(\.region))
        if self == .adoptedBetweenReaders,
            regions.count < 2 || Set(regions).count < regions.count || cluster.shardCount != 1
                || !cluster.links.allSatisfy({ $0.options.flag("terminals") })
        {
            return PlanRefusal(
                "\(rawValue) needs one shard, a region for each node, and assigned terminals",
                remedy: "write nodes: [eu, us, ap], shards: 1, and terminals: true at the host")
        }
        if plan.cluster.acquirers == links, plan.steps.isEmpty, plan.load.workloads.count == 1 {
            return nil
        }
        let names = links.map(\.rawValue).joined(separator: ", ")
        return PlanRefusal(
            "\(rawValue) expects exact answers",
            remedy: "write cluster.acquirers: [\(names)], and remove steps and other workloads")
    }
}

extension WorkloadSpec {
    static let retries = WorkloadSpec(
        about: "two shops and a till repeat their orders; aimed, they lose their cluster",
        options: [
            PlanOption(
                "with", .words(RestoreCase.allCases.map(\.rawValue)),
                "the circumstances of the aimed restore"),
            PlanOption(
                "story", .choice(RestoreStory.allCases.map(\.rawValue)),
                "a restore at an exact moment, in place of the shops' random requests"),
        ], sizeMax: 10,
        refusal: { workload, plan in
            let (links, cases) = (plan.cluster.links, workload.options.words("with"))
            if !links.contains(where: \.takesTestCards) {
                return PlanRefusal(
                    "no link takes every merchant's test cards",
                    remedy: "add iso8583 to cluster.acquirers")
            }
            if let story: RestoreStory = workload.options.choice("story") {
                return story.refusal(in: plan)
            }
            if !cases.isEmpty, !workload.isAimed {
                return PlanRefusal("with describes an aimed restore", remedy: "write aimed: true")
            }
            let isUndisturbed =
                plan.cluster.acquirers == [.adyen] && plan.steps.isEmpty
                && plan.load.workloads.count == 1
            if cases.contains(RestoreCase.unreportedCharges.rawValue), !isUndisturbed {
                return PlanRefusal(
                    "unreported_charges expects exact answers of Adyen",
                    remedy: "write cluster.acquirers: [adyen], and remove steps and other workloads"
                )
            }
            let hasPix = links.contains { $0.kind == .pix && !$0.options.flag("archive_first") }
            return hasPix || !cases.contains(RestoreCase.returnedCredit.rawValue)
                ? nil
                : PlanRefusal(
                    "returned_credit needs a Pix bank that does not wait for the archive",
                    remedy: "add pix to cluster.acquirers")
        })
}

extension ChaosScenario {
    /// The shops that join the customers of a restore, unless the plan names its own workloads.
    /// Their amounts tell each order in a counterpart's books, so that a double charge shows.
    public var impliedRetries: WorkloadPlan? {
        has(.restore) && load.workloads.isEmpty && cluster.links.contains(where: \.takesTestCards)
            ? WorkloadPlan(.retries, size: 3) : nil
    }
}
