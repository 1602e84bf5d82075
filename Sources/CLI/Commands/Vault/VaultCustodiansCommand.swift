import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Foundation
import HSM
import Journal
import Keyring
import Primitives
import Transport
import Vault

struct VaultCustodiansCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "custodians",
        abstract: "Write five key shares for custodians. Any three recover the key.",
        discussion: """
            EXAMPLE:
              sunny vault custodians /media/ceremony --config node.yaml

            Wraps the key-encryption key under a new recovery key, and splits the recovery key \
            into shares. Give each file to a different person, and keep none on this machine. \
            `sunny vault enroll --share` needs three of them. Earlier sets stay valid until the \
            key is rotated.

            With --next, the shares belong to a new key. This node keeps that key until you run \
            `sunny vault rotate --key key-encryption`.
            """)

    @Argument(help: "The folder for the files.", completion: .directory)
    var folder: String

    @Flag(help: "Make the next key-encryption key, and write its shares.")
    var next = false

    @OptionGroup var hsm: HSMOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let options = try hsm.read().options
        let paths = (1...CustodianShare.count).map { "\(folder)/share-\($0).txt" }
        if let path = paths.first(where: Files.exists) {
            throw CommandFailure(
                .usage, "this path exists already, and nothing is overwritten", at: path,
                remedy: "name another folder")
        }
        let keyring = try VaultFiles.storedKeyring(in: options.folder)
        let (vault, key, version) = try VaultFiles.explained { () throws(VaultError) in
            let vault = try HardwareKeyVault(options, PosixFileSystem())
            let (key, version) = try chooseKey(in: vault, keyring)
            return (vault, key, version)
        }
        guard let key else {
            throw CommandFailure(
                .usage, "this vault's key is an extractable object of its token", at: hsm.config,
                remedy: "run sunny vault migrate first")
        }
        let name = VaultPage.KeyName(version: version, check: try VaultFiles.explained(key.check))
        try write(key, name, of: options.owner, to: paths)
        if next {
            // Stored last, so that no key without shares can come into use.
            do throws(CommandFailure) {
                try VaultFiles.explained { () throws(VaultError) in
                    try vault.add(key, version: version, beside: keyring, at: CivilClock.now)
                }
            } catch {
                paths.forEach(Files.remove)
                throw error
            }
        }
        let last =
            "\nThen, at this node: sunny vault rotate --key key-encryption. Keep the older shares "
            + "until that has ended and the keyring is copied again."
        output.tell(
            Report(shares: paths, key: name),
            paths.joined(separator: "\n") + "\nThese are of key \(version) (\(name.id)). "
                + "Give each to a different custodian, and keep none here." + (next ? last : ""))
    }

    private struct Report: Encodable {
        let shares: [String]
        let key: VaultPage.KeyName
    }

    /// No key for a vault that has to migrate first.
    private func chooseKey(
        in vault: HardwareKeyVault, _ keyring: Keyring
    ) throws(VaultError) -> (key: ClearKey?, version: Int) {
        let present = try vault.key(for: keyring.check)
        guard next else { return (try present.inClear(), keyring.wrappingVersion) }
        let keys = try vault.protectedKeys()
        if let waiting = keys.next(after: keyring) {
            return (try vault.key(for: waiting.check).inClear(), waiting.version)
        }
        return (keys.hsmKey == nil ? nil : ClearKey(), keyring.wrappingVersion + 1)
    }

    private func write(
        _ key: ClearKey, _ name: VaultPage.KeyName, of owner: String, to paths: [String]
    ) throws {
        let recovery = ClearKey()
        let wrapped = try VaultFiles.explained { () throws(VaultError) in
            try recovery.wrap(key: key)
        }
        var secret = recovery.bytes()
        defer { secret.wipe() }
        try Files.makeFolder(folder)
        let shares = CustodianShare.split(
            secret, wrapping: wrapped, of: owner, random: SystemRandom())
        for (share, path) in zip(shares, paths) {
            try Files.write(ShareFile.text(share, of: name), to: path)
        }
    }
}

/// A share as text that can be printed and typed again.
enum ShareFile {
    /// Far above a share in any encoding.
    private static let byteCountMax = 16 << 10

    static func text(_ share: CustodianShare, of key: VaultPage.KeyName) -> String {
        let heading =
            "# Share \(share.number) of \(CustodianShare.count) for key \(key.version) "
            + "(\(key.id)) of \(share.owner). Any \(CustodianShare.threshold) recover it: "
            + "sunny vault enroll --share."
        let digits = share.encoded.enumerated().map { place, byte in
            (place % 24 == 0 ? "\n" : place % 4 == 0 ? " " : "") + Hexadecimal.text([byte])
        }
        return heading + digits.joined() + "\n"
    }

    /// The key-encryption key.
    static func combine(_ paths: [String], of owner: String) throws(CommandFailure) -> ClearKey {
        let shares = try paths.map { path throws(CommandFailure) in try read(path, of: owner) }
        var recovery: Secret<[UInt8]>
        do {
            recovery = try CustodianShare.combine(shares)
        } catch {
            let what =
                switch error {
                case .tooFew: "\(shares.count) of \(CustodianShare.threshold) shares are given"
                case .givenTwice(let first, let second):
                    "a share is given twice: \(paths[first]), \(paths[second])"
                case .otherSet(let place): "\(paths[place]) is of another set than \(paths[0])"
                }
            throw CommandFailure(
                .usage, what,
                remedy: "name the shares of \(CustodianShare.threshold) custodians, from one set")
        }
        guard let key = try? ClearKey(taking: &recovery).unwrapKey(shares[0].wrappedKey) else {
            throw CommandFailure(
                .badConfiguration, "the shares give no key: one of them was changed",
                remedy: "replace one share at a time with another custodian's")
        }
        return key
    }

    private static func read(_ path: String, of owner: String) throws(CommandFailure)
        -> CustodianShare
    {
        guard let bytes = try? FileHandle(forReadingAtPath: path)?.read(upToCount: byteCountMax)
        else {
            throw CommandFailure(
                .usage, "the file is missing or empty", at: path, remedy: "check its name")
        }
        let digits = TextDecoder.lenientText(Array(bytes))
            .split(whereSeparator: \.isNewline).flatMap { $0.prefix { $0 != "#" } }
            .filter { $0.isASCII && !$0.isWhitespace }
        guard let encoded = Hexadecimal.bytes(String(digits)),
            let share = try? CustodianShare(encoded: encoded)
        else {
            throw CommandFailure(
                .badConfiguration, "this is no share of a key, or a digit is wrong", at: path,
                remedy: "compare it with the original, or use another custodian's share")
        }
        guard share.owner == owner else {
            throw CommandFailure(
                .badConfiguration,
                "the share is of \(share.owner.debugDescription), not of \(owner)",
                at: path, remedy: "use the shares of this cluster and jurisdiction")
        }
        return share
    }
}
