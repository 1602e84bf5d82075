import Primitives
import Records

/// Puts imported ids in the place of native ones, in the finished JSON of an answer or an event.
/// It goes by the names of members, so that users' texts stay as they were written.
package struct ShownIDs: Sendable {
    private let json: [UInt8]
    private var places: [Range<Int>] = []
    package private(set) var ids: [MarkedID] = []

    /// The members whose value, or whose elements, may be the id of an imported object.
    private static let members = Set(
        """
        customer customers default_payment_method default_price default_source default_tax_rates
        discount discounts id mandate next_page object objects payment_method payment_methods plan
        price prices promotion_code source subscription subscription_item tax_rate tax_rates
        """.split(whereSeparator: \.isWhitespace).map(String.init))
    /// Below these, users choose the names of members, or write a `message`.
    private static let freeMembers: Set = ["metadata", "custom_text"]

    /// Nil for a text without a marked id, which is usually known from a third of its bytes.
    ///
    /// - Parameter json: as a `JSONWriter` writes it, with a colon right behind each name.
    package init?(in json: [UInt8]) {
        guard Self.hasMark(json[...]) else { return nil }
        self.json = json
        var (place, name, parents) = (0, 0..<0, [Range<Int>]())
        while place < json.count {
            switch json[place] {
            case UInt8(ascii: "{"), UInt8(ascii: "["): parents.append(name)
            case UInt8(ascii: "}"), UInt8(ascii: "]"): name = parents.popLast() ?? 0..<0
            case UInt8(ascii: "\""):
                let start = place + 1
                place = start
                while place < json.count, json[place] != UInt8(ascii: "\"") {
                    place += json[place] == UInt8(ascii: "\\") ? 2 : 1
                }
                guard place + 1 < json.count else { break }
                if json[place + 1] == UInt8(ascii: ":") {
                    name = start..<place
                } else if Self.hasMark(json[start..<place]),
                    !parents.contains(where: { Self.freeMembers.contains(text($0)) })
                {
                    note(start..<place, of: text(name))
                }
            default: break
            }
            place += 1
        }
        if ids.isEmpty { return nil }
    }

    package func json(with names: ImportedNames) -> [UInt8] {
        var (shown, end) = ([UInt8](), 0)
        shown.reserveCapacity(json.count + 16 * ids.count)
        for (place, id) in zip(places, ids) {
            guard let name = names[id] else { continue }
            shown += json[end..<place.lowerBound]
            // An old plan's id is any text.
            for byte in name.utf8 {
                if byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") {
                    shown += "\\u00\(byte >> 4)\(String(byte & 15, radix: 16))".utf8
                } else {
                    shown.append(byte)
                }
            }
            end = place.upperBound
        }
        return shown + json[end...]
    }

    /// The mark is one letter three times, so every third byte meets it.
    private static func hasMark(_ bytes: ArraySlice<UInt8>) -> Bool {
        let letter = UInt8(ascii: "z")
        var place = bytes.startIndex + 2
        while place < bytes.endIndex {
            if bytes[place] == letter {
                for start in place - 2...place where bytes[start...].starts(with: Alias.mark.utf8) {
                    return true
                }
            }
            place += 3
        }
        return false
    }

    private func text(_ range: Range<Int>) -> String {
        String(decoding: json[range], as: UTF8.self)
    }

    private mutating func note(_ value: Range<Int>, of member: String) {
        var words = [json[value]]
        if member == "message" || member == "url" && json[value].starts(with: "/v1/".utf8) {
            words = json[value].split { $0 != UInt8(ascii: "_") && Base62.value(of: $0) == nil }
        } else if !Self.members.contains(member) {
            return
        }
        for word in words {
            guard let id = MarkedID(word) else { continue }
            places.append(word.indices)
            ids.append(id)
        }
    }
}
