import Testing

@Suite("The repository is tidy")
struct TidyTests {
    /// Read once for all tests; each test has an instance of its own.
    private static let loaded = Result {
        let repository = try Repository()
        return (repository: repository, files: try repository.files())
    }

    private let repository: Repository
    private let files: [SourceFile]

    init() throws {
        (repository, files) = try Self.loaded.get()
    }

    @Test("the files of the house are found")
    func found() {
        #expect(files.count > 100)
        #expect(files.contains { $0.path == "Sources/Core/Primitives/Bytes.swift" })
        #expect(Set(files.compactMap(\.room)).count > 15)
    }

    @Test("what the simulator runs imports nothing of the machine")
    func systemImports() {
        #expect(files.flatMap { Checks.systemImports($0) } == [])
    }

    @Test("payments, links and the gateway import no protocol of processors")
    func processors() {
        let neutral = Self.services.union(["Payments", "Records", "Connectors", "Links", "Gateway"])
        let importers = files.filter { file in
            neutral.contains(file.room ?? "") && file.has(".swift")
                && file.swift.imports.contains { $0.module.hasPrefix("ISO8583") }
        }
        #expect(importers.map(\.path) == [])
    }

    @Test("a change of a record compiles neither the engine nor a connector")
    func records() {
        let above = dependents(of: "Records")
        #expect(above.isSuperset(of: ["Billing", "Gateway", "Edge"]))
        #expect(above.filter { $0.contains(/^Payments$|Connectors?$/) } == [])
        let naming = files.filter { $0.room == "Payments" && $0.text.mentions("MerchantRecord") }
        #expect(naming.map(\.path) == [])
    }

    @Test("a changed page or language does not compile the API")
    func pages() {
        let above = dependents(of: "CLanguages")
        #expect(above.isSuperset(of: ["PayerPages", "Node", "Edge"]))
        #expect(above.isDisjoint(with: ["MerchantAPI", "MerchantConsole"]))
        let pages = files.filter { $0.room == "MerchantAPI" && $0.text.mentions("<!doctype") }
        let names = pages.compactMap { $0.path.split(separator: "/").last }
        #expect(names == ["HomePage.swift", "ReferencePage.swift"])
    }

    /// The targets that import `module`, also through others.
    private func dependents(of module: String) -> Set<String> {
        var importers: [String: Set<String>] = [:]
        for file in files {
            guard let room = file.room else { continue }
            for line in file.swift.imports { importers[line.module, default: []].insert(room) }
        }
        var (found, open) = (Set<String>(), [module])
        while let next = open.popLast() {
            open += importers[next, default: []].filter { found.insert($0).inserted }
        }
        return found
    }

    private static let services: Set = [
        "Queries", "Treasury", "Setups", "StoredCards", "Deliveries", "Insight", "Lifecycle",
        "Invoicing", "Recovery", "Mover", "CardFiles",
    ]

    @Test("no guard of a restore reads metadata, or the zeros of unknown digits")
    func lostCharges() {
        let product = files.filter {
            $0.path.hasPrefix("Sources/Core") || $0.path.hasPrefix("Sources/Server")
        }
        func users(of text: String) -> [Substring] {
            product.filter { $0.has(".swift") && $0.text.mentions(text) }
                .compactMap { $0.path.dropLast(6).split(separator: "/").last }.sorted()
        }
        // Two write the mark, and a payout from before version 26 has nothing else.
        #expect(users(of: "adoptedKey") == ["AdoptionClerk", "PaymentAdoption", "Payout"])
        #expect(users(of: "\"0000\"") == ["ChargeClues", "RecordingMask"])
        #expect(users(of: "LastFour.blank") == ["LostCharges", "PaymentAdoption", "WatchedCharge"])
    }

    @Test("the gateway imports no service")
    func gateway() {
        let own = files.filter { $0.room == "Gateway" && $0.has(".swift") }
        let imported = own.flatMap { $0.swift.imports.map(\.module) }
        #expect(Self.services.intersection(imported) == [])
        #expect(Self.services.isSubset(of: files.compactMap(\.room)))
    }

