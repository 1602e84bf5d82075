/// The messages that were written for one quarter, from which corrections follow.
package struct CESOPRegister: Hashable, Sendable, Codable {
    /// A run under other terms would delete payees that are right.
    package struct Terms: Hashable, Sendable, Codable {
        package let quarter: String
        /// The member state that gets the messages.
        package let country: String
        /// The provider's, which also gets the payees outside the EU.
        package let home: String
        package let bic: String
        /// The cluster, its jurisdiction and the mode.
        package let source: String

        package init(quarter: String, country: String, home: String, bic: String, source: String) {
            (self.quarter, self.country, self.home) = (quarter, country, home)
            (self.bic, self.source) = (bic, source)
        }
    }

    package struct Message: Hashable, Sendable, Codable {
        package enum Kind: String, Sendable, Codable {
            case new = "CESOP100"
            case correction = "CESOP101"
            case nothing = "CESOP102"
        }

        package let id: String
        package let kind: Kind
        let corrects: String?
        package internal(set) var file = ""
        package internal(set) var isRejected = false
        var documents: [Document] = []
    }

    /// A payee in one message. Without transactions it is a deletion.
    struct Document: Hashable, Sendable, Codable {
        let id: String
        let payee: String
        /// The XML about the payee, which its deletion repeats.
        let head: String
        let corrects: String?
        var count = 0
        /// The sum of its transactions' digests, so that the parts of a split payee add up.
        var digest: UInt64 = 0
    }

    typealias Filed = (message: String, document: Document)

    package let terms: Terms
    package internal(set) var messages: [Message] = []

    package init(_ terms: Terms) { self.terms = terms }

    /// The documents that CESOP holds once it has all messages, the oldest first.
    var current: [Filed] {
        let all = messages.filter { !$0.isRejected }.flatMap { message in
            message.documents.map { Filed(message.id, $0) }
        }
        let replaced = Set(all.compactMap { $0.document.corrects })
        return all.filter { $0.document.count > 0 && !replaced.contains($0.document.id) }
    }

    /// Marks a message that CESOP has not stored, and those that correct it.
    package mutating func reject(_ name: String) throws {
        guard let first = messages.first(where: { $0.file == name || $0.id == name }) else {
            throw FilingRefusal(
                what: "the folder has no message \(name)",
                remedy: "name its file, or its MessageRefId")
        }
        var rejected: Set<String?> = [first.id]
        for (place, one) in messages.enumerated()
        where one.id == first.id || rejected.contains(one.corrects) {
            messages[place].isRejected = true
            rejected.insert(one.id)
        }
    }

    /// FNV-1a, with a last mixing step so that changes do not cancel in a sum.
    static func digest(of text: String) -> UInt64 {
        var digest: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in text.utf8 { digest = (digest ^ UInt64(byte)) &* 0x100_0000_01B3 }
        return (digest ^ digest >> 32) &* 0x9E37_79B9_7F4A_7C15
    }
}
