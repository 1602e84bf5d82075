import Admin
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
        commandName: "enroll",
        abstract: "Install the jurisdiction's key, protected by this node's HSM.",
        discussion: """
            EXAMPLE:
              sunny vault enroll --config node.yaml
              sunny vault enroll --config node.yaml --share a.txt --share b.txt --share c.txt

            Requests the key-encryption key from the jurisdiction's running nodes, with this \
            node's certificate. The two nodes agree on a key that encrypts it in transit. If no \
            HSM has the key any more, put the keyring in the vault's folder, and give three \
            custodians' shares. A missing keyring is taken from backup.keyring.destination.
            """)

    @OptionGroup var hsm: HSMOption

    @Option(
        name: .customLong("share"), help: "The file of a custodian's key share. Give three.",
        completion: .file())
    var shares: [String] = []

    @OptionGroup var output: OutputOption

    func run() throws {
        let (file, options) = try hsm.read()
        if shares.isEmpty { try enroll(file, options) } else { try recover(file, options) }
        output.tell(TokenReport(options), TokenReport(options).text)
    }

    private func recover(_ file: NodeFile, _ options: HSMOptions) throws {
        let key = try ShareFile.combine(shares, of: options.owner)
        let check = try VaultFiles.explained(key.check)
        let stored = try? VaultFiles.keyring(in: options.folder).read()
        let fetched = stored?.check == check ? nil : try copy(for: check, after: stored, file)
        let keyring = try fetched ?? VaultFiles.storedKeyring(in: options.folder)
        guard check == keyring.check else {
            throw CommandFailure(
                .badConfiguration,
                "the shares are of the key \(VaultPage.id(of: check)), and the keyring needs key "
                    + "\(keyring.wrappingVersion) (\(VaultPage.id(of: keyring.check)))",
                at: VaultFiles.keyring(in: options.folder).path,
                remedy: "use the shares with that id in their first line, or their keyring")
        }
        let vault = try VaultFiles.prepareToken(options)
        try VaultFiles.explained { () throws(VaultError) in
            try vault.install(key, version: keyring.wrappingVersion, at: CivilClock.now)
            _ = try UnwrappedKeys(keyring, by: vault, random: SystemRandom())
        }
        if let fetched { try VaultFiles.store(fetched, of: vault) }
    }

    /// The newest keyring under this key at the keyring's destination.
    private func copy(for check: [UInt8], after stored: Keyring?, _ file: NodeFile) throws
        -> Keyring?
    {
        let destination = try file.keyringDestination(isNode: false)
        do {
            return try destination?.copies().last { copy in
                copy.check == check && stored.map(copy.replaces) != false
            }
        } catch {
            throw CommandFailure(
                .unavailable, "\(error)",
                remedy: "check backup.keyring.destination, or put the keyring in the vault's folder"
            )
        }
    }

    private func enroll(_ file: NodeFile, _ options: HSMOptions) throws {
        let vault = try VaultFiles.prepareToken(options)
        let transport = TransportKey()
        let (exported, keyring) = try ask(file, transport.publicKey)
        let stored = try? VaultFiles.keyring(in: options.folder).read()
        let isCurrent = stored?.isKin(of: keyring) == true
        let isUsable = try VaultFiles.explained { () throws(VaultError) in
            if let stored, !isCurrent {
                guard keyring.supersedes(stored) else { throw .foreignKeyring }
                // The node missed a rotation of the key-encryption key, and follows by itself.
                if (try? vault.key(for: stored.check)) != nil { return true }
            }
            let key = try transport.open(exported).matching(keyring.check)
            try vault.install(key, version: keyring.wrappingVersion, at: CivilClock.now)
            _ = try UnwrappedKeys(keyring, by: vault, random: SystemRandom())
            return isCurrent
        }
        // A node that can use its own may be running, and gets newer keys by itself.
        if !isUsable { try VaultFiles.store(keyring, of: vault) }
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
