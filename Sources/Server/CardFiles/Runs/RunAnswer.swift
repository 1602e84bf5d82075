import CardText
import Crypto
import Environment
import Payments

/// Names a run, which is one import or export.
package struct RunTicket: Sendable {
    /// For signed requests and the audit log.
    package let run: UInt64
    /// For the calls that carry the file. It is never logged.
    package let token: String
}

/// The answer to one call of a run.
package struct RunAnswer: Sendable {
    package enum Next: String, Codable, Sendable { case wantsPiece, callAgain, ended }

    package let next: Next
    package let tally: RunTally
    /// The file of an export that `bytes` continue.
    package var part: ExportPart?
    /// Ciphertext in an export, and lines of the mapping file in an import.
    package var bytes: [UInt8] = []
    /// Lines of an export's `left-out.csv`.
    package var leftOut: [UInt8] = []
}

/// The counts of a run so far.
package struct RunTally: Hashable, Codable, Sendable {
    package var rows = 0, invalid = 0
    package var created = 0, joined = 0, unchanged = 0, refused = 0
    /// The first invalid rows, in fixed words.
    package var faults: [String] = []

    package var cards = 0, mandates = 0, leftOut = 0
    /// SHA-256 of each finished file of an export.
    package var digests: [[UInt8]] = []

    package init() {}
}

/// The reason why a request about card files fails. It has no text of a file.
package struct RunFault: Error, Hashable, Sendable {
    package enum Kind: Sendable {
        case badInput, missing, refused, misdirected
        /// Ends no run: the same call may be repeated.
        case unavailable
    }

    package let kind: Kind
    package let what: String
    package let remedy: String

    init(_ kind: Kind, _ what: String, remedy: String) {
        (self.kind, self.what, self.remedy) = (kind, what, remedy)
    }

    init(_ fault: CipherFault) {
        let isTheNodes = fault == .noLibrary || fault == .crashed
        self.init(isTheNodes ? .refused : .badInput, fault.what, remedy: fault.remedy)
    }

    init(_ fault: FileFault) {
        let place = fault.line.map { "row \($0): " } ?? ""
        self.init(.badInput, place + fault.what, remedy: fault.remedy)
    }

    init(_ refusal: CardFileRefusal) {
        let sentences = refusal.message.dropLast().split(separator: ". ", maxSplits: 1)
            .map { $0.prefix(1).lowercased() + $0.dropFirst() }
        self.init(
            refusal == .archiveIsAway ? .unavailable : .refused, sentences[0],
            remedy: sentences.dropFirst().first ?? "see sunny cards status")
    }

    static let silentShard = RunFault(
        .unavailable, "the merchant's shard does not answer now", remedy: "try again")
}

/// SHA-256 of a file that comes in pieces.
package struct FileDigest: Sendable {
    private var hash = SHA256()

    package init() {}

    package mutating func add(_ piece: [UInt8]) { hash.update(data: piece) }
    package var bytes: [UInt8] { Array(hash.finalize()) }
}
