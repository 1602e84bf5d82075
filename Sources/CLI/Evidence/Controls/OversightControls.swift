import Admin

/// Requirements 10 to 12: logs, tests and policies. Then the controls outside PCI DSS.
enum OversightControls {
    static let all: [Control] = [
        Control(
            "10.2.1.2", "Administrators' acts are logged", .operations, "CC7.2", "8.15",
            checks: [.signedChanges],
            tests: ["operate/accounts::changes_are_logged_with_their_operator"],
            duty: "Log SSH too: reads, and repairs while the log has no leader, leave no line."),
        Control(
            "10.2.1.3", "Reading the audit log is logged", .operations, "CC7.2", "8.15",
            gap: "No read is logged."),
        Control(
            "10.2.1.4", "Failed sign-ins are logged", .operations, "CC7.2", "8.15",
            gap: "Wrong codes are. Wrong passwords, keys and signatures are not."),
        Control(
            "10.2.1.5", "Changes of credentials are logged", .operations, "CC7.2", "8.15",
            tests: [
                "operate/lifecycle::a_revoked_operator_changes_nothing_at_any_node",
                "comply/evidence::team_members_are_counted_and_their_changes_logged",
            ], duty: "Log the issue of operators' certificates, which needs no node."),
        Control(
            "10.2.2", "A line has person, act, time, result, origin and object", .operations,
            "CC7.2", "8.15",
            tests: [
                "integrate/console::a_refund_that_is_sent_twice_is_made_once_and_logged",
                "comply/evidence::team_members_are_counted_and_their_changes_logged",
            ], duty: "An operator's origin is in the log of SSH."),
        Control(
            "10.3.1", "Only entitled people read the audit log", .access, "CC6.1", "8.15",
            duty: "Any user of a node's machine can read it: admit no others."),
        Control(
            "10.3.3", "The audit log is copied elsewhere at once", .operations, "A1.2", "8.13",
            checks: [.backups], duty: "Protect the destination, as by Object Lock."),
        Control(
            "10.3.4", "A change of the audit log is noticed", .operations, "CC7.2", "5.33",
            checks: [.auditChain],
            tests: ["integrate/console::a_log_that_was_cut_or_written_anew_is_found"],
            duty: "Run sunny audit --verify often, and alert on its exit code."),
        Control(
            "10.4.1", "Security logs are reviewed each day", .operations, "CC7.2", "8.16",
            duty: "Collect the nodes' logs and the audit log, and review them."),
        Control(
            "10.5.1", "Logs are kept for twelve months", .operations, "CC7.2", "5.33",
            duty: "Sunny never shortens the audit log. Keep the nodes' own logs too."),
        Control(
            "10.6.2", "All clocks agree", .operations, "CC7.2", "8.17", checks: [.clocks],
            tests: ["Server/ClusterTests/ClockComparisonTests::majority"],
            duty: "Run NTP: the nodes compare their clocks only with each other."),
        Control(
            "10.7.2", "Failed protections raise an alert", .operations, "CC7.2", "8.16",
            tests: [
                "operate/alerts::an_alert_fires_in_its_scenario",
                "operate/alerts::the_other_alerts_fire_by_their_series",
            ], duty: "Load the alert rules, and answer them."),
        Control(
            "11.3.1", "Internal scans are made every three months", .operations, "CC7.1", "8.8",
            checks: [.assessed(.internalScan)]),
        Control(
            "11.3.2", "An approved vendor scans every three months", .operations, "CC7.1", "8.8",
            checks: [.assessed(.externalScan)]),
        Control(
            "11.4.2", "An internal penetration test is made each year", .operations, "CC4.1",
            "8.29", checks: [.assessed(.internalPentest)], duty: "Repeat it after a large change."),
        Control(
            "11.4.3", "An external penetration test is made each year", .operations, "CC4.1",
            "8.29", checks: [.assessed(.externalPentest)], duty: "Repeat it after a large change."),
        Control(
            "11.4.6", "Segmentation is tested every six months", .operations, "CC4.1", "8.22",
            checks: [.assessed(.segmentationTest)]),
        Control(
            "11.5.1", "Intrusions are detected", .operations, "CC7.2", "8.16",
            tests: [
                "operate/reputation::a_decoy_key_answers_as_an_unknown_one_and_names_its_place",
                "operate/reputation::"
                    + "wrong_keys_and_sign_ins_add_up_and_declines_of_test_mode_do_not",
            ], duty: "Sunny sees only its API: watch the rest of the network."),
        Control(
            "11.5.2", "Changes of critical files are noticed", .operations, "CC7.1", "8.9",
            duty: "Watch the program and /etc/sunny, at least each week."),
        Control(
            "11.6.1", "Changes of the payment page are noticed", .operations, "CC7.1", "8.16",
            duty: "Compare its headers and its script from outside, at least each week."),
        Control(
            "12.1.1", "A security policy is in force", .environment, "CC5.3", "5.1",
            duty: "Write it, and review it each year."),
        Control(
            "12.3.3", "The ciphers in use are listed", .environment, "CC6.1", "8.24",
            tests: ["comply/bills::every_cipher_in_the_sources_is_listed"],
            duty: "Review the list each year."),
        Control(
            "12.5.2.1", "The scope is confirmed every six months", .environment, "CC3.4", "5.9",
            checks: [.assessed(.scopeReview)]),
        Control(
            "12.6.1", "Staff are trained in security", .environment, "CC1.4", "6.3",
            duty: "Train them at hiring, and each year."),
        Control(
            "12.8.4", "Providers' compliance is followed", .environment, "CC9.2", "5.22",
            duty: "Collect the attestations of processors and hosts each year."),
        Control(
            "12.9.2", "Merchants can learn the provider's status", .environment, "CC2.3", "5.35",
            checks: [.assessed(.pciDSS)], duty: "Give them your attestation on request."),
        Control(
            "12.10.1", "The response to incidents can restore the data", .operations, "A1.3",
            "8.13", checks: [.backups, .restorable],
            tests: ["operate/restore::a_restore_undoes_no_money_no_revocation_and_no_erasure"],
            duty: "Write the rest of the plan: roles, contacts and notices."),
        Control(
            "12.10.2", "That response is tried each year", .operations, "CC7.5", "5.24",
            checks: [.assessed(.incidentDrill)]),
        Control(
            "S.1", "Cards and keys stay in their jurisdiction", .transmission, "CC6.7", "5.31",
            checks: [.residency],
            tests: ["Simulation/SimulatorTests/JurisdictionScenarioTests::twoJurisdictions"],
            duty: "Show that machines and destinations stand where their labels say."),
        Control(
            "S.2", "The installed rules of law are current", .processing, "CC3.4", "5.31",
            checks: [.rulePacks], duty: "Decide which laws apply, and have their packs reviewed."),
        Control(
            "S.3", "The service outlives a machine", .operations, "A1.2", "8.14",
            checks: [.replicas]),
        Control(
            "S.4", "A payment is made once, and never lost", .processing, "PI1.3", "8.26",
            tests: [
                "integrate/idempotency::a_payment_that_is_asked_for_twice_is_made_once",
                "operate/crashes::no_answer_is_lost_when_node_and_acquirer_are_killed_together",
            ]),
        Control(
            "S.5", "The ledger is reconciled with acquirers and banks", .processing, "PI1.4",
            "8.26",
            tests: [
                "start/operations::a_planted_break_is_found",
                "connect/settlement::reconcile_finds_a_bank_that_differs",
            ], duty: "Run sunny reconcile each day, and resolve its breaks."),
        Control(
            "S.6", "A person's data can be erased", .processing, "P4.3", "5.34",
            tests: ["comply/erasure::a_customer_is_erased_and_others_stay"]),
    ]
}
