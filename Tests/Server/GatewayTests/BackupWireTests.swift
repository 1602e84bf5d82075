import Gateway
import Primitives
import Recovery
import Testing

@Suite("The forms of backups")
struct BackupWireTests {
    @Test("hold a base copy of many gigabytes", arguments: [1 << 31, 10_000_000_000, 1 << 44])
    func largeCopies(count: UInt64) throws {
        // A catalog as released nodes write it: its history, a base copy, and no backups.
        var writer = ByteWriter()
        writer.fields("history", true)
        writer.fields("base", Samples.now, 1, UInt64(7))
        writer.fields(5000, count, count)
        writer.fields(0)
        let catalog = try BackupCatalog(encoded: writer.bytes)
        #expect(catalog.encoded == writer.bytes)
        for answer in [BackupAnswer.working(byteCount: count), .done(count: count, conflicts: [])] {
            #expect(try BackupAnswer(encoded: answer.encoded) == answer)
        }
    }

    @Test("tell a change of leader from a failure with the same words")
    func interruption() throws {
        #expect(BackupAnswer.interrupted("a").encoded == [32, 1, 0x61])
        #expect(try BackupAnswer(encoded: [32, 1, 0x61]) == .interrupted("a"))
        #expect(try BackupAnswer(encoded: [4, 1, 0x61]) == .failed("a"))
    }

    @Test("carry the settings that a takeover drops")
    func droppedSettings() throws {
        let answer = BackupAnswer.tookOver(count: 1, conflicts: ["a"], dropped: ["b"])
        #expect(answer.encoded == [5, 1, 1, 1, 0x61, 1, 1, 0x62])
        #expect(try BackupAnswer(encoded: answer.encoded) == answer)
    }

    @Test("carry the accounts that need a window of doubt")
    func accounts() throws {
        #expect(try BackupAsk(encoded: BackupAsk.accounts.encoded) == .accounts)
        let answer = BackupAnswer.accounts(["stripe"])
        #expect(try BackupAnswer(encoded: answer.encoded) == answer)
    }

    @Test("count bytes in a varint, as released nodes do")
    func releasedBytes() {
        #expect(BackupAnswer.working(byteCount: 300).encoded == [0, 0xAC, 0x02])
    }
}
