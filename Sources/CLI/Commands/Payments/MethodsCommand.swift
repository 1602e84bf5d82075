import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Payments
import WebWire

struct MethodsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "methods", abstract: "Switch a merchant's payment methods on and off.",
        discussion: """
            EXAMPLE:
              sunny methods enable pix sepa_debit --dir /tmp/shop
              sunny methods list --dir /tmp/shop
            """,
        subcommands: [List.self, Enable.self, Disable.self])

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the payment methods, and whether a link supports each.",
            discussion: """
                EXAMPLE:
                  sunny methods list --dir /tmp/shop
                """)

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws { show(try current(of: merchant).value, output) }
    }

    struct Enable: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "enable", abstract: "Offer payment methods in new payments.",
            discussion: """
                EXAMPLE:
                  sunny methods enable pix --dir /tmp/shop
                """)

        @OptionGroup var change: Change

        func run() throws { try change.send("on") }
    }

    struct Disable: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "disable",
            abstract: "Stop offering payment methods. Payments in progress continue.",
            discussion: """
                EXAMPLE:
                  sunny methods disable pix --dir /tmp/shop
                """)

        @OptionGroup var change: Change

        func run() throws { try change.send("off") }
    }

    struct Change: ParsableArguments {
        @Argument(help: "The payment method types, such as pix or sepa_debit.")
        var methods: [String]

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func validate() throws {
            guard let unknown = methods.first(where: { !types.contains($0) }) else { return }
            throw ValidationError(
                "There is no method \(unknown). Choose among \(types.joined(separator: ", ")).")
        }

        func send(_ preference: String) throws(CommandFailure) {
            let form = types.filter(methods.contains).map {
                ("\($0)[display_preference][preference]", preference)
            }
            let answer = try merchant.call("POST", "\(path)/\(current(of: merchant).id)", form)
            show(JSONValue(parsing: answer) ?? .null, output)
        }
    }

    private struct Report: Codable {
        let type: String
        let enabled: Bool
        let hasLink: Bool

        var text: String {
            type + String(repeating: " ", count: max(2, 14 - type.count)) + (enabled ? "on" : "off")
                + (hasLink ? "" : ", no link serves it")
        }
    }

    private static let path = "/v1/payment_method_configurations"
    private static let types = ([.card] + Instrument.Kind.regional).map(\.name)

    private static func current(
        of merchant: MerchantOption
    ) throws(CommandFailure) -> (id: String, value: JSONValue) {
        guard case .array(let all)? = JSONValue(parsing: try merchant.call("GET", path))?["data"],
            let value = all.first, let id = value["id"].text
        else {
            throw CommandFailure(
                .unavailable, "the response is not from Sunny's API",
                remedy: "give --api the address of a node's API")
        }
        return (id, value)
    }

    private static func show(_ configuration: JSONValue, _ output: OutputOption) {
        let reports = types.map {
            Report(
                type: $0, enabled: configuration[$0]["display_preference"]["value"].text == "on",
                hasLink: configuration[$0]["has_link"] == .bool(true))
        }
        output.tell(["methods": reports], reports.map(\.text).joined(separator: "\n"))
    }
}
