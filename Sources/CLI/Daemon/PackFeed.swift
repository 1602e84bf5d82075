import Admin
import CommandKit
import ConfigText
import Connectors
import HTTPClient
import Links
import Logging
import Node
import Packs
import Primitives
import Settings
import Telemetry
import Vault
import WebWire

/// Polls the address of one pack. The server is not trusted: the signature covers content and date,
/// so a server that withholds new packs makes the feed stale.
struct PackFeed: Sendable {
    /// A feed's server, with its authorities read.
    struct Source: Sendable {
        let part: PackFeedPart
        let origin: HTTPOrigin

        init(_ part: PackFeedPart, _ proxy: WebProxy?) throws(CommandFailure) {
            var options = HTTPOrigin.Options(
                connectTimeout: .seconds(5), answerTimeout: .total(.seconds(600)),
                bodyByteCountMax: PackHead.byteCountMax + PackHead.pieceByteCount)
            (options.idleCountMax, options.proxy) = (0, proxy)
            let url = HTTPURL(part.url)
            if url?.isSecure == true { options.tls = try? ClientTLS(authorities: part.authorities) }
            guard let url, url.isSecure == (options.tls != nil) else {
                throw CommandFailure(
                    .badConfiguration, "the authorities of the feed of \(part.pack) cannot be read",
                    at: part.authorities, remedy: "check pack_feeds")
            }
            (self.part, origin) = (part, HTTPOrigin(url, options))
        }
    }

    private let part: PackFeedPart
    private let origin: HTTPOrigin
    private let installer: PackInstaller
    /// The last pack that the cluster took or had.
    private var accepted: (date: CivilDay, tag: String?)?

    /// Starts the feeds of a node's file.
    static func startAll(_ process: NodeProcess) {
        guard !process.file.packFeeds.isEmpty else { return }
        let up = process.metrics.gauge(
            "sunny_pack_feed_up", "1 if the last poll of the feed gave an acceptable pack.",
            labels: "pack")
        let stale = process.metrics.gauge(
            "sunny_pack_feed_stale", "1 if the feed has no pack from the last stale_days.",
            labels: "pack")
        for source in process.files.feeds {
            let (feed, part) = (PackFeed(source, PackInstaller(process.adminHost)), source.part)
            stale.set(1, part.pack)
            Task {
                var feed = feed
                await feed.follow(process) { isUp, isStale in
                    up.set(isUp ? 1 : 0, part.pack)
                    stale.set(isStale ? 1 : 0, part.pack)
                }
            }
        }
    }

    private init(_ source: Source, _ installer: PackInstaller) {
        (part, origin, self.installer) = (source.part, source.origin, installer)
    }

    private mutating func follow(
        _ process: NodeProcess, report: (_ isUp: Bool, _ isStale: Bool) -> Void
    ) async {
        let node = process.node
        repeat { await node.pause(for: .milliseconds(500)) } while await !node.isReady()
        var (lastRefusal, failureCount) = (String?.none, 0)
        while true {
            let (before, refusal) = (accepted?.date, await poll())
            if let refusal, refusal != lastRefusal {
                process.logger.warning(
                    "feed's pack not taken",
                    metadata: ["pack": "\(part.pack)", "reason": "\(refusal)"])
            } else if refusal == nil, let date = accepted?.date, date != before || failureCount > 0
            {
                process.logger.info(
                    "feed's pack taken", metadata: ["pack": "\(part.pack)", "date": "\(date)"])
            }
            let oldest = CivilDay(await node.now).advanced(by: -Int64(part.staleDays))
            report(refusal == nil, accepted.map { $0.date < oldest } ?? true)
            (lastRefusal, failureCount) = (refusal, refusal == nil ? 0 : min(failureCount + 1, 6))
            let backoff = Duration.seconds(1 << (2 * failureCount))
            await node.pause(for: refusal == nil ? part.interval : min(part.interval, backoff))
        }
    }

    /// Returns the reason of a failure.
    private mutating func poll() async -> String? {
        let headers = accepted?.tag.map { [("If-None-Match", $0)] } ?? []
        let answer: HTTPAnswer
        do {
            answer = try await origin.send(HTTPRequest("GET", origin.url.target, headers: headers))
        } catch { return "\(error.cause)" }
        if answer.status == 304, !headers.isEmpty { return nil }
        guard answer.status == 200 else { return "the answer has status \(answer.status)" }
        let file: PackFile
        do { file = try PackFile(bytes: answer.body, sha256: sha256Digest) } catch {
            return error.description
        }
        if let refusal = await installer.deliver(file, as: part.pack) { return refusal }
        accepted = (file.head.date, answer.header("etag"))
        return nil
    }
}
