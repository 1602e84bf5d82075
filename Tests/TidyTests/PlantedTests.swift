import Testing

/// Checks are trusted only if they find planted violations.
@Suite("A planted violation is found")
struct PlantedTests {
    private func file(_ text: String, at path: String = "Sources/Core/Raft/A.swift") -> SourceFile {
        SourceFile(path: path, text: text)
    }

    @Test("of an import, in each of its spellings")
    func imports() {
        let spellings = [
            "import Foundation", "public import Dispatch", "@preconcurrency import Glibc",
            "  internal import struct Foundation.Date",
            "@_exported @preconcurrency public import FoundationEssentials",
        ]
        for text in spellings {
            #expect(Checks.systemImports(file("\n" + text)).count == 1, "\(text)")
            #expect(Checks.systemImports(file(text, at: "Sources/CLI/sunny/A.swift")) == [])
        }
        let innocent = "import Primitives\n// import Foundation\nlet important = \"import Glibc\"\n"
        #expect(Checks.systemImports(file(innocent)) == [])
    }

    @Test("of a second reader of text files or dates")
    func readers() {
        let decoding = "String(decoding: bytes, as: UTF8.self)"
        for text in ["let bytes = Files.read(path)\n" + decoding, "starts(with: [0xFF, 0xFE])"] {
            #expect(ReaderChecks.textReaders(file(text)).count == 1, "\(text)")
        }
        #expect(ReaderChecks.textReaders(file(decoding)) == [])
        for text in ["let months = [\"jan\"]", "date.flatMap { CivilDay($0) }"] {
            #expect(ReaderChecks.dateParsers(file(text)).count == 1, "\(text)")
        }
        #expect(ReaderChecks.dateParsers(file("CivilDay(written: text)")) == [])
    }

    @Test("of a C module with two importers")
    func foreignModules() {
        let files = [
            file("#define A", at: "Sources/System/CThing/shim.h"),
            file("import CThing", at: "Sources/System/One/A.swift"),
        ]
        #expect(Checks.foreignModules(files) == [])
        let second = file("import CThing", at: "Sources/System/Two/A.swift")
        #expect(Checks.foreignModules(files + [second]) == ["CThing: [\"One\", \"Two\"]"])
    }

    @Test("of a name that reaches for the machine")
    func bannedNames() {
        let planted = [
            "try await Task.sleep(for: .seconds(1))", "await Task.yield()", "Task.detached {}",
            "let clock = ContinuousClock()", "SuspendingClock.now", "let now = Date()", "UUID()",
            "var source = SystemRandomNumberGenerator()", "DispatchQueue.main",
            "Int.random(in: 0..<5)", "Bool.random()", "list.shuffled()", "list.randomElement()!",
            "Int.random(\n    in: 0..<5)\nuse(using: source)",
        ]
        for text in planted {
            #expect(Checks.bannedNames(file(text)).count == 1, "\(text)")
            let meeting = file(text, at: "Sources/Server/Cluster/A.swift")
            #expect(Checks.bannedNames(meeting).count == 1, "\(text)")
            let edge = file(text, at: "Sources/CLI/sunny/A.swift")
            #expect(Checks.bannedNames(edge) == [])
        }
        let bare = file("_ = Task { await run() }", at: "Sources/Server/Cluster/A.swift")
        #expect(Checks.bannedNames(bare).count == 1)
        let innocent = [
            "// Task.sleep is not for us", "let text = \"Date()\"", "SettlementDate(now)",
            "Int.random(in: 0..<5, using: &source)", "list.shuffled(using: &source)",
            "Base62.random(14, from: source)",
            "Int.random(\n    in: 0..<f(5),\n    using: &source)",
        ]
        for text in innocent {
            #expect(Checks.bannedNames(file(text)) == [], "\(text)")
        }
    }

