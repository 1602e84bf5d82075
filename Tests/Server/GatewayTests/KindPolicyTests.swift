import Cluster
import Foundation
import Gateway
import Lifecycle
import Payments
import Primitives
import Records
import Recovery
import Risk
import StateStore
import Testing
import Topology

/// The table of policies against the code that follows it.
@Suite struct KindPolicyTests {
    private let group = KindSamples.group

    @Test(
        "a row of each kind meets the fate that the table declares",
        arguments: AggregateKind.all.map(\.rawValue))
    func fate(number: UInt8) throws {
        let (key, row) = try KindSamples.row(of: AggregateKind(rawValue: number))
        #expect(try GatewayAggregate(row: row.row(key: key)) == row)
        try erase(key, row)
        try age(key, row)
        try split(key, row)
        restore(key, row)
        try guardAgainstCards(key, row)
    }

    private func record(in row: GatewayAggregate) -> MerchantRecord? {
        switch row {
        case .record(let record): record
        case .method(let method): .method(method)
        default: nil
        }
    }

    /// The table after one entry, in a shard that has at most this row.
    private func apply(
        _ events: [ShardEvent], to key: AggregateKey, _ row: GatewayAggregate?
    ) -> AggregateTable<GatewayAggregate> {
        let entry = ShardEntry(stamp: Samples.now, events: events)
        var table = AggregateTable<GatewayAggregate>(cleanCountMax: 64)
        for known in GatewayMachine.keys(of: entry, in: group).known {
            table.admit(known, known == key ? row : nil)
        }
        #expect(GatewayMachine.apply(entry, in: group, to: &table) == .applied)
        return table
    }

    private func erase(_ key: AggregateKey, _ row: GatewayAggregate) throws {
        func namesPerson(_ bytes: [UInt8]) -> Bool {
            let text = String(decoding: bytes.map { $0 < 128 ? $0 : 0 }, as: UTF8.self)
            return text.contains("Lovelace") || text.contains("ada@example.org")
        }
        let policy = key.kind.policy
        #expect(ErasureScope.kinds.contains(key.kind) == (policy.step != nil))
        guard policy.step != nil else {
            guard policy.erasure != .derived, let record = record(in: row) else { return }
            #expect(record.erased == record && record.header.person == nil)
            return
        }
        #expect(namesPerson(row.row(key: key).payload))
        if case .record(.money(.file(let file))) = row {
            // Only a dispute leads to a file, and the treasury removes its pieces.
            #expect(!namesPerson(file.erased.encoded))
            return
        }
        let scope = ErasureScope(customers: [WireSamples.customer.id], objects: [KindSamples.stem])
        let findings = scope.search([key], [row])
        #expect(findings.orderedRows == [key])
        #expect(findings.values.isEmpty == (policy.step == .mentions))
        // An export names the person's objects by their ids.
        #expect(findings.members.count == (policy.erasure == .copies ? 0 : 1))
        #expect(findings.members.map { PersonalObject("\($0)") } == findings.members)
        let erased = try #require(apply([.erased([RowName(key)])], to: key, row)[key])
        #expect(!namesPerson(erased.row(key: key).payload))
        #expect(scope.search([key], [erased]).orderedRows == [])
    }

