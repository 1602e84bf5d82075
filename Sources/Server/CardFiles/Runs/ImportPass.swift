package import CardText
import Environment
import Payments
package import Primitives

/// How to read a card file.
package struct ImportOptions: Sendable {
    package var columns: [CardColumn: String] = [:]
    package var expiryFormat: ExpiryFormat?
    package var signedOn: CivilDay?
    package var creditor: String?
    package var unpackedByteCountMax = byteCountMax

    /// Of a file, packed or unpacked: 400 bytes for each of `rowCountMax`.
    package static let byteCountMax = 2 << 30
    /// An hour of storing.
    package static let rowCountMax = 5_000_000
    /// In Base64 it fits a request to the admin port.
    package static let pieceByteCountMax = 128 << 10

    package init() {}
}

/// One reading of an encrypted file. It blocks: only on the worker.
struct ImportPass: Sendable {
    private let stream: any CipherStream
    private let byteCountMax: Int
    private var reader: CardFileReader
    private var counts = (bytes: 0, rows: 0)
    /// Waits for the cipher's end: a damaged file gives garbage before its damage is known.
    private var fault: FileFault?
    private(set) var next = RunAnswer.Next.wantsPiece

    /// About a second of storing.
    private static let stepByteCount = 256 << 10

    init(_ stream: any CipherStream, _ options: ImportOptions, isLive: Bool) {
        self.stream = stream
        byteCountMax = min(options.unpackedByteCountMax, ImportOptions.byteCountMax)
        reader = CardFileReader(
            columns: options.columns, isLive: isLive, expiryFormat: options.expiryFormat,
            signedOn: options.signedOn, creditor: options.creditor)
    }

    mutating func step(_ piece: [UInt8]?) throws(RunFault) -> [ReadRow] {
        var (input, rows) = (piece, [ReadRow]())
        let end = counts.bytes + Self.stepByteCount
        next = .callAgain
        while next == .callAgain, counts.bytes < end {
            switch try ciphering({ () throws(CipherFault) in try stream.next(input) }) {
            case .wantsInput: next = .wantsPiece
            case .output(let text): rows += try read(text)
            case .ended:
                rows += try read([])
                if let fault { throw RunFault(fault) }
                next = .ended
            }
            input = nil
        }
        return rows
    }

    private mutating func read(_ text: [UInt8]) throws(RunFault) -> [ReadRow] {
        counts.bytes += text.count
        guard counts.bytes <= byteCountMax else {
            throw RunFault(
                .badInput, "the file unpacks to more than \(byteCountMax) bytes",
                remedy: "have it split into several files")
        }
        guard fault == nil else { return [] }
        var rows: [ReadRow] = []
        do { rows = try reader.read(text) } catch { fault = error }
        counts.rows += rows.count
        guard counts.rows <= ImportOptions.rowCountMax else {
            throw RunFault(
                .badInput, "the file has more than \(ImportOptions.rowCountMax) rows",
                remedy: "have it split into several files")
        }
        return rows
    }
}
