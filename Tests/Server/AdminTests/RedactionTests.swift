import Admin
import Testing

@Suite("Redaction for debug bundles")
struct RedactionTests {
    @Test("a page keeps numbers, flags and listed texts only")
    func pages() {
        let page = #"{"members":[{"name":"eu-1","id":1,"new":"Anna"}],"name":"Anna","whole":true}"#
        let kept = #"{"members":[{"name":"eu-1","id":1,"new":"***"}],"name":"***","whole":true}"#
        #expect(Redaction.page(Array(page.utf8)) == Array(kept.utf8))
        #expect(Redaction.page(Array("Anna".utf8)) == nil)
    }

    @Test("a sample keeps listed labels only")
    func metrics() {
        let sample = #"a{place="x\",link=\"Anna\\",link="one",certificate="operator/anna"} 2"#
        let kept = #"a{place="***",link="one",certificate="operator/***"} 2"#
        #expect(Redaction.metrics(sample) == kept + "\n")
    }

    @Test(
        "a log line keeps listed fields only",
        arguments: [
            ("not ready reason=no leader", "not ready reason=no leader"),
            ("file refused reason=of link=Anna source=bank", "file refused reason=*** source=bank"),
            ("address banned address=192.0.2.1", "address banned address=***"),
            (
                "backup failed reason=s3://a:b@host sk_live_1 a@b.c",
                "backup failed reason=*** *** ***"
            ),
            ("not ready reason=4539 5787 6362 1486", "not ready reason=**** **** **** ****"),
        ])
    func logs(line: String, kept: String) {
        let head = "2026-11-28T11:40:38.000Z warning eu-1: "
        #expect(Redaction.logLine(head + line) == head + kept)
    }

    @Test("the end of a process keeps its place, and quotes no record or file")
    func lastWords() {
        #expect(Redaction.logLine("Node/A.swift:7: Fatal error: Anna") == "Node/A.swift:7: ***")
        #expect(Redaction.logLine("sunny: a.yaml:3: unknown key Anna") == "sunny: a.yaml:3: ***")
        #expect(Redaction.logLine("sunny: halted: disk failed") == "sunny: halted: disk failed")
        for line in ["", "Anna", "{", #"{"message":"Anna"}"#, "to info a: Anna"] {
            #expect(Redaction.logLine(line) == nil)
        }
        let frame = "3 0x4539578763621486 in thunk for @escaping () -> ()"
        #expect(Redaction.scrub(frame) == frame)
    }
}
