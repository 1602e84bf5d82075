import Admin

/// Requirements 7 to 9, and appendix A1: rights, sign-ins, premises, and tenants.
enum AccessControls {
    static let all: [Control] = [
        Control(
            "7.2.1", "Roles give only the rights that a job needs", .access, "CC6.3", "5.15",
            tests: [
                "integrate/console::every_role_on_every_route",
                "operate/operator_access::groups_give_roles",
            ],
            duty: "An operator's certificate has all rights: issue few."),
        Control(
            "7.2.4", "Accounts are reviewed every six months", .access, "CC6.2", "5.18",
            checks: [.assessed(.accessReview)]),
        Control(
            "7.2.5", "Programs have only the rights that they need", .access, "CC6.3", "8.2",
            tests: [
                "operate/accounts::a_restricted_key_does_what_it_names",
                "operate/package::the_service_has_a_user_of_its_own",
            ]),
        Control(
            "7.2.6", "Only entitled people query stored payments", .access, "CC6.1", "8.3",
            checks: [.signedReads],
            tests: ["operate/operator_access::no_page_shows_a_payment_unsigned"]),
        Control(
            "7.3.3", "Access is denied unless it was granted", .access, "CC6.1", "8.3",
            tests: [
                "integrate/console::every_role_on_every_route",
                "integrate/bad_input::without_a_valid_key_nothing_is_told",
            ]),
        Control(
            "8.2.1", "Each person acts under a name of their own", .access, "CC6.2", "5.16",
            checks: [.signedChanges],
            tests: ["operate/accounts::a_change_without_a_certificate_is_refused"]
        ),
        Control(
            "8.2.2", "Credentials are not shared", .access, "CC6.1", "5.16",
            duty: "Issue a certificate for each operator, and have them keep it."),
        Control(
            "8.2.5", "A leaver's access ends at once", .access, "CC6.2", "5.18",
            tests: [
                "integrate/console::a_session_that_has_ended_works_at_no_node",
                "operate/lifecycle::a_revoked_operator_changes_nothing_at_any_node",
            ], duty: "Revoke and remove them, with the keys that they made."),
        Control(
            "8.2.6", "Accounts without use for 90 days are removed", .access, "CC6.2", "5.18",
            checks: [.idleMembers], duty: "Issue operators' certificates for at most 90 days."),
        Control(
            "8.2.8", "A session ends after 15 minutes without use", .access, "CC6.1", "8.5",
            tests: ["Core/PaymentsTests/TeamTests::signIns"],
            gap: "The merchants' console waits 30 minutes, and the operators' twelve hours."),
        Control(
            "8.3.1", "Each sign-in proves a factor", .access, "CC6.1", "8.5",
            tests: [
                "integrate/console::a_passkey_works_for_this_site_and_this_person_alone",
                "operate/operator_console::forged_and_ended_sessions_are_refused",
            ]),
        Control(
            "8.3.2", "Stored credentials are unreadable", .access, "CC6.1", "5.17",
            tests: [
                "comply/secrets::the_secret_key_is_in_the_files_that_hand_it_out_and_nowhere_else"
            ],
            duty: "Operators' private keys are plain files: encrypt their disks."),
        Control(
            "8.3.4", "Ten wrong tries lock an account for 30 minutes", .access, "CC6.1", "8.5",
            tests: ["integrate/console::guesses_of_codes_are_counted_over_all_nodes"],
            gap: "Wrong passwords lock only their address, at one node, for 15 minutes. Ten "
                + "wrong codes do lock the account for 32 minutes."),
        Control(
            "8.3.5", "A first credential works once", .access, "CC6.2", "5.17",
            tests: ["integrate/console::an_invitation_works_once_and_a_newer_one_replaces_it"]),
        Control(
            "8.3.6", "Passwords have twelve characters, with letters and digits", .access, "CC6.1",
            "5.17", gap: "Twelve characters are required, and no mix of letters and digits."),
        Control(
            "8.3.7", "The last four passwords cannot be chosen again", .access, "CC6.1", "5.17",
            gap: "Earlier passwords are not remembered."),
        Control(
            "8.4.1", "Administrators use a second factor", .access, "CC6.1", "8.5",
            duty: "A certificate is one factor: demand another in SSH, and at the provider."),
        Control(
            "8.4.2", "All other users have a second factor", .access, "CC6.1", "8.5",
            checks: [.secondFactors],
            tests: ["integrate/console::a_password_needs_its_code_and_a_code_works_once"]),
        Control(
            "8.5.1", "Second factors cannot be replayed or skipped", .access, "CC6.1", "8.5",
            tests: ["integrate/console::a_passkey_answers_a_challenge_of_any_node_once"],
            gap: "A person with only passkeys can sign in by a recovery code alone."),
        Control(
            "8.6.3", "Programs' credentials are changed", .access, "CC6.1", "5.17",
            tests: [
                "operate/accounts::a_key_works_at_every_node_until_it_is_revoked",
                "connect/link_credentials::a_roll_holds_at_every_node_and_shows_no_secret",
            ], duty: "Choose their period, and roll them."),
        Control(
            "9.2.1", "Entry to the premises is controlled", .physical, "CC6.4", "7.2",
            duty: "Keep the attestation of your data centres."),
        Control(
            "9.4.7", "Disks are destroyed when their use ends", .physical, "CC6.5", "7.14",
            duty: "Destroy or wipe those of nodes and backups."),
        Control(
            "A1.1.1", "The provider enters no tenant without leave", .access, "CC6.3", "8.2",
            duty: "An operator can invite an owner to any merchant. Rule it, and read the log."),
        Control(
            "A1.1.2", "Each tenant reaches only its own data", .access, "CC6.1", "8.3",
            tests: ["operate/front_door::no_credential_of_a_stranger_finds_or_changes_an_object"]),
        Control(
            "A1.1.3", "Each tenant uses only its own share", .operations, "A1.1", "8.6",
            tests: ["operate/reputation::limits_refuse_only_their_subjects"],
            duty: "Set the shares with sunny firewall limits."),
        Control(
            "A1.1.4", "The separation of tenants is tested every six months", .operations, "CC4.1",
            "8.29", checks: [.assessed(.segmentationTest)],
            duty: "Have that test cover the tenants too."),
        Control(
            "A1.2.1", "Each tenant has its own audit log", .operations, "CC7.2", "8.15",
            tests: [
                "integrate/console::a_refund_that_is_sent_twice_is_made_once_and_logged",
                "integrate/console::another_merchants_ids_lead_nowhere",
            ]),
    ]
}
