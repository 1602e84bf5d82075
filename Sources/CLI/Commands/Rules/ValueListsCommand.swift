import ArgumentParser
import CommandKit
import ConfigText
import Primitives
import Records
import Requests

struct ValueListsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lists",
        abstract: "Manage value lists, such as block lists, which rules refer to as @alias.",
        discussion: """
            EXAMPLE:
              sunny rules lists create blocked --type email --dir /tmp/shop
              sunny rules lists add blocked eve@example.com --dir /tmp/shop
              sunny rules add "Block if :email: in @blocked" --dir /tmp/shop
            """,
        subcommands: [Show.self, Create.self, Delete.self, Add.self, Remove.self])

    struct Show: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show", abstract: "Show all lists, or the values of one.",
            discussion: "EXAMPLE:\n  sunny rules lists show blocked --dir /tmp/shop")

        @Argument(help: "The list's alias.") var alias: String?
        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            guard let alias else {
                let lists: [ShownList] = try merchant.all(ShownList.url)
                let lines = lists.map(\.text).joined(separator: "\n")
                return output.tell(
                    ["lists": lists],
                    lists.isEmpty ? "No lists. Create one with sunny rules lists create." : lines)
            }
            let list = try merchant.list(alias)
            let items: [ShownItem] = try merchant.all(ShownItem.url, [("value_list", list.id)])
            let lines = items.map(\.value).joined(separator: "\n")
            // Earlier releases took such values.
            let flaws = items.compactMap { item in
                list.type.flaw(of: item.value).map { "\(item.value.debugDescription) \($0)" }
            }
            output.tell(
                ["items": items], items.isEmpty ? "@\(list.alias) is empty." : lines,
                warning: RuleText.warning(flaws.map { $0 + ", and is unlikely to match" }))
        }
    }

    struct Create: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create", abstract: "Create an empty list.",
            discussion: "EXAMPLE:\n  sunny rules lists create blocked --type email --dir /tmp/shop")

        @Argument(help: "The list's name in rules, without the @.") var alias: String
        @Option(
            help: """
                The type of the values: string, case_sensitive_string, country, email, ip_address, \
                customer_id, card_fingerprint or sepa_debit_fingerprint.
                """)
        var type = "string"
        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let form = [("alias", alias), ("name", alias), ("item_type", type)]
            let answer = try merchant.call("POST", ShownList.url, form)
            let list = try RuleText.read(ShownList.self, answer)
            output.tell(list, list.text)
        }
    }

    struct Delete: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "delete",
            abstract: "Delete a list and its values, if no rule uses the list.",
            discussion: "EXAMPLE:\n  sunny rules lists delete blocked --dir /tmp/shop")

        @Argument(help: "The list's alias.") var alias: String
        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let list = try merchant.list(alias)
            try merchant.call("DELETE", "\(ShownList.url)/\(list.id)")
            output.tell(["deleted": list.id], "@\(list.alias) deleted")
        }
    }

    struct Add: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add", abstract: "Add values to a list, skipping duplicates.",
            discussion: """
                EXAMPLE:
                  sunny rules lists add blocked eve@example.com --dir /tmp/shop
                  sunny rules lists add blocked --file fraud.csv --column email --dir /tmp/shop

                The command removes quotes around a value, and the display name before an e-mail \
                address. If one value is not of the list's type, none is added.
                """)

        @Argument(help: "The list's alias.") var alias: String
        @Argument(help: "The values.") var values: [String] = []
        @Option(
            help: "A file with one value per line, or a CSV file; - for standard input.",
            completion: .file()
        )
        var file: String?
        @Option(help: "The heading of the CSV column that has the values.") var column: String?
        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func validate() throws {
            guard !values.isEmpty || file != nil else {
                throw ValidationError("name the values, or a file of them with --file")
            }
            guard column == nil || file != nil else {
                throw ValidationError("--column needs --file")
            }
        }

        func run() throws {
            let list = try merchant.list(alias)
            let all = try typed(for: list.type) + filed(for: list.type)
            var count = 0
            for value in all where try add(value, to: list) { count += 1 }
            output.tell(["added": count], "\(count) added to @\(list.alias)")
        }

        private func typed(for type: ValueList.ItemType) throws(CommandFailure) -> [String] {
            let cleaned = values.map(type.cleaned)
            for (number, value) in zip(1..., cleaned) {
                guard let flaw = type.flaw(of: value) else { continue }
                throw CommandFailure(
                    .usage, "the value \(flaw)", at: "value \(number)", remedy: "correct it")
            }
            return cleaned
        }

        private func filed(for type: ValueList.ItemType) throws(CommandFailure) -> [String] {
            guard let file else { return [] }
            let text = try Files.text(of: file)
            do { return try ValueFile(text, of: type, column: column).values } catch {
                throw CommandFailure(
                    .badConfiguration, error.what, at: file + (error.line.map { ":\($0)" } ?? ""),
                    remedy: error.remedy)
            }
        }

        /// False for a value that the list has.
        private func add(_ value: String, to list: ShownList) throws(CommandFailure) -> Bool {
            do {
                try merchant.call(
                    "POST", ShownItem.url, [("value_list", list.id), ("value", value)])
                return true
            } catch {
                let filter = [("alias", list.alias), ("contains", value)]
                if (try merchant.all(ShownList.url, filter) as [ShownList]).isEmpty { throw error }
                return false
            }
        }
    }

    struct Remove: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove", abstract: "Remove a value from a list.",
            discussion:
                "EXAMPLE:\n  sunny rules lists remove blocked eve@example.com --dir /tmp/shop")

        @Argument(help: "The list's alias.") var alias: String
        @Argument(help: "The value, as the list shows it.") var value: String
        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let list = try merchant.list(alias)
            let items: [ShownItem] = try merchant.all(
                ShownItem.url, [("value_list", list.id), ("value", value)])
            guard let item = items.first(where: { $0.value == value }) else {
                throw CommandFailure(
                    .usage, "no such value", at: "@\(list.alias)",
                    remedy: "sunny rules lists show \(list.alias) prints the list's values")
            }
            try merchant.call("DELETE", "\(ShownItem.url)/\(item.id)")
            output.tell(["removed": item.id], "removed from @\(list.alias)")
        }
    }
}

