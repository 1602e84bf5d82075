public import Clearing

/// Finds the message in a bank's file, and gives its events to the reader of its kind.
///
/// The message is known by its element and not by its namespace, of which banks and countries have
/// their own. It may stand in an envelope, and beside others.
public struct BankMessage: Sendable {
    private let profile: BankProfile?
    private var reader: (any MessageReader)?
    private var found: ForeignFacts?
    private var firstLine: Int?
    private var otherAccount: ClearingError?
    private var unclearCount = 0

    /// More have one cause, and would bury the other breaks.
    private static let unclearCountMax = 100

    public init(profile: BankProfile?) {
        self.profile = profile
    }

    public var facts: ForeignFacts { found ?? ForeignFacts(format: "") }

    public mutating func take(_ events: [XMLEvent]) throws(ClearingError) -> [ForeignLine] {
        var lines: [ForeignLine] = []
        for event in events {
            if reader == nil { try begin(at: event) }
            guard let ended = try reader?.take(event, into: &lines) else { continue }
            // Kept only while every message has one.
            if found == nil || otherAccount != nil { otherAccount = reader?.otherAccount }
            found = found?.joined(with: ended) ?? ended
            reader = nil
        }
        return lines.map { line in
            guard case .unclear(let text) = line.content else { return line }
            unclearCount += 1
            if unclearCount > Self.unclearCountMax {
                return ForeignLine(row: line.row, .ignored(text))
            }
            let isLast = unclearCount == Self.unclearCountMax
            let more = "; `sunny settlement inspect` shows any further ones"
            return isLast ? ForeignLine(row: line.row, .unclear(text + more)) : line
        }
    }

    public func end() throws(ClearingError) {
        // A refused file is not registered, so it is read again with new settings.
        if let otherAccount { throw otherAccount }
        guard found == nil else { return }
        throw ClearingError(
            line: firstLine ?? 1, "it is no pain.002, camt.053 or camt.054",
            remedy: "take it out of this folder, and have the bank send one of these")
    }

    private mutating func begin(at event: XMLEvent) throws(ClearingError) {
        guard case .start(let name, let namespace, _, let line) = event else { return }
        firstLine = firstLine ?? line
        func format(_ kind: String) -> String {
            let tail = namespace.firstRange(of: "\(kind).001.").map { namespace[$0.upperBound...] }
            let version = tail?.prefix(2).filter { $0.isASCII && $0.isNumber } ?? ""
            return version.isEmpty ? kind : "\(kind).001.\(version)"
        }
        switch name {
        case "CstmrPmtStsRpt": reader = StatusReader(format: format("pain.002"), profile: profile)
        case "BkToCstmrStmt":
            reader = StatementReader(.statement, format: format("camt.053"), profile: profile)
        case "BkToCstmrDbtCdtNtfctn":
            reader = StatementReader(.notification, format: format("camt.054"), profile: profile)
        default: break
        }
    }
}

/// Reads the events of one message, from its element on.
protocol MessageReader: Sendable {
    /// Returns the message's facts at its end.
    mutating func take(_ event: XMLEvent, into lines: inout [ForeignLine]) throws(ClearingError)
        -> ForeignFacts?
    /// The fault of a message that has no account of the gateway.
    var otherAccount: ClearingError? { get }
}

extension MessageReader {
    var otherAccount: ClearingError? { nil }
}

extension ForeignFacts {
    /// The facts of a file with both parts. A day is closed by the latest statement in it.
    func joined(with next: ForeignFacts) -> ForeignFacts {
        let isLater =
            next.closesDay == closesDay ? day.map { $0 < next.day ?? $0 } ?? true : next.closesDay
        var joined = isLater ? next : self
        joined.id = id.flatMap { id in next.id.map { digest(of: [id, $0]) } }
        joined.steps = Array((steps + next.steps).prefix(FileStep.countMax))
        return joined
    }
}

/// FNV-1a in 16 hexadecimal digits at most. It tells a bank's references apart, and keeps their
/// free text out of the cluster.
func digest(of parts: [String]) -> String {
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    for part in parts {
        for byte in part.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        hash = (hash ^ 0xFF) &* 0x100_0000_01B3
    }
    return String(hash, radix: 16)
}

extension ClearingError {
    init(line: Int, _ problem: String, remedy: String = "ask the bank for a right file") {
        self.init("line \(line): \(problem): \(remedy)")
    }
}
