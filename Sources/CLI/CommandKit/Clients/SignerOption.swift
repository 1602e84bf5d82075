import ArgumentParser

/// Names the operator who signs a file.
package struct SignerOption: ParsableArguments {
    @Option(
        name: .customLong("operator"),
        help: "The folder with your operator's certificate. [default: $SUNNY_OPERATOR]",
        completion: .directory)
    var operatorFolder: String?

    @Option(
        help: "The folder of a demo, to sign with its operator's certificate.",
        completion: .directory)
    var dir: String?

    package init() {}

    package var folder: OperatorFolder? { .find(named: operatorFolder, demo: dir) }
}
