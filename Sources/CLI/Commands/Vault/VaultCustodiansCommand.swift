import ArgumentParser
import CommandKit
import ConfigText
import Foundation
import HSM
import Keyring
import Primitives
import Transport
import Vault

struct VaultCustodiansCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "custodians", abstract: "Write five shares, of which three recover the key.",
        discussion: """
            EXAMPLE:
              sunny vault custodians /media/ceremony --config node.yaml

            Wraps the key-encryption key under a new recovery key, and splits that. Give each file \
            to another person, and keep none here. `sunny vault enroll --share` takes three. \
            Earlier sets stay valid.
            """)

    @Argument(help: "The folder for the files.", completion: .directory)
    var folder: String

    @OptionGroup var hsm: HSMOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let options = try hsm.read().options
        let paths = (1...CustodianShare.count).map { "\(folder)/share-\($0).txt" }
        if let path = paths.first(where: Files.exists) {
            throw CommandFailure(
                .usage, "it is there already, and nothing is overwritten", at: path,
                remedy: "name another folder")
        }
        var key = Secret(SystemRandom().bytes(32))
        defer { key.wipe() }
        let wrapped = try VaultFiles.explained { () throws(VaultError) in
            try HardwareKeyVault(options).export(under: key)
        }
        try Files.makeFolder(folder)
        let shares = CustodianShare.split(
            key, wrapping: wrapped, of: options.owner, random: SystemRandom())
        for (share, path) in zip(shares, paths) { try Files.write(ShareFile.text(share), to: path) }
        output.tell(
            ["shares": paths],
            paths.joined(separator: "\n") + "\nGive each to another custodian, and keep none here.")
    }
}

/// A share as text that can be printed and typed again.
enum ShareFile {
    /// Far above a share in any encoding.
    private static let byteCountMax = 16 << 10

    static func text(_ share: CustodianShare) -> String {
        let heading =
            "# Share \(share.number) of \(CustodianShare.count) for the key of \(share.owner). "
            + "Any \(CustodianShare.threshold) recover it: sunny vault enroll --share."
        let digits = share.encoded.enumerated().map { place, byte in
            (place % 24 == 0 ? "\n" : place % 4 == 0 ? " " : "") + Hexadecimal.text([byte])
        }
        return heading + digits.joined() + "\n"
    }

    /// The recovery key, and the key that it wraps.
    static func combine(
        _ paths: [String], of owner: String
    ) throws(CommandFailure) -> (key: Secret<[UInt8]>, wrapped: [UInt8]) {
        let shares = try paths.map { path throws(CommandFailure) in try read(path, of: owner) }
        do {
            return (try CustodianShare.combine(shares), shares[0].wrappedKey)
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
    }

    private static func read(_ path: String, of owner: String) throws(CommandFailure)
        -> CustodianShare
    {
        guard let bytes = try? FileHandle(forReadingAtPath: path)?.read(upToCount: byteCountMax)
        else {
            throw CommandFailure(
                .usage, "the file is missing or empty", at: path, remedy: "check its name")
        }
        // ASCII alone, so that a byte order mark and UTF-16 do no harm.
        let digits = String(decoding: bytes.filter { (1..<0x80).contains($0) }, as: UTF8.self)
            .split(whereSeparator: \.isNewline).flatMap { $0.prefix { $0 != "#" } }
            .filter { !$0.isWhitespace }
        guard let encoded = Hexadecimal.bytes(String(digits)),
            let share = try? CustodianShare(encoded: encoded)
        else {
            throw CommandFailure(
                .badConfiguration, "this is no share, or a digit is wrong", at: path,
                remedy: "compare it with the original, or take another custodian's")
        }
        guard share.owner == owner else {
            throw CommandFailure(
                .badConfiguration,
                "the share is of \(share.owner.debugDescription), not of \(owner)",
                at: path, remedy: "take the shares of this cluster and jurisdiction")
        }
        return share
    }
}
