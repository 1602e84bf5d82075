import CommandKit
import ConfigText
import Environment
import HSM
import ISO8583
import ISO8583Link
import Links
import Logging
import MAC
import Node
import NodeTLS
import Primitives
import Renewal
import Settings
import Synchronization
import Transport
import Vault

/// The certificates and MAC keys of a node's ISO 8583 links.
final class HostLinks: Sendable {
    /// By the links' names.
    let channels: [String: LinkChannels]
    private let softwareKeys: [String: SoftwareMACKey]
    private let file: NodeFile
    private let logger: Logger
    /// By link, so that a wrong file is logged once.
    private let rejections = Mutex<[String: CredentialError]>([:])

    /// A link that is down for its certificate should not wait long for the renewed one.
    private static let lookInterval = Duration.seconds(10)

    /// Reads the files. Blocks.
    init(_ file: NodeFile, logger: Logger) throws(CommandFailure) {
        var (channels, keys) = ([String: LinkChannels](), [String: SoftwareMACKey]())
        for link in file.configuration.links {
            channels[link.name] = try HostLinkFiles.channels(of: link)
            keys[link.name] = try HostLinkFiles.softwareKey(of: link)
        }
        (self.channels, softwareKeys, self.file, self.logger) = (channels, keys, file, logger)
    }

    /// The node's configuration with them. Each link has a thread and a module's process of its own
    /// for a key in the HSM, so that it waits neither for the vault nor for another link.
    func configuration(on loop: UVLoop) throws(SystemError) -> NodeConfiguration {
        var configuration = file.configuration
        for (place, link) in configuration.links.enumerated() {
            var host = link.host
            host.channels = channels[link.name]
            host.authenticator = softwareKeys[link.name]
            if case .hsm(let label)? = host.macKey, case .pkcs11(let options) = file.vault,
                let algorithm = link.dialect?.mac?.algorithm
            {
                let store = MACKeyStore(options)
                let worker = try WorkerThread(name: "mac", loop: loop)
                func key(_ label: String) -> HardwareMACKey {
                    HardwareMACKey(label: label, algorithm, in: store, worker: worker, loop: loop)
                }
                host.authenticator = key(label)
                if case .hsm(let old)? = host.previousMACKey {
                    host.previousAuthenticator = key(old)
                }
            }
            configuration.links[place].host = host
        }
        return configuration
    }

    /// By the names that metrics and log use.
    var lives: [String: CertificateLife] {
        var lives: [String: CertificateLife] = [:]
        for (name, channels) in channels {
            lives["link/\(name)"] = channels.life
            lives["link/\(name)/authorities"] = channels.authorityLife
        }
        return lives
    }

    /// Looks for renewed files until the loop ends.
    func watch(_ process: NodeProcess) async {
        while !channels.isEmpty {
            await process.node.pause(for: Self.lookInterval)
            _ = await process.probe { self.reload() }
        }
    }

    /// Takes renewed files for the next connections; open ones go on. Blocks.
    func reload() {
        for (name, channels) in channels {
            do throws(CredentialError) {
                let isNew = try channels.reload(now: CivilClock.now)
                rejections.withLock { $0[name] = nil }
                guard isNew else { continue }
                let end = channels.life.map { CivilText.text($0.end) } ?? "none"
                logger.info(
                    "link certificate reloaded",
                    metadata: ["link": "\(name)", "valid_until": "\(end)"])
            } catch {
                guard rejections.withLock({ $0.updateValue(error, forKey: name) }) != error else {
                    continue
                }
                let (what, remedy) = LinkCertificate.explain(error, channels.files)
                logger.error(
                    "new link certificate rejected; the old one stays in use",
                    metadata: ["link": "\(name)", "reason": "\(what)", "remedy": "\(remedy)"])
            }
        }
    }
}
