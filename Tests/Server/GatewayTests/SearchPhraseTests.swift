import Gateway
import Queries
import Records
import Requests
import StateStore
import Testing

@Suite("A search by text")
struct SearchPhraseTests {
    @Test(
        "finds the words of one text",
        arguments: [
            ("king, ADA", "Ada Augusta King"), ("#1042", "Order 1042: two shirts"),
            ("17", "A-17-2"), ("a-17", "ref=A_17"), ("山田", "山田太郎"),
            ("ada@example.com", "Sent to <Ada@example.com>."), ("ze\u{301}", "Z\u{E9} Silva"),
        ])
    func finds(wanted: String, text: String) {
        #expect(SearchPhrase(wanted).isIn(["other", text]))
        // Otherwise the index would skip it.
        let terms = Set(SearchPhrase.words(of: text).map { SearchTerm(.text, String($0)) })
        #expect(SearchPhrase.words(of: wanted).allSatisfy { terms.contains(.init(.text, "\($0)")) })
    }

    @Test(
        "finds neither parts of words nor other people",
        arguments: [
            ("104", "Order 1042"), ("A-2-17", "A-17-2"), ("ada@example.com", "x.ada@example.com"),
            ("ada", "ada@example.com"), ("other king", "Ada King"), ("!?", "!?"), ("", ""),
        ])
    func misses(wanted: String, text: String) {
        #expect(!SearchPhrase(wanted).isIn(["other", text]))
    }

    @Test("reads only the blocks with its words, or with a customer that has them")
    func blocks() throws {
        let customer = SearchTerm(.customer, "cus_1")
        let rare: [Int64: [SearchTerm]] = [40: [SearchTerm(.text, "ada")], 900: [customer]]
        var index = SearchIndex()
        _ = index.begin()
        let objects = (Int64(0)..<1024).reversed().map {
            (position: ListPosition(created: $0, id: "p"), terms: rare[$0] ?? [])
        }
        index.finish(with: SearchIndex.blocks(of: objects, from: .first))
        let query = SearchQuery([.init(.text, .equal, "Ada", isNegated: false)], needsAll: true)
        let filter = try #require(SearchFilter(query, .payments, related: ["ada": [customer]]))
        var walk = ListWalk(from: nil, through: nil, cursor: nil)
        var read: [Int64] = []
        while !walk.isAtEnd {
            guard let stretch = walk.next(by: index, filter) else { continue }
            read += objects.map(\.position).filter { stretch.contains($0) }.map(\.created)
            walk.pass(to: stretch.lowerBound)
        }
        #expect(read.count == 2 * SearchIndex.blockSize && read.contains(40) && read.contains(900))
    }

    @Test("excludes no block before the customers and sessions with its words are known")
    func filters() {
        let query = SearchQuery([.init(.text, .equal, "Ada", isNegated: false)], needsAll: true)
        #expect(SearchFilter(query, .payments) == nil)
        #expect(SearchFilter(query, .payments, related: ["ada": []]) != nil)
    }
}
