package import Environment
import Primitives

/// Delivers each order to a bank's folder exactly once, through crashes and with several writers.
///
///     staged/ID.TOKEN    the order, under a name that only its writer knows
///     sent/ID            made once: the token of the order that counts, or nothing for a close
///     out/ID.xml         that order, moved here; the transfer program removes it
///     sent/key-KEY       made once: the first debit with this idempotency key, and its time
///     sent/key-ID        the same for the debit that has the key after ID
///
/// Only the order whose token is in `sent/` is moved, and a file can be moved once. So any later
/// call can finish a delivery, and none can repeat it. Every call blocks.
package struct OrderFolder: Sendable {
    package enum Fate: String, Sendable, BinaryCodable {
        case delivered
        /// It was not delivered, and never will be.
        case closed
        /// Another order was delivered under its key, and a restore has lost that one.
        case repeated
    }

    /// Longer than a debit waits for its bank. A key that returns after it is a new payment's.
    private static let keySeconds: Int64 = 30 * 86_400
    /// More than the attempts of a payment, in several clusters.
    private static let claimCountMax = 1024

    private let path: String
    private let files: any FileExchange

    package init(_ path: String, in files: any FileExchange) {
        self.path = path
        self.files = files
    }

    /// - Parameter token: letters and digits that no other call has.
    package func deliver(_ order: [UInt8], id: String, token: String) throws(FileError) -> Fate {
        try files.write(order, to: "\(path)/staged/\(id).\(token)")
        return try decide(id, for: token)
    }

    /// False if another order was delivered under this key. Closes those that were not.
    package func claim(_ key: String, for id: String, at seconds: Int64) throws(FileError) -> Bool {
        var name = key
        for _ in 0..<Self.claimCountMax {
            let words = try record("\(id) \(seconds)", as: "key-\(name)").split(separator: " ")
            guard words.count == 2, let since = Int64(words[1]) else { return false }
            name = String(words[0])
            if name == id { return true }
            if since > seconds - Self.keySeconds, try close(name) == .delivered { return false }
        }
        return false
    }

    package func close(_ id: String) throws(FileError) -> Fate { try decide(id, for: "") }

    /// Returns the text of the record's first writer.
    private func record(_ text: String, as name: String) throws(FileError) -> String {
        let record = "\(path)/sent/\(name)"
        try files.create(Array(text.utf8), at: record)
        return String(decoding: try files.read(record, at: 0, count: 128), as: UTF8.self)
    }

    private func decide(_ id: String, for token: String) throws(FileError) -> Fate {
        let (winner, staged) = (try record(token, as: id), "\(path)/staged")
        if !winner.isEmpty {
            try files.move("\(staged)/\(id).\(winner)", to: "\(path)/out/\(id).xml")
        }
        // The others have the payer's account in them.
        for name in try files.list(staged) where name.hasPrefix("\(id).") {
            try files.remove("\(staged)/\(name)")
        }
        return winner.isEmpty ? .closed : .delivered
    }

    /// False for an unmounted volume, where a probe would make a new folder.
    func isPresent() throws(FileError) -> Bool {
        for folder in ["\(path)/sent", "\(path)/in", "\(path)/out"] {
            if try files.revision(of: folder) != nil { return true }
            if try !files.list(folder).isEmpty { return true }
        }
        return false
    }

    /// Tries the steps of a delivery on a file that the bank never sees.
    func probe(token: String) throws(FileError) {
        let (first, second) = ("\(path)/sent/.probe-\(token)", "\(path)/staged/.probe-\(token)")
        try files.create([], at: first)
        try files.move(first, to: second)
        try files.remove(second)
    }
}