    @Test("of a line that is too long")
    func lineLengths() {
        let long = String(repeating: "ü", count: 101)
        for path in ["A.swift", "A.md", "A.py"] {
            #expect(Checks.lineLengths(file("x\n" + long, at: path)) == ["\(path):2: 101 columns"])
        }
        #expect(Checks.lineLengths(file(String(long.dropLast()), at: "A.md")) == [])
        #expect(Checks.lineLengths(file("| " + long, at: "A.md")) == [])
        #expect(Checks.lineLengths(file("https://" + long, at: "A.md")) == [])
        #expect(Checks.lineLengths(file("https://" + long, at: "A.swift")).count == 1)
    }

    @Test("of a promise without its proof")
    func unproven() {
        let promises = [
            "final class A: @unchecked Sendable {}", "nonisolated(unsafe) var a = 0",
            "let a = unsafe pointer.pointee",
        ]
        let above = ["", "// Because.\n", "// Proof: one thread.\n\n", "// Proof.\nlet b = 1\n"]
        let proof = [
            "// Proof: one thread.\n", "/// A box.\n//\n// Proof of `Sendable`: a lock.\n",
            "// The proof is\n// short.\n@frozen\n",
        ]
        for promise in promises {
            for text in above {
                let found = Checks.unproven(file(text + promise), strict: ["Transport"])
                #expect(found.count == 1, "\(text + promise)")
            }
            for text in proof {
                #expect(Checks.unproven(file(text + promise), strict: ["Transport"]) == [])
            }
        }
        let strict = promises.map { file($0, at: "Sources/System/Transport/A.swift") }
        let counts = strict.map { Checks.unproven($0, strict: ["Transport"]).count }
        #expect(counts == [1, 1, 0])
        let innocent = file("withUnsafeBytes { $0 }\n// unsafe things\nlet a = \"unsafe b\"")
        #expect(Checks.unproven(innocent, strict: ["Transport"]) == [])
    }

    @Test("of a check whose message would not be printed")
    func silentInvariants() {
        let check = "precondition(a > 0, \"a is \\(a)\")"
        let found = Checks.silentInvariants(file(check, at: "Sources/Core/Raft/A.swift"))
        #expect(found == ["Sources/Core/Raft/A.swift:1: precondition( without import Primitives"])
        for text in ["import Primitives\n" + check, "public import Primitives\n" + check, "f()"] {
            #expect(Checks.silentInvariants(file(text, at: "Sources/Core/Raft/A.swift")) == [])
        }
    }

