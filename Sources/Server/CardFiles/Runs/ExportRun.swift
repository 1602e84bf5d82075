import CardText
import Environment
import Gateway
import Payments
import Primitives
import Records

/// Encrypts a merchant's cards and then its mandates, a page in each call. A number is in clear
/// only on the worker, between its seal and the cipher.
struct ExportRun: Sendable {
    private enum State {
        case before(ExportPart)
        case within(ExportPart, any CipherStream, FileDigest, after: String)
        /// The totals are not yet in the merchant's book.
        case finishing
        case finished
    }

    private let owner: MerchantMode
    private let run: UInt64
    private let publicKey: [UInt8]
    private var state = State.before(.cards)
    private(set) var tally = RunTally()

    init(_ owner: MerchantMode, run: UInt64, to publicKey: [UInt8]) {
        (self.owner, self.run, self.publicKey) = (owner, run, publicKey)
    }

    var next: RunAnswer.Next { if case .finished = state { .ended } else { .callAgain } }

    /// Nil when no leader has answered; the next call goes on.
    mutating func step(_ parts: RunParts) async throws(RunFault) -> RunAnswer? {
        let (part, last): (ExportPart, String?)
        switch state {
        case .before(let first): (part, last) = (first, nil)
        case .within(let current, _, _, let after): (part, last) = (current, after)
        case .finishing: return try await finish(parts)
        case .finished: return RunAnswer(next: .ended, tally: tally)
        }
        guard case .page(let page)? = try await parts.ask(.page(owner, run: run, part, after: last))
        else { return nil }
        let answer: RunAnswer
        (self, answer) = try await parts.onWorker { [self] () throws(RunFault) in
            var next = self
            let answer = try next.write(page, of: part, parts)
            return (next, answer)
        }
        return answer
    }

    private mutating func finish(_ parts: RunParts) async throws(RunFault) -> RunAnswer? {
        let result = ExportResult(
            cards: tally.cards, mandates: tally.mandates, leftOut: tally.leftOut,
            digests: tally.digests)
        do {
            _ = try await parts.router.commit(
                .finish(run: run, result), of: owner, random: parts.random,
                deadline: parts.loop.now + RunParts.timeout)
        } catch {
            guard error.kind == .unavailable else { throw error }
            return nil
        }
        state = .finished
        return RunAnswer(next: .ended, tally: tally)
    }

    /// On the worker.
    private mutating func write(
        _ page: ExportPage, of part: ExportPart, _ parts: RunParts
    ) throws(RunFault) -> RunAnswer {
        let stream: any CipherStream
        var (digest, text, bytes) = (FileDigest(), [UInt8](), [UInt8]())
        if case .within(_, let open, let begun, _) = state {
            (stream, digest) = (open, begun)
        } else {
            stream = try ciphering { [publicKey] () throws(CipherFault) in
                try parts.cipher.encrypting(to: publicKey)
            }
            text = part == .cards ? CardFileWriter.cardHeader : CardFileWriter.mandateHeader
        }
        for row in page.rows {
            guard let number = parts.vault.open(row.sealed, as: row.sealedFor, of: owner.merchant)
            else { throw RunFault(CardFileRefusal.unreadableSeal) }
            text += number.read { CardFileWriter.line(row.row, number: $0) }
        }
        if !text.isEmpty { bytes += try Self.output(of: stream, for: text) }
        if page.next == nil { bytes += try Self.output(of: stream, for: []) }
        digest.add(bytes)
        if part == .cards {
            tally.cards += page.rows.count
        } else {
            tally.mandates += page.rows.count
        }
        tally.leftOut += page.leftOut.count
        if let after = page.next {
            state = .within(part, stream, digest, after: after)
        } else {
            tally.digests.append(digest.bytes)
            state = part == .cards ? .before(.mandates) : .finishing
        }
        let leftOut = page.leftOut.flatMap {
            CardFileWriter.plainLine([$0.customer, $0.method, $0.reason.rawValue])
        }
        return RunAnswer(next: .callAgain, tally: tally, part: part, bytes: bytes, leftOut: leftOut)
    }

    private static func output(
        of stream: any CipherStream, for text: [UInt8]
    ) throws(RunFault) -> [UInt8] {
        try ciphering { () throws(CipherFault) in
            var (step, bytes) = (try stream.next(text), [UInt8]())
            while case .output(let more) = step {
                bytes += more
                step = try stream.next(nil)
            }
            guard step == (text.isEmpty ? .ended : .wantsInput) else { throw .crashed }
            return bytes
        }
    }
}
