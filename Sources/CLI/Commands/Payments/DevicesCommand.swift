import ArgumentParser
import CommandKit
import ConfigText

struct DevicesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "devices",
        abstract: "Manage a merchant's point-of-sale devices, which take payments offline.",
        discussion: """
            EXAMPLE:
              sunny devices list --dir /tmp/shop
              sunny devices revoke dev_1a0… --dir /tmp/shop
            """,
        subcommands: [Register.self, List.self, Revoke.self])

    struct Register: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "register", abstract: "Register a device by its public key.",
            discussion: """
                EXAMPLE:
                  sunny devices register BHx3… --label "Market stall" --dir /tmp/shop
                """)

        @Argument(help: "The device's public key: an uncompressed P-256 point, in base64url.")
        var publicKey: String

        @Option(help: "A display name for the device.")
        var label: String?

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let device: DeviceReport = try merchant.post(
                "/v1/devices", ["public_key": publicKey, "label": label])
            output.tell(device, "\(device.text)\n  uploads to \(device.uploadPath)")
        }
    }

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List a merchant's devices with their gaps and conflicts, newest first.",
            discussion: """
                EXAMPLE:
                  sunny devices list --dir /tmp/shop
                """)

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let devices: [DeviceReport] = try merchant.list("/v1/devices", [:])
            output.tell(
                ["devices": devices],
                devices.isEmpty ? "No devices." : devices.map(\.text).joined(separator: "\n"))
        }
    }

    struct Revoke: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "revoke",
            abstract: "Revoke a device. Sunny rejects its further sales, including queued ones.",
            discussion: """
                EXAMPLE:
                  sunny devices revoke dev_1a0… --dir /tmp/shop
                """)

        @Argument(help: "The device's id.")
        var device: String

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let revoked: DeviceReport = try merchant.post(
                "/v1/devices/\(PercentCoding.encoded(device))/revoke", [:])
            output.tell(revoked, revoked.text)
        }
    }
}

private struct DeviceReport: Codable, Identifiable {
    struct Gap: Codable {
        let first: Int64
        let last: Int64

        var text: String { first == last ? "\(first)" : "\(first)-\(last)" }
    }

    let id: String
    let status: String
    let livemode: Bool
    let label: String?
    let lastNumber: Int64
    let gaps: [Gap]
    let missingCount: Int64
    let conflictCount: Int64
    let uploadPath: String

    var text: String {
        var text = "\(id)  \(status)  last number \(lastNumber)"
        if let label { text += "  \(label.withoutControls)" }
        if !gaps.isEmpty { text += "\n  missing: " + gaps.map(\.text).joined(separator: ", ") }
        if conflictCount > 0 { text += "\n  conflicts: \(conflictCount); it may be cloned" }
        return text
    }
}
