import Law
import Primitives
import Testing

@Suite final class LawBookTests {
    private var book = LawBook()

    /// By way of its bytes. Returns the refusal, "accepted" or "unchanged".
    @discardableResult private func apply(_ change: LawBook.Change, at time: Timestamp = now)
        -> String
    {
        do {
            let links = [["a", "b"], ["live", "other"]]
            guard let next = try book.applying(change, at: time, links: links) else {
                return "unchanged"
            }
            book = try LawBook(encoded: next.encoded)
            return "accepted"
        } catch { return "\(error)" }
    }

    @discardableResult private func install(_ pack: RulePack, isForced: Bool = false) -> String {
        apply(.install(SignedRules(pack, signer: "ada"), isForced: isForced))
    }

    private var inForce: [Int]? { book.statutes(in: "eu")?.packs.map(\.text.version) }

    @Test("a pack runs in the shadow first, and each step can be repeated and taken back")
    func life() throws {
        let (first, second) = (try housePack(1), try housePack(2) { $0.version = 2 })
        #expect([install(first), install(first)] == ["accepted", "unchanged"])
        #expect(inForce == [] && book.statutes(in: "us") == nil)
        #expect(
            [apply(.promote(first.id)), apply(.promote(first.id))] == ["accepted", "unchanged"])
        #expect(apply(.promote(second.id)).contains("not in the shadow"))
        install(second)
        #expect(inForce == [1] && book.shadowStatutes(in: "eu")?.packs.map(\.id) == [second.id])
        apply(.promote(second.id))
        #expect(inForce == [2] && book.shadowStatutes(in: "eu") == nil)
        apply(.rollBack(second.id))
        #expect(apply(.rollBack(second.id)) == "unchanged" && inForce == [1])
        apply(.rollBack(first.id))
        #expect(inForce == nil)
        #expect(install(first, isForced: true) == "accepted")
        #expect(install(second).contains("not newer than version 2"))
    }

    @Test("a version is renewed only with the same rules")
    func renewal() throws {
        install(try housePack(1))
        apply(.promote(PackID(1)))
        let changed = try housePack(2) { ($0.until, $0.countries) = ("2029-01-01", []) }
        #expect(install(changed).contains("not newer"))
        let renewed = try housePack(3) { $0.until = "2029-01-01" }
        #expect(install(renewed) == "accepted")
        apply(.rollBack(renewed.id))
        #expect(install(renewed).contains("not newer") && inForce == [1])
    }

    @Test("an expired pack, an untested one, and a gap in the law are refused")
    func dates() throws {
        let expired = try housePack { $0.until = "2026-02-01" }
        #expect(install(expired, isForced: true) == "the pack expired on 2026-02-01")
        #expect(install(try housePack { $0.examples = [] }).contains("no example"))
        install(try housePack(1))
        #expect(apply(.promote(PackID(1)), at: try time("2028-01-01")).contains("expired"))
        apply(.promote(PackID(1)))
        install(try housePack(2) { ($0.version, $0.from) = (2, "2027-01-01") })
        #expect(apply(.promote(PackID(2))).contains("begins on 2027-01-01"))
        #expect(apply(.promote(PackID(2)), at: try time("2027-01-01")) == "accepted")
    }

    @Test("packs that would block everything are refused: alone, together, or on a later day")
    func blockade() throws {
        let all = try pack("a", "refuse", if: ":converted_amount_in_eur: > 0")
        #expect(install(all, isForced: true).contains("block every card payment"))
        #expect(install(try pack("a", "refuse", from: "2027-06-01")).contains("from 2027-06-01"))
        #expect(install(try pack("a", "route a b")).contains("no link"))
        #expect(install(try pack("a", "route a live")) == "accepted")
        #expect(install(try pack("b", "route b other")).contains("no link"))
        let some = try pack("b", "refuse", if: ":converted_amount_in_eur: > 10")
        #expect(install(some) == "accepted")
    }

    @Test("a jurisdiction has a bounded number of packs")
    func bound() throws {
        let results = try (0...16).map { install(try pack("p\($0)", "authenticate", id: $0)) }
        #expect(results[15] == "accepted" && results[16].contains("at most 16"))
        #expect(install(try housePack { $0.jurisdiction = "us" }) == "accepted")
    }

    @Test("a feed delivers a pack once, and none of an earlier day")
    func deliveries() {
        let offers: [(String, Int64, UInt64)] = [
            ("rates", 1, 1), ("rates", 1, 2), ("rates", 1, 1), ("rates", 0, 3), ("sanctions", 0, 4),
            ("rates", 2, 5), ("rates", 1, 2), ("sanctions", 0, 4),
        ]
        let taken = offers.map { kind, day, id in
            let date = CivilDay(now).advanced(by: day)
            return apply(.delivered(.init(kind: kind, date: date, id: PackID(id)))) == "accepted"
        }
        #expect(taken == [true, true, false, false, true, true, false, false])
    }
}
