import Admin
import Cluster
import Connectors
import Gateway
import Journal
import Links
import Logging
import MerchantAPI
import Node
import Payments
import Primitives
import Resilience
import Settings
import Synchronization
import Telemetry
import Transport

/// Logs the events of a node.
final class NoticeLog: Sendable {
    private let logger: Logger
    private let loop: UVLoop
    /// A stuck disk is reported twice a second.
    private let stalls = Mutex(LogThrottle<String>(interval: .seconds(10)))
    /// Links that cannot connect, by name and region.
    private let failures = Mutex(LogThrottle<String>(interval: .seconds(60)))

    init(_ logger: Logger, loop: UVLoop) {
        self.logger = logger
        self.loop = loop
    }

    /// Strangers cause these, so each kind has a line a minute.
    private func tell(_ notice: ReputationNotice) {
        func log(_ level: Logger.Level, _ text: String, of key: String, _ facts: [String: String]) {
            guard let heldBack = failures.withLock({ $0.admit(text + key, at: loop.now) }) else {
                return
            }
            var metadata = facts.mapValues { Logger.MetadataValue.string($0) }
            metadata["not_logged"] = "\(heldBack)"
            logger.log(level: level, "\(text)", metadata: metadata)
        }
        switch notice {
        case .banned(let address, let cause):
            log(.info, "address banned", of: cause, ["address": address, "cause": cause])
        case .decoyTouched(let id, let kind, let place, let address):
            let facts = ["decoy": id, "kind": kind, "place": place, "address": address]
            log(.error, "decoy touched", of: id, facts)
        case .surgeBegan(let surge):
            let facts = [
                "merchant": surge.merchant, "route": surge.route, "requests": "\(surge.count)",
                "baseline": "\(surge.baseline)",
            ]
            log(.warning, "unusual traffic detected", of: surge.route, facts)
        }
    }

    func tell(_ notice: NodeNotice) {
        switch notice {
        case .linksOwned(let region, let term?):
            logger.info(
                "acquirer link ownership gained",
                metadata: ["region": "\(region)", "term": "\(term)"])
        case .linksOwned(let region, nil):
            logger.info("acquirer link ownership lost", metadata: ["region": "\(region)"])
        case .journal(let event):
            tell(event)
        case .storeHasRoom(false):
            logger.error(
                "state disk full; rejecting new requests until there is room")
        case .storeHasRoom(true):
            logger.info("state disk has room again")
        case .gateway(let notice):
            tell(notice)
        case .vault(let notice):
            tell(notice)
        case .reputation(let notice):
            tell(notice)
        case .work(let notice):
            TrapReporter.log(notice, to: logger)
        case .canaryRolledBack(let reason):
            logger.error("canary rolled back", metadata: ["reason": "\(reason)"])
        case .backupEnded(let id, nil):
            logger.info("backup completed", metadata: ["backup": "\(id)"])
        case .backupEnded(let id, let reason?):
            logger.error("backup failed", metadata: ["backup": "\(id)", "reason": "\(reason)"])
        case .stateDamaged(let group, let what):
            logger.error(
                "stored state damaged; fetching a copy from a peer",
                metadata: ["shard": "\(GroupName.short(group))", "damage": "\(what)"])
        case .notificationRefused(let link, let refusal):
            let key = "notification \(link) \(refusal.rawValue)"
            guard let heldBack = failures.withLock({ $0.admit(key, at: loop.now) }) else { return }
            logger.warning(
                "notification refused",
                metadata: [
                    "link": "\(link)", "reason": "\(refusal.rawValue)", "not_logged": "\(heldBack)",
                ])
        case .handedOver(let group, let target, let lacking):
            logger.warning(
                "counterpart unreachable; leadership handed over",
                metadata: [
                    "shard": "\(GroupName.short(group))", "to": "\(target)",
                    "unreachable": "\(lacking.joined(separator: ", "))",
                ])
        case .paceChanged(let part, let isSlow):
            logger.log(
                level: isSlow ? .warning : .info,
                isSlow ? "node marked slow" : "node no longer marked slow",
                metadata: ["part": "\(part.rawValue)"])
        case .stateRepaired(let group, let member):
            logger.info(
                "stored state repaired",
                metadata: ["shard": "\(GroupName.short(group))", "from": "\(member)"])
        case .snapshot(let group, let notice): tell(notice, of: GroupName.short(group))
        }
    }

