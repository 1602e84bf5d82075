import Glibc
import Testing
import Transport

@Suite struct StandardErrorTests {
    @Test("queued lines come before a halt's reason")
    func lastWords() async throws {
        let result = try await #require(
            processExitsWith: .exitCode(ProcessHalt.exitStatus),
            observing: [\.standardErrorContent]
        ) {
            StandardError.startQueue()
            for number in 0..<100 { _ = StandardError.enqueue("\(number)\n", isUrgent: false) }
            ProcessHalt().halt("why")
        }
        let lines = (0..<100).map { "\($0)\n" }.joined()
        let text = String(decoding: result.standardErrorContent, as: UTF8.self)
        #expect(text.hasSuffix(lines + "sunny: halted: why\n"))
    }

    @Test("without a reader, lines are dropped and counted, and a halt ends the process")
    func unread() async {
        await #expect(processExitsWith: .exitCode(ProcessHalt.exitStatus)) {
            var ends: [Int32] = [0, 0]
            pipe(&ends)
            dup2(ends[1], STDERR_FILENO)
            StandardError.startQueue()
            let line = String(repeating: "x", count: StandardError.queuedByteCountMax / 100)
            for _ in 0..<300 { _ = StandardError.enqueue(line, isUrgent: false) }
            if StandardError.droppedCount > 0 { ProcessHalt().halt("why") }
        }
    }
}
