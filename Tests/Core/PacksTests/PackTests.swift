import Packs
import Primitives
import Testing
import Vault

@Suite struct PackTests {
    private let now = today.start

    private func shelved(_ country: String, date: CivilDay = today, rows: Int = 1) throws
        -> ShelvedPack
    {
        let lines = (0..<rows).map { "\(400_000 + $0),\(country)\n" }
        let head = try pack("bin,country\n" + lines.joined(), date: date).head
        return ShelvedPack(head, id: head.id(sha256: sha256Digest), signer: "ada", at: now)
    }

    private func install(_ pack: ShelvedPack, on shelf: inout PackShelf) {
        shelf.apply(.stage(pack))
        shelf.apply(.install(pack.id, checked: shelf.version, at: now))
    }

    @Test("the bytes of a pack stay as they are")
    func golden() throws {
        let file = try pack("bin,country,funding,product\n412345,DE,debit,Gold\n")
        #expect("\(file.head.id(sha256: sha256Digest))" == "c3b74290d2a09fb4")
    }

    @Test("no truncated or changed file passes as the same pack")
    func damage() throws {
        let file = try pack("bin,country\n412345,DE\n")
        let bytes = file.bytes
        #expect(try PackFile(bytes: bytes, sha256: sha256Digest).head == file.head)
        for place in bytes.indices {
            #expect(throws: PackFile.Refusal.cut) {
                try PackFile(bytes: Array(bytes[..<place]), sha256: sha256Digest)
            }
            var changed = bytes
            changed[place] ^= 1
            #expect((try? PackFile(bytes: changed, sha256: sha256Digest))?.head != file.head)
        }
    }

    @Test("a staged pack never takes the slot of the current or the previous one")
    func slots() throws {
        var shelf = PackShelf()
        for (turn, country) in ["DE", "FR", "IT", "DE", "AT", "BE", "FR"].enumerated() {
            let pack = try shelved(country)
            shelf.apply(.stage(pack))
            let slots = [shelf.staged, shelf.current, shelf.previous].compactMap { $0?.slot }
            #expect(Set(slots).count == slots.count && slots.allSatisfy { $0 < 3 })
            install(pack, on: &shelf)
            #expect(shelf.current?.id == pack.id)
            if turn == 3 { shelf.apply(.rollBack(from: pack.id, at: now)) }
            #expect(try PackShelf(encoded: shelf.encoded) == shelf)
        }
    }

    @Test("changes can be repeated, and a rollback goes back one pack")
    func repeats() throws {
        var shelf = PackShelf()
        let (first, second) = (try shelved("DE"), try shelved("FR"))
        for pack in [first, second, second] { install(pack, on: &shelf) }
        #expect([shelf.current?.id, shelf.previous?.id] == [second.id, first.id])
        for _ in 0..<2 { shelf.apply(.rollBack(from: second.id, at: now)) }
        #expect([shelf.current?.id, shelf.previous?.id] == [first.id, nil])
    }

    @Test("a pack is not installed after another upload may have overwritten its pieces")
    func race() throws {
        var shelf = PackShelf()
        let (first, second) = (try shelved("DE"), try shelved("FR"))
        shelf.apply(.stage(first))
        let checked = shelf.version
        for pack in [second, first] { shelf.apply(.stage(pack)) }
        shelf.apply(.install(first.id, checked: checked, at: now))
        #expect(shelf.current == nil)
    }

    @Test("an older or much shorter pack is doubted")
    func doubts() throws {
        var shelf = PackShelf()
        install(try shelved("DE", rows: 10), on: &shelf)
        #expect(shelf.doubt(about: try shelved("FR", rows: 5).head) == nil)
        #expect(shelf.doubt(about: try shelved("FR", rows: 4).head) != nil)
        let old = try shelved("FR", date: today.advanced(by: -1), rows: 10)
        #expect(shelf.doubt(about: old.head) != nil)
    }
}
