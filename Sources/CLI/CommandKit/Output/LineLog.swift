import Admin
import ArgumentParser
package import Logging
import Primitives
import Synchronization
import Telemetry
import Transport

/// How a log is written.
package enum LogFormat: String, ExpressibleByArgument, CaseIterable {
    /// A line for people.
    case text
    /// A JSON object on a line.
    case json
}

package enum LogLevel: String, ExpressibleByArgument, CaseIterable {
    case trace, debug, info, warning, error
}

/// Writes each event as a line to standard error.
package struct LineLog: LogHandler {
    package let format: LogFormat
    package var logLevel = Logger.Level.info
    package var metadata: Logger.Metadata = [:]

    /// A logger for a process that is called `name`.
    package static func logger(_ name: String, _ format: LogFormat) -> Logger {
        StandardError.startQueue()
        var logger = Logger(label: name) { _ in LineLog(format: format) }
        logger[metadataKey: "process"] = "\(name)"
        return logger
    }

    package subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    /// The last lines of this process, for `sunny logs`.
    private static let recent = Mutex(Ring<LogLine>(countMax: 10_000))
    /// By the place in the code, so that one kind of line does not push out all others.
    private static let flood = Mutex(LogThrottle<String>(interval: .seconds(1), burst: 200))
    private static let begun = (instant: ContinuousClock.now, name: time())

    package func log(event: LogEvent) {
        let now = MonotonicInstant(nanoseconds: 0) + (ContinuousClock.now - Self.begun.instant)
        guard
            let heldBack = Self.flood.withLock({ $0.admit("\(event.file):\(event.line)", at: now) })
        else { return }
        var fields = metadata.merging(event.metadata ?? [:]) { _, new in new }.mapValues { "\($0)" }
        if heldBack > 0 { fields["not_logged"] = "\(heldBack)" }
        let process = fields.removeValue(forKey: "process") ?? ""
        let line = LogLine(
            time: Self.time(), level: "\(event.level)", process: process,
            message: "\(event.message)", fields: fields)
        Self.recent.withLock { $0.append(line) }
        Console.tell(line.text(format), isUrgent: false)
    }

    /// - Parameter number: of the first line; a negative one counts from the end.
    package static func page(from number: Int) -> LogPage {
        let page = recent.withLock {
            $0.page(from: number < 0 ? $0.next + number : number, count: LogPage.lineCountMax)
        }
        return LogPage(
            begun: begun.name, lines: page.elements, next: page.next, lostCount: page.lostCount)
    }

    /// As ISO 8601 has it, in milliseconds.
    private static func time() -> String {
        let now = CivilClock.now
        let civil = CivilTime(now)
        let date = [(civil.year, 4), (civil.month, 2), (civil.day, 2)].map(padded)
        let time = [(civil.hour, 2), (civil.minute, 2), (civil.second, 2)].map(padded)
        return date.joined(separator: "-") + "T" + time.joined(separator: ":") + "."
            + padded(Int(now.milliseconds % 1000), 3) + "Z"
    }

    private static func padded(_ number: Int, _ width: Int) -> String {
        let digits = String(number)
        return String(repeating: "0", count: max(0, width - digits.count)) + digits
    }
}

package struct LogLine: Codable {
    package let time: String
    let level: String
    package let process: String
    package let message: String
    package let fields: [String: String]

    package func text(_ format: LogFormat) -> String {
        switch format {
        case .text:
            "\(time) \(level) \(process): \(message)"
                + fields.sorted(by: <).map { " \($0)=\($1)" }.joined()
        case .json:
            String(
                decoding: JSON.line(
                    fields.merging([
                        "time": time, "level": level, "process": process, "message": message,
                    ]) { $1 }), as: UTF8.self)
        }
    }
}

package struct LogPage: Codable {
    package static let lineCountMax = 1000

    /// Differs between the starts of a node, each of which counts from 0.
    package let begun: String
    package let lines: [LogLine]
    package let next: Int
    package let lostCount: Int
}
