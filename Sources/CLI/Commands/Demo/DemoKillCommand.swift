import ArgumentParser
import CommandKit
import ConfigText
import Glibc

struct DemoKillCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "kill", abstract: "Kill a node or an acquirer of a demo.",
        discussion: """
            EXAMPLE:
              sunny demo kill eu-1 --dir /tmp/shop

            Sends SIGKILL, to simulate a crash. `sunny demo restart` starts the process again.
            """)

    @Argument(help: "The process, by its id in demo.json: eu-1, acquirer-1.")
    var id: String

    @OptionGroup var dir: DemoFolderOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let folder = dir.folder
        let process = try folder.readDemo().process(id, in: folder)
        guard process.isRunning else {
            throw CommandFailure(
                .unavailable, "\(id) is not running", at: folder.path,
                remedy: "start it: sunny demo restart \(id) --dir \(folder.path)")
        }
        process.signal(SIGKILL)
        guard process.waitForEnd(seconds: 10) else {
            throw CommandFailure(
                .tryAgain, "\(id) (process \(process.pid)) has not ended after 10 seconds",
                remedy: "its disk may be stuck; try again")
        }
        output.tell(["killed": id], "\(id) is dead.")
    }
}
