extension PlanOption {
    /// The keys of `cluster.bounds`: limits of the product, made small so that a run reaches them.
    public static let ofBounds: [PlanOption] = [
        PlanOption(
            "entry", .number(1...1 << 20), "the bytes after which work begins another log entry",
            drawn: ["1", "600", "8000"]),
        PlanOption(
            "cache", .number(1...65_536), "the stored rows that a replica keeps in memory",
            drawn: ["1", "8", "64"]),
        PlanOption(
            "batch", .number(1...2048), "the rows that background work changes together",
            drawn: ["1", "2", "5"]),
        PlanOption(
            "page", .number(1...256), "the rows that background work reads together",
            drawn: ["1", "2", "5"]),
        PlanOption(
            "split", .number(1...2048), "the rows that a split copies together",
            drawn: ["16", "64"]),
        PlanOption(
            "unwritten", .number(1...8192), "the changed rows at which a node stores its state",
            drawn: ["16", "128"]),
        PlanOption(
            "snapshot", .number(1024...1 << 20), "the bytes of a snapshot in one message",
            drawn: ["4096", "65536"]),
    ]
}