    private func age(_ key: AggregateKey, _ row: GatewayAggregate) throws {
        func verdict(on object: AgingObject, _ periods: DataKind...) -> RetentionJudge.Verdict {
            var judge = RetentionJudge(
                days: Dictionary(uniqueKeysWithValues: periods.map { ($0, 540) }), held: [],
                now: Samples.now.advanced(byMilliseconds: 900 * CivilDay.milliseconds), testLead: 0)
            return judge.verdict(on: object)
        }
        let policy = key.kind.policy
        #expect(AgingObject.kinds.contains(key.kind) == (policy.turn != nil))
        let expired = GatewayMachine.expired(in: group, apply([], to: key, nil))
        let end = expired.first { $0.kind == key.kind }?.createdBefore
        switch policy.retention {
        case .period(.invoices, _):
            #expect(verdict(on: try #require(AgingObject(key, row)), .invoices) == .remove)
        case .period(let period, _):
            var object = try #require(AgingObject(key, row))
            object.isOpen = false
            #expect(verdict(on: object) == .keep)
            #expect(verdict(on: object, period) == (period == .payments ? .remove : .erase))
            #expect(verdict(on: object, .payments, .customers) == .remove)
        case .withAccount:
            var object = try #require(AgingObject(key, row))
            #expect(verdict(on: object, .payments) == .keep)
            // The pass puts the time of the closing there.
            object.lastUsed = Samples.now
            #expect(verdict(on: object, .payments) == .remove)
        case .expires(let lifetime):
            #expect(GatewayMachine.expiringKinds.contains(key.kind))
            // This shard has no log of changes.
            let isAbsent = key.kind.rawValue == RowKind.changePage.rawValue
            #expect(end == (isAbsent ? nil : Samples.now.milliseconds - lifetime))
        case .untilEmptied: #expect(end == 1)
        case .withParent, .withMonth, .forever: #expect(AgingObject(key, row) == nil && end == nil)
        }
    }

