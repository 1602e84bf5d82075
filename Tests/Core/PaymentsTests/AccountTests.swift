import Payments
import Primitives
import Records
import Testing

@Suite("A merchant's account")
struct AccountTests {
    private func run(
        _ command: AccountCommand, on account: Account?, after milliseconds: Int64 = 0
    ) -> Result<Account, AccountRefusal> {
        Account.decide(
            command, on: account, id: Fixture.merchant,
            now: Samples.at.advanced(byMilliseconds: milliseconds))
    }

    private func account(keys: [APIKeyDraft] = [Samples.keyDraft(1)]) throws -> Account {
        try run(.create(Samples.settings, keys: keys), on: nil).get()
    }

    @Test("is made once, and is there before it is changed")
    func creation() throws {
        for command in Samples.accountCommands.dropFirst().dropLast() {
            #expect(run(command, on: nil) == .failure(.missing))
        }
        let account = try account()
        #expect(account.version == 1)
        #expect(run(Samples.accountCommands[0], on: account) == .failure(.exists))
        #expect(run(.addKey(Samples.keyDraft(1)), on: account) == .failure(.keyIsTaken))
    }

    @Test("keeps a bounded list of exempt fields, whatever its settings become")
    func exemptions() throws {
        let fields = (0...ExemptField.countMax).compactMap { ExemptField("metadata[k\($0)]") }
        var full = try account()
        for field in fields.dropFirst() {
            full = try run(.exempt(field, isExempt: true), on: full).get()
        }
        let further = AccountCommand.exempt(fields[0], isExempt: true)
        #expect(run(further, on: full) == .failure(.tooManyExemptFields))
        #expect(run(.exempt(fields[1], isExempt: true), on: full) == .success(full))
        #expect(try AccountCommand(encoded: further.encoded) == further)
        #expect(try Account(encoded: full.encoded) == full)
        let updated = try run(.update(Samples.settings), on: full).get()
        let rest = try run(.exempt(fields[1], isExempt: false), on: updated).get()
        #expect(rest.exemptFields == Array(fields[2...]))
    }

    @Test("an exemption covers its field at any depth, and no other")
    func exemptField() {
        let names = [
            "description", "a[description]", "metadata[description]", "a[0][metadata][b]", "b",
        ]
        func covered(by name: String) -> [String] {
            names.filter { ExemptField(name)?.covers($0) == true }
        }
        #expect(covered(by: "description") == ["description", "a[description]"])
        #expect(covered(by: "metadata[b]") == ["a[0][metadata][b]"])
        for name in ["", "name", "metadata", "metadata[]", "metadata[a", "card[number]"] {
            #expect(ExemptField(name) == nil, "\(name)")
        }
    }

    @Test("only a new restricted key of version 19 guards client secrets")
    func guardedSecrets() throws {
        let reading = KeyAccess.only([KeyAccess.Grant(.paymentIntents, allowsWriting: false)])
        var account = try account(keys: [])
        for (command, version): (AccountCommand, ClusterVersion) in [
            (.addKey(Samples.keyDraft(1, reading)), .eighteenth),
            (.addKey(Samples.keyDraft(2)), .nineteenth),
            (.rollKey(number: 1, Samples.keyDraft(3, reading), keepsFor: 1000), .nineteenth),
        ] {
            account = try Account.decide(
                command, on: account, id: Fixture.merchant, now: Samples.at, in: version
            ).get()
        }
        #expect(account.keys.map(\.guardsSecrets) == [false, false, true])
        #expect(try Account(encoded: account.encoded) == account)
    }

    @Test("a rolled key works on for the given time, beside its successor")
    func rolling() throws {
        let roll = AccountCommand.rollKey(number: 1, Samples.keyDraft(2), keepsFor: 1000)
        let account = try run(roll, on: account()).get()
        let old = try #require(account.key(digest: Samples.keyDraft(1).digest))
        let new = try #require(account.key(digest: Samples.keyDraft(2).digest))
        #expect(old.isValid(at: Samples.at.advanced(byMilliseconds: 999)))
        #expect(!old.isValid(at: Samples.at.advanced(byMilliseconds: 1000)))
        #expect(new.number == 2 && new.ends == nil)
        // A revocation ends it sooner, and no roll makes it live longer.
        let revoked = try run(.revokeKey(number: 1), on: account, after: 500).get()
        #expect(revoked.keys[0].ends == Samples.at.advanced(byMilliseconds: 500))
        // A node whose clock is behind does not take it either.
        #expect(!revoked.keys[0].isValid(at: Samples.at))
        #expect(run(.revokeKey(number: 1), on: revoked, after: 600) == .failure(.keyHasEnded))
        #expect(run(.revokeKey(number: 7), on: revoked) == .failure(.noSuchKey))
    }

    @Test("has no more keys than its bound, and forgets those that ended long ago")
    func bounds() throws {
        let drafts = (0..<Account.keyCountMax).map { number in
            APIKeyDraft(
                digest: [UInt8(number)], isLive: false, access: .all, name: "", hint: "abcd")
        }
        let full = try account(keys: drafts)
        #expect(run(.addKey(Samples.keyDraft(1)), on: full) == .failure(.tooManyKeys))
        let freed = try run(.revokeKey(number: 1), on: full).get()
        let added = try run(.addKey(Samples.keyDraft(1)), on: freed).get()
        #expect(added.keys.count == Account.keyCountMax + 1)
        let later = try run(.update(Samples.settings), on: added, after: 91 * 86_400_000).get()
        #expect(later.keys.map(\.number) == Array(2...(Account.keyCountMax + 1)))
    }

    @Test("follows the nodes' files until an operator changes it")
    func following() throws {
        func ofFile(_ seed: UInt8) -> APIKeyDraft {
            APIKeyDraft(digest: [seed], isLive: false, access: .all, name: "file", hint: "")
        }
        var cheap = Samples.settings
        cheap.fees = FeeSchedule(basisPoints: 1, fixedMinorUnits: 0)
        let first = try run(.adopt(Samples.settings, keys: [ofFile(1), ofFile(2)]), on: nil).get()
        #expect(first.followsFiles && first.keys.count == 2)
        // The same again is no change.
        let again = AccountCommand.adopt(Samples.settings, keys: [ofFile(1), ofFile(2)])
        #expect(run(again, on: first) == .success(first))
        // Keys come and go with the files; one that was revoked does not come back.
        let revoked = try run(.revokeKey(number: 1), on: first).get()
        let next = try run(
            .adopt(cheap, keys: [ofFile(1), ofFile(3)]), on: revoked, after: 200 * 86_400_000
        ).get()
        #expect(next.settings == cheap)
        #expect(next.keys.map(\.number) == [1, 2, 3])
        #expect(next.keys.map { $0.ends == nil } == [false, false, true])
        let changed = try run(.update(Samples.settings), on: next).get()
        let kept = try run(.adopt(cheap, keys: [ofFile(3)]), on: changed).get()
        #expect(kept.settings == Samples.settings && !kept.followsFiles)
    }

    @Test("a restricted key may do what it names, and reading does not allow writing")
    func access() {
        let access = KeyAccess.only([
            KeyAccess.Grant(.refunds, allowsWriting: true),
            KeyAccess.Grant(.charges, allowsWriting: false),
        ])
        #expect(access.allows(.refunds, writing: true) && access.allows(.refunds, writing: false))
        #expect(access.allows(.charges, writing: false) && !access.allows(.charges, writing: true))
        #expect(!access.allows(.customers, writing: false))
        #expect(KeyAccess.all.allows(.customers, writing: true))
    }
}
