import Cluster
import Payments
public import Primitives
import Records
import StateStore

/// A line of the index of the audit log by merchant.
public struct AuditPlace: Hashable, Sendable {
    let merchant: MerchantID
    package let request: UInt64
    package var result: UInt64?

    func key(in group: GroupID) -> AggregateKey { .auditPlace(request, in: group) }
}

extension AggregateKey {
    static func auditPlace(_ line: UInt64, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .auditPlace, id: AuditLine.stem(of: line).text)
    }
}

extension Replica where Machine == GatewayMachine {
    /// The newest line of the audit log.
    func lastAuditLine() async -> AuditLine? {
        let page = ObjectPage(kind: .all(.auditLine), limit: 1)
        let lines = await list(page, of: MerchantMode(merchant: .operators, isLive: false))
        return lines?.first.flatMap { AuditLine(record: $0) }
    }

    /// The place of a new line in its merchant's list; nil for a line about no merchant.
    func place(of line: AuditLine) async -> AuditPlace? {
        // Its sender has seen the version.
        if case .acted = line.entry { host.noteInUse(.teams) }
        guard host.clusterVersion.supports(.teams) else { return nil }
        switch line.entry {
        case .requested(let request, _):
            let named = line.entry.fields.last { $0.name == "merchant" }?.value(for: .merchant)
            guard !request.name.isEmpty, let merchant = MerchantID(named ?? "") else { return nil }
            return AuditPlace(merchant: merchant, request: line.number)
        case .acted(let action):
            return AuditPlace(merchant: action.merchant, request: line.number)
        case .atSource(let change):
            return AuditPlace(merchant: change.owner.merchant, request: line.number)
        case .concluded(let request, _, _, _):
            guard
                case .auditPlace(var place)? = await fetch(.auditPlace(request, in: group))
            else { return nil }
            place.result = line.number
            return place
        }
    }
}

extension AuditPlace: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(merchant, request, result) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        request = try reader.field()
        result = try reader.field()
    }
}
