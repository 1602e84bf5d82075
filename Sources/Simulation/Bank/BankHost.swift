public import BackOffice
import Clearing
public import Environment
import Primitives

/// A simulated bank at work.
public actor BankHost: LoopActor {
    public nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let office: BackOffice
    private var instance: BankInstance

    /// Reads the journal, which blocks.
    ///
    /// - Parameter style: nil for the gateway's own format.
    public init(
        name: String, _ parts: BackOffice.Parts, journal: FileJournal, loop: any NodeLoop,
        iso20022 style: MessageStyle? = nil
    ) throws {
        self.loop = loop
        var parts = parts
        parts.format = style.map { MessageDesk($0) }
        office = BackOffice(parts, journal: journal, loop: loop)
        instance = BankInstance(
            name: name, after: try journal.files(), speaksISO20022: style != nil)
    }

    /// Never returns: the process may end at any moment.
    public func run() async {
        await office.run(for: self) { $0.instance.onRound($1, today: $2, now: $0.loop.wallTime) }
    }
}
