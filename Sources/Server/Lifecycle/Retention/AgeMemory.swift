import Gateway
import Payments
import Primitives
import Records
import StateStore

/// What the passes of one term have learned, under one policy and one lead of the test clock.
struct AgeMemory: Sendable {
    private let days: [DataKind: Int]
    private let testLead: Int64
    /// New payments and breaks are not noted, so the maps end before the first of them is due.
    private let validity: Range<Timestamp>
    var maps: [AggregateKind: AgeMap] = [:]
    /// `RetentionJudge.testStamps`, from payments that later passes skip.
    var testStamps: [DataKind: Timestamp] = [:]

    init(for judge: RetentionJudge) {
        (days, testLead) = (judge.days, judge.testLead)
        let count = days.filter { $0.key != .guestCards }.values.min() ?? DataKind.dayCountMax
        let end = judge.now.advanced(byMilliseconds: Int64(count) * CivilDay.milliseconds)
        validity = judge.now..<max(judge.now, end)
    }

    func holds(for judge: RetentionJudge) -> Bool {
        judge.days == days && judge.testLead == testLead && validity.contains(judge.now)
    }

    mutating func committed(_ events: [ShardEvent], in group: GroupID) {
        for event in events {
            switch event {
            case .recordChanged(let record, _), .recordCarried(let record): note(record, in: group)
            case .methodCreated(let method): note(.method(method), in: group)
            // An erased customer ages by the period of payments.
            case .erased(let rows):
                for key in rows.map({ $0.key(in: group) }) {
                    maps[key.kind]?.note(key.name, due: AgeMap.always)
                }
            default: continue
            }
        }
    }

    /// The record may be new, imported with its age, or now under another period.
    private mutating func note(_ record: MerchantRecord, in group: GroupID) {
        let key = AggregateKey.record(record, in: group)
        guard maps[key.kind] != nil else { return }
        let periods = days.filter { $0.key != .guestCards || key.kind == .method }
        let header = record.header
        let age = Int64(periods.values.min() ?? 0) * CivilDay.milliseconds
        let due = header.created.advanced(
            byMilliseconds: age - (header.owner.isLive ? 0 : testLead))
        maps[key.kind]?.note(key.name, due: record.kind == .keptDocument ? AgeMap.always : due)
    }
}
