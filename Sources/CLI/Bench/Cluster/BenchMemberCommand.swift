import Admin
import ArgumentParser
import CommandKit
import Settings

/// `sunny bench member`: one of the processes of the cluster bench. It performs the orders on its
/// standard input, and ends with it.
struct BenchMemberCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "member", abstract: "Run one process of the cluster benchmark.",
        shouldDisplay: false)

    /// Not `dir`, which the command above would take.
    @Option(help: "The folder with the member's data and certificate.")
    var folder: String

    @Option(help: "The member's number, starting at 1.")
    var number: Int

    @Option(help: "The ports of all members on the loopback, with commas between them.")
    var ports: String

    @Option(help: "The work that the member does for each entry.")
    var machine: BenchMachineKind

    func run() throws {
        let ports = ports.split(separator: ",").compactMap { UInt16($0) }
        guard (1...ports.count).contains(number) else { throw ValidationError("no such member") }
        let settings = BenchMemberSettings(
            folder: folder, number: UInt64(number), ports: ports,
            isSealed: machine.isSealed)
        let member: any BenchMemberService =
            switch machine {
            case .raw, .sealed: try BenchMember<RawBenchMachine>(settings)
            case .applied: try BenchMember<AppliedBenchMachine>(settings)
            }
        answer(waitFor { await member.start() })
        while let line = readLine() {
            guard let order = JSON.decode(BenchOrder.self, Array(line.utf8))
            else { break }
            answer(waitFor { await member.perform(order) })
        }
        // Its parent has ended, or no longer needs it.
        endProcess(0)
    }

    private func answer(_ answer: BenchAnswer) {
        Console.write(JSON.line(answer) + [10], to: 1)
    }
}

extension BenchMachineKind: ExpressibleByArgument {}
