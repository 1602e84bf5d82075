import Primitives
import Simulator
import Testing

@Suite struct FiberTests {
    @Test("scripts wait side by side, each for its time, its condition or its limit")
    func waits() throws {
        let lines = try World.simulate(seed: 1) { world in
            var lines: [String] = []
            func log(_ text: String) { lines.append("\(world.elapsed.wholeMilliseconds) \(text)") }
            world.spawn("timer") {
                for _ in 0..<2 {
                    try world.run(for: .milliseconds(20))
                    log("timer")
                }
            }
            let watcher = world.spawn("watcher") {
                log("\(try world.run(limit: .milliseconds(25)) { !lines.isEmpty })")
                log("\(try world.run(limit: .milliseconds(30)) { false })")
            }
            try world.run(for: .milliseconds(50))
            log("\(watcher.isDone)")
            return lines
        }
        #expect(lines == ["20 timer", "20 true", "30 false", "40 timer", "50 true"])
    }

    @Test("a script's error fails the run, and the other scripts unwind")
    func failure() {
        struct Broken: Error {}
        let log = Log()
        let failure = #expect(throws: WorldFailure.self) {
            try World.simulate(seed: 1) { world in
                world.spawn("patient") {
                    defer { log.add("unwound") }
                    _ = try world.run(limit: .seconds(9)) { false }
                    log.add("continued")
                }
                world.spawn("hasty") { throw Broken() }
                try world.run(for: .seconds(10))
            }
        }
        #expect(failure?.description.hasPrefix("hasty: Broken()") == true)
        #expect(log.lines == ["unwound"])
    }
}
