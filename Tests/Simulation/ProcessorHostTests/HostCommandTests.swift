import Acquirer
import ProcessorHost
import Processors
import Testing

@Suite("The control port of a processor")
struct HostCommandTests {
    @Test(
        "a fault is shown as it was understood",
        arguments: [
            ("dark", "dark all"), ("502 Advice count 2", "502 advice count 2"),
            ("decline n7", "decline authorization N7"),
            ("notices late 300", "notices late all 300"),
            ("disconnect after reversal", "disconnect after reversal"),
            ("refuse advice 05 count 1", "refuse advice 05 count 1"),
        ])
    func faults(_ line: String, _ expected: String) throws {
        guard case .set(let fault) = try HostCommand(line) else {
            throw ControlCommandError.unknownCommand
        }
        #expect("\(fault)" == expected)
    }

    @Test("commands go to the processor")
    func commands() throws {
        #expect(try HostCommand("dispute count 3") == .processor(.dispute(count: 3)))
        #expect(try HostCommand("fail-captures") == .processor(.failCaptures(count: 1)))
        #expect(try HostCommand("disconnect") == .disconnect)
    }

    @Test("an act may name its amount and its payment")
    func acts() throws {
        for act in ProcessorAct.all {
            #expect(try HostCommand("\(act.verb) payment PI_1") == .act(act, payment: "pi_1"))
        }
        #expect(try HostCommand("refund 40") == .act(.refund(40), payment: nil))
        #expect(try HostCommand("capture 7 payment a") == .act(.capture(7), payment: "a"))
        #expect(try HostCommand("remove-card card PM_1") == .act(.removeCard, payment: "pm_1"))
        #expect(try HostCommand("cards") == .cards)
        #expect(try HostCommand("optional-members off") == .optionalMembers(false))
        #expect(try HostCommand("life 7") == .life(seed: 7, milliseconds: 1000))
        #expect(try HostCommand("life off") == .endLife)
    }

    @Test(
        "a mistake is refused",
        arguments: [
            "", "notices", "notices soon", "delay all", "stall -1", "dark count 0", "decline 00",
            "refuse authorization 05", "settle now", "resend 0", "tombstones off", "refund 0",
            "refund all", "expire 5", "cancel payment", "life", "life 1 -1", "optional-members",
            "cancel card pm_1", "update-card card",
        ])
    func mistakes(_ line: String) {
        #expect(throws: ControlCommandError.self) { try HostCommand(line) }
    }
}
