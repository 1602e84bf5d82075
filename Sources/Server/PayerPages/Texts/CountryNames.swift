/// The countries in one language, in the order of its alphabet.
struct CountryNames: Sendable {
    let all: [(code: String, name: String)]

    /// ISO 3166-1, with Ascension, Tristan da Cunha and Kosovo, as the public API has them.
    static let codes = Set(english.all.map(\.code))

    /// - Parameter table: a code and its name, with a bar or a line break before the next.
    init(_ table: String) {
        all = table.split { $0 == "|" || $0 == "\n" }.map {
            (String($0.prefix(2)), String($0.dropFirst(3)))
        }
    }
}
