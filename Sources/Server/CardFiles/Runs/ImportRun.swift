import CardText
import Environment
import Payments
import Primitives
import Records
import Vault

/// Reads a file twice, as its damage shows only at its end. The first pass stores nothing, and
/// remembers a digest of each piece. The second takes only those pieces.
///
///     verifying ─▶ verified ─▶ storing ─▶ stored
struct ImportRun: Sendable {
    private enum State {
        case verifying(ImportPass, FileDigest)
        case verified
        case storing(ImportPass, piece: Int, ArraySlice<Entry>)
        case stored
    }

    /// A row that awaits its line of the mapping file.
    private enum Entry {
        case sealed(SealedRow, byteCount: Int)
        case invalid(line: Int, RowFault)
    }

    private let owner: MerchantMode
    private let digest: [UInt8]
    private let options: ImportOptions
    private let key: String
    private var pieces: [[UInt8]] = []
    private var state: State
    private(set) var tally = RunTally()

    /// Enough to see a pattern.
    private static let faultCountMax = 20
    /// Far below the command's patience.
    private static let callTime = Duration.seconds(2)

    init(
        _ owner: MerchantMode, digest: [UInt8], _ options: ImportOptions, _ parts: RunParts
    ) async throws(RunFault) {
        (self.owner, self.digest, self.options) = (owner, digest, options)
        let (key, pass) = try await Self.begin(owner, options, parts)
        (self.key, state) = (key, .verifying(pass, FileDigest()))
    }

    private static func begin(
        _ owner: MerchantMode, _ options: ImportOptions, _ parts: RunParts
    ) async throws(RunFault) -> (key: String, ImportPass) {
        guard case .key(let key)? = try await parts.ask(.key(owner)) else { throw .silentShard }
        let stream = try await parts.onWorker { () throws(RunFault) in
            try ciphering { () throws(CipherFault) in
                try parts.cipher.decrypting(
                    lockedSecret: key.lockedSecret, passphrase: parts.vault.passphrase(for: owner))
            }
        }
        return (key.fingerprint, ImportPass(stream, options, isLive: owner.isLive))
    }

    mutating func beginStoring(skipsInvalid: Bool, _ parts: RunParts) async throws(RunFault) {
        guard case .verified = state, skipsInvalid || tally.invalid == 0 else {
            throw RunFault(
                .refused, "the file is not verified, or has invalid rows",
                remedy: "use sunny cards import")
        }
        let (current, pass) = try await Self.begin(owner, options, parts)
        guard current == key else { throw RunFault(CardFileRefusal.noKey) }
        state = .storing(pass, piece: 0, [])
    }

    var next: RunAnswer.Next {
        switch state {
        case .verifying(let pass, _): pass.next
        case .storing(let pass, _, let entries): entries.isEmpty ? pass.next : .callAgain
        case .verified, .stored: .ended
        }
    }

    /// Nil when no leader has answered; the next call goes on.
    mutating func step(_ piece: [UInt8]?, _ parts: RunParts) async throws(RunFault) -> RunAnswer? {
        switch state {
        case .verifying:
            self = try await parts.onWorker { [self] () throws(RunFault) in try verified(piece) }
        case .storing(_, _, let entries):
            if entries.isEmpty {
                guard parts.vault.maySeal else {
                    throw RunFault(.unavailable, "this node cannot seal yet", remedy: "try again")
                }
                // No method has this id, so the seal is of no use outside the run.
                let id = PaymentMethodID(
                    stem: IdentifierStem(slot: owner.merchant.stem.slot, random: parts.random))
                self = try await parts.onWorker { [self] () throws(RunFault) in
                    try sealed(piece, for: id, by: parts.vault)
                }
            }
            guard let lines = try await store(parts) else { return nil }
            return RunAnswer(next: next, tally: tally, bytes: lines)
        case .verified, .stored: break
        }
        return RunAnswer(next: next, tally: tally)
    }

    // MARK: On the worker

    private static let changed = RunFault(
        .badInput, "the file has changed while it was read", remedy: "import it again")

