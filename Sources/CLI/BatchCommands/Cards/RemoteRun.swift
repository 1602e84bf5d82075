import Admin
import CardFiles
import CommandKit
import ConfigText
import Environment
import Glibc
import WebWire

/// An import or export at one node, from its signed start to its signed end.
struct RemoteRun {
    private let node: AdminOption
    private let token: String
    private var number = 0
    private var toldAt = ContinuousClock.now
    /// Names the run in its signed steps.
    private var input: CardRunInput

    /// - Parameter file: SHA-256 of an import's file.
    init(
        _ action: CardRunInput.Action, _ owner: CardOwnerOption, file: [UInt8]? = nil, body: String
    ) throws(CommandFailure) {
        (node, input) = (try owner.node.pinned(), owner.runInput)
        var start = input
        (start.file, start.digest) = (
            file.map(Hexadecimal.text), AdminCall.digest(of: Array(body.utf8))
        )
        let ticket = try node.changeCards(action, start, body: body, as: CardRunInput.Ticket.self)
        (input.run, token) = (ticket.run, ticket.token)
    }

    func beginStoring(skipsInvalid: Bool) throws(CommandFailure) {
        var input = input
        input.skipInvalid = skipsInvalid
        try node.changeCards(.import, input)
    }

    /// Frees the node, and has the counts logged. Returns a warning if that fails.
    @discardableResult
    func end() -> String? {
        do { try node.changeCards(.end, input) } catch {
            return "the run's counts may be missing from the audit log: \(error.what)"
        }
        return nil
    }

    /// Makes calls until a pass has ended.
    ///
    /// - Parameter file: the one that the node reads.
    mutating func pass(
        _ doing: String, sending file: EncryptedFile? = nil,
        _ take: (CardPieceInput.Answer) throws(CommandFailure) -> Void = { _ in }
    ) throws(CommandFailure) -> RunTally {
        var (offset, wantsPiece) = (0, true)
        while true {
            let piece = wantsPiece ? try file?.piece(at: offset) : nil
            offset += piece?.count ?? 0
            let answer = try call(piece, about: file?.path)
            try take(answer)
            guard answer.next != .ended else { return answer.tally }
            wantsPiece = answer.next == .wantsPiece
            guard .now - toldAt >= .seconds(1) else { continue }
            toldAt = .now
            Console.progress("\(doing): \(answer.tally.summary)")
        }
    }

    /// The node answers a repeated call as it did the first, so a lost answer loses no line.
    private mutating func call(
        _ piece: [UInt8]?, about path: String?
    ) throws(CommandFailure) -> CardPieceInput.Answer {
        number += 1
        let (address, target) = (try node.address(), AdminTarget(.piece, CardPieceInput()).text)
        let body = CardPieceInput.body(token: token, number: number, piece: piece)
        let end = ContinuousClock.now + .seconds(CardOwnerOption.patienceSeconds)
        var silences = 0
        while true {
            let answer = try? LocalHTTP.post(target, to: address, body: body)
            if let answer, answer.status == 200 { return try node.decoded(answer.body) }
            if let answer, answer.status != 503 || .now >= end {
                let isBadFile = answer.status == 422
                throw CommandFailure(
                    isBadFile ? .badConfiguration : .tryAgain,
                    ChangeAnswer(received: answer.body).line, at: isBadFile ? path : "\(address)",
                    remedy: "repeat the command"
                ).withOwnRemedy
            }
            if answer == nil { silences += 1 }
            // A node that has ended has forgotten the run.
            guard silences < 5 else { throw node.noAnswer(address) }
            usleep(500_000)
        }
    }
}

extension CardPieceInput.Answer {
    var decodedBytes: [UInt8] { Base64.decoded(Array(bytes.utf8)) ?? [] }
    var decodedLeftOut: [UInt8] { Base64.decoded(Array(leftOut.utf8)) ?? [] }
}

private func failure(to verb: String, _ path: String) -> CommandFailure {
    CommandFailure(
        .unavailable, "cannot \(verb) it: \(String(cString: strerror(errno)))", at: path,
        remedy: "check the path, its owner, and the free disk space")
}

/// A card file that is read in pieces, several times.
final class EncryptedFile {
    let path: String
    private let descriptor: Int32

    init(_ path: String) throws(CommandFailure) {
        // Without the flag, a named pipe would wait for its writer.
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw failure(to: "read", path) }
        (self.path, self.descriptor) = (path, descriptor)
        var facts = stat()
        guard fstat(descriptor, &facts) == 0, facts.st_mode & S_IFMT == S_IFREG,
            facts.st_size <= ImportOptions.byteCountMax
        else {
            throw CommandFailure(
                .badConfiguration, "this is not a regular file of at most 2 GiB", at: path,
                remedy: "the file is read twice, so save a stream first; have a larger one split")
        }
        // Numbers in clear must not reach the admin port.
        guard CipherText.beginsAsMessage(try piece(at: 0)) else {
            let fault = CipherFault.notEncrypted
            throw CommandFailure(.badConfiguration, fault.what, at: path, remedy: fault.remedy)
        }
    }

    deinit { close(descriptor) }

    /// Empty at the end.
    func piece(at offset: Int) throws(CommandFailure) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: ImportOptions.pieceByteCountMax)
        let count = pread(descriptor, &bytes, bytes.count, offset)
        guard count >= 0 else { throw failure(to: "read", path) }
        return Array(bytes[..<count])
    }

    func digest() throws(CommandFailure) -> [UInt8] {
        var (digest, offset) = (FileDigest(), 0)
        while case let piece = try piece(at: offset), !piece.isEmpty {
            digest.add(piece)
            offset += piece.count
        }
        return digest.bytes
    }
}

/// A file that has the ending `.part` until it is whole. An unfinished one is removed.
final class DraftFile {
    let path: String
    private let descriptor: Int32
    private var isKept = false
    var draft: String { path + ".part" }

    init(_ path: String, header: [UInt8] = []) throws(CommandFailure) {
        let flags = O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW
        let descriptor = open(path + ".part", flags, 0o600)
        guard descriptor >= 0 else { throw failure(to: "write", path) }
        (self.path, self.descriptor) = (path, descriptor)
        try add(header)
    }

    deinit {
        close(descriptor)
        if !isKept { unlink(draft) }
    }

    func add(_ bytes: [UInt8]) throws(CommandFailure) {
        guard Console.write(bytes, to: descriptor) else { throw failure(to: "write", draft) }
    }

    func keepDraft() { isKept = true }

    func finish() throws(CommandFailure) {
        keepDraft()
        guard fsync(descriptor) == 0, rename(draft, path) == 0 else {
            throw failure(to: "write", path)
        }
    }
}
