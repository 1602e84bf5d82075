import ConfigText

/// The section `lake`.
package struct LakePart: Hashable, Sendable {
    /// DuckDB, and the limits of one query.
    package struct Engine: Hashable, Sendable {
        /// Nil to search for it.
        package var program: String?
        package var timeout = Duration.seconds(20)
        package var megabytes = 512
        package var threadCount = 2

        /// DuckDB needs the least of these to read a file.
        package static let megabyteCounts = 64...1_048_576

        package init() {}
    }

    package let destination: StoreDestination
    package private(set) var engine = Engine()

    package init(at destination: StoreDestination) { self.destination = destination }

    init?(_ root: ConfigurationSection, folder: String) throws(CommandFailure) {
        guard root.has("lake") else { return nil }
        let keys = ["destination", "engine", "query_timeout", "query_megabytes", "query_threads"]
        let section = try root.section("lake", keys: keys + StoreDestination.bucketKeys)
        destination = try StoreDestination(section, of: root, folder: folder)
        engine.program = try section.optionalPath("engine", from: folder)
        engine.timeout = try section.duration("query_timeout", else: engine.timeout)
        engine.megabytes = try section.integer(
            "query_megabytes", in: Engine.megabyteCounts, else: engine.megabytes)
        engine.threadCount = try section.integer(
            "query_threads", in: 1...256, else: engine.threadCount)
    }

    var tree: ConfigurationTree {
        .texts(
            destination.texts + [
                ("engine", engine.program), ("query_timeout", NodeFile.text(engine.timeout)),
            ],
            and: [
                "query_megabytes": .number(engine.megabytes),
                "query_threads": .number(engine.threadCount),
            ])
    }
}
