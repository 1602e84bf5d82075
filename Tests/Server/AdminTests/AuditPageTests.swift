import Admin
import Primitives
import Records
import Testing
import Vault

@Suite("The audit log's readers")
struct AuditPageTests {
    private static let account = "NL91ABNA0417164300"

    private static func request(_ target: String) -> OperatorRequest {
        OperatorRequest(name: "", text: "POST /admin/\(target)", certificate: [], signature: [])
    }

    /// As a cluster before version 19 has written them.
    private static let earlier: [AuditLine.Entry] = [
        .requested(request("settlement/plan?merchant=m&%61ccount=\(account)")),
        .concluded(request: 1, isDone: true, text: "paid daily"),
        .requested(request("retention/hold?id=cus_1&matter=fraud-case")),
        .concluded(request: 3, isDone: true, text: "held for fraud-case"),
        .requested(request("merchants/close?merchant=m")),
        .concluded(request: 5, isDone: false, text: "a sanctions hit"),
        .requested(request("merchants/update?city=4242%094242%094242%094242")),
        .concluded(request: 7, isDone: true, text: "city -> 4242424242424242"),
        .requested(request("later/route?note=unlisted")),
    ]

    private func chain(_ entries: [AuditLine.Entry]) -> [AuditLine] {
        entries.reduce(into: []) { lines, entry in
            let previous = lines.last.map { sha256Digest(of: $0.encoded) } ?? AuditLine.noDigest
            lines.append(
                AuditLine(
                    number: UInt64(lines.count + 1), at: Timestamp(milliseconds: 0),
                    previous: previous, entry: entry))
        }
    }

    private func page(_ entries: [AuditLine.Entry], for reader: AuditAudience) -> AuditPage {
        AuditPage(chain(entries), of: "shop", for: reader)
    }

    private func fault(_ page: AuditPage, since head: AuditHead? = nil) -> String? {
        AuditCheck.fault(in: page, authorities: [], since: head)
    }

    @Test(
        "earlier lines show a reader only that reader's fields, in words and in bytes",
        arguments: [
            (.staff, ["paid daily"]),
            (.compliance, ["paid daily", "fraud-case", "sanctions hit"]),
            (.operators, ["paid daily", "fraud-case", "sanctions hit", account, "unlisted"]),
        ] as [(AuditAudience, [String])])
    func earlierLines(_ reader: AuditAudience, _ expected: [String]) {
        let shown = JSON.text(page(Self.earlier, for: reader))
        let all = ["paid daily", "fraud-case", "sanctions hit", Self.account, "unlisted"]
        let found = (all + ["4242%094242", "4242 4242", "4242424242424242"]).filter { text in
            shown.contains(text) || shown.contains(text.utf8.map { String($0, radix: 16) }.joined())
        }
        #expect(found == expected)
    }

    @Test("a merchant reads results, and no reason of a refusal")
    func merchant() {
        let texts = [1, 3, 5, 7].map {
            Self.earlier[$0].result(of: Self.earlier[$0 - 1])?.value(for: .merchant)
        }
        #expect(texts == ["paid daily", nil, nil, "city -> (hidden)"])
        #expect(Self.earlier[1].result(of: nil)?.audience == .operators)
    }

    @Test("a chain with hidden lines is verified, and a change before them is found")
    func verification() throws {
        let whole = page(Self.earlier, for: .operators)
        #expect(whole.hiddenLines == [7, 8])
        #expect(fault(whole) == nil)
        let head = try #require(AuditHead(of: whole.lines))
        #expect(fault(page(Self.earlier, for: .compliance), since: head) == nil)

        var entries = Self.earlier
        entries[5] = .concluded(request: 5, isDone: true, text: "closed")
        var forged = page(entries, for: .operators)
        forged.lines[6...] = whole.lines[6...]
        #expect(fault(forged) == "line 7 does not follow the line before it")

        // A node may claim any predecessor for a hidden line.
        let (old, new) = (chain(Self.earlier)[6].previous, chain(entries)[6].previous)
        let hexadecimal = [old, new].map {
            $0.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        }
        let text = JSON.text(forged).replacing(hexadecimal[0], with: hexadecimal[1])
        forged = try #require(JSON.decode(AuditPage.self, Array(text.utf8)))
        #expect(fault(forged) == nil)
        #expect(fault(forged, since: head)?.contains("has changed") == true)
    }

    @Test("a parameter that its route does not know is for operators alone")
    func typedFields() {
        let entry = AuditPolicy(.merchant, except: ["note": .compliance]).request(
            Self.request("later/route?name=a&note=b&other=c&person=d"), known: ["name", "note"])
        #expect(entry.fields.map(\.audience) == [.merchant, .compliance, .operators, .staff])
        #expect(
            page([entry], for: .staff).lines[0].request
                == "later route name=a note=(hidden) other=(hidden) person=d")
    }

    @Test("audiences have pinned bytes, and are stored from version 19 on")
    func bytes() throws {
        let policy = AuditPolicy(.staff)
        let request = OperatorRequest(name: "", text: "/?a=b", certificate: [], signature: [])
        let typed = [
            policy.request(request, known: ["a"]), policy.result(of: 1, isDone: false, text: "c"),
        ]
        let texts = typed.map { String(decoding: $0.encoded, as: UTF8.self) }
        #expect(texts[0] == "t\0\u{5}/?a=b\0\0\u{1}\u{1}a\u{1}b\u{5}staff")
        #expect(texts[1] == "u\u{1}\0\u{1}c\u{A}compliance")
        #expect(try typed.map { try AuditLine.Entry(encoded: $0.encoded) } == typed)
        #expect(typed.map { $0.stored(in: .nineteenth) } == typed)
        #expect(typed.map { $0.stored(in: .eighteenth)?.encoded.first } == [0, 1])
    }

    @Test("no card number is stored")
    func cardNumbers() {
        #expect(Self.earlier[6].stored(in: .newest) == nil)
        #expect(
            Self.earlier[7].stored(in: .newest)
                == .concluded(request: 7, isDone: true, text: "city -> (hidden)"))
    }

    @Test("only the fields of open pages need no signature")
    func signatures() {
        let asked = ["", "merchant", "staff", "compliance", "operators"]
        func closed(_ signsReads: Bool) -> [String] {
            asked.filter { AuditPage.needsSignature(["audience": $0], signsReads: signsReads) }
        }
        #expect(closed(true) == ["compliance", "operators"])
        #expect(closed(false) == ["operators"])
    }
}
