import Payments
import Primitives
import Records
import Testing

@Suite struct CredentialBookTests {
    private let start = Timestamp(milliseconds: 1_000_000)
    private let first = CredentialFields(apiKey: "key", noticeSecret: "old", account: "Shop")

    private func change(_ action: CredentialChange.Action, link: String = "a") -> CredentialChange {
        CredentialChange(link: link, merchant: nil, by: "ada", action)
    }

    private func book() throws -> CredentialBook {
        try CredentialBook(created: start).applying(change(.set(first)), at: start)
    }

    private func secrets(_ book: CredentialBook, after milliseconds: Int64) -> [String]? {
        book.entry(of: "a", merchant: nil)?
            .noticeSecrets(at: start.advanced(byMilliseconds: milliseconds))
            .map { $0.reveal { $0 } }
    }

    @Test("only a client's id and certificate change the bytes of a credential")
    func clientBytes() throws {
        #expect(CredentialFields(apiKey: "k").encoded == [1, 1, 0x6B, 0, 0, 0])
        var fields = CredentialFields(apiKey: "k", clientID: "i")
        fields.certificate = SecretText("c")
        #expect(fields.encoded == [2, 1, 1, 0x69, 1, 1, 0x63, 1, 1, 0x6B, 0, 0, 0])
        #expect(try CredentialFields(encoded: fields.encoded) == fields)
    }

    @Test("another account's key needs the operator's word while the first is used")
    func otherAccount() throws {
        let known = AccountMemory().learning("A")
        func taking(_ id: String?, used: Bool = true, word: Bool = false) -> AccountMemory? {
            known.taking(keyOf: id, isUsed: used, allowsOther: word, at: start)
        }
        #expect(!known.isInDoubt && taking("A") == known && taking("B") == nil)
        #expect(taking("B", used: false) == AccountMemory().learning("B"))
        let switched = try #require(taking("B", word: true))
        #expect(switched.id == "B" && switched.isInDoubt && !switched.isForeign)
        let silent = try #require(taking(nil))
        #expect(silent.isInDoubt && !silent.isForeign)
        #expect(silent.learning("A") == known && silent.learning("B").isForeign)
        let blind = AccountMemory().taking(keyOf: "B", isUsed: true, allowsOther: false, at: start)
        #expect(blind?.isInDoubt == true && !AccountMemory().isInDoubt)
    }

    @Test("a key reaches the cards that were stored under its account")
    func reachedCards() throws {
        let hours = (0..<5).map { start.advanced(byMilliseconds: Int64($0) * 3_600_000) }
        var memory = AccountMemory().learning("A")
        func reached(with id: String?, from hour: Int, word: Bool = true) throws -> [Int] {
            let next = memory.taking(keyOf: id, isUsed: true, allowsOther: word, at: hours[hour])
            memory = try AccountMemory(encoded: try #require(next).encoded)
            return hours.indices.filter { memory.reaches(storedAt: hours[$0]) }
        }
        #expect(try reached(with: "B", from: 1) == [2, 3, 4])
        #expect(try reached(with: "A", from: 3) == [0, 4])
        #expect(!memory.reaches(storedAt: hours[4], lead: 3_600_000))
        #expect(try reached(with: nil, from: 3, word: false) == [])
    }

    @Test("an account is stored only for the key that has told it, and outlives a removal")
    func memory() throws {
        let (known, plain) = (AccountMemory().learning("A"), try book())
        let nothing = change(.roll(CredentialFields(), keepSeconds: 0))
        let stale = nothing.remembering(known, of: CredentialFields(apiKey: "earlier"))
        #expect(try plain.applying(stale, at: start) == plain)
        let told = nothing.remembering(known, of: first)
        let learned = try plain.applying(told, at: start.advanced(byMilliseconds: 1))
        #expect(learned.entries == plain.entries && learned.memory(of: "a", merchant: nil) == known)
        #expect(try CredentialChange(encoded: told.encoded) == told)
        #expect(try CredentialBook(encoded: learned.encoded) == learned)
        let left = try learned.applying(change(.remove), at: start).memory(of: "a", merchant: nil)
        #expect(left.id == "A" && left.keyAccount == nil)
    }

    @Test("a roll keeps the other fields, and the earlier notice secret for its time")
    func roll() throws {
        let roll = change(.roll(CredentialFields(noticeSecret: "new"), keepSeconds: 60))
        let rolled = try book().applying(roll, at: start)
        #expect(secrets(rolled, after: 59_999) == ["new", "old"])
        #expect(secrets(rolled, after: 60_000) == ["new"])
        #expect(rolled.entries[0].fields.apiKey == first.apiKey)
        #expect(rolled.entries[0].fields.account == "Shop")
        #expect(try CredentialBook(encoded: rolled.encoded) == rolled)

        let later = start.advanced(byMilliseconds: 5000)
        #expect(try rolled.applying(roll, at: later) == rolled)
        let replaced = try rolled.applying(change(.set(first)), at: later)
        #expect(secrets(replaced, after: 5000) == ["old"])
        #expect((replaced.entries[0].since, replaced.entries[0].changed) == (start, later))
    }

    @Test("a change that does not fit is refused")
    func faults() throws {
        let book = try book()
        #expect(throws: CredentialBook.Fault.notSet) {
            try book.applying(change(.roll(first, keepSeconds: 0), link: "b"), at: start)
        }
        #expect(throws: CredentialBook.Fault.keyMissing) {
            try book.applying(change(.set(CredentialFields(account: "Shop"))), at: start)
        }
        let long = CredentialFields(
            apiKey: String(repeating: "k", count: CredentialBook.byteCountMax))
        #expect(throws: CredentialBook.Fault.full) {
            try book.applying(change(.set(long), link: "b"), at: start)
        }
    }

    @Test("only operators change it, no restore undoes a removal, and it prints no secret")
    func edits() throws {
        let stored = MerchantRecord.credentials(try book())
        func remove(by owner: MerchantMode) throws(Refusal) -> MerchantRecord {
            try RecordEdit.changeCredential(change(.remove)).decide(
                in: EditContext(id: CredentialBook.id, owner: owner, now: start, stored: stored))
        }
        let removed = try remove(by: stored.owner)
        #expect(CredentialBook(record: removed)?.entries == [])
        #expect(removed.version == 2 && removed.outlivesRestore)
        #expect(throws: Refusal.object(.account(.missing))) { try remove(by: Samples.owner) }
        #expect(!String(reflecting: stored).contains("\"old\""))
    }
}
