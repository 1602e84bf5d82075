import ArgumentParser
import Cluster
import CommandKit
import ConfigText
import HSM
import Keyring
import Node
import PostQuantum
import Primitives
import Settings
import Topology
import Transport
import Vault

struct VaultEnrollCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "enroll", abstract: "Bring the jurisdiction's key into this node's HSM.",
        discussion: """
            EXAMPLE:
              sunny vault enroll --config node.yaml
              sunny vault enroll --config node.yaml --share a.txt --share b.txt --share c.txt

            Asks the running nodes of the jurisdiction, with this node's certificate. The key \
            travels under a key that the two HSMs agree on. Where no HSM is left, three \
            custodians' shares and the keyring in the vault's folder do instead.
            """)

    @OptionGroup var hsm: HSMOption

    @Option(
        name: .customLong("share"), help: "A custodian's share; three times.", completion: .file())
    var shares: [String] = []

    @OptionGroup var output: OutputOption

    func run() throws {
        let (file, options) = try hsm.read()
        if shares.isEmpty { try enroll(file, options) } else { try recover(options) }
        output.tell(TokenReport(options), TokenReport(options).text)
    }

    private func recover(_ options: HSMOptions) throws {
        var recovery = try ShareFile.combine(shares, of: options.owner)
        defer { recovery.key.wipe() }
        let file = VaultFiles.keyring(in: options.folder)
        let keyring = try VaultFiles.explained { () throws(VaultError) in
            guard let keyring = try file.read() else { throw .noKeyring(path: file.path) }
            return keyring
        }
        let vault = try VaultFiles.prepareToken(options)
        try VaultFiles.explained { () throws(VaultError) in
            if !vault.hasKey { try vault.importKey(recovery.wrapped, under: recovery.key) }
            _ = try UnwrappedKeys(keyring, by: vault, random: SystemRandom())
        }
    }

    private func enroll(_ file: NodeFile, _ options: HSMOptions) throws {
        let vault = try VaultFiles.prepareToken(options)
        let publicKey = try VaultFiles.explained(vault.offerTransport)
        let (key, keyring) = try ask(file, publicKey)
        let stored = try? VaultFiles.keyring(in: options.folder).read()
        try VaultFiles.explained { () throws(VaultError) in
            guard stored?.isKin(of: keyring) != false else { throw .foreignKeyring }
            if !vault.hasKey { try vault.importKey(key) }
            _ = try UnwrappedKeys(keyring, by: vault, random: SystemRandom())
        }
        // A node that has one may be running, and gets newer keys by itself.
        if stored == nil { try VaultFiles.store(keyring, of: vault) }
    }

    private func ask(_ file: NodeFile, _ publicKey: [UInt8]) throws -> (ExportedKey, Keyring) {
        let jurisdiction = file.configuration.jurisdiction
        let peers = file.plan.others.filter { $0.profile.jurisdiction == jurisdiction }
        guard !peers.isEmpty,
            let channels = try NodeCertificate.channels(of: file, wallTime: { CivilClock.now })
        else {
            throw CommandFailure(
                .badConfiguration, "the file lists no other node of \(jurisdiction)",
                at: hsm.config,
                remedy: "name custodians' shares by --share; a first node needs sunny vault init")
        }
        let loop = try UVLoop(name: "enroll")
        try loop.start()
        defer { loop.stop() }
        let guest = Guest(
            loop: loop, network: UVNetwork(loop: loop),
            channels: PostQuantumChannels(channels) { loop.now })
        let ask = Enrollment.ask(jurisdiction: jurisdiction, publicKey: publicKey)
        var reasons: [String] = []
        for peer in peers {
            let answer: Enrollment? =
                switch waitFor({ await guest.ask(peer, of: ClusterNode.vaultGroup, ask) }) {
                case .success(.answer(let bytes)): try? Enrollment(encoded: bytes)
                case .success: nil
                case .failure(let failure): .refused(failure.reason)
                }
            switch answer ?? .refused("it runs an older release") {
            case .granted(let key, let keyring): return (key, keyring)
            case .refused(let reason): reasons.append("\(peer.profile.name): \(reason)")
            }
        }
        throw CommandFailure(
            .unavailable, "no node gave the key (\(reasons.joined(separator: "; ")))",
            remedy: "start a node whose HSM has it, or name custodians' shares by --share")
    }
}
