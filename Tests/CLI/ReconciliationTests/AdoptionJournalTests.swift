import Acquirer
import Foundation
import GRDB
import Primitives
import Reconciliation
import Testing

@Test("An adoption reads the journal's transactions once, and not for each reference")
func readsTransactionsOnce() throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let path = folder.appending(path: "journal.sqlite").path
    _ = try AcquirerJournal(path: path)
    let queue = try DatabaseQueue(path: path)
    try queue.write { database in
        for number in 1...3 {
            let (stan, reference) = ("00000\(number)", "00000000000\(number)")
            try database.execute(
                sql: """
                    INSERT INTO transactions VALUES (
                        NULL, '00000001', :stan, :rrn, '0101000000', 'sale', NULL,
                        '424242******4242', 1000, '978', 'captured', 1000, 0, 0, 'A1', '00',
                        NULL, 1, 1);
                    INSERT INTO messages VALUES (
                        NULL, 'in', '0200', '00000001', :stan, :rrn, NULL, 1);
                    """, arguments: ["stan": stan, "rrn": reference])
        }
    }
    var count = 0
    try AdoptionJournal(name: "acquirer", path: path).forEachRecord(
        since: Timestamp(milliseconds: 0), hasTerminals: false
    ) { _ in
        count += 1
        try queue.write { try $0.execute(sql: "DELETE FROM transactions") }
    }
    #expect(count == 3)
}
