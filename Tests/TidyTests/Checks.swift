/// Each check reads text and returns one line for each finding, so that it can
/// be run on the repository and on violations planted on purpose.
enum Checks {
    /// Modules that reach the machine, in code that the simulator runs.
    static func systemImports(_ file: SourceFile) -> [String] {
        guard file.isSimulated, file.has(".swift") else { return [] }
        let system: Set = [
            "Dispatch", "Foundation", "FoundationEssentials", "FoundationNetworking", "Glibc",
        ]
        return file.swift.imports.compactMap { module, line in
            system.contains(module) ? "\(file.path):\(line): import \(module)" : nil
        }
    }

    /// Modules of C that not exactly one target imports, with their importers.
    static func foreignModules(_ files: [SourceFile]) -> [String] {
        let foreign = Set(files.compactMap(\.room).filter { $0.contains(/^C[A-Z]/) })
        var importers = Dictionary(uniqueKeysWithValues: foreign.map { ($0, Set<String>()) })
        for file in files where file.has(".swift") {
            guard let room = file.room else { continue }
            for (module, _) in file.swift.imports where foreign.contains(module) {
                importers[module, default: []].insert(room)
            }
        }
        return importers.filter { $0.value.count != 1 }
            .map { "\($0.key): \($0.value.sorted())" }.sorted()
    }

    /// Names that reach for a clock, chance or a thread of the machine, where all three are passed
    /// in.
    static func bannedNames(_ file: SourceFile) -> [String] {
        guard file.isSimulated, file.has(".swift") else { return [] }
        let text = file.swift
        let names = [
            "Task.sleep", "Task.yield", "Task.detached", "ContinuousClock", "SuspendingClock",
            "Date(", "UUID(", "SystemRandomNumberGenerator", "DispatchQueue",
        ]
        // Only a task of `NodeLoop.spawn` stays on the loop.
        let tasks = text.uses(of: "Task {").filter {
            file.path.hasPrefix("Sources/Server/") && !text.code[$0 - 1].mentions(".Task {")
        }
        let uses =
            names.flatMap { name in text.uses(of: name).map { (name, $0) } }
            + tasks.map { ("Task {", $0) }
        let calls = [".random(", ".shuffled(", ".randomElement("].flatMap { opening in
            text.callsWithoutGenerator(opening).map { (opening, $0) }
        }
        return (uses + calls).map { name, line in "\(file.path):\(line): \(name)" }
    }

    /// Lines of more than 100 columns; rows of tables and addresses in Markdown cannot be broken.
    static func lineLengths(_ file: SourceFile) -> [String] {
        guard file.has(".swift", ".md", ".py") else { return [] }
        return file.lines.enumerated().compactMap { index, line in
            guard line.utf8.count > 100, line.count > 100 else { return nil }
            let isUnbreakable = line.hasPrefix("|") || line.contains("://")
            return file.has(".md") && isUnbreakable
                ? nil : "\(file.path):\(index + 1): \(line.count) columns"
        }
    }

