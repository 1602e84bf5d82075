package import Payments
package import Primitives
package import Records

/// A native id that may stand for an imported one. Only an alias makes that certain: a random
/// stem ends in the mark once in 238,328 times.
package struct MarkedID: Hashable, Sendable {
    package let text: String
    package let stem: IdentifierStem
    /// An item or a mandate, which has the stem of its subscription or method.
    package let isPart: Bool

    private static let objects: Set = [
        "card", "cus", "di", "pm", "price", "promo", "sub", "txi", "txr",
    ]

    package init?(_ bytes: some Collection<UInt8>) {
        guard let bar = bytes.firstIndex(of: UInt8(ascii: "_")) else { return nil }
        let body = bytes[bar...].dropFirst()
        guard let stem = IdentifierStem(utf8: body.prefix(IdentifierStem.characterCount)),
            stem.isMarked
        else { return nil }
        let word = String(decoding: bytes[..<bar], as: UTF8.self)
        isPart = word == "si" || word == "mandate"
        guard isPart || Self.objects.contains(word) && body.count == IdentifierStem.characterCount
        else { return nil }
        (text, self.stem) = (String(decoding: bytes, as: UTF8.self), stem)
    }
}

extension IdentifierStem {
    package var isMarked: Bool {
        withBytes { $0.suffix(Alias.mark.utf8.count).elementsEqual(Alias.mark.utf8) }
    }
}

/// The imported ids behind some native ones, of one merchant and mode.
package struct ImportedNames: Sendable {
    private let owner: MerchantMode
    private var objects: [IdentifierStem: String] = [:]
    private var parts: [String: String] = [:]

    package init(of owner: MerchantMode) { self.owner = owner }

    /// - Parameter read: the alias with a stem, of any owner.
    package init(
        of owner: MerchantMode, for stems: [IdentifierStem],
        read: (IdentifierStem) async -> Alias?
    ) async {
        self.owner = owner
        for stem in stems where stem.isMarked && objects[stem] == nil {
            if let alias = await read(stem) { add(alias) }
        }
    }

    /// Skips the alias of another merchant or mode: a caller can bring any id into a message.
    package mutating func add(_ alias: Alias) {
        guard alias.owner == owner else { return }
        objects[alias.stem] = alias.foreign
        for part in alias.parts { parts[part.native] = part.foreign }
    }

    package subscript(stem: IdentifierStem) -> String? {
        get { objects[stem] }
        set { objects[stem] = newValue }
    }

    package subscript(id: MarkedID) -> String? { id.isPart ? parts[id.text] : objects[id.stem] }
}

extension MerchantID {
    /// Whether a text has the form of this merchant's native ids, which begin with its slot behind
    /// their prefix. Stripe's have 14 or 24 characters there, and no native one has.
    package func hasMade(_ id: String) -> Bool {
        guard let bar = id.utf8.lastIndex(of: UInt8(ascii: "_")) else { return false }
        let body = id.utf8[bar...].dropFirst()
        return body.count != 24
            && IdentifierStem(utf8: body.prefix(IdentifierStem.characterCount))?.slot == stem.slot
    }
}

extension Alias {
    /// Old accounts at Stripe chose their customers' ids, such as e-mail addresses.
    package static func isPersonal(customer id: String) -> Bool {
        !id.hasPrefix("cus_") || id.contains("@")
    }

    /// Whether an erasure has replaced a personal id by the native one.
    package var isErased: Bool { foreign == CustomerID(stem: stem).description }
}
