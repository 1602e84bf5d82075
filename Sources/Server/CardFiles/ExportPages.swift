import CardText
import Cluster
import Gateway
import Links
import Payments
import Primitives
import Records
import StateStore

/// Reads the methods of an owner's customers in the order of their ids. Their numbers stay sealed,
/// and nothing that payments need leaves the replica's memory. Loop only.
struct ExportPages: Sendable {
    let shard: ShardGateway
    let owner: MerchantMode

    /// The methods of one read. Payments wait behind it for the reading thread, some milliseconds.
    private static let portionRowCount = 100
    /// Each page costs a call of the command, and a round of heartbeats.
    private static let portionCountMax = 10
    /// The work of a page, whose cards bring their customers.
    static let stepCount = 2 * WorkBudget.steps(forRows: portionRowCount * portionCountMax)
    /// A portion and a page end behind this size. Twice that is well within a frame between nodes.
    private static let byteCountMax = 512 << 10

    private typealias Portion = (page: ExportPage, byteCount: Int)

    /// Nil when the node ends.
    func page(of part: ExportPart, after last: String?) async -> ExportPage? {
        let creditor = CommandContext(shard, of: owner).offer.creditor
        var (page, byteCount) = (ExportPage(), 0)
        page.next = last ?? owner.slotText
        for _ in 0..<Self.portionCountMax {
            guard let after = page.next, byteCount < Self.byteCountMax else { break }
            guard let more = await portion(of: part, after: after, creditor) else { return nil }
            page.rows += more.page.rows
            page.leftOut += more.page.leftOut
            page.next = more.page.next
            byteCount += more.byteCount
        }
        return page
    }

    private func portion(of part: ExportPart, after last: String, _ creditor: Creditor?) async
        -> Portion?
    {
        let (replica, owner, start) = (shard.replica, owner, owner.slotText)
        let read = await replica.page(.method, after: last, limit: Self.portionRowCount) {
            rows, next in
            let own = rows.compactMap(\.method).filter {
                $0.header.owner == owner && $0.customer != nil
                    && ($0.instrument.kind == .sepaDebit) == (part == .mandates)
            }
            return (own.sorted { $0.id < $1.id }, next?.hasPrefix(start) == true ? next : nil)
        }
        guard let (methods, next) = read else { return nil }
        let customers = methods.compactMap { $0.customer?.stem }
        let marked = (customers + methods.map(\.id.stem)).filter { $0.text.hasSuffix(Alias.mark) }
        let ids = customers.map { RecordID(.customer, $0) } + marked.map { RecordID(.alias, $0) }
        let group = replica.group
        return await replica.read(ids.map { .record($0, in: group) }) { rows -> Portion in
            var portion = Self.portion(of: methods, creditor: creditor) { id in
                rows[.record(id, in: group)]?.record.flatMap { $0.owner == owner ? $0 : nil }
            }
            portion.page.next = portion.page.next ?? next
            return portion
        }
    }

    private static func portion(
        of methods: [PaymentMethod], creditor: Creditor?, _ record: (RecordID) -> MerchantRecord?
    ) -> Portion {
        func foreign(_ stem: IdentifierStem) -> String? {
            record(RecordID(.alias, stem)).flatMap { Alias(record: $0) }?.foreign
        }
        var (page, byteCount) = (ExportPage(), 0)
        for method in methods {
            guard let id = method.customer,
                case .customer(let found)? = record(RecordID(.customer, id.stem)),
                let details = found.details
            else { continue }
            let customer = foreign(id.stem) ?? "\(id)"
            let name = foreign(method.id.stem) ?? "\(method.id)"
            do {
                let row = FileRow(
                    line: 0, customer: customer, method: name,
                    isDefault: details.defaultMethod == method.id, contact: details.contact,
                    billing: method.billing, description: details.description,
                    kind: try kind(of: method, creditor: creditor))
                page.rows.append(
                    SealedRow(row: row, sealed: method.sealedCard, sealedFor: method.id))
                byteCount += row.encoded.count + method.sealedCard.count
            } catch {
                page.leftOut.append(LeftOutMethod(customer: customer, method: name, reason: error))
            }
            if byteCount >= byteCountMax {
                page.next = method.id.stem.text
                break
            }
        }
        return (page, byteCount)
    }

    private static func kind(
        of method: PaymentMethod, creditor: Creditor?
    ) throws(LeftOutMethod.Reason) -> FileRow.Kind {
        guard [.card, .sepaDebit].contains(method.instrument.kind) else { throw .otherType }
        guard !method.sealedCard.isEmpty else { throw .noNumber }
        if let card = method.instrument.card {
            return .card(card.expiry, networkID: method.networkTransactionID)
        }
        guard method.hasActiveMandate, let mandate = method.mandate?.mandate, mandate.isMultiUse
        else { throw .noActiveMandate }
        return .debit(
            reference: mandate.reference, signed: CivilDay(mandate.accepted),
            creditor: mandate.formerCreditor ?? creditor?.identifier)
    }
}
