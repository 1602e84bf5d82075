// The keys of `cluster` and of its links that only virtual time has.

extension PlanOption {
    public static let ofCluster: [PlanOption] = [
        PlanOption(
            "routing", .choice(["ordered", "weighted"]), "the strategy; by default ordered",
            drawn: ["weighted"]),
        PlanOption("holds", .time, "the lifetime of a hold"),
        PlanOption("version", .number(1...25), "the cluster version before an upgrade"),
        PlanOption("iso20022", .flag, "the bank speaks ISO 20022", drawn: ["true"]),
    ]

    public static let ofLink: [PlanOption] = [
        PlanOption("name", .text, "its name; by default its kind"),
        PlanOption("payee", .choice(["gateway", "merchant"]), "the owner of the account"),
        PlanOption("card_numbers", .flag, "false leaves the cards at the processor"),
        PlanOption("live", .flag, "serves live mode"),
        PlanOption("timeout", .time, "the time for an answer"),
        PlanOption("quiet", .time, "its quiet period"),
        PlanOption("archive_first", .flag, "sends an order only once the archive has it"),
        PlanOption(
            "external_settlement", .choice(["true", "false", "unknown"]),
            "Adyen's daily reports close a restore's window; unknown has them only on request"),
    ]

    /// Further keys of a link of the kind `iso8583`.
    public static let ofHost: [PlanOption] = [
        PlanOption("dialect", .text, "a shipped dialect"),
        PlanOption("forgets", .flag, "the host forgets reversals of unknown originals"),
        PlanOption("mapped", .flag, "the host pays net, and writes its own CSV", drawn: ["true"]),
        PlanOption("terminals", .flag, "the host assigns terminals", drawn: ["true"]),
    ]
}
