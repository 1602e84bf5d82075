import Payments
import Primitives
import Records
import Testing

@Suite struct PrivacyJobTests {
    private let stem = Samples.customer.id.stem
    private var customer: PersonalObject { PersonalObject(.record(.customer), stem, isLive: false) }
    private var failed: PrivacyJob.State {
        .failed([PrivacyObstacle(.legalHold), PrivacyObstacle(.unnamedCustomer, customer)])
    }

    private func decide(_ edit: PrivacyEdit, on job: PrivacyJob?) throws(Refusal) -> PrivacyJob? {
        let context = EditContext(
            id: RecordID(.privacyJob, stem), owner: Samples.customer.header.owner, now: Samples.at,
            stored: job.map { .privacy($0) })
        return PrivacyJob(record: try RecordEdit.privacy(edit).decide(in: context))
    }

    private func new(_ purpose: PrivacyJob.Purpose = .redaction) throws -> PrivacyJob {
        try #require(try decide(.create(purpose, [customer], fixes: true), on: nil))
    }

    private var edits: [PrivacyEdit] {
        [
            .step(stem, .run), .step(stem, .validate), .step(stem, .cancel),
            .update(stem, fixes: false), .update(stem, fixes: nil),
        ]
    }

    @Test("merchants change only ready and failed jobs, and run only ready ones")
    func transitions() throws {
        func next(_ job: PrivacyJob) -> [PrivacyJob.State?] {
            edits.map { (try? decide($0, on: job))?.state }
        }
        let job = try new()
        #expect(
            next(job.with(.ready)) == [.redacting, .validating, .canceled, .validating, .ready])
        #expect(next(job.with(failed)) == [nil, .validating, .canceled, failed, failed])
        let others = [job, job.with(.redacting), job.with(.redacted), job.with(.canceled)]
        for other in others + [try new(.export).with(failed)] {
            #expect(next(other).allSatisfy { $0 == nil })
        }
    }

    private func check<Value: BinaryCodable & Equatable>(_ values: [Value]) throws {
        for value in values {
            #expect(try Value(encoded: value.encoded) == value)
            for count in value.encoded.indices {
                #expect((try? Value(encoded: Array(value.encoded.prefix(count)))) == nil)
            }
        }
        #expect((try? Value(encoded: [0x7F] as [UInt8])) == nil)
    }

    @Test("jobs, their edits and refusals are read as written, and never when they are cut")
    func coding() throws {
        let states: [PrivacyJob.State] = [
            .validating, .ready, .redacting, .redacted, .canceled, failed,
            .exported([customer], events: [7]),
        ]
        let refusals: [PrivacyRefusal] = [
            .noSuchObject(id: customer.description), .wrongStatus, .jobsExhausted, .legalHold,
        ]
        try check(states)
        try check([MerchantRecord.privacy(try new())])
        try check(edits + [.create(.export, [customer], fixes: false)])
        try check(refusals)
        try check(refusals.map(ObjectRefusal.privacy))
        #expect((try? PersonalObject(encoded: [1, 0x41] as [UInt8])) == nil)
    }

    @Test("a closed account has no valid key, and gets none from operators or from the files")
    func closing() throws {
        func run(_ command: AccountCommand, _ account: Account?) throws(AccountRefusal) -> Account {
            try Account.decide(command, on: account, id: Fixture.merchant, now: Samples.at).get()
        }
        let open = try run(.create(Samples.settings, keys: [Samples.keyDraft(1)]), nil)
        let closed = try run(.close(isForced: false), open)
        #expect(closed.closed == Samples.at && !closed.keys[0].isValid(at: Samples.at))
        #expect(throws: AccountRefusal.closed) { try run(.addKey(Samples.keyDraft(2)), closed) }
        #expect(try run(.adopt(Samples.settings, keys: [Samples.keyDraft(2)]), closed) == closed)
        #expect(try run(.close(isForced: true), closed) == closed)
        #expect(try run(.reopen, open) == open)
        let reopened = try run(.reopen, closed)
        #expect(reopened.closed == nil && reopened.keys == closed.keys)
        try check([closed, reopened])
        try check([AccountCommand.close(isForced: true), .reopen])
    }

    @Test("an account remembers its last reopening in both modes, once all nodes can read that")
    func reopening() throws {
        func run(
            _ commands: [AccountCommand], _ account: Account?, at now: Timestamp,
            in version: ClusterVersion = ClusterFeature.billing.version
        ) throws -> Account {
            let last = try commands.reduce(account) {
                try Account.decide(
                    $1, on: $0, id: Fixture.merchant, now: now, in: version, testLead: 5000
                ).get()
            }
            return try #require(last)
        }
        let close = AccountCommand.close(isForced: true)
        let later = Samples.at.advanced(byMilliseconds: 60_000)
        let closed = try run([.create(Samples.settings, keys: []), close], nil, at: Samples.at)
        #expect(try run([.reopen], closed, at: later, in: .first).reopened == nil)
        let again = try run([.reopen, close], closed, at: Samples.at)
        let open = try run([.reopen], again, at: later)
        #expect(open.reopened?.time(isLive: true) == later)
        #expect(open.reopened?.time(isLive: false) == later.advanced(byMilliseconds: 5000))
        #expect(try run([.reopen], open, at: Samples.at) == open)
        for account in [again, open] { #expect(try Account(encoded: account.encoded) == account) }
    }
}
