import Admin
import AdminWire
import Primitives
import Records
import Testing

@Suite("Admin routes")
struct AdminRouteTests {
    /// No published test number, so that only its check digit and its issuer give it away.
    private static let card = "4539578763621486"

    /// The refusal of the guards that come before the signature.
    private func refusal(_ path: String, _ query: String, body: String = "") throws -> String? {
        let change = try #require(AdminRoutes.changes.first { $0.path == path })
        let request = AdminRequest(
            target: "/admin/\(path)?\(query)", parameters: [:], header: { _ in nil },
            body: Array(body.utf8))
        do {
            try change.check(request)
            return nil
        } catch {
            #expect(error.status == 400)
            return error.text
        }
    }

    @Test("every change refuses a card number in every field, by the field's name")
    func everyField() throws {
        #expect(AdminRoutes.changes.count > 70)
        let texts = ["4242424242424242", "card%20\(Self.card)", "4539%205787%206362%201486"]
        for change in AdminRoutes.changes {
            for field in change.fields + ["person", "subject", "unread"] {
                for text in texts {
                    let found = try refusal(change.path, "\(field)=\(text)")
                    #expect(
                        found?.hasPrefix("\(field) has a card number") == true, "\(change.path)")
                }
            }
        }
    }

    @Test("a card number is also found in a name, behind a repeated name, and in a credential")
    func otherPlaces() throws {
        let card = Self.card
        #expect(try refusal("cluster/drain", "\(card)=1")?.hasPrefix("the name of") == true)
        #expect(try refusal("cluster/drain", "node=\(card)&node=eu-1")?.hasPrefix("node") == true)
        #expect(try refusal("retention/hold", "id=\(card)")?.hasPrefix("id has") == true)
        let body = "api_key=sk_test_1\naccount=\(card)"
        #expect(try refusal("credentials/set", "link=a", body: body)?.hasPrefix("account") == true)
        #expect(try refusal("credentials/set", "link=a", body: "api_key=\(card)") == nil)
        #expect(try refusal("cluster/drain", "node=" + String(repeating: "a", count: 9000)) != nil)
    }

    @Test(
        "declared fields take long digits in their own form, which a note refuses",
        arguments: [
            ("settlement/plan", "account", "110000000/\(card)"),
            ("settlement/skip", "through", card),
            ("settlement/resolve", "id", "adyen:\(card)"),
            ("merchants/update", "tax_id", card),
            ("merchants/assign", "terminals", "45395787-63621486"),
            ("merchants/assign", "merchant_number", "374245455400126"),
            ("merchants/add-key", "digest", card + String(repeating: "ab", count: 24)),
            ("packs/piece", "pack", card),
            ("cards/approve", "fingerprint", card + String(repeating: "AB", count: 12)),
            ("risk/promote", "model", card),
            ("links/drain", "subject", card),
        ])
    func longDigits(path: String, field: String, value: String) throws {
        #expect(try refusal(path, "\(field)=\(value)") == nil)
        #expect(try refusal(path, "note=\(value)") != nil)
    }

    @Test("another form is a text, also in a declared field")
    func otherForms() throws {
        for (path, field) in [
            ("settlement/plan", "account"), ("merchants/assign", "terminals"),
            ("merchants/assign", "merchant_number"), ("restore/open", "digest"),
        ] {
            #expect(try refusal(path, "\(field)=\(Self.card)") != nil, "\(path) \(field)")
        }
        #expect(
            try refusal("settlement/plan", "account=110000000/4539%205787%206362%201486") != nil)
    }

    @Test("the audit log keeps a request whose long digits its route has accepted")
    func acceptedDigits() {
        let request = OperatorRequest(
            name: "anna", text: "POST /admin/risk/promote?model=\(Self.card)", certificate: [],
            signature: [])
        let entry = AuditPolicy(.staff).request(request, known: ["model"])
        #expect(entry.stored(in: SupportedVersions.current.newest) == nil)
        #expect(entry.stored(in: SupportedVersions.current.newest, checked: ["model"]) == entry)
    }

    @Test("inputs are sent as released programs send and read them")
    func targets() {
        var merchant = MerchantInput()
        (merchant.name, merchant.line1, merchant.taxId, merchant.basisPoints) = ("A B", "", "7", 0)
        let removal = AdminTarget(.remove, MemberInput(node: "eu-1", allowFewerReplicas: true))
        #expect(removal.text == "/admin/cluster/remove?node=eu-1&allow_fewer_replicas=true")
        #expect(AdminTarget(.version, VersionInput()).text == "/admin/cluster/version?raise=true")
        #expect(AdminTarget(.rotateHSMKey, VaultKeyInput()).text == "/admin/vault/rotate-hsm-key")
        #expect(
            AdminTarget(.create, merchant).text
                == "/admin/merchants/create?name=A%20B&line1=&tax_id=7&basis_points=0")
        let drain = AdminTarget(.drain, MemberInput(node: "eu-1"))
        #expect(drain.plan == "/admin/plan?change=cluster%2Fdrain&node=eu-1")
        #expect(
            drain.onBehalf(of: nil, subject: "17").text
                == "/admin/cluster/drain?node=eu-1&subject=17")
    }

    @Test("paths are unique, and only pages without payments or persons are open")
    func table() {
        #expect(Set(AdminRoutes.changes.map(\.path)).count == AdminRoutes.changes.count)
        for page in ["assessments", "cluster", "merchants"] {
            #expect(AdminRoutes.isOpen(page: page))
        }
        for page in ["payments", "peer", "retention", "rule-packs", "sanctions", "unknown"] {
            #expect(!AdminRoutes.isOpen(page: page))
        }
    }
}