    @Test("no route gets a reply of the wire: each asks a typed question")
    func typedQuestions() {
        let answering: Set = ["Requests", "Gateway", "Queries", "Invoicing", "Mover"]
        let untyped = files.filter { file in
            guard let room = file.room, file.has(".swift"), !answering.contains(room) else {
                return false
            }
            return file.text.mentions("QueryReply") || file.text.mentions("MerchantQuery")
                || file.text.mentions("MoveReply") || file.text.mentions("gateway.answer(")
                || file.text.mentions("router.answer(")
                    && file.text.contains(/router\.answer\([^{]*by:/)
        }
        // It hands each query to the code that answers it.
        #expect(untyped.map(\.path) == ["Sources/Server/Node/ServiceList.swift"])
    }

    @Test("erasure and retention name neither billing nor a move from Stripe")
    func customerDependents() {
        let own = files.filter { $0.has("/ErasureService.swift") || $0.has("/RetentionPass.swift") }
        #expect(own.count == 2)
        for name in ["billing", "Invoice", "handover", "Handover", "Move", "Alias"] {
            #expect(own.flatMap { $0.swift.uses(of: name) } == [], "\(name)")
        }
    }

    @Test("the treasury names no retention, privacy or report runs")
    func treasury() {
        let naming = files.filter { file in
            guard file.room == "Treasury" else { return false }
            let text = file.text.lowercased()
            return ["retention", "privacy", "reportrun", "runreport"].contains(where: text.mentions)
        }
        #expect(naming.map(\.path) == [])
    }

    @Test("no two protocols between nodes share a group, whose second handler would win")
    func askGroups() {
        let numbers = files.filter { $0.path.hasPrefix("Sources/Server") && $0.has(".swift") }
            .flatMap { file in
                file.swift.uses(of: "GroupID(").compactMap {
                    file.swift.code[$0 - 1].firstMatch(of: /GroupID\(\.max - (\d+)\)/)?.1
                }
            }
        #expect(numbers.count > 20 && Set(numbers).count == numbers.count)
    }

    @Test("each C module has one Swift importer")
    func foreignModules() {
        #expect(Checks.foreignModules(files) == [])
    }

    @Test("what the simulator runs uses no clock, chance or thread of the machine")
    func bannedNames() {
        #expect(files.flatMap { Checks.bannedNames($0) } == [])
    }

    @Test("lines have at most 100 columns")
    func lineLengths() {
        #expect(files.flatMap { Checks.lineLengths($0) } == [])
    }

    @Test("a promise taken from the compiler has its proof right above")
    func proofs() throws {
        let manifest = try #require(files.first { $0.path == "Package.swift" }).text
        let strict = Repository.strictRooms(in: manifest)
        #expect(strict.contains("Transport"))
        #expect(files.flatMap { Checks.unproven($0, strict: strict) } == [])
    }

    @Test("files that check invariants import what prints the message")
    func silentInvariants() {
        #expect(files.flatMap { Checks.silentInvariants($0) } == [])
    }

    @Test("binary codecs are written with fields and field")
    func codecStyle() {
        #expect(files.flatMap { Checks.codecStyle($0) } == [])
    }

    @Test("cluster versions are asked for by feature")
    func ordinalVersions() {
        #expect(files.flatMap { Checks.ordinalVersions($0) } == [])
    }

    @Test("text files have one reader, and dates one parser")
    func readers() {
        #expect(files.flatMap { ReaderChecks.textReaders($0) + ReaderChecks.dateParsers($0) } == [])
    }

    @Test("links and paths lead to the manual's pages and headings, and an index lists each page")
    func links() {
        let manual = Manual(files)
        #expect(manual.brokenLinks(exists: repository.exists) == [])
        // The planted paths are wrong on purpose.
        let naming = files.filter { !$0.path.hasPrefix("Tests/TidyTests/") }
        #expect(naming.flatMap { manual.brokenPaths(in: $0) } == [])
        #expect(manual.unlistedPages() == [])
    }

    @Test("the guides have at most 35,000 words")
    func guides() {
        #expect((10_000...35_000).contains(Manual.wordCount(ofGuidesIn: files)))
    }

    @Test("no name of unfinished work or of a place outside the repository")
    func forbiddenNames() {
        #expect(files.flatMap { Checks.forbiddenNames($0) } == [])
    }

    @Test("files of Sources have at most 600 lines")
    func fileLengths() {
        #expect(files.flatMap { Checks.fileLengths($0) } == [])
    }

    @Test("functions of Sources have at most 100 lines")
    func functionLengths() {
        #expect(files.flatMap { Checks.functionLengths($0) } == [])
    }

    @Test("a feature adds a type, and no extension of Node")
    func nodeFiles() {
        let parts = files.filter { file in
            file.room != nil && file.has(".swift")
                && file.swift.code.contains {
                    $0.hasSuffix("extension Node {") || $0.hasPrefix("extension Node:")
                        || $0.hasPrefix("public actor Node:")
                }
        }
        #expect((1...4).contains(parts.count), "\(parts.map(\.path))")
    }

    @Test("products of the build are not committed")
    func trackedProducts() throws {
        #expect(Checks.trackedProducts(try repository.tracked()) == [])
    }
}
