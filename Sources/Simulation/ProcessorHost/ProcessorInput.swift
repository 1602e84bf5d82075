import Primitives
import Processors
import WebWire

/// An input of a processor, as the journal keeps it for a replay.
struct ProcessorInput: Sendable {
    enum Content: Sendable {
        case time
        /// At each start, and when the accounts change.
        case setUp(origin: String, seed: UInt64, [ProcessorAccount])
        /// Its body has passed `CardMask`.
        case request(WebRequest, CallFault?)
        case command(ProcessorCommand)
        /// On the payment with this id, or on the newest one that allows it.
        case act(ProcessorAct, payment: String?)
        /// Whether optional members are left out from now on.
        case omit(Bool)
    }

    let now: Timestamp
    let clock: Timestamp
    let content: Content
}

/// A notification, with its place among all that the processor has made.
struct Notification: Sendable {
    let number: Int
    let account: String
    let body: [UInt8]
    /// Nil for the account's own URLs.
    let endpoint: String?
}

/// A processor and everything else that follows from the inputs.
struct ProcessorInstance: Sendable {
    struct Output: Sendable {
        var response = WebResponse(500)
        /// False for an input that has changed nothing.
        var needsReplay = true
        var changedCount = 0
        var lines: [ProcessorLine] = []
        var notifications: [Notification] = []
    }

    private(set) var processor: any SimulatedProcessor
    private(set) var accounts: [ProcessorAccount] = []
    private(set) var lines: [ProcessorLine] = []
    /// The acts that it has done on its own.
    private(set) var acts: [(act: ProcessorAct, payment: String)] = []
    private(set) var omitsOptionalMembers = false
    private(set) var inputCount = 0
    private var notificationCount = 0
    private var origin = ""
    private var seed: UInt64 = 0
    private var day: CivilDay?

    init(_ processor: any SimulatedProcessor) {
        self.processor = processor
    }

    /// Nil when only time has passed within a day, without an output: a replay needs no such input.
    mutating func apply(_ input: ProcessorInput) -> Output? {
        if case .setUp(let origin, let seed, let accounts) = input.content {
            (self.origin, self.seed, self.accounts) = (origin, seed, accounts)
        }
        var turn = ProcessorTurn(
            now: input.now, clock: input.clock, origin: origin, accounts: accounts,
            seed: seed &+ UInt64(inputCount))
        turn.omitsOptionalMembers = omitsOptionalMembers
        var output = Output()
        processor.onTime(&turn)
        let isQuiet =
            turn.today == day && turn.lines.isEmpty && turn.notifications.isEmpty
            && !turn.hasChanged
        switch input.content {
        case .time: if isQuiet { return nil }
        case .setUp: break
        case .request(var request, let fault):
            request.body = CardMask.withStandIns(request.body)
            output.response = processor.onRequest(request, fault: fault, &turn)
            if isQuiet, request.method == "GET", type(of: processor).hasPureReads {
                output.needsReplay = false
                return output
            }
        case .command(let command): output.changedCount = processor.onCommand(command, &turn)
        case .act(let act, let payment):
            if let payment = perform(act, on: payment, &turn) {
                acts.append((act, payment))
                output.changedCount = 1
            } else if isQuiet {
                output.needsReplay = false
                return output
            }
        case .omit(let omits): (omitsOptionalMembers, output.changedCount) = (omits, 1)
        }
        day = turn.today
        inputCount += 1
        lines += turn.lines
        output.lines = turn.lines
        for (account, body, endpoint) in turn.notifications {
            notificationCount += 1
            output.notifications.append(
                Notification(
                    number: notificationCount, account: account, body: body, endpoint: endpoint))
        }
        return output
    }

    /// Returns the payment or the card that it has changed.
    private mutating func perform(
        _ act: ProcessorAct, on payment: String?, _ turn: inout ProcessorTurn
    ) -> String? {
        if act.isOnCard {
            let card = processor.savedCards.last { card in
                let isNamed = payment.map {
                    card.id.lowercased() == $0.lowercased() || card.payments.contains($0)
                }
                return !card.isRemoved && isNamed != false
            }
            return card.flatMap { processor.onAct(act, payment: $0.id, &turn) ? $0.id : nil }
        }
        if let payment { return processor.onAct(act, payment: payment, &turn) ? payment : nil }
        for line in lines.reversed() where [.hold, .request, .capture, .credit].contains(line.kind)
        {
            if processor.onAct(act, payment: line.payment, &turn) { return line.payment }
        }
        return nil
    }

    /// The id of the newest payment with this id or reference, in lower case.
    func payment(named name: String) -> String? {
        lines.last { $0.payment.lowercased() == name || $0.reference.lowercased() == name }?.payment
    }
}

extension ProcessorInput: BinaryCodable {
    /// The faults without a value, by their tags.
    private static let faults: [CallFault?] = [
        nil, .refuse, .storedError, .unknownStatus, .otherAmount, .rateLimited, .keyRevoked,
    ]

    func encode(to writer: inout ByteWriter) {
        writer.fields(now, clock)
        switch content {
        case .time: writer.fields(0)
        case .setUp(let origin, let seed, let accounts):
            writer.fields(1, origin, seed, ProcessorAccount.json(accounts).bytes)
        case .request(let request, let fault):
            writer.fields(2, request.method, request.target, request.body)
            writer.fields(request.headers.map(\.name), request.headers.map(\.value))
            writer.fields(Self.faults.firstIndex(of: fault) ?? Self.faults.count)
            if case .decline(let code) = fault { writer.fields(code) }
        case .command(.dispute(let count)): writer.fields(3, count)
        case .command(.returnRefunds(let count)): writer.fields(4, count)
        case .command(.failCaptures(let count)): writer.fields(5, count)
        case .command(.resend(let report)): writer.fields(6, report)
        case .command(.settle): writer.fields(7)
        case .command(.expireKeys): writer.fields(8)
        case .act(let act, let payment): writer.fields(9, act.verb, act.amount, payment)
        case .omit(let omits): writer.fields(10, omits)
        }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        (now, clock) = (try reader.field(), try reader.field())
        let start = reader.offset
        switch try reader.readByte() {
        case 0: content = .time
        case 1:
            let (origin, seed) = (try reader.field(String.self), try reader.field(UInt64.self))
            guard let accounts = try? ProcessorAccount.all(in: reader.field()) else {
                throw .invalid(what: "accounts", offset: start)
            }
            content = .setUp(origin: origin, seed: seed, accounts)
        case 2:
            var request = WebRequest(
                try reader.field(), try reader.field(), body: try reader.field())
            let names: [String] = try reader.field()
            request.headers = zip(names, try reader.field([String].self)).map { ($0, $1) }
            let tag: Int = try reader.field()
            content = .request(
                request, tag < Self.faults.count ? Self.faults[tag] : .decline(try reader.field()))
        case 3: content = .command(.dispute(count: try reader.field()))
        case 4: content = .command(.returnRefunds(count: try reader.field()))
        case 5: content = .command(.failCaptures(count: try reader.field()))
        case 6: content = .command(.resend(report: try reader.field()))
        case 7: content = .command(.settle)
        case 8: content = .command(.expireKeys)
        case 9:
            guard let act = ProcessorAct(verb: try reader.field(), amount: try reader.field())
            else { throw .invalid(what: "act", offset: start) }
            content = .act(act, payment: try reader.field())
        case 10: content = .omit(try reader.field())
        default: throw .invalid(what: "input", offset: start)
        }
    }
}
