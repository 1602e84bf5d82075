import Acquirer
import Primitives
import Processors
import WebWire

/// The journals of a world's processors in one order, and the holds that reached them twice.
// Proof: a world and all its loops run on one thread.
final class ProcessorWitness: @unchecked Sendable {
    private(set) var lines: [ProcessorLine] = []
    /// An idempotency key hides these from the journal.
    private(set) var repeatedHolds: [String] = []
    private var calls: [String: String] = [:]

    fileprivate func saw(hold key: String, _ call: String) {
        guard let first = calls.updateValue(call, forKey: key) else { return }
        repeatedHolds.append("\(key), as \(first) and as \(call)")
    }

    fileprivate func saw<Value>(_ turn: inout ProcessorTurn, _ act: (inout ProcessorTurn) -> Value)
        -> Value
    {
        let count = turn.lines.count
        defer { lines += turn.lines[count...] }
        return act(&turn)
    }
}

/// A processor that tells a witness what it does.
struct Witnessed<Processor: SimulatedProcessor>: SimulatedProcessor {
    private var processor = Processor()
    private var witness = ProcessorWitness()

    init() {}

    init(by witness: ProcessorWitness) { self.witness = witness }

    var savedCards: [SimulatedSavedCard] { processor.savedCards }

    static func group(of request: WebRequest) -> MessageGroup { Processor.group(of: request) }

    static func headers(of notification: [UInt8], for account: ProcessorAccount, at now: Timestamp)
        -> WebHeaders
    {
        Processor.headers(of: notification, for: account, at: now)
    }

    mutating func onRequest(_ request: WebRequest, fault: CallFault?, _ turn: inout ProcessorTurn)
        -> WebResponse
    {
        if Self.group(of: request) == .authorization, let key = request.header("idempotency-key") {
            let name = JSONText(request.body)?["reference"]?.text ?? "a call"
            let outcome = fault.map { " (\($0))" } ?? ""
            witness.saw(hold: request.path + " " + key, "\(name) at \(turn.now)\(outcome)")
        }
        return witness.saw(&turn) { processor.onRequest(request, fault: fault, &$0) }
    }

    mutating func onTime(_ turn: inout ProcessorTurn) {
        witness.saw(&turn) { processor.onTime(&$0) }
    }

    mutating func onCommand(_ command: ProcessorCommand, _ turn: inout ProcessorTurn) -> Int {
        witness.saw(&turn) { processor.onCommand(command, &$0) }
    }

    mutating func onAct(_ act: ProcessorAct, payment: String, _ turn: inout ProcessorTurn) -> Bool {
        witness.saw(&turn) { processor.onAct(act, payment: payment, &$0) }
    }
}