    private func tell(_ notice: SnapshotNotice, of shard: String) {
        func log(_ level: Logger.Level, _ text: String, _ facts: [String: Any]) {
            var metadata = facts.mapValues { Logger.MetadataValue.string("\($0)") }
            metadata["shard"] = "\(shard)"
            if level > .info {
                // A flaw that stays is found again several times a second.
                let key = "\(text) \(shard) \(facts["reason"] ?? "")"
                guard let heldBack = stalls.withLock({ $0.admit(key, at: loop.now) }) else {
                    return
                }
                metadata["not_logged"] = "\(heldBack)"
            }
            logger.log(level: level, "\(text)", metadata: metadata)
        }
        switch notice {
        case .made(let count): log(.info, "snapshot made", ["bytes": count])
        case .delivered(let member, let count):
            log(.info, "snapshot delivered", ["to": member, "entries_from_disk": count])
        case .resumed(let count, let total):
            log(.info, "snapshot resumed", ["bytes": count, "total_bytes": total])
        case .installed(let count): log(.info, "snapshot installed", ["bytes": count])
        case .abandoned(let reason, let count):
            log(.warning, "snapshot abandoned", ["reason": reason, "bytes": count])
        case .lacksRoom(let count):
            log(.error, "snapshot waits for room on this disk", ["missing_bytes": count])
        case .needsUpgrade(let member):
            log(.error, "snapshot above 16 GiB waits for its receiver's upgrade", ["to": member])
        }
    }

    private func tell(_ notice: VaultNotice) {
        func tell(_ line: Logger.Message, _ version: UInt32) {
            logger.info(line, metadata: ["version": "\(version)"])
        }
        switch notice {
        case .unavailable(let error):
            logger.error("vault unavailable; rejecting cards", metadata: ["reason": "\(error)"])
        case .available: logger.info("vault available again")
        case .keyStaged(let version): tell("key staged", version)
        case .keyAwaitsCopy(let version):
            logger.warning(
                "key rotation waits for a copy of the keyring",
                metadata: ["version": "\(version)", "remedy": "sunny backup keyring"])
        case .keyringNotCopied(let reason):
            logger.error("keyring not copied", metadata: ["reason": "\(reason)"])
        case .keyActivated(let version): tell("key activated", version)
        case .keyRetired(let version): tell("key retired", version)
        case .keyDestroyed(let version): tell("key destroyed", version)
        case .keyringNotStored(let reason):
            guard stalls.withLock({ $0.admit("keyring", at: loop.now) }) != nil else { return }
            logger.error("keyring not stored", metadata: ["reason": "\(reason)"])
        case .encryptionKeyExported(let name):
            logger.warning("key-encryption key exported", metadata: ["to": "\(name)"])
        case .encryptionKeyReplaced(let version):
            tell("key-encryption key replaced", UInt32(version))
        case .hsmKeyReplaced(let label, let mechanism):
            logger.info(
                "HSM key replaced",
                metadata: ["label": "\(label)", "mechanism": "\(mechanism)"])
        case .keyNotReplaced(let reason):
            logger.error("key not replaced", metadata: ["reason": "\(reason)"])
        case .enrolled(let node, nil):
            logger.warning("key-encryption key exported", metadata: ["to": "\(node)"])
        case .enrolled(let node, let reason?):
            logger.warning(
                "enrollment refused", metadata: ["node": "\(node)", "reason": "\(reason)"])
        }
    }

