public import BackOffice
public import Clearing
import Primitives

/// The simulated host's own settlement CSV: one batch a day under its own name, net of fees.
///
///     Simulated acquirer settlement report
///     Batch,Date,Type,RRN,Case,Reason,Reply By,Currency,Gross,Fee,Net
///     7,2026-12-24,Sale,00000000001E,,,,USD,1099,15,1084
///     End
public struct NetReport: OfficeFormat {
    public init() {}

    /// Reads it.
    public static var mapping: SettlementMapping {
        var mapping = SettlementMapping()
        mapping.units = .minor
        mapping.columns = [
            .kind: ["Type"], .reference: ["RRN"], .batch: ["Batch"], .date: ["Date"],
            .currency: ["Currency"], .gross: ["Gross"], .fees: ["Fee"], .net: ["Net"],
            .caseNumber: ["Case"], .reason: ["Reason"], .due: ["Reply By"],
        ]
        mapping.kinds[.total] = ["End"]
        for (own, type) in types {
            mapping.kinds[.line(AcquirerLine.Kind(rawValue: own.rawValue) ?? .sale)] = [type]
        }
        return mapping
    }

    /// About 1.5 % of a sale, and nothing of other lines.
    static func fee(of line: ClearingLine) -> Int64 {
        line.kind == .sale || line.kind == .capture ? line.amount / 200 * 3 : 0
    }

    /// The journal's lines for the fees of a batch, which lessen its transfer.
    static func fees(of lines: [ClearingLine]) -> [ClearingLine] {
        var sums: [String: Int64] = [:]
        for line in lines { sums[line.currency, default: 0] += fee(of: line) }
        return sums.filter { $0.value > 0 }.sorted { $0.key < $1.key }.map {
            ClearingLine(.fee, reference: "fees", item: "", amount: $0.value, currency: $0.key)
        }
    }

    public func issue(_ file: ClearingFile, of journal: FileJournal) -> [IssuedFile] {
        let header = file.header
        var text = "Simulated acquirer settlement report\r\n"
        text += "Batch,Date,Type,RRN,Case,Reason,Reply By,Currency,Gross,Fee,Net\r\n"
        for line in file.lines {
            guard let type = Self.types[line.kind] else { continue }
            let isCase = ![.sale, .capture, .refund, .refundReturned].contains(line.kind)
            let (moved, fee) = (line.settledAmount, Self.fee(of: line))
            text += CSV.text([
                "\(header.number)", "\(header.day)", type, line.reference, isCase ? line.item : "",
                isCase ? line.detail : "", line.due?.description ?? "", line.currency.uppercased(),
                "\(moved == 0 ? line.amount : moved)", "\(fee)", "\(moved - fee)",
            ])
            text += "\r\n"
        }
        let name = "settlement_\("\(header.day)".filter(\.isNumber))_batch_\(header.number).csv"
        return [IssuedFile(name: name, bytes: Array((text + "End\r\n").utf8))]
    }

    private static let types: [ClearingLine.Kind: String] = [
        .sale: "Sale", .capture: "Sale", .refund: "Refund", .refundReturned: "Refund Return",
        .inquiry: "Retrieval", .dispute: "Dispute", .disputeClosed: "Dispute Won",
        .chargeback: "Chargeback", .fraudWarning: "Fraud",
    ]
}
