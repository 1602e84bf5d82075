import ArgumentParser

struct LakeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lake",
        abstract: "Export payments to a data lake (Delta tables), and query it.",
        discussion: """
            EXAMPLE:
              sunny lake export --config /etc/sunny/node.yaml
              sunny lake status --dir /tmp/shop
            """,
        subcommands: [LakeExportCommand.self, LakeStatusCommand.self, LakeQueryCommand.self])
}