    private func tell(_ notice: LinkNotice) {
        switch notice {
        case .up(let link, let region):
            logger.info("acquirer link up", metadata: ["link": "\(link)", "region": "\(region)"])
        case .lost(let link, let region, let reason):
            logger.warning(
                "acquirer link lost",
                metadata: ["link": "\(link)", "region": "\(region)", "reason": "\(reason)"])
        case .cannotConnect(let link, let region, let reason):
            // It is tried every few seconds.
            let heldBack = failures.withLock { $0.admit("\(link) \(region)", at: loop.now) }
            guard let heldBack else { return }
            logger.warning(
                "acquirer link cannot connect",
                metadata: [
                    "link": "\(link)", "region": "\(region)", "reason": "\(reason)",
                    "not_logged": "\(heldBack)",
                ])
        case .hostTrouble(let link, let region, let trouble, let reason, let remedy):
            let key = "\(link) \(region) \(trouble)"
            guard let heldBack = failures.withLock({ $0.admit(key, at: loop.now) }) else { return }
            logger.error(
                "acquirer link failing",
                metadata: [
                    "link": "\(link)", "region": "\(region)", "trouble": "\(trouble.name)",
                    "reason": "\(reason)", "remedy": "\(remedy)", "not_logged": "\(heldBack)",
                ])
        case .cutOver(let link, let region):
            logger.info("acquirer cut over", metadata: ["link": "\(link)", "region": "\(region)"])
        case .keyChangeDeclined(let link, let region):
            logger.warning(
                "acquirer's key change declined",
                metadata: [
                    "link": "\(link)", "region": "\(region)",
                    "remedy": "get the key as components, for sunny links mac-key import",
                ])
        case .approvalsChanged(let link, let region, let segment, let isDegraded):
            logger.log(
                level: isDegraded ? .warning : .info,
                isDegraded ? "acquirer degraded" : "acquirer recovered",
                metadata: [
                    "link": "\(link)", "region": "\(region)", "segment": "\(segment ?? "all")",
                ])
        case .troubleChanged(let link, let merchant, let service, let trouble):
            logger.log(
                level: trouble == nil ? .info : .warning,
                trouble == nil ? "processor account recovered" : "processor account failing",
                metadata: [
                    "link": "\(link)", "merchant": "\(merchant?.description ?? "none")",
                    "service": "\(service)", "trouble": "\(trouble?.name ?? "none")",
                ])
        case .callRefused(let link, let merchant, let call, let isUsual):
            let (owner, parameter) = (merchant?.description ?? "none", call.parameter ?? "none")
            // The throttle keeps its keys, and a processor may invent any number of codes.
            let kind = "\(owner) \(call.route) \(call.status) \(call.code) \(parameter)"
            let digest = (kind + (call.message ?? "")).utf8.reduce(0) { ($0 * 31 + Int($1)) % 1021 }
            let key = "\(link) \(call.name) \(isUsual) \(digest)"
            guard let heldBack = failures.withLock({ $0.admit(key, at: loop.now) }) else { return }
            // A missing object can be the sign of another account's key.
            let isQuiet =
                isUsual && call.code != "resource_missing"
                || call.name == "move_pass" && call.status == 402
            logger.log(
                level: isQuiet ? .debug : .warning, "processor refused a call",
                metadata: [
                    "link": "\(link)", "merchant": "\(owner)", "call": "\(call.name)",
                    "path": "\(call.path)", "status": "\(call.status)", "code": "\(call.code)",
                    "param": "\(parameter)", "request_id": "\(call.requestID ?? "none")",
                    "text": "\(call.message ?? "none")", "not_logged": "\(heldBack)",
                ])
        case .breakerMoved(let link, let state):
            let metadata: Logger.Metadata = ["link": "\(link)", "state": "\(state)"]
            if state == .open {
                logger.warning("circuit breaker opened", metadata: metadata)
            } else {
                logger.info("circuit breaker state changed", metadata: metadata)
            }
        }
    }