    /// Words that replace a compiler's check by a proof in a comment.
    ///
    /// - Parameter strict: targets in which the compiler demands the word at each unsafe use.
    static func unproven(_ file: SourceFile, strict: Set<String>) -> [String] {
        guard file.has(".swift") else { return [] }
        let text = file.swift
        let hasStrictMemory = file.room.map(strict.contains) ?? false
        return text.code.enumerated().compactMap { index, line in
            let marks = line.mentions("@unchecked Sendable") || line.mentions("nonisolated(unsafe)")
            let isUnsafe =
                !hasStrictMemory && line.mentions("unsafe")
                && line.contains(/(^|[^\w(@.])unsafe\s+\w/)
            guard marks || isUnsafe else { return nil }
            let isProven = text.comment(above: index).lowercased().contains("proof")
            return isProven ? nil : "\(file.path):\(index + 1): no proof above"
        }
    }

    /// Calls whose message a build with optimization would not print: the functions of these names
    /// that do are those of `Primitives`.
    static func silentInvariants(_ file: SourceFile) -> [String] {
        guard let room = file.room, room != "Primitives", file.has(".swift") else { return [] }
        let text = file.swift
        guard !text.imports.contains(where: { $0.module == "Primitives" }) else { return [] }
        return ["precondition(", "preconditionFailure("].flatMap { name in
            text.uses(of: name).map { "\(file.path):\($0): \(name) without import Primitives" }
        }
    }

    /// Codecs that go past `fields` and `field` to the calls that `Primitives` builds them of.
    static func codecStyle(_ file: SourceFile) -> [String] {
        guard let room = file.room, room != "Primitives", file.has(".swift"),
            ["ByteWriter", "ByteReader", "PeerFrameWriter"].contains(where: file.text.mentions)
        else { return [] }
        let calls =
            #/
            \b (?: write(?:Varint|Signed) | read(?:Varint|Signed|String|Bool|Bytes) ) \(
            | (?: writer | payload | \$0 ) \.write\( (?!\w+:)
            | \.write\(UInt8\(
            /#
        return file.swift.code.enumerated().compactMap { index, line in
            guard line.mentions("write") || line.mentions("read") else { return nil }
            return line.firstMatch(of: calls.wordBoundaryKind(.simple)).map {
                "\(file.path):\(index + 1): \($0.output) in place of fields or field"
            }
        }
    }

    /// Cluster versions that are named by their ordinal, outside the table of features.
    static func ordinalVersions(_ file: SourceFile) -> [String] {
        guard let room = file.room, room != "Primitives", file.has(".swift") else { return [] }
        let ordinal =
            /(?:\s|\(|Version)\.(?:second(?!s)|third|(?:four|fif|six|seven|eigh|nin|ten|eleven)th)/
        return file.swift.code.enumerated().compactMap { index, line in
            guard line.mentions("ersion"), line.contains(ordinal) else { return nil }
            return "\(file.path):\(index + 1): a version by its ordinal; ask for a ClusterFeature"
        }
    }

    /// Names of unfinished work and of places outside the repository. They are put together here,
    /// so that this file does not hold them.
    static func forbiddenNames(_ file: SourceFile) -> [String] {
        let words = ["to" + "do", "fix" + "me"]
        let parts = ["/wo" + "rk/", "help" + "er-", "../sha" + "red", "desi" + "gn.md"]
            // That script alone tells the tests where others' data is.
            .filter { file.path != ".ci/run" || !$0.hasPrefix("../") }
        let whole = file.text.lowercased()
        guard (parts + words).contains(where: whole.mentions) else { return [] }
        return file.lines.enumerated().flatMap { index, line -> [String] in
            let lowered = line.lowercased()
            guard (parts + words).contains(where: lowered.mentions) else { return [] }
            let found =
                parts.filter { lowered.contains($0) }
                + words.filter { word in
                    lowered.split { !$0.isLetter && $0 != "_" }.contains { $0 == word }
                }
            return found.map { "\(file.path):\(index + 1): \($0)" }
        }
    }

    /// Files of `Sources` that no longer fit a reader's head.
    static func fileLengths(_ file: SourceFile) -> [String] {
        guard file.room != nil, file.path.hasSuffix(".swift") else { return [] }
        let count = file.swift.code.count - 1
        return count > 600 ? ["\(file.path): \(count) lines"] : []
    }

    /// Functions of more than 100 lines. The formatter puts the closing brace below the keyword.
    static func functionLengths(_ file: SourceFile) -> [String] {
        guard file.room != nil, file.path.hasSuffix(".swift") else { return [] }
        let code = file.swift.code
        let opening = #/( *)(?:[@\w()]+ )*(?:func |init[?(<])/#
        return code.indices.compactMap { start in
            let line = code[start]
            guard line.mentions("func ") || line.mentions("init"),
                let head = try? opening.prefixMatch(in: line)
            else { return nil }
            let end = code[(start + 1)...].firstIndex { later in
                let blanks = later.utf8.prefix { $0 == UInt8(ascii: " ") }.count
                return blanks <= head.1.count
                    && later.dropFirst(blanks).first.map { !"){#".contains($0) } == true
            }
            guard let end, code[end] == head.1 + "}", end - start >= 100 else { return nil }
            return "\(file.path):\(start + 1): \(end - start + 1) lines"
        }
    }

    /// Products of the build that were committed.
    static func trackedProducts(_ paths: [String]) -> [String] {
        paths.filter { path in
            path.split(separator: "/").contains {
                $0 == "Package.resolved" || $0.hasPrefix(".build")
            }
        }
    }
}
