import Admin
import CommandKit
import ConfigText
import Environment
import Glibc
import HTTPClient
import Logging
import Primitives
import Telemetry
import WebWire

/// Follows the bans of CrowdSec's local API, as one of its bouncers. While CrowdSec is away, the
/// known bans hold until their ends.
struct CrowdSecPoller: Sendable {
    /// The end of each ban, by address or range. The stream names only the longest ban of each, and
    /// may end it under another id.
    typealias Bans = [String: MonotonicInstant]

    private let origin: HTTPOrigin
    private let key: String

    /// Several times the community's list.
    private static let banCountMax = 100_000
    /// So many decisions, of 300 bytes.
    private static let answerByteCountMax = 32 << 20
    /// CrowdSec tells each change once for a key, so the whole list is read again after so many
    /// polls, and after a failure.
    private static let pollsPerList = 300

    init(url: String, keyFile: String, authorities: String?) throws(CommandFailure) {
        key = try Files.token(in: keyFile)
        var options = HTTPOrigin.Options(
            connectTimeout: .seconds(5), answerTimeout: .total(.seconds(60)),
            bodyByteCountMax: Self.answerByteCountMax)
        options.idleCountMax = 1
        let url = HTTPURL(url)
        if url?.isSecure == true { options.tls = try? ClientTLS(authorities: authorities) }
        guard let url, url.isSecure == (options.tls != nil) else {
            throw CommandFailure(
                .badConfiguration, "the URL or the authorities of CrowdSec cannot be read",
                at: authorities, remedy: "check firewall.crowdsec")
        }
        origin = HTTPOrigin(url, options)
    }

    /// Polls each second on a thread of its own, which calls `onChange` with all bans.
    func start(
        clock: any NodeLoop, metrics: MetricRegistry, logger: Logger,
        onChange: @escaping @Sendable (Bans) -> Void
    ) {
        let up = metrics.gauge(
            "sunny_crowdsec_up", "1 while the node can read CrowdSec's decisions.")
        let count = metrics.gauge(
            "sunny_crowdsec_bans", "CrowdSec's decisions that the node has read.")
        startThread {
            var (bans, pollCount, failureCount) = (Bans(), 0, 0)
            while true {
                let isWhole = pollCount % Self.pollsPerList == 0
                do throws(Failure) {
                    let changes = try poll(isWhole: isWhole)
                    if isWhole || !changes.isEmpty {
                        bans = Self.apply(changes, to: isWhole ? [:] : bans, at: clock.now)
                        onChange(bans)
                        count.set(Int64(bans.count))
                    }
                    if failureCount > 0 { logger.info("CrowdSec reached again") }
                    (pollCount, failureCount) = (pollCount + 1, 0)
                } catch {
                    if failureCount == 0 {
                        logger.warning(
                            "CrowdSec's decisions not read", metadata: ["reason": "\(error.text)"])
                    }
                    (pollCount, failureCount) = (0, failureCount + 1)
                }
                up.set(failureCount == 0 ? 1 : 0)
                sleep(UInt32(min(max(1, failureCount), 10)))
            }
        }
    }

    private func poll(isWhole: Bool) throws(Failure) -> Changes {
        let base = origin.url.target
        let target = base + (base.hasSuffix("/") ? "" : "/") + "v1/decisions/stream"
        let request = HTTPRequest(
            "GET", "\(target)?startup=\(isWhole)",
            headers: [("X-Api-Key", key), ("User-Agent", "sunny/\(VersionReport().version)")])
        let answer: HTTPAnswer
        do { answer = try origin.sendAndWait(request) } catch {
            throw Failure(text: "\(error.cause)")
        }
        guard answer.status != 403 else {
            throw Failure(text: "the key is refused: make one with cscli bouncers add")
        }
        guard answer.status == 200, let changes = JSON.decode(Changes.self, answer.body) else {
            throw Failure(text: "the answer has status \(answer.status), and no decisions")
        }
        return changes
    }

    private static func apply(_ changes: Changes, to old: Bans, at now: MonotonicInstant) -> Bans {
        var bans = old.filter { $0.value > now }
        for range in (changes.deleted ?? []).compactMap(\.bannedRange) { bans[range] = nil }
        for decision in changes.new ?? [] {
            guard let range = decision.bannedRange, let seconds = decision.seconds,
                bans.count < banCountMax || bans[range] != nil
            else { continue }
            bans[range] = max(bans[range] ?? now, now + .seconds(seconds))
        }
        return bans
    }
}

private struct Failure: Error {
    let text: String
}

/// An empty list is null.
private struct Changes: Decodable {
    let new: [Decision]?
    let deleted: [Decision]?

    var isEmpty: Bool { (new ?? []).isEmpty && (deleted ?? []).isEmpty }
}

private struct Decision: Decodable {
    let type: String?
    let scope: String?
    let value: String?
    let duration: String?

    /// Nil for a captcha, which an API cannot show, and for other scopes.
    var bannedRange: String? {
        guard type?.lowercased() == "ban", ["ip", "range"].contains(scope?.lowercased()),
            let value, value.utf8.count < 50
        else { return nil }
        return value
    }

    /// Reads Go's `3h59m57.9s`, up to a year. Nil for less than a second.
    var seconds: Int? {
        var (rest, sum) = (Substring(duration ?? ""), 0.0)
        for (unit, factor) in [("h" as Character, 3600.0), ("m", 60), ("s", 1)] {
            let digits = rest.prefix { "0123456789.".contains($0) }
            guard let number = Double(digits), rest[digits.endIndex...].first == unit else {
                continue
            }
            sum += number * factor
            rest = rest[digits.endIndex...].dropFirst()
        }
        return rest.isEmpty && sum >= 1 ? Int(min(sum, 366 * 86_400)) : nil
    }
}