    private func split(_ key: AggregateKey, _ row: GatewayAggregate) throws {
        let fate = RowFate(key, row)
        func isCopied(to slots: Range<Int>) throws -> Bool {
            var copier = RowCopier(to: GroupID(1), slots: try #require(SlotRange(slots)))
            return copier.batches(of: [key], [key: row]).contains {
                if case .rows(let rows, _) = $0 { !rows.isEmpty } else { false }
            }
        }
        let copies = try [isCopied(to: 1..<100), isCopied(to: 100..<200)]
        switch (key.kind.policy.split, fate) {
        case (.followsMerchant, .follows), (.byRow, .follows): #expect(copies == [true, false])
        case (.shared, .shared), (.byRow, .shared): #expect(copies == [true, true])
        // The sample's digest is that of no merchant.
        case (.stays, .stays), (.followsMerchant, .followsOwner): #expect(copies == [false, false])
        default: Issue.record("the row \(fate) against its policy")
        }
    }

    private func restore(_ key: AggregateKey, _ row: GatewayAggregate) {
        let policy = key.kind.policy.restore
        var fact = record(in: row).map { ShardEvent.recordChanged($0, told: nil) }
        if case .opaque(let opaque) = row { fact = .opaque([opaque]) }
        // A restore reads no other facts from the later log.
        guard let fact else { return #expect(policy != .carried && policy != .named) }
        #expect(fact.outlivesRestore == (policy == .carried))
        var dropped = DroppedSettings(of: group)
        dropped.note([fact])
        #expect(dropped.keys == (policy == .named ? [key] : []))
        guard policy == .named, record(in: row) != nil else { return }
        #expect(dropped.lines(against: [:]).count == 1 && dropped.lines(against: [key: row]) == [])
    }

    private func guardAgainstCards(_ key: AggregateKey, _ row: GatewayAggregate) throws {
        let isSearched = key.kind.policy.texts == .searched
        guard let record = record(in: row) else { return #expect(!isSearched) }
        #expect(record.texts.entries.isEmpty != isSearched)
        #expect(record.fieldWithCardNumber(after: nil) == nil)
        for entry in record.texts.entries {
            let bytes = record.encoded.replacing(entry.text.field, with: "4242424242424242".field)
            let changed = try MerchantRecord(encoded: bytes)
            let fields = record.texts.entries.filter { $0.text == entry.text }.map(\.field)
            #expect(changed.fieldWithCardNumber(after: record) == fields[0])
            #expect(changed.fieldWithCardNumber(after: changed) == nil)
            #expect(changed.erased.fieldWithCardNumber(after: changed) == nil)
        }
    }

    @Test("a number counts by the name of its field, and a refusal never repeats it")
    func numbers() {
        func field(_ key: String, _ value: String) -> String? {
            FreeTexts().with([MetadataEntry(key: key, value: value)]).fieldWithCardNumber
        }
        #expect(field("order_id", "4539148803436467") == nil)
        #expect(field("note", "4539148803436467") == "metadata[note]")
        #expect(field("4539148803436467", "4539148803436467") == "metadata")
        let refusal = ObjectRefusal.cardNumber(field: "a")
        #expect(refusal.encoded == [100, 1, 97] && (try? .init(encoded: [100, 1, 97])) == refusal)
    }

    @Test("an invoice that awaits the operator does not hold up an erasure")
    func refusedInvoice() throws {
        let (key, row) = try KindSamples.row(of: AggregateKind(.invoice))
        var invoice = try #require(record(in: row).flatMap(Invoice.init(record:)))
        (invoice.status, invoice.collection) = (.open, .scheduled(at: Samples.now))
        (invoice.obstacle, invoice.testClock) = (.failed(.processorRefused), nil)
        let scope = ErasureScope(customers: [invoice.customer], objects: [])
        #expect(invoice.awaitsOperator)
        #expect(scope.search([key], [.record(.invoice(invoice))]).open.isEmpty)
    }

    @Test("rows of screening expire when screening stops reading them")
    func profiles() {
        for kind in [RowKind.profile, .knownProfile, .cardHistory] {
            #expect(kind.policy.retention == .expires(after: Profile.lifetimeMilliseconds))
        }
    }

    @Test("the manual has the table; SUNNY_RECORD=1 writes it")
    func manual() throws {
        let kinds =
            RecordKind.allCases.filter { $0 != .balance }.map { ("\($0)", $0.policy) }
            + RowKind.allCases.map { ("\($0)", $0.policy) }
        var groups: [(names: [String], cells: [String])] = []
        for (name, policy) in kinds {
            let place = groups.firstIndex { $0.cells == policy.cells } ?? groups.count
            if place == groups.count { groups.append(([], policy.cells)) }
            groups[place].names.append(
                name.map { $0.isUppercase ? " \($0.lowercased())" : "\($0)" }.joined())
        }
        let rows = groups.map {
            "| " + ([$0.names.joined(separator: ", ")] + $0.cells).joined(separator: " | ") + " |"
        }
        let page = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "../../../docs/reference/cluster/stored-data.md").standardized
        var lines = try String(contentsOf: page, encoding: .utf8).components(separatedBy: "\n")
        let head = "| kind | restore | split | retention | erasure | card numbers |"
        let first = try #require(lines.firstIndex(of: head)) + 2
        let table = first..<(try #require(lines[first...].firstIndex(of: "")))
        guard ProcessInfo.processInfo.environment["SUNNY_RECORD"] == "1" else {
            return #expect(Array(lines[table]) == rows)
        }
        lines.replaceSubrange(table, with: rows)
        try lines.joined(separator: "\n").write(to: page, atomically: true, encoding: .utf8)
    }
}

extension String {
    /// Its bytes in a record, with their count.
    fileprivate var field: [UInt8] {
        var writer = ByteWriter()
        writer.fields(self)
        return writer.bytes
    }
}

extension KindPolicy {
    fileprivate var cells: [String] {
        let restore =
            switch restore {
            case .carried: "carried"
            case .replayed: "replayed"
            case .named: "lost, and named"
            case .rebuilt(let source): "rebuilt from \(source)"
            case .lost(let reason): "lost: \(reason)"
            }
        let split =
            switch split {
            case .followsMerchant: "moves"
            case .shared: "copied"
            case .stays: "stays"
            case .byRow: "by row"
            }
        let retention =
            switch retention {
            case .period(let kind, _): "`\(kind.rawValue)`"
            case .withAccount: "with its closed merchant"
            case .expires(let time) where time < 3_600_000: "\(time / 60_000) minutes"
            case .expires(let time) where time < 2 * 86_400_000: "\(time / 3_600_000) hours"
            case .expires(let time): "\(time / 86_400_000) days"
            case .untilEmptied: "until it is empty"
            case .withMonth: "`payments`, by months; their sums stay"
            case .withParent: "with its parent"
            case .forever(let reason): "kept: \(reason)"
            }
        let erasure =
            switch erasure {
            case .noPerson: "no person"
            case .erased, .copies: "erased"
            case .derived: "with its source"
            case .kept(let reason): "kept: \(reason)"
            }
        let texts =
            switch texts {
            case .absent: "no free text"
            case .searched: "refused by the leader"
            case .screened(let screen): "screened by \(screen)"
            }
        return [restore, split, retention, erasure, texts]
    }
}
