import Foundation
import Primitives
import Sanctions
import Testing
import Vault

private let outside = ProcessInfo.processInfo.environment["SUNNY_OUTSIDE_DATA"]

/// The pairs of names that OpenSanctions has labelled. The first byte of the SHA-256 of `case_id`
/// splits them: tune on the even ones only, and do not read the odd ones.
@Suite(.enabled(if: outside != nil, "SUNNY_OUTSIDE_DATA is not set"))
struct LabelledPairsTests {
    @Test("precision is at least 0.76, and recall 0.82", arguments: [false, true])
    func quality(isHeldOut: Bool) throws {
        let url = URL(filePath: try #require(outside)).appending(path: "names/logicv2-frozen.csv")
        var records = CSVRecords()
        records.delimiter = UInt8(ascii: ",")
        records.append(ArraySlice(try Data(contentsOf: url)))
        _ = try records.next(isEnd: true)
        var pairs: [(isSame: Bool, isHit: Bool)] = []
        while try records.next(isEnd: true) {
            let row = (0...5).map { String(decoding: records.field($0), as: UTF8.self) }
            guard sha256Digest(of: Array(row[1].utf8))[0].isMultiple(of: 2) != isHeldOut else {
                continue
            }
            let kind = ListedParty.Kind(rawValue: row[2].lowercased()) ?? .organization
            let list = try SanctionsList([
                ListedParty(number: 1, kind: kind, programs: "", names: [row[4]])
            ])
            pairs.append((row[5].lowercased() == "true", !list.matches(of: row[3]).isEmpty))
        }
        let right = Double(pairs.count { $0.isSame && $0.isHit })
        let precision = right / Double(pairs.count { $0.isHit })
        let recall = right / Double(pairs.count { $0.isSame })
        print(
            "held out: \(isHeldOut), \(pairs.count) pairs, precision \(precision), recall \(recall)"
        )
        #expect(pairs.count == (isHeldOut ? 395 : 417))
        #expect(precision >= 0.76)
        #expect(recall >= 0.82)
    }
}
