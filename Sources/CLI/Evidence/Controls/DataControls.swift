/// Requirements 1 to 6: networks, stored cards, their transmission, and the software.
enum DataControls {
    static let all: [Control] = [
        Control(
            "1.2.4", "A diagram shows where account data flows", .transmission, "CC2.1", "5.9",
            duty: "Draw it for your acquirers, balancers and backups."),
        Control(
            "1.3.1", "Only necessary traffic comes in", .access, "CC6.6", "8.20",
            duty: "Open only the ports that docs/operate/production.md lists."),
        Control(
            "1.3.2", "Only necessary traffic goes out", .access, "CC6.6", "8.20", checks: [.egress],
            tests: ["Server/WebhooksTests/AddressTests::allowed"],
            duty: "Limit all other outgoing traffic in the network."),
        Control(
            "1.4.2", "Untrusted networks reach only the public services", .access, "CC6.6", "8.21",
            tests: [
                "operate/telemetry::the_network_gets_health_and_with_a_token_metrics",
                "operate/hostile_peers::what_is_no_peers_is_refused_and_counted",
            ], duty: "Close the ports of peers and monitoring to them."),
        Control(
            "1.4.4", "Stores of cards are not directly on an untrusted network", .access, "CC6.6",
            "8.22", duty: "A node both serves the API and stores cards: put a balancer in front."),
        Control(
            "2.2.1", "Machines follow a standard of hardening", .operations, "CC7.1", "8.9",
            duty: "Harden the machines, and turn swap off or encrypt it."),
        Control(
            "2.2.6", "Security settings prevent misuse", .operations, "CC7.1", "8.9",
            checks: [.production], tests: ["System/VaultTests/KeyFileTests::production"]),
        Control(
            "2.2.7", "Remote administration is encrypted", .transmission, "CC6.7", "8.20",
            checks: [.monitoringTLS], duty: "Reach the admin ports only through SSH."),
        Control(
            "3.2.1", "Account data is removed when its period ends", .operations, "C1.2", "8.10",
            checks: [.retention],
            tests: [
                "comply/retention::a_period_removes_old_payments_and_the_ledger_still_balances"
            ],
            duty: "Write down the reason for each period."),
        Control(
            "3.3.1.2", "Verification codes are not kept after authorization", .processing, "C1.2",
            "8.10",
            tests: [
                "comply/canary::no_card_is_found_anywhere",
                "System/VaultTests/EphemeralCardSecretsTests::takeOnce",
            ]),
        Control(
            "3.3.2", "Before authorization, codes are not stored in clear", .processing, "CC6.1",
            "8.24",
            tests: [
                "operate/crashes::a_code_is_gone_after_a_kill_and_the_payment_goes_on_without_it",
                "System/VaultTests/OwnerSealingTests::roundTrip",
            ]),
        Control(
            "3.4.1", "Card numbers are shown masked", .access, "CC6.1", "8.11",
            tests: ["integrate/payment_methods::a_card_of_every_brand_is_kept_without_its_number"]),
        Control(
            "3.4.2", "Remote staff cannot copy card numbers", .access, "CC6.7", "8.12",
            tests: ["comply/secrets::no_page_for_operators_shows_a_card_number_or_a_key"],
            duty: "Restrict root on the nodes, which can read the keys."),
        Control(
            "3.5.1", "Stored card numbers are unreadable", .access, "CC6.1", "8.24",
            tests: [
                "comply/canary::no_card_is_found_anywhere",
                "operate/backups::backups_are_incremental_sealed_and_recorded",
            ]),
        Control(
            "3.5.1.1", "Digests of card numbers are keyed", .access, "CC6.1", "8.24",
            tests: ["System/VaultTests/CardSealingTests::fingerprints"]),
        Control(
            "3.5.1.2", "Encryption does not rest on the disk's alone", .access, "CC6.1", "8.24",
            tests: ["operate/vault::python_pkcs11_opens_our_cards_and_we_open_its"]),
        Control(
            "3.6.1", "Keys are protected against disclosure", .access, "CC6.1", "8.24",
            checks: [.protectedKeys],
            tests: ["operate/hsms::a_key_that_can_leave_the_hsm_is_refused"]),
        Control(
            "3.6.1.1", "The keys and their devices are described", .environment, "CC6.1", "5.9",
            duty: "Add your HSMs and their places to docs/reference/cluster/vault.md and "
                + "sunny vault status."),
        Control(
            "3.6.1.2", "Keys are stored wrapped, in a device, or as shares", .access, "CC6.1",
            "8.24", checks: [.hsm], duty: "Show that this module leads to a real device."),
        Control(
            "3.6.1.3", "Few custodians hold parts of keys", .access, "CC6.1", "8.2",
            duty: "Give each of the five shares to another person, and keep no copy."),
        Control(
            "3.7.2", "Keys reach only the nodes that may have them", .transmission, "CC6.7", "8.24",
            tests: ["operate/lifecycle::a_removed_node_stays_down_and_gets_no_key"]),
        Control(
            "3.7.4", "Keys are replaced at the end of their period", .operations, "CC6.1", "8.24",
            checks: [.keyAges],
            tests: [
                "operate/vault::a_key_is_replaced_after_30_days_and_destroyed_with_its_backups"
            ],
            duty: "Replace the HSM keys and the key-encryption key within two years."),
        Control(
            "3.7.5", "Old and leaked keys are retired", .operations, "CC6.1", "8.24",
            tests: ["Core/KeyringTests/KeyringTests::life"],
            gap: "The fingerprint key cannot be replaced. All other keys of the vault can."),
        Control(
            "3.7.6", "No single person can put a key together", .access, "CC6.1", "5.3",
            tests: ["operate/vault::three_custodians_bring_the_key_to_a_new_hsm"],
            duty: "Make the shares under two people's eyes: one command writes all five."),
        Control(
            "3.7.7", "A key cannot be swapped unnoticed", .access, "CC6.1", "8.24",
            tests: ["operate/hsms::a_changed_copy_of_the_key_is_refused"]),
        Control(
            "3.7.8", "Custodians accept their duties in writing", .environment, "CC1.5", "6.2",
            duty: "Collect their signatures."),
        Control(
            "4.2.1", "Card numbers travel under strong encryption", .transmission, "CC6.7", "8.24",
            checks: [.apiTLS, .linkTLS],
            tests: [
                "operate/tls::older_versions_and_foreign_names_are_refused",
                "System/HTTPClientTests/TLSTests::oldVersions",
                "connect/host_links::a_trouble_of_tls_is_named_and_no_message_is_written",
            ], duty: "Watch for revoked certificates of acquirers: Sunny does not look them up."),
        Control(
            "4.2.1.1", "The certificates in use are known and valid", .transmission, "CC6.7", "5.9",
            checks: [.certificates],
            tests: ["operate/lifecycle::only_a_valid_certificate_replaces_one"]),
        Control(
            "5.2.1", "Machines are protected against malware", .operations, "CC6.8", "8.7",
            duty: "Run such a protection, or show why none is needed."),
        Control(
            "6.2.3", "Software is reviewed before its release", .change, "CC8.1", "8.25",
            duty: "Review the release that you run. Sunny has had no outside review."),
        Control(
            "6.2.4", "The software resists common attacks", .change, "CC8.1", "8.28",
            tests: [
                "integrate/console_pages::script_stays_text",
                "operate/operator_console::other_origins_and_hosts_are_refused",
                "operate/front_door::a_token_stays_within_its_scope_and_its_mode",
            ]),
        Control(
            "6.3.1", "New vulnerabilities are found and ranked", .change, "CC7.1", "8.8",
            duty: "Match the bill of materials against a feed of vulnerabilities."),
        Control(
            "6.3.2", "The software's components are listed", .change, "CC7.1", "5.21",
            tests: ["comply/bills::the_bill_of_materials_has_what_is_linked_loaded_and_bundled"]),
        Control(
            "6.3.3", "Critical patches are installed within a month", .change, "CC7.1", "8.8",
            duty: "Patch the machines, and use sunny cluster upgrade."),
        Control(
            "6.4.2", "A firewall stops attacks on the web application", .operations, "CC6.6",
            "8.26", checks: [.firewall],
            tests: ["operate/inspection::attacks_are_refused_or_stay_text"],
            duty: "Keep the rules current. Holders of a secret key are not inspected."),
        Control(
            "6.4.3", "The payment page runs only its own script", .change, "CC6.8", "8.26",
            tests: ["integrate/checkout_page::merchants_and_customers_write_text_and_no_script"],
            duty: "Merchants answer for the scripts of pages that embed the card fields."),
        Control(
            "6.5.1", "Changes in production are approved and tested", .change, "CC8.1", "8.32",
            duty: "Keep such a procedure. One operator's signature is enough for Sunny."),
        Control(
            "6.5.3", "Production is apart from other environments", .change, "CC8.1", "8.31",
            duty: "Try releases in another cluster: test mode shares the live nodes and keys."),
        Control(
            "6.5.5", "Tests use no real card numbers", .change, "CC8.1", "8.33",
            tests: ["integrate/payment_methods::a_real_card_is_refused_in_test_mode"]),
    ]
}