    private func tell(_ notice: GatewayNotice) {
        switch notice {
        case .link(let notice): tell(notice)
        case .reversalBegun(let payment, let link):
            logger.warning(
                "reversal started", metadata: ["payment": "\(payment)", "link": "\(link)"])
        case .reversalEnded(let payment, let link, nil):
            logger.info(
                "reversal ended", metadata: ["payment": "\(payment)", "link": "\(link)"])
        case .reversalEnded(let payment, let link, let code?):
            logger.error(
                "reversal rejected by the acquirer",
                metadata: [
                    "payment": "\(payment)", "link": "\(link)", "response_code": "\(code)",
                ])
        case .effectRepeated(let payment, let link):
            logger.warning(
                "capture, refund or reversal keeps failing",
                metadata: ["payment": "\(payment)", "link": "\(link)"])
        case .fileRefused(let source, let number, let reason):
            logger.warning(
                "settlement file refused",
                metadata: ["source": "\(source)", "file": "\(number)", "reason": "\(reason)"])
        case .foreignFileRefused(let source, let name, let reason):
            logger.warning(
                "settlement file refused",
                metadata: ["source": "\(source)", "file": "\(name)", "reason": "\(reason)"])
        case .fileNotWritten(let source, let reason):
            guard failures.withLock({ $0.admit("folder \(source)", at: loop.now) }) != nil else {
                return
            }
            logger.error(
                "outgoing file not written",
                metadata: ["source": "\(source)", "reason": "\(reason)"])
        case .oldWorkWaits(let reason):
            logger.warning("old work waits for the archive", metadata: ["reason": "\(reason)"])
        case .oldWorkResumed(let cause):
            logger.info("old work resumed", metadata: ["cause": "\(cause)"])
        case .archiveFailed(let reason):
            guard failures.withLock({ $0.admit("archive", at: loop.now) }) != nil else { return }
            logger.error("log not archived", metadata: ["reason": "\(reason)"])
        case .terminalsExhausted(let link, let merchant):
            guard failures.withLock({ $0.admit("terminals \(link)", at: loop.now) }) != nil else {
                return
            }
            logger.error(
                "link skipped: terminals have no STAN left for new payments",
                metadata: [
                    "link": "\(link)", "merchant": "\(merchant)",
                    "remedy": "add terminals in the link's identity, or by sunny merchants assign",
                ])
        case .split(let parent, let child, .callingOff):
            let reason = "merchants would leave their jurisdiction, or a link's stan_max is too low"
            logger.warning(
                "shard split cancelled",
                metadata: [
                    "shard": "\(parent.rawValue)", "child": "\(child.rawValue)",
                    "reason": "\(reason)",
                ])
        case .split(let parent, let child, let step):
            logger.info(
                "shard split advanced",
                metadata: [
                    "shard": "\(parent.rawValue)", "child": "\(child.rawValue)",
                    "step": "\(step.rawValue)",
                ])
        case .identitiesWait(let link):
            guard failures.withLock({ $0.admit("identity \(link)", at: loop.now) }) != nil else {
                return
            }
            logger.error(
                "link skipped: assigned identities and references need cluster version 11",
                metadata: ["link": "\(link)", "remedy": "see sunny cluster version"])
        case .cardNotRemoved(let method, let link):
            guard failures.withLock({ $0.admit("removal \(link)", at: loop.now) }) != nil else {
                return
            }
            logger.warning(
                "card not removed at its processor; the removal is retried",
                metadata: ["payment_method": "\(method)", "link": "\(link)"])
        case .cardLeft(let method, let link, let card):
            logger.error(
                "card left at its processor: the link or its credential is gone",
                metadata: [
                    "payment_method": "\(method)", "link": "\(link)", "card": "\(card)",
                    "remedy": "remove it in the processor's dashboard",
                ])
        case .endpointDisabled(let endpoint, let merchant):
            logger.warning(
                "webhook endpoint disabled after days of failures",
                metadata: ["endpoint": "\(endpoint)", "merchant": "\(merchant)"])
        }
    }

    private func tell(_ event: Journal.Event) {
        switch event {
        case .stalled(let duration):
            guard stalls.withLock({ $0.admit("journal", at: loop.now) }) != nil else { return }
            logger.warning(
                "journal disk does not respond; peers lead meanwhile",
                metadata: ["for": "\(duration)"])
        case .resumed(let duration):
            logger.info(
                "journal disk responds again", metadata: ["after": "\(duration)"])
        case .refusing(let refusal):
            logger.error("\(refusal): what is new is refused here, until there is room")
        case .accepting:
            logger.info("journal accepts entries again")
        case .pinned(let segmentCount, let groups):
            logger.warning(
                "journal compaction blocked by idle groups",
                metadata: [
                    "segments": "\(segmentCount)",
                    "groups": "\(groups.map(GroupName.short).joined(separator: " "))",
                ])
        }
    }
}
