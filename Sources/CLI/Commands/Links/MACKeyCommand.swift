import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import HSM
import ISO8583
import ISO8583Link
import Links
import MAC
import Node
import Primitives
import Settings
import Vault

struct MACKeyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "mac-key", abstract: "Import, show and remove the MAC keys of a link.",
        discussion: """
            EXAMPLE:
              sunny links mac-key import acquirer --config node.yaml --check-value 08D7B4
              sunny links mac-key show acquirer --config node.yaml

            These commands use the HSM of the node that --config names, even while the node runs. \
            Every node in the link's region needs the key. If nodes share an HSM token, import the \
            key only once.
            """,
        subcommands: [MACKeyImportCommand.self, MACKeyShowCommand.self, MACKeyRemoveCommand.self])
}

private struct MACKeyOptions: ParsableArguments {
    @Argument(help: "The link's name in the node's configuration file.")
    var link: String

    @OptionGroup var hsm: HSMOption
    @OptionGroup var output: OutputOption
}

/// The keys that a link's settings name.
private struct LinkKeys {
    let store: MACKeyStore
    let algorithm: MACAlgorithm
    let current: String
    let previous: String?
    /// Those of all links.
    let labelsInUse: [String]
    /// Those of a vault whose keys an operator has made. One of them may compute CMACs too.
    let vaultLabels: [String]

    init(_ options: MACKeyOptions) throws(CommandFailure) {
        let (file, hsm) = try options.hsm.read()
        func label(_ place: HostLinkOptions.KeyPlace?) -> String? {
            if case .hsm(let label)? = place { label } else { nil }
        }
        let links = file.configuration.links.filter { label($0.host.macKey) != nil }
        guard let link = links.first(where: { $0.name == options.link }),
            let rule = link.dialect?.mac, let current = label(link.host.macKey)
        else {
            throw CommandFailure(
                .usage, "there is no link \(options.link) with a mac_key", at: options.hsm.config,
                remedy: links.isEmpty
                    ? "add mac_key: LABEL to the link"
                    : "the links with a mac_key are \(links.map(\.name).joined(separator: ", "))")
        }
        (store, algorithm, self.current) = (MACKeyStore(hsm), rule.algorithm, current)
        vaultLabels = hsm.key.map { [$0, $0 + "-mac"] } ?? []
        previous = label(link.host.previousMACKey)
        labelsInUse = links.flatMap { [$0.host.macKey, $0.host.previousMACKey] }.compactMap(label)
    }

    /// Nil when the HSM has no such key.
    func checkValue(_ label: String) throws(CommandFailure) -> String? {
        do {
            return Self.text(try store.checkValue(label: label, algorithm))
        } catch {
            if case .missing(label) = error { return nil }
            throw Self.explain(error)
        }
    }

    func run<Value>(_ body: () throws(MACKeyStore.Failure) -> Value) throws(CommandFailure) -> Value
    {
        do { return try body() } catch { throw Self.explain(error) }
    }

    static func text(_ checkValue: [UInt8]) -> String {
        Hexadecimal.text(Array(checkValue.prefix(3))).uppercased()
    }

    static func check(label: String?) throws {
        guard let label, !MACKeyLabel.isValid(label) else { return }
        throw ValidationError("--label takes \(MACKeyLabel.rule)")
    }

    private static func explain(_ failure: MACKeyStore.Failure) -> CommandFailure {
        CommandFailure(.unavailable, failure.explanation.what, remedy: failure.explanation.remedy)
    }
}

private struct KeyReport: Encodable {
    let label: String
    let algorithm: String
    /// `current`, `previous` or `unused`.
    let role: String
    /// Left out when the HSM has no such key.
    let checkValue: String?

    init(_ label: String, of keys: LinkKeys, checkValue: String?) {
        self.label = label
        algorithm = keys.algorithm.rawValue
        role = label == keys.current ? "current" : label == keys.previous ? "previous" : "unused"
        self.checkValue = checkValue
    }
}