    private func verified(_ piece: [UInt8]?) throws(RunFault) -> ImportRun {
        guard case .verifying(var pass, var whole) = state else { return self }
        var run = self
        if let piece {
            guard piece.count <= ImportOptions.pieceByteCountMax,
                pieces.count <= ImportOptions.byteCountMax / ImportOptions.pieceByteCountMax
            else { throw RunFault(.badInput, "the file is too large", remedy: "have it split") }
            whole.add(piece)
            run.pieces.append(sha256Digest(of: piece))
        }
        for row in try pass.step(piece) {
            run.tally.rows += 1
            guard case .invalid(let line, let fault) = row else { continue }
            run.tally.invalid += 1
            guard run.tally.invalid <= Self.faultCountMax else { continue }
            run.tally.faults.append("row \(line): \(fault.what); \(fault.remedy)")
        }
        guard pass.next != .ended || whole.bytes == digest else { throw Self.changed }
        run.state = pass.next == .ended ? .verified : .verifying(pass, whole)
        return run
    }

    private func sealed(
        _ piece: [UInt8]?, for id: PaymentMethodID, by vault: any CardFileVault
    ) throws(RunFault) -> ImportRun {
        guard case .storing(var pass, var place, _) = state else { return self }
        if let piece {
            guard pieces.dropFirst(place).first == sha256Digest(of: piece) else {
                throw Self.changed
            }
            place += 1
        }
        let entries = try pass.step(piece).map { read throws(RunFault) -> Entry in
            switch read {
            case .invalid(let line, let fault): return .invalid(line: line, fault)
            case .row(let row, let number):
                guard let seal = vault.seal(number, as: id, of: owner.merchant) else {
                    throw RunFault(
                        .refused, "the vault does not seal", remedy: "see sunny vault status")
                }
                let sealed = SealedRow(row: row, sealed: seal, sealedFor: id)
                return .sealed(sealed, byteCount: row.encoded.count + seal.count)
            }
        }
        var run = self
        run.state = .storing(pass, piece: place, entries[...])
        return run
    }

    // MARK: Storing

    /// The mapping's next lines; nil when rows wait and none was stored.
    private mutating func store(_ parts: RunParts) async throws(RunFault) -> [UInt8]? {
        guard case .storing(let pass, let place, var entries) = state else { return [] }
        let end = parts.loop.now + Self.callTime
        var lines: [UInt8] = []
        while !entries.isEmpty, lines.isEmpty || parts.loop.now < end {
            var (rows, count, byteCount) = ([SealedRow](), 0, 0)
            for entry in entries.prefix(CardFileAsk.rowCountMax)
            where byteCount < CardFileAsk.byteCountMax {
                count += 1
                guard case .sealed(let row, let size) = entry else { continue }
                rows.append(row)
                byteCount += size
            }
            guard case .stored(let outcomes)? = try await parts.ask(.store(owner, key: key, rows)),
                outcomes.count == rows.count
            else { break }
            var rest = outcomes[...]
            for entry in entries.prefix(count) {
                switch entry {
                case .invalid(let line, let fault): lines += MappingLine.invalid(line: line, fault)
                case .sealed(let sealed, _): lines += note(rest.removeFirst(), of: sealed.row)
                }
            }
            entries = entries.dropFirst(count)
        }
        let isDone = entries.isEmpty && pass.next == .ended
        state = isDone ? .stored : .storing(pass, piece: place, entries)
        return lines.isEmpty && !entries.isEmpty ? nil : lines
    }

    /// Counts the outcome, and returns its line.
    private mutating func note(_ outcome: RowOutcome, of row: FileRow) -> [UInt8] {
        func line(_ word: String, _ stored: StoredRow) -> [UInt8] {
            MappingLine.stored(
                row, outcome: word, customer: stored.customer, method: stored.method,
                lastFour: stored.lastFour)
        }
        switch outcome {
        case .created(let stored):
            tally.created += 1
            return line("created", stored)
        case .joined(let stored):
            tally.joined += 1
            return line("joined", stored)
        case .unchanged(let stored):
            tally.unchanged += 1
            return line("unchanged", stored)
        case .refused(let reason):
            tally.refused += 1
            return MappingLine.refused(row, reason: reason.rawValue)
        }
    }
}
