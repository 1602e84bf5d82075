import ArgumentParser

/// A duration on the command line: `500ms`, `30s`, `5min`, `24h` or `90d`. Only `0` needs no unit.
package struct DurationArgument: ExpressibleByArgument, CustomStringConvertible, Sendable {
    package let milliseconds: Int64
    package let description: String

    private static let units: [Substring: Double] = [
        "ms": 1, "s": 1000, "m": 60_000, "min": 60_000, "h": 3_600_000, "d": 86_400_000,
    ]

    /// 136 years: the seconds fit in 32 bits, so that adding them to a time cannot overflow.
    private static let millisecondsMax = Double(UInt32.max) * 1000

    package init?(argument: String) {
        let digits = argument.prefix { $0.isASCII && ($0.isNumber || $0 == ".") }
        guard let number = Double(digits),
            let unit = argument == "0" ? 1 : Self.units[argument.dropFirst(digits.count)],
            number * unit <= Self.millisecondsMax
        else { return nil }
        milliseconds = Int64((number * unit).rounded())
        description = argument
    }

    package static func seconds(_ count: UInt16) -> Self { Self(argument: "\(count)s")! }
    package static func minutes(_ count: UInt16) -> Self { Self(argument: "\(count)min")! }
    package static func hours(_ count: UInt16) -> Self { Self(argument: "\(count)h")! }
    package static func days(_ count: UInt16) -> Self { Self(argument: "\(count)d")! }

    package var duration: Duration { .milliseconds(milliseconds) }

    /// Rounded up.
    package var seconds: Int64 { (milliseconds + 999) / 1000 }

    /// Rounded down; `check` with a step rejects a remainder.
    package var days: Int { Int(milliseconds / 86_400_000) }

    package var defaultValueDescription: String { description }

    /// Throws unless the duration is within the bounds, and a multiple of `step`.
    package func check(_ option: String, from least: Self, to most: Self, step: Self? = nil) throws
    {
        guard (least.milliseconds...most.milliseconds).contains(milliseconds),
            milliseconds.isMultiple(of: step?.milliseconds ?? 1)
        else {
            throw ValidationError(
                "\(option) takes \(least) to \(most)" + (step.map { ", in steps of \($0)" } ?? ""))
        }
    }
}
