import CommandKit
import ConfigText
import Environment
import Inspection
import Logging
import Node
import Primitives
import Settings
import Telemetry

/// The firewall's libraries and sources outside the node, each nil unless it is configured.
struct FirewallParts: Sendable {
    let atlas: MaxMindAtlas?
    private let crowdSec: CrowdSecPoller?
    private let ruleFolder: String?
    private let logger: Logger

    init(_ file: NodeFile, logger: Logger) throws(CommandFailure) {
        let part = file.firewall
        self.logger = logger
        ruleFolder = part.coreRuleSet
        crowdSec = try part.crowdSec.map { (source) throws(CommandFailure) in
            try CrowdSecPoller(
                url: source.url, keyFile: source.keyFile, authorities: source.authorities)
        }
        do throws(InspectionFailure) {
            atlas =
                (part.countries ?? part.networks) == nil
                ? nil : try MaxMindAtlas(countries: part.countries, networks: part.networks)
        } catch {
            throw CommandFailure(
                .badConfiguration, "countries and networks cannot be read: \(error)",
                remedy: "firewall.countries and firewall.networks name unpacked .mmdb files, "
                    + "and need libmaxminddb0")
        }
    }

    func inspector(
        on loop: any NodeLoop, worker: any BlockingWorker, metrics: MetricRegistry
    ) -> CoreRuleSet? {
        guard let ruleFolder else { return nil }
        return CoreRuleSet(folder: ruleFolder, loop: loop, worker: worker, metrics: metrics) {
            let remedy = "apt install libmodsecurity3 modsecurity-crs, and restart"
            logger.warning(
                "Core Rule Set not loaded", metadata: ["reason": "\($0)", "remedy": "\(remedy)"])
        }
    }

    func followCrowdSec(for node: Node, on loop: any NodeLoop, metrics: MetricRegistry) {
        crowdSec?.start(clock: loop, metrics: metrics, logger: logger) { bans in
            let now = loop.now
            let list = bans.map { (range: $0, seconds: Int(($1 - now).components.seconds)) }
            waitFor { await node.reputation.setListedAddresses(list) }
        }
    }

    func reload() {
        guard let atlas else { return }
        do {
            try atlas.reload()
            logger.info("countries and networks reloaded")
        } catch {
            logger.error(
                "new countries and networks rejected; the old ones stay in use",
                metadata: ["reason": "\(error)"])
        }
    }
}