private struct ShownList: Codable, Identifiable {
    static let url = "/v1/radar/value_lists"

    let id: String
    let alias: String
    let name: String
    let itemType: String

    var text: String { "\(id)  @\(alias)  \(itemType)" }

    /// The node checks the values of a type that this release does not know.
    var type: ValueList.ItemType {
        ValueList.ItemType.allCases.first { $0.name == itemType } ?? .exactString
    }
}

private struct ShownItem: Codable, Identifiable {
    static let url = "/v1/radar/value_list_items"

    let id: String
    let value: String
}

private struct ShownPage<Element: Decodable>: Decodable {
    let data: [Element]
    let hasMore: Bool
}

extension MerchantOption {
    fileprivate func all<Element: Decodable & Identifiable<String>>(
        _ url: String, _ filter: [(String, String)] = []
    ) throws(CommandFailure) -> [Element] {
        var found: [Element] = []
        while true {
            let cursor = found.last.map { [("starting_after", $0.id)] } ?? []
            let answer = try call("GET", url, filter + cursor + [("limit", "100")])
            let page = try RuleText.read(ShownPage<Element>.self, answer)
            found += page.data
            if !page.hasMore || page.data.isEmpty { return found }
        }
    }

    fileprivate func list(_ alias: String) throws(CommandFailure) -> ShownList {
        let lists: [ShownList] = try all(ShownList.url, [("alias", "\(alias.drop { $0 == "@" })")])
        guard let list = lists.first else {
            throw CommandFailure(
                .usage, "no such list", at: alias, remedy: "sunny rules lists show prints all lists"
            )
        }
        return list
    }
}
