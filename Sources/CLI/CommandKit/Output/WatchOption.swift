package import ArgumentParser
import ConfigText
import Glibc

package struct WatchOption: ParsableArguments {
    @Flag(name: .shortAndLong, help: "Refresh the output every two seconds, until Ctrl-C.")
    package var watch = false

    package init() {}
}

/// A command that only looks, and so can be repeated.
package protocol WatchableCommand: ParsableCommand {
    var watching: WatchOption { get }
}

extension WatchableCommand {
    /// Goes on while the node is away, as that is what one watches for.
    package mutating func watch() throws -> Never {
        while true {
            Console.clear()
            do { try run() } catch let failure as CommandFailure
                where [.unavailable, .tryAgain].contains(failure.status)
            {
                Console.complain("\(failure)")
            } catch is ExitCode {}
            sleep(2)
        }
    }
}
