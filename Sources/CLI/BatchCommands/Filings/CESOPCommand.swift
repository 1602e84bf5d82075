import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Filings
import FoundationEssentials
import Glibc
import Payments
import Primitives

struct CESOPCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cesop",
        abstract: "Write a quarter's EU VAT report (CESOP), or its corrections.",
        discussion: """
            EXAMPLE:
              sunny compliance report cesop 2026-Q3 --bic SUNNDEFF --into cesop/2026-Q3

            The folder keeps a register of the messages that were written. A later run writes only \
            corrections, deletions and omitted payees. Send the files in the order of their \
            numbers.
            """)

    @Argument(help: "The quarter, such as 2026-Q3.")
    var quarter: String

    @Option(help: "The reporting provider's BIC.")
    var bic: String

    @Option(help: "The provider's home member state. [default: that of the BIC]")
    var home: String?

    @Option(help: "The member state that gets the report. [default: the home state]")
    var country: String?

    @Option(
        help: "The output folder. Use one for each quarter and member state.",
        completion: .directory)
    var into: String

    @Option(help: "A file that was fully rejected or never sent; may be repeated.")
    var rejected: [String] = []

    @Option(help: "The size limit of each file in megabytes, from 1 to 1000.")
    var megabytes = 1000

    @OptionGroup var options: FilingOptions

    func validate() throws {
        guard (1...1000).contains(megabytes) else {
            throw ValidationError("--megabytes must be from 1 to 1000")
        }
        guard bic.wholeMatch(of: /[A-Za-z]{6}[A-Za-z0-9]{2}(?:[A-Za-z0-9]{3})?/) != nil else {
            throw ValidationError("a BIC has 8 or 11 letters and digits, such as SUNNDEFF")
        }
    }

    func run() throws {
        guard let period = FilingPeriod(quarter, .quarter), period.name >= "2024" else {
            throw ValidationError("a quarter is written as 2026-Q3, and is from 2024 on")
        }
        let home = try ComplianceReportCommand.country(
            home ?? String(bic.dropFirst(4).prefix(2)), in: Union.eu,
            else: "name a member state of the EU by --home")
        let state = try ComplianceReportCommand.country(
            country ?? home.code, in: Union.eu, else: "--country must be a member state of the EU")
        let session = try FilingSession(period, options)
        let folder = try CESOPFolder(into)
        var register = try folder.register(
            CESOPRegister.Terms(
                quarter: period.name, country: state.code, home: home.code, bic: bic.uppercased(),
                source: "cluster \(session.cluster), \(session.scope)"))
        let (next, summary) = try session.read { ledger in
            for path in rejected {
                try register.reject(String(path.split(separator: "/").last ?? ""))
            }
            let report = CESOPReport(
                ledger, after: register, to: folder, fileByteCountMax: megabytes * 1_000_000,
                now: CivilClock.now)
            let summary = try report.write(threshold: session.page.cesopCount)
            return (report.register, summary)
        }
        let written = try folder.commit(next)
        let kinds = written.map(\.kind.rawValue).joined(separator: ", ")
        session.tell(
            written.isEmpty ? "nothing to correct" : kinds,
            files: written.map { "\(into)/\($0.file)" }, summary)
    }
}

/// A quarter's messages and their register. A message leaves the folder of drafts only after the
/// register has it, so that no file can be sent that a later run does not know.
private final class CESOPFolder: CESOPSink {
    private let path: String
    private let lock: FileLock
    private var descriptor: Int32 = -1
    private var buffer: [UInt8] = []

    private var registerPath: String { path + "/register.json" }
    private var drafts: String { path + "/.drafts" }

    init(_ path: String) throws {
        try Files.makeFolder(path)
        guard let lock = try FileLock(path + "/.lock") else {
            throw CommandFailure(
                .tryAgain, "another report is being written", at: path, remedy: "wait until it ends"
            )
        }
        (self.path, self.lock) = (path, lock)
        try Files.makeFolder(drafts)
    }

    func register(_ terms: CESOPRegister.Terms) throws -> CESOPRegister {
        let isNew = !Files.names(in: path).contains {
            $0.hasPrefix("PMT-") || $0 == "register.json"
        }
        let stored = Files.read(registerPath).flatMap { JSON.decode(CESOPRegister.self, $0) }
        guard let found = isNew ? CESOPRegister(terms) : stored else {
            throw CommandFailure(
                .badConfiguration, "the register of these messages is missing or damaged",
                at: registerPath, remedy: "restore it: corrections need the ids that were filed")
        }
        guard found.terms == terms else {
            let old = found.terms
            throw CommandFailure(
                .usage,
                "the folder holds the report of \(old.quarter), from \(old.bic) in \(old.home) "
                    + "to \(old.country), \(old.source)", at: path, remedy: "name another folder")
        }
        for name in Files.names(in: drafts) where !found.messages.contains(where: { $0.id == name })
        {
            Files.remove("\(drafts)/\(name)")
        }
        return found
    }

    /// Returns the new messages, with those of a run that ended during this step.
    func commit(_ register: CESOPRegister) throws -> [CESOPRegister.Message] {
        try sync(drafts)
        try Files.write(JSON.text(register) + "\n", to: registerPath)
        try sync(path)
        let written = register.messages.filter { Files.exists("\(drafts)/\($0.id)") }
        for one in written { try check(rename("\(drafts)/\(one.id)", "\(path)/\(one.file)") == 0) }
        return written
    }

    func newID() -> String { UUID().uuidString.lowercased() }

    func begin(_ id: String) throws {
        descriptor = open("\(drafts)/\(id)", O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        try check(descriptor >= 0)
    }

    func write(_ text: String) throws {
        buffer += text.utf8
        if buffer.count >= 1 << 20 { try flush() }
    }

    func end() throws {
        try flush()
        try check(fsync(descriptor) == 0 && close(descriptor) == 0)
    }

    private func flush() throws {
        try check(Console.write(buffer, to: descriptor))
        buffer.removeAll(keepingCapacity: true)
    }

    private func sync(_ folder: String) throws {
        let opened = open(folder, O_RDONLY | O_CLOEXEC)
        try check(fsync(opened) == 0 && close(opened) == 0)
    }

    private func check(_ isDone: Bool) throws {
        guard !isDone else { return }
        throw CommandFailure(
            .unavailable, "cannot write a message: \(String(cString: strerror(errno)))", at: path,
            remedy: "free some disk space, and run the command again")
    }
}