private struct MACKeyImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Import a MAC key into the HSM from its components.",
        discussion: """
            EXAMPLE:
              sunny links mac-key import acquirer --config node.yaml --check-value 08D7B4
              sunny links mac-key import acquirer --config node.yaml --check-value 08D7B4 \\
                --label acquirer-2027 --component first.txt --component second.txt

            The key is the XOR of its components. Without --component, each key custodian types \
            one component, which is not displayed. The command never overwrites a key, and a key \
            cannot be exported.
            """)

    @OptionGroup var options: MACKeyOptions

    @Option(
        help: ArgumentHelp("A file or pipe with a component in hexadecimal.", valueName: "file"),
        completion: .file())
    var component: [String] = []

    @Option(help: "The key check value (KCV) from the acquirer: 4 to 16 hexadecimal digits.")
    var checkValue: String

    @Option(help: "The key's label. [default: the link's mac_key]")
    var label: String?

    private var expected: [UInt8] { KeyText.bytes(Array(checkValue.utf8))?.reveal { $0 } ?? [] }

    func validate() throws {
        try LinkKeys.check(label: label)
        guard (2...8).contains(expected.count) else {
            throw ValidationError("--check-value takes 4 to 16 hexadecimal digits, usually 6")
        }
    }

    func run() throws {
        let keys = try LinkKeys(options)
        let label = label ?? keys.current
        let present = try keys.checkValue(label)
        let key = try combine(components(keys.algorithm))
        if present == nil {
            try keys.run { () throws(MACKeyStore.Failure) in try keys.store.store(key, label: label)
            }
        }
        let isHeld = try keys.run { () throws(MACKeyStore.Failure) in
            try keys.store.holds(key, label: label)
        }
        guard isHeld else {
            throw CommandFailure(
                .badConfiguration, "the HSM has another key \(label)",
                remedy: "import this one with another --label; "
                    + "docs/reference/links/iso8583.md describes key rotation")
        }
        let value = LinkKeys.text(key.checkValues[0])
        options.output.tell(
            KeyReport(label, of: keys, checkValue: value),
            "\(label) \(present == nil ? "is" : "was already") in the HSM; check value \(value)")
    }

    private func components(_ algorithm: MACAlgorithm) throws(CommandFailure) -> [SoftwareMACKey] {
        var parts: [SoftwareMACKey] = []
        var name: String { "component \(parts.count + 1)" }
        for path in component {
            parts.append(try HostLinkFiles.key(in: path, algorithm, called: name))
        }
        while component.isEmpty, isatty(STDIN_FILENO) == 1,
            let line = getpass("Type \(name), or only Enter after the last: "), line[0] != 0
        {
            let count = strlen(line)
            defer { explicit_bzero(line, count) }
            let text = Array(UnsafeRawBufferPointer(start: line, count: count))
            let part = try HostLinkFiles.key(text, algorithm, called: name)
            Console.complain("Its check value is \(LinkKeys.text(part.checkValues[0])).")
            parts.append(part)
        }
        return parts
    }

    private func combine(_ parts: [SoftwareMACKey]) throws(CommandFailure) -> SoftwareMACKey {
        guard let first = parts.first else {
            throw CommandFailure(
                .usage, "no component was given",
                remedy:
                    "give each component's file with --component, or run the command in a terminal")
        }
        var bytes = first.key.reveal { $0.map { _ in UInt8(0) } }
        for part in parts {
            guard part.key.reveal({ $0.count }) == bytes.count else {
                throw CommandFailure(
                    .badConfiguration, "the components differ in length",
                    remedy: "use only components of the same key")
            }
            part.key.reveal { for index in $0.indices { bytes[index] ^= $0[index] } }
        }
        guard let key = SoftwareMACKey(algorithm: first.algorithm, key: Secret(bytes)),
            key.checkValues.contains(where: { $0.starts(with: expected) })
        else {
            let values = parts.map { LinkKeys.text($0.checkValues[0]) }.joined(separator: ", ")
            throw CommandFailure(
                .badConfiguration, "the key does not have this check value; nothing was stored",
                remedy: "give every component once, and compare their check values: \(values)")
        }
        return key
    }
}

private struct MACKeyShowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Show a link's MAC keys, with check values from the HSM.",
        discussion: """
            EXAMPLE:
              sunny links mac-key show acquirer --config node.yaml

            Exit code 1 when a key is missing.
            """)

    @OptionGroup var options: MACKeyOptions

    func run() throws {
        let keys = try LinkKeys(options)
        let reports = try [keys.current, keys.previous].compactMap { $0 }.map {
            KeyReport($0, of: keys, checkValue: try keys.checkValue($0))
        }
        var table = TextTable("LABEL", "ROLE", "ALGORITHM", "CHECK VALUE")
        for key in reports {
            table.add(key.label, key.role, key.algorithm, key.checkValue ?? "missing")
        }
        options.output.tell(["keys": reports], table.text)
        if reports.contains(where: { $0.checkValue == nil }) {
            throw ExitCode(ExitStatus.failed.rawValue)
        }
    }
}

private struct MACKeyRemoveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Destroy a MAC key that no link uses any more.",
        discussion: """
            EXAMPLE:
              sunny links mac-key remove acquirer --config node.yaml --label acquirer-2026
            """)

    @OptionGroup var options: MACKeyOptions

    @Option(help: "The key's label.")
    var label: String

    func validate() throws { try LinkKeys.check(label: label) }

    func run() throws {
        let keys = try LinkKeys(options)
        guard !keys.vaultLabels.contains(label) else {
            throw CommandFailure(.usage, "\(label) is a key of the vault", remedy: "check --label")
        }
        guard !keys.labelsInUse.contains(label) else {
            throw CommandFailure(
                .usage, "a link still names the key \(label)", at: options.hsm.config,
                remedy: "first remove the label from the configuration file, and restart the node")
        }
        // Only a key that computes this link's kind of MAC is destroyed.
        guard let value = try keys.checkValue(label) else {
            throw CommandFailure(.usage, "the HSM has no MAC key \(label)", remedy: "check --label")
        }
        try keys.run { () throws(MACKeyStore.Failure) in try keys.store.remove(label: label) }
        options.output.tell(KeyReport(label, of: keys, checkValue: value), "\(label) is destroyed")
    }
}
