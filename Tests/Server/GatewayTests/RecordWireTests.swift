import Foundation
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Testing

/// The table of records against the forms that it drives.
@Suite struct RecordWireTests {
    /// The asks of all files `Golden/merchant_*.txt`: a new resource brings one of its own.
    private func goldenAsks() throws -> [MerchantAsk] {
        let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Golden")
        var asks: [MerchantAsk] = []
        for name in try FileManager.default.contentsOfDirectory(atPath: folder.path)
        where name.hasPrefix("merchant_") {
            let text = try String(contentsOf: folder.appending(path: name), encoding: .utf8)
            for line in text.split(separator: "\n") where line.hasPrefix("ask ") {
                let digits = try #require(line.split(separator: " ").last)
                    .compactMap(\.hexDigitValue)
                let bytes = stride(from: 1, to: digits.count, by: 2).map {
                    UInt8(digits[$0 - 1] * 16 + digits[$0])
                }
                let ask = try MerchantAsk(encoded: bytes, deadline: WireSamples.deadline)
                #expect(ask.encoded() == bytes, "\(name): \(line)")
                asks.append(ask)
            }
        }
        return asks
    }

    // A tag that another case of a query or command has is read as that case, and so is missed.
    @Test("every query, list and edit of a record has golden bytes")
    func coverage() throws {
        var (queried, listed, edits) = (Set<RecordKind>(), Set<RecordKind>(), Set<UInt8>())
        for ask in try goldenAsks() {
            switch ask {
            case .query(.record(let id), _): queried.insert(id.kind)
            case .query(.objects(let page), _): listed.insert(page.kind.recordKind)
            case .command(let request):
                guard case .object(.edit(let edit)) = request.command else { continue }
                var writer = ByteWriter()
                edit.encode(to: &writer)
                edits.insert(writer.bytes[0])
            case .query: continue
            }
        }
        #expect(queried == Set(RecordKind.allCases.filter { $0.schema.tags.query != nil }))
        #expect(listed == Set(RecordKind.allCases.filter { $0.schema.tags.list != nil }))
        #expect(edits == Set((0...UInt8.max).filter(isEdit)))
    }

    private func isEdit(_ tag: UInt8) -> Bool {
        var reader = ByteReader([UInt8]())
        do { return try RecordEdit(tag: tag, from: &reader) != nil } catch { return true }
    }

    @Test("a row is read if and only if its number is declared")
    func rowKinds() {
        let declared =
            RecordKind.allCases.filter { $0 != .balance }.map(\.rawValue)
            + RowKind.allCases.map(\.rawValue) + RowKind.reservedForModels
        for number in 0...UInt8.max {
            let kind = AggregateKind(rawValue: number)
            let row = AggregateRow(
                key: AggregateKey(group: GroupID(0), kind: kind, id: "a"), owner: "", created: 0,
                version: 0, isOpen: false, payload: [])
            let error = #expect(throws: Primitives.DecodingError.self) {
                try GatewayAggregate(row: row)
            }
            let isUnknown = error == .invalid(what: "aggregate kind", offset: 0)
            #expect(isUnknown != declared.contains(number), "\(number)")
        }
    }
}
