import Admin
import ArgumentParser

/// The value of `--mode`.
package enum ModeArgument: String, CaseIterable, ExpressibleByArgument, Sendable {
    case test, live

    package var isLive: Bool { self == .live }

    /// Warns that this mode, a command's default, has no link while the other mode has one. Call it
    /// after the command has succeeded: after a failure, standard error holds only the error.
    package func warnIfWithoutLink(at node: AdminOption, remedy: String = "repeat it with") {
        guard let page: LinksPage = try? node.page("links"),
            page.regions.allSatisfy({ $0.links != nil })
        else { return }
        let modes = page.regions.flatMap { $0.links ?? [] }.map(\.mode)
        guard !modes.contains(rawValue), let other = modes.first else { return }
        Console.complain(
            "sunny: warning: this command used \(self) mode, its default, but the cluster has no "
                + "link in \(self) mode. For \(other) mode, \(remedy) --mode \(other).")
    }
}

/// `--mode` of an operator's command whose default is test mode.
package struct ModeOption: ParsableArguments {
    @Option(name: .customLong("mode"), help: "The mode. [default: test]")
    private var given: ModeArgument?

    package init() {}

    package var value: ModeArgument { given ?? .test }
    package var isDefault: Bool { given == nil }

    package func warnIfDefaultHasNoLink(at node: AdminOption) {
        if isDefault { value.warnIfWithoutLink(at: node) }
    }
}
