import ArgumentParser

/// How long certificates are valid, as `20s`, `30min`, `24h` or `90d`.
package struct ValidityArgument: ExpressibleByArgument, CustomStringConvertible {
    package let duration: Duration
    package let description: String

    /// A certificate that is shorter would be over before a node that is busy has renewed it; one
    /// that is longer hardly ends.
    private static let seconds: ClosedRange<Int64> = 10...366 * 86_400

    package init?(argument: String) {
        guard let given = DurationArgument(argument: argument), Self.seconds.contains(given.seconds)
        else { return nil }
        duration = .seconds(given.seconds)
        description = argument
    }

    package var defaultValueDescription: String { description }

    package static let ofNodes = ValidityArgument(argument: "90d")!
    package static let ofSigner = ValidityArgument(argument: "24h")!
}
