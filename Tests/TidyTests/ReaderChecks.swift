/// Keeps every text file with `TextDecoder`, and every date with `WrittenTime`.
enum ReaderChecks {
    /// These read files of the kernel or of Sunny itself, or decode only other bytes than a file's.
    private static let ownFiles = [
        "CLI/Bench/", "Laboratory/Chaos/", "DemoFolder.swift", "DemoLauncher.swift",
        "DemoProcess.swift", "DemoStartCommand.swift", "EdgeProcess.swift", "ProcessMetrics.swift",
        "ChaosRuns.swift", "DuckDB.swift", "OrderFolder.swift", "PacksCommand.swift",
        "MaxMindAtlas.swift", "HardwareKeyVault.swift",
    ]

    /// These read the fixed form `2026-12-24` that a program has written, or write months' names.
    private static let fixedDates = [
        "ISO20022/Reports/", "Sources/Simulation/Bank/", "Sources/Simulation/Processors/",
        "PixBooks.swift", "FileJournal.swift", "Examiner.swift", "FilingsPage.swift",
        "TotalsPage.swift", "Form1099K.swift", "WebTime.swift", "BookAccount.swift",
        "RowCounter.swift",
    ]

    /// Code that looks for a byte order mark, or that opens a file and decodes bytes by itself.
    static func textReaders(_ file: SourceFile) -> [String] {
        guard isSource(file, except: ["TextDecoder.swift", "SimulatedFolders.swift"]) else {
            return []
        }
        let openings = [
            "Files.read", "Files.contents", "forReadingAtPath", "contentsOf: URL", "O_RDONLY",
            "contents(atPath", "CredentialFile.read", "fopen(", "files.read(",
        ]
        var signs = ["0xEF, 0xBB", "0xFF, 0xFE", "String(contentsOf"]
        if openings.contains(where: file.text.mentions), isSource(file, except: ownFiles) {
            signs += ["String(decoding:", "String(validating:", "String(data:", "String(bytes:"]
        }
        return findings(signs, in: file.swift.code, of: file, "use TextDecoder")
    }

    /// Code that knows the names of months or the calendar's arithmetic, or reads only one form.
    static func dateParsers(_ file: SourceFile) -> [String] {
        guard isSource(file, except: ["WrittenTime.swift", "CivilDay.swift"] + fixedDates) else {
            return []
        }
        let signs = [
            "\"jan", "\"Jan", "january", "+ 9) % 12", "strptime", "DateFormatter", "ISO8601",
            "CivilDay(String(", "CivilDay(text", "CivilDay(parameters", "CivilDay($0)",
        ]
        return findings(signs, in: file.lines.map(String.init), of: file, "use WrittenTime")
    }

    private static func isSource(_ file: SourceFile, except parts: [String]) -> Bool {
        file.room != nil && file.has(".swift") && !parts.contains(where: file.path.mentions)
    }

    private static func findings(
        _ signs: [String], in lines: @autoclosure () -> [String], of file: SourceFile,
        _ remedy: String
    ) -> [String] {
        let present = signs.filter(file.text.mentions)
        guard !present.isEmpty else { return [] }
        return lines().enumerated().compactMap { index, line in
            present.first(where: line.mentions).map {
                "\(file.path):\(index + 1): \($0); \(remedy)"
            }
        }
    }
}
