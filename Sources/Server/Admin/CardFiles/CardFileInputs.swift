package import CardFiles
import CardText
import ConfigText
import Node
import Payments
import Primitives
import Records
import WebWire

/// Changes a merchant's import key or its approval of an export, and answers with `CardFilesPage`.
package struct CardBookInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case createKey = "create-key"
        case revokeKey = "revoke-key"
        case approve, withdraw
    }
    package static let route = ChangeRoute(
        "cards", rule: .business, audit: AuditPolicy(.merchant),
        longDigits: ["fingerprint": .fingerprint])

    let merchant: String
    let mode: String
    let fingerprint: String?

    package init(merchant: String, mode: String, fingerprint: String? = nil) {
        (self.merchant, self.mode, self.fingerprint) = (merchant, mode, fingerprint)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (owner, desk) = (try MerchantMode(merchant: merchant, mode: mode), call.node.cardFiles)
        let typed = fingerprint.flatMap(KeyFingerprint.normal) ?? ""
        guard typed.isEmpty == (action == .createKey || action == .withdraw) else {
            throw .wrong("fingerprint")
        }
        let side = try await atDesk { () throws(RunFault) in
            let old = try await desk.side(of: owner)
            let edit: CardFileEdit
            switch action {
            case .createKey: return try await desk.createKey(for: owner)
            case .revokeKey: edit = .revokeKey(fingerprint: typed)
            case .approve:
                let number = old.approvalNumber(at: await call.node.now)
                edit = .approve(number: number, fingerprint: typed, by: call.maker)
            case .withdraw: edit = .withdraw(number: old.approval?.number ?? 0, by: call.maker)
            }
            return try await desk.edit(edit, of: owner)
        }
        let key = action == .withdraw ? side.approval?.fingerprint : side.key?.fingerprint
        return ChangeAnswer(
            json: await CardFilesPage(side, call.node),
            logged: "\(mode) mode, key \(typed.isEmpty ? key ?? "" : typed)")
    }
}

/// The signed steps of a run. `digest` is that of the body.
///
///     verify    begins an import of the `file` with this SHA-256; the body is a `CardFileReading`
///     import    begins to store the verified file
///     export    spends the approval; the body is the receiver's key, in Base64
///     end       ends the run, and logs its counts
package struct CardRunInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case verify, `import`, export, end }
    package static let route = ChangeRoute(
        "cards", rule: .business, audit: AuditPolicy(.merchant),
        longDigits: ["digest": .digest, "file": .digest])

    /// The answer to `verify` and `export`.
    package struct Ticket: Codable, Sendable {
        package let run: String
        package let token: String
    }

    let merchant: String
    let mode: String
    package var run: String?
    package var file: String?
    package var digest: String?
    package var skipInvalid: Bool

    package init(merchant: String, mode: String) {
        (self.merchant, self.mode, skipInvalid) = (merchant, mode, false)
    }

    /// In decimal digits, a run's number could be taken for a card's.
    private static let radix = 36

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (owner, desk) = (try MerchantMode(merchant: merchant, mode: mode), call.node.cardFiles)
        let name = call.operatorName
        switch action {
        case .verify:
            guard let file = file.flatMap(Hexadecimal.digest) else { throw .wrong("file") }
            guard let reading = JSON.decode(CardFileReading.self, try body(of: call)) else {
                throw .invalid("the body does not say how to read the file")
            }
            let options = try reading.options()
            return try await begin { () throws(RunFault) in
                try await desk.verify(owner, digest: file, options, by: name)
            }
        case .export:
            guard let key = Base64.decoded(try body(of: call)) else {
                throw .invalid("send the receiver's key in Base64")
            }
            return try await begin { () throws(RunFault) in
                try await desk.export(owner, to: key, by: name)
            }
        case .import:
            let id = try runID()
            try await atDesk { () throws(RunFault) in
                try await desk.store(run: id, of: owner, skipsInvalid: skipInvalid, by: name)
            }
            return ChangeAnswer("run \(run ?? "") stores its verified file")
        case .end:
            let id = try runID()
            let (tally, fault) = try await atDesk { () throws(RunFault) in
                try await desk.end(run: id, of: owner, by: name)
            }
            let words = [tally.summary] + tally.digests.map { "SHA-256 \(Hexadecimal.text($0))" }
            let failure = fault.map { "; failed: \($0.what)" } ?? ""
            return ChangeAnswer("run \(run ?? ""): \(words.joined(separator: ", "))\(failure)")
        }
    }

    private func body(of call: AdminCall) throws(AdminError) -> [UInt8] {
        guard digest == AdminCall.digest(of: call.body) else { throw .wrong("digest") }
        return call.body
    }

    private func runID() throws(AdminError) -> UInt64 {
        guard let id = run.flatMap({ UInt64($0, radix: Self.radix) }) else { throw .wrong("run") }
        return id
    }

    private func begin(_ start: () async throws(RunFault) -> RunTicket) async throws(AdminError)
        -> ChangeAnswer
    {
        let ticket = try await atDesk(start)
        let run = String(ticket.run, radix: Self.radix)
        return ChangeAnswer(
            json: Ticket(run: run, token: ticket.token), logged: "run \(run), in \(mode) mode")
    }
}