    @Test("of a codec in another style")
    func codecStyle() {
        let head = "func encode(to writer: inout ByteWriter) {\n"
        let planted = [
            "writer.write(name)", "body.write(UInt8(3))", "writer.writeVarint(term)",
            "writeSigned(amount)", "writer.writeArray(names) { $0.write($1) }",
            "frame.payload.write(tag)", "name = try reader.readString()", "try readBool()",
        ]
        for text in planted {
            #expect(Checks.codecStyle(file(head + text)).count == 1, "\(text)")
            let base = file(head + text, at: "Sources/Core/Primitives/A.swift")
            #expect(Checks.codecStyle(base) == [])
        }
        let innocent = [
            "writer.fields(3, name)", "writer.writeFixed(id)", "writer.write(source: method)",
            "try reader.readByte()", "try reader.readAmount()", "try file.write(writer.bytes)",
            "// writer.write(name)",
        ]
        for text in innocent { #expect(Checks.codecStyle(file(head + text)) == [], "\(text)") }
        #expect(Checks.codecStyle(file("try writer.write(rows)")) == [])
    }

    @Test("of a version that is asked for by its ordinal")
    func ordinalVersions() {
        for text in ["guard version >= .seventh else {}", "var needed = ClusterVersion.eighth"] {
            #expect(Checks.ordinalVersions(file(text)).count == 1, "\(text)")
        }
        for text in ["version.supports(.checkout)", "let version = civil.second"] {
            #expect(Checks.ordinalVersions(file(text)) == [], "\(text)")
        }
    }

    @Test("of a link that leads nowhere")
    func links() {
        let existing: Set<String> = ["README.md", "docs/a.md", "docs"]
        let text = """
            [a](a.md) [up](../README.md) [root](/docs) [web](https://example.org)
            [gone](b.md) and [out](../../README.md "title")
              ```
              [code](c.md)
              ```
            """
        let found = Manual([file(text, at: "docs/x.md")]).brokenLinks(exists: existing.contains)
        #expect(found == ["docs/x.md:2: no b.md", "docs/x.md:2: no ../../README.md"])
    }

    @Test("of a link to a heading that is not there")
    func anchors() {
        let page = "# Top\n## The `mac_key`, and [3-D](x.md)\n## Top\n```\n# Comment\n```"
        let text = """
            # Own
            [a](#own) [b](x.md#top) [c](x.md#top-1) [d](x.md#the-mac_key-and-3-d)
            [e](#top) [f](x.md#top-2) [g](x.md#comment)
            """
        let manual = Manual([file(page, at: "docs/x.md"), file(text, at: "docs/y.md")])
        let missing = ["#top", "x.md#top-2", "x.md#comment"]
        #expect(manual.brokenLinks { _ in true } == missing.map { "docs/y.md:3: no \($0)" })
    }

    @Test("of a message that names no page of the manual")
    func paths() {
        let manual = Manual([file("# Top", at: "docs/a/b.md")])
        let text = """
            remedy: "read docs/a/b.md, or docs/a/b.md#top." // https://example.org/docs/c.md
            remedy: "read docs/b.md" // or `/usr/share/doc/sunny/docs/a/b.md#end`
            """
        let missing = ["docs/b.md", "docs/a/b.md#end"]
        #expect(manual.brokenPaths(in: file(text, at: "x")) == missing.map { "x:2: no \($0)" })
    }

    @Test("of a page that no index lists")
    func unlistedPages() {
        let manual = Manual([
            file("[a](a/) [b](b.md)", at: "docs/README.md"),
            file("[up](../README.md) [one](one.md#top)", at: "docs/a/README.md"),
            file("[only a page links to it](two.md)", at: "docs/a/one.md"),
            file("", at: "docs/a/two.md"), file("", at: "docs/b.md"),
            file("", at: "docs/c/README.md"), file("", at: "CHANGELOG.md"),
        ])
        #expect(manual.unlistedPages() == ["docs/a/two.md", "docs/c/README.md"])
    }

    @Test("of a word in any guide, and in no other page")
    func guideWords() {
        let parts = [
            "start", "integrate", "operate", "connect", "comply", "reference", "internals",
        ]
        let files = parts.map { file("one  two\n\t| three\n", at: "docs/\($0)/a.md") }
        #expect(Manual.wordCount(ofGuidesIn: files) == 20)
    }

    @Test("of a forbidden name, in any case")
    func forbiddenNames() {
        let planted = [
            "// TO" + "DO: later", "fix" + "Me", "cd /WO" + "RK/main", "help" + "er-3",
            "see ../sha" + "red", "as in DESI" + "GN.md",
        ]
        for text in planted {
            #expect(Checks.forbiddenNames(file("\n" + text, at: "x.txt")).count == 1, "\(text)")
        }
        let innocent = "autodoc métodos workflows/ helper design shared"
        #expect(Checks.forbiddenNames(file(innocent, at: "x.txt")) == [])
    }

    @Test("of a file that is too long")
    func fileLengths() {
        let text = String(repeating: "\n", count: 601)
        #expect(Checks.fileLengths(file(text)).count == 1)
        #expect(Checks.fileLengths(file(String(text.dropLast()))) == [])
        #expect(Checks.fileLengths(file(text, at: "Tests/A/B.swift")) == [])
    }

    @Test("of a long function")
    func functionLengths() {
        func function(lines: Int) -> SourceFile {
            let body = String(repeating: "        step()\n", count: lines - 4)
            return file(
                "enum A {\n    static func run(\n        _ a: Int\n    ) {\n\(body)    }\n}\n")
        }
        #expect(Checks.functionLengths(function(lines: 100)) == [])
        #expect(Checks.functionLengths(function(lines: 101)).count == 1)
    }

    @Test("of a product of the build")
    func trackedProducts() {
        let paths = ["Package.swift", "Package.resolved", "a/.build/b", ".build-x/c", "build/d"]
        #expect(Checks.trackedProducts(paths) == ["Package.resolved", "a/.build/b", ".build-x/c"])
    }
}
