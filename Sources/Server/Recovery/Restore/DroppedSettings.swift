import Archive
import Cluster
package import Environment
package import Gateway
import Lifecycle
import Packs
import Payments
package import Primitives
import Records
import Risk
package import StateStore
package import Topology

/// The changes after a restored moment to kinds whose policy is `.named`, and the sales of devices
/// that still waited for a link.
package struct DroppedSettings: Sendable {
    private let group: GroupID
    private let slots: SlotRange?
    /// The last state of each in the later log.
    private var later: [AggregateKey: GatewayAggregate] = [:]

    /// A shard's lines travel in one answer: some 5,000 of them.
    private static let byteCountMax = 512 << 10

    /// - Parameter slots: the shard's; a log from before a split has others too.
    package init(of group: GroupID, slots: SlotRange? = nil) {
        (self.group, self.slots) = (group, slots)
    }

    /// The rows to compare with. Those of which an owner has one share their id.
    package var keys: [AggregateKey] {
        later.keys.sorted { ($0.id, $0.kind.rawValue) < ($1.id, $1.kind.rawValue) }
    }

    /// Takes the events of the later log, in their order.
    package mutating func note(_ events: [ShardEvent]) {
        for event in events {
            switch event {
            case .recordChanged(let record, _)
            where slots?.contains(record.merchant.stem.slot) ?? true:
                let key = AggregateKey.record(record, in: group)
                if record.kind.policy.restore == .named {
                    later[key] = record.outlivesRestore ? nil : .record(record)
                }
            case .opaque(let rows):
                for row in rows where row.kind.policy.restore == .named {
                    // The other rows of these kinds are pieces of packs, and measured rates.
                    guard row.isOfModels || row.shelvedKind != nil && group == GroupID(0) else {
                        continue
                    }
                    later[row.key(in: group)] = .opaque(row)
                }
            default: continue
            }
        }
    }

    /// Takes the events that are not replayed: a device has deleted its sales, and adoption then
    /// finds only those that were sent.
    package mutating func noteSales(_ events: [ShardEvent]) {
        for event in events {
            switch event {
            case .recordChanged(.deviceSale(let sale), _):
                let record = MerchantRecord.deviceSale(sale)
                guard slots?.contains(record.merchant.stem.slot) ?? true, record.version == 1,
                    let id = sale.payment
                else { continue }
                later[.payment(id, in: group)] = .record(record)
            case .payment(let scope, _, let facts):
                for fact in facts {
                    switch fact {
                    // The sale may have waited on after such a decline.
                    case .declined(_, let decline, _) where decline.isTransient: continue
                    case .declined(_, let decline, _) where decline == Decline(reason: .generic):
                        continue
                    case .approved, .declined, .canceled, .deferral(.ended):
                        later[.payment(scope.payment, in: group)] = nil
                    default: continue
                    }
                }
            default: continue
            }
        }
    }

    /// One line for each difference to a restored store.
    package func lines(against store: StateStore, sealer: any Sealer) throws -> [String] {
        var sealing = RowSealing(group, sealer, life: 0)
        var restored: [AggregateKey: GatewayAggregate] = [:]
        for row in try store.load(keys) {
            guard let clear = sealing.open(row) else {
                throw ArchiveError("a row of shard \(group.rawValue) does not open")
            }
            restored[row.key] = try GatewayAggregate(row: clear)
        }
        return lines(against: restored)
    }

    package func lines(against restored: [AggregateKey: GatewayAggregate]) -> [String] {
        let all = keys.flatMap { Self.lines(from: restored[$0], to: later[$0]) }
        var byteCount = 0
        let shown = all.prefix {
            byteCount += $0.utf8.count
            return byteCount <= Self.byteCountMax
        }
        let rest = all.count - shown.count
        return Array(shown) + (rest > 0 ? ["\(rest) more in shard \(group.rawValue)"] : [])
    }

    private static func lines(from old: GatewayAggregate?, to new: GatewayAggregate?) -> [String] {
        switch new {
        case .record(.rules(let book))?:
            let kept = old?.record.flatMap(RuleBook.init(record:))
            let (before, after) = ((kept?.rules ?? []).map(text), book.rules.map(text))
            let owner = text(of: book.owner)
            let isSame = book.thresholds == kept?.thresholds ?? .standard
            let scores = isSame ? [] : ["\(owner): the risk thresholds \(book.thresholds.text)"]
            return scores
                + after.filter { !before.contains($0) }.map { "\(owner): the fraud rule \($0)" }
                + before.filter { !after.contains($0) }.map {
                    "\(owner): the removal of the fraud rule \($0)"
                }
        case .record(.deviceSale(let sale))?:
            let amount = sale.facts.amount
            let line =
                "\(text(of: sale.owner)): \(sale.label) over \(amount.minorUnits) "
                + "\(amount.currency.code), which no issuer had answered"
            return old == nil ? [line] : []
        case .record(let record)?:
            let (owner, label) = (text(of: record.owner), printable(record.label))
            guard let kept = old?.record else { return ["\(owner): the \(label)"] }
            return kept.version >= record.version ? [] : ["\(owner): changes of the \(label)"]
        case .opaque(let row)?:
            let kept: OpaqueRow? = if case .opaque(let row)? = old { row } else { nil }
            let text = row.isOfModels ? models : pack
            let (before, after) = (text(kept), text(row))
            let subject = row.shelvedKind.map { "the \($0.name) pack" } ?? "risk models"
            return before == after ? [] : ["the change of \(subject) from \(before) to \(after)"]
        default: return []
        }
    }

    private static func text(of owner: MerchantMode) -> String {
        "\(owner.merchant), \(owner.isLive ? "live" : "test") mode"
    }

    private static func text(of rule: StoredRule) -> String {
        "\(rule.action.name) if \(printable(rule.predicate))"
    }

    /// Without control characters: a merchant's text goes to the operator's terminal.
    private static func printable(_ text: String) -> String {
        text.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : String($0) }
            .joined()
    }

    private static func pack(in row: OpaqueRow?) -> String {
        row.flatMap { try? PackShelf(encoded: $0.bytes) }?.current?.id.description ?? "none"
    }

    private static func models(in row: OpaqueRow?) -> String {
        let shelf = row.flatMap { try? ModelShelf(encoded: $0.bytes) } ?? ModelShelf()
        let champion = shelf.champion?.card.id.description ?? "none"
        return champion + (shelf.challenger.map { " with the challenger \($0.card.id)" } ?? "")
    }
}

extension OpaqueRow {
    fileprivate var isOfModels: Bool { id == "models" }

    fileprivate var shelvedKind: PackKind? {
        kind == .pack ? PackKind.allCases.first { $0.shelfID == id } : nil
    }
}