/// `ImportOptions` as an operator has typed them. They travel in a body, which is not logged.
package struct CardFileReading: Codable, Sendable {
    /// Each is `NAME=HEADING`.
    package var columns: [String] = []
    package var expiryFormat: String?
    package var signedOn: String?
    package var creditor: String?
    package var unpackedMax: Int?

    package init() {}

    package func options() throws(AdminError) -> ImportOptions {
        var options = ImportOptions()
        for pair in columns {
            let name = pair.prefix { $0 != "=" }
            guard let column = CardColumn(rawValue: String(name)), name.count < pair.count,
                options.columns.updateValue(String(pair.dropFirst(name.count + 1)), forKey: column)
                    == nil
            else {
                let names = CardColumn.allCases.map(\.rawValue).joined(separator: ", ")
                throw .invalid("--column takes NAME=HEADING, once for each of these: \(names)")
            }
        }
        options.expiryFormat = expiryFormat.flatMap { ExpiryFormat(rawValue: $0) }
        guard (options.expiryFormat == nil) == (expiryFormat == nil) else {
            throw .invalid("--expiry-format takes mmyy, yymm or date")
        }
        options.signedOn = signedOn.flatMap { CivilDay(written: $0) }
        guard (options.signedOn == nil) == (signedOn == nil) else {
            throw .invalid("--signed-on takes a day, such as 2024-03-31")
        }
        options.creditor = creditor
        options.unpackedByteCountMax = unpackedMax ?? ImportOptions.byteCountMax
        guard (1...ImportOptions.byteCountMax).contains(options.unpackedByteCountMax) else {
            throw .invalid("--unpacked-max takes 1 to \(ImportOptions.byteCountMax) bytes")
        }
        return options
    }
}

/// A call of a run. The body has the run's token, which stands for the signature of its start.
package struct CardPieceInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case piece }
    package static let route = ChangeRoute("cards", rule: .unsigned, audit: AuditPolicy(.staff))

    /// A `RunAnswer`, with its bytes in Base64.
    package struct Answer: Codable, Sendable {
        package let next: RunAnswer.Next
        package let tally: RunTally
        package let part: String?
        package let bytes: String
        package let leftOut: String
    }

    package init() {}

    /// The token, the call's number and perhaps a piece in Base64, with a blank between them.
    package static func body(token: String, number: Int, piece: [UInt8]?) -> String {
        "\(token) \(number)" + (piece.map { " " + Base64.encoded($0) } ?? "")
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let words = call.body.split(separator: 32, maxSplits: 2, omittingEmptySubsequences: false)
        let piece = words.dropFirst(2).first.flatMap { Base64.decoded(Array($0)) }
        guard words.count == (piece == nil ? 2 : 3),
            let number = Int(String(decoding: words[1], as: UTF8.self))
        else { throw .invalid("the body is not a call of a run") }
        let answer = try await atDesk { () throws(RunFault) in
            try await call.node.cardFiles.call(
                token: String(decoding: words[0], as: UTF8.self), number: number, piece: piece)
        }
        return ChangeAnswer(
            json: Answer(
                next: answer.next, tally: answer.tally, part: answer.part?.rawValue,
                bytes: Base64.encoded(answer.bytes), leftOut: Base64.encoded(answer.leftOut)))
    }
}

extension RunTally {
    /// The counts that are not zero, such as `3 rows, 2 created, 1 refused`.
    package var summary: String {
        let counts = [
            (rows, rows == 1 ? "row" : "rows"), (created, "created"), (joined, "joined"),
            (unchanged, "unchanged"), (refused, "refused"), (invalid, "invalid"),
            (cards, cards == 1 ? "card" : "cards"),
            (mandates, mandates == 1 ? "mandate" : "mandates"), (leftOut, "left out"),
        ].filter { $0.0 > 0 }.map { "\($0) \($1)" }
        return counts.isEmpty ? "no rows" : counts.joined(separator: ", ")
    }
}
