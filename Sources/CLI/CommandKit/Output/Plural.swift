/// A count with its noun, for nouns whose plural ends in s.
package enum Plural {
    /// Such as `1 shard` or `4 shards`.
    package static func text(_ count: some BinaryInteger, _ noun: String) -> String {
        "\(count) \(noun)\(count == 1 ? "" : "s")"
    }
}
