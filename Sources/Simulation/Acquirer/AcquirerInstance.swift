import BackOffice
public import ISO8583
public import Primitives

/// The host's state of every transaction, and its answers.
///
/// | message | answer | effect |
/// |---|---|---|
/// | 0100 | 0110 | a hold, or a decline by the card's number or the amount |
/// | 0100 with a known DE 37 | 0110 | the same: captures draw on all holds of one reference |
/// | 0200 | 0210 | a hold that is captured at once, or a decline |
/// | 0220 | 0230 | capture of the original in DE 37 or DE 90; a sale without one |
/// | 0220, DE 3 20xxxx | 0230 | refund of the original in DE 37 or DE 90, or without one |
/// | 0420, 0400 | 0430, 0410 | release of the original in DE 90; a tombstone without one |
/// | 0420 with DE 95 | 0430 | release down to DE 95, of the first hold: of all of its reference |
/// | 0800 | 0810 | sign-on, sign-off, echo |
///
/// | code | for |
/// |---|---|
/// | 00 | odd but harmless advices too: for an unknown or already reversed original |
/// | 03 | a merchant number that the host has not assigned (`Admission`) |
/// | 12 | a request that was reversed before; a wrong currency; a reversal of a capture, or |
/// |    | of a sale that a file has |
/// | 13 | an amount of zero; a refund of more than is captured and not refunded |
/// | 14 | a card number with a wrong check digit |
/// | 30 | a missing or malformed element, or a message type that the host does not have |
/// | 40 | an exchange of working keys |
/// | 58 | a terminal that the host has not assigned |
/// | 61 | a capture beyond the hold and its tolerance |
/// | 63 | a missing or wrong MAC |
/// | 91 | a request for money on a connection that has signed off; where each station has one |
/// |    | session, anything on another connection, and a second sign-on (`StationTable`) |
/// | 94 | a known key with another amount, currency or operation; a STAN of an assigned terminal |
/// |    | that another message had within a day |
/// | 96 | a host whose journal is full |
///
/// A request or advice with a known key (DE 41, 11, 37) changes nothing and gets the first answer
/// again. A message that cannot be answered (without trace number or terminal, or itself a
/// response) closes the connection.
public struct AcquirerInstance: Sendable {
    public struct Options: Hashable, Sendable {
        /// Whether a reversal of an unknown original is acknowledged and forgotten, unless the
        /// control port sets another behaviour.
        public var forgetsUnknownReversals: Bool
        /// Transactions and advices that are kept, each: they live in memory, about half a kilobyte
        /// a piece. Beyond, requests are declined and advices refused.
        public var recordCountMaximum: Int
        /// How much more than a hold may be captured, in per cent of it: 0 to 100.
        public var overcapturePercent: Int64
        /// Whether each station, such as a region, has one session at a time.
        public var takesOneSession: Bool
        public var assignments = Assignments()
        /// The length of the host's own references; nil for a host that uses the gateway's.
        public var referenceDigitCount: Int?

        public init(
            forgetsUnknownReversals: Bool = false, recordCountMaximum: Int = 1_000_000,
            overcapturePercent: Int64 = 0, takesOneSession: Bool = false
        ) {
            self.takesOneSession = takesOneSession
            self.forgetsUnknownReversals = forgetsUnknownReversals
            self.recordCountMaximum = recordCountMaximum
            self.overcapturePercent = max(0, min(100, overcapturePercent))
        }
    }

    /// How a message is answered.
    struct Answer {
        let code: ResponseCode
        var approvalCode = ""
        var verification: CardVerificationResult?
        /// Of a refund whose result a file will have.
        var isDeferred = false
        var advised: AdvisedDecline?

        init(_ code: ResponseCode) {
            self.code = code
        }

        init(_ transaction: AcquirerTransaction) {
            code = transaction.responseCode
            approvalCode = transaction.approval?.code ?? ""
            verification = transaction.verification
            guard !code.isApproved else { return }
            advised = AdvisedDecline(
                maskedNumber: transaction.maskedNumber, amount: transaction.amount,
                answered: code.description)
        }
    }

    let options: Options
    var book: TransactionBook
    /// Nil for a host without a folder, which never settles.
    var desk: SettlementDesk?
    /// The faults that the host shows.
    public internal(set) var control: ControlState
    var declinesByAmount: [Int64: ResponseCode] = [:]
    /// Connections that signed off and not on again; the shell bounds the connections.
    private var signedOff: Set<SessionID> = []
    /// The sessions, where each station has one.
    private var stations = StationTable()
    private var admission: Admission

    /// A host with the records of its journal, and without faults.
    public init(options: Options = Options(), records: JournalRecords = JournalRecords()) {
        self.options = options
        book = TransactionBook(transactions: records.transactions, advices: records.advices)
        book.references = HostReferences(records.hostReferences)
        control = ControlState(forgetsUnknownReversals: options.forgetsUnknownReversals)
        admission = Admission(options.assignments, after: records)
    }

    /// All transactions, in the order of their ids. Those of the last messages may not be
    /// committed.
    public var transactions: [AcquirerTransaction] { Array(book.transactions) }

    /// Decides on a message.
    ///
    /// - Parameter now: The host's civil time, which is only recorded.
    public mutating func onMessage(
        _ message: Message, from session: SessionID, at now: Timestamp
    ) -> [Directive] {
        var directives: [Directive] = []
        // The two lines of the log, the transaction and the answer.
        directives.reserveCapacity(4)
        directives.append(.log(MessageLogEntry(.received, message, at: now)))
        guard isAnswerable(message) else { return directives + [.close(session)] }
        stations.heard(session, at: now)
        let groups = MessageGroup.groups(of: message.type)
        if control.takesDisconnectBefore(groups) { return directives + [.close(session)] }
        let answer = decide(message, from: session, at: now, groups, &directives)
        let (delivery, copyCount) = control.takeDelivery(groups)
        respond(answer, to: message, from: session, at: now, delivery, copyCount, &directives)
        return directives
    }

    /// Decides on a message whose later part cannot be read, or that cannot be trusted.
    ///
    /// - Parameter readable: The elements before the malformed one; nil when not even those are
    ///   there.
    public mutating func onMalformed(
        _ readable: Message?, code: ResponseCode = .formatError, from session: SessionID,
        at now: Timestamp
    ) -> [Directive] {
        guard let readable else { return [.close(session)] }
        var directives = [Directive.log(MessageLogEntry(.received, readable, at: now))]
        guard isAnswerable(readable) else { return directives + [.close(session)] }
        respond(
            Answer(code), to: readable, from: session, at: now,
            .inOrder(afterMilliseconds: 0), 1, &directives)
        return directives
    }

    mutating func onRound(_ mail: [Mail], today: CivilDay, now: Timestamp) -> Round {
        desk?.onRound(mail, book, today: today, now: now) ?? Round()
    }

    /// See `SettlementDesk.prepareClosing`.
    mutating func prepareClosing(today: CivilDay) -> Bool {
        desk?.prepareClosing(book, today: today) ?? false
    }

    /// The connection has ended.
    public mutating func onSessionEnded(_ session: SessionID) {
        signedOff.remove(session)
        stations.end(session)
    }

    private func isAnswerable(_ message: Message) -> Bool {
        guard message.type.expectsResponse, message.trace != nil else { return false }
        return message.type.messageClass == .networkManagement || message.contains(.terminal)
    }

    private mutating func decide(
        _ message: Message, from session: SessionID, at now: Timestamp, _ groups: [MessageGroup],
        _ directives: inout [Directive]
    ) -> Answer {
        let type = message.type.first
        if type == .networkManagementRequest {
            return manageNetwork(message, from: session, at: now, &directives)
        }
        if options.takesOneSession, !stations.holds(session) { return Answer(.issuerUnavailable) }
        guard let key = TransactionKey(message) else { return Answer(.formatError) }
        if let code = admission.refusal(of: message, key, groups[0], at: now) {
            return Answer(code)
        }
        switch type {
        case .authorizationRequest, .financialRequest:
            return request(
                message, key, at: now, groups, isSignedOff: signedOff.contains(session),
                &directives)
        case .financialAdvice:
            var answer = advise(message, key, at: now, groups, &directives)
            if desk != nil, let id = book.advice(key, isReversal: false)?.transactionID {
                answer.isDeferred =
                    book[id].kind == .refund && book[id].aftermath == .refundIsPending
            }
            return answer
        case .reversalAdvice, .reversalRequest:
            return reverse(message, key, at: now, groups, &directives)
        default:
            return Answer(.formatError)
        }
    }

    private mutating func manageNetwork(
        _ message: Message, from session: SessionID, at now: Timestamp,
        _ directives: inout [Directive]
    ) -> Answer {
        switch message.networkManagementCode {
        case .signOn?:
            return signOn(message, from: session, at: now, &directives)
        case .signOff?:
            signedOff.insert(session)
            stations.end(session)
            return Answer(.approved)
        case .echoTest?: return Answer(.approved)
        case .keyExchange?:
            // There is no transport key here under which a key could be taken.
            return Answer(KeyExchange(message) == nil ? .formatError : .functionNotSupported)
        case nil: return Answer(.formatError)
        default: return Answer(.invalidTransaction)
        }
    }

    private mutating func signOn(
        _ message: Message, from session: SessionID, at now: Timestamp,
        _ directives: inout [Directive]
    ) -> Answer {
        if options.takesOneSession {
            switch stations.signOn(StationTable.name(in: message), session, at: now) {
            case .taken: break
            case .takenFrom(let silent): directives.append(.end(silent))
            case .refused: return Answer(.issuerUnavailable)
            }
        }
        signedOff.remove(session)
        return Answer(.approved)
    }

    private func respond(
        _ answer: Answer, to message: Message, from session: SessionID, at now: Timestamp,
        _ delivery: ControlState.Delivery, _ copyCount: Int, _ directives: inout [Directive]
    ) {
        guard var response = message.response(answer.code) else {
            preconditionFailure("\(message.type) expects an answer and has none")
        }
        if !answer.approvalCode.isEmpty { response.set(.approvalCode, text: answer.approvalCode) }
        if let verification = answer.verification {
            response.set(.additionalResponseData, text: verification.rawValue)
        }
        if answer.isDeferred { response.set(.additionalResponseData, text: "PENDING") }
        if let advice = answer.advised?.advice {
            response.set(.privateData, text: AdvisedDecline.subelementHead + advice)
        }
        func send(keepsOrder: Bool, _ milliseconds: Int64) {
            let how = Directive.Delivery(
                keepsOrder: keepsOrder, afterMilliseconds: milliseconds, copyCount: copyCount)
            directives.append(.log(MessageLogEntry(.sent, response, at: now)))
            directives.append(.answer(response, to: session, how))
        }
        switch delivery {
        case .inOrder(let milliseconds): send(keepsOrder: true, milliseconds)
        case .outOfOrder(let milliseconds): send(keepsOrder: false, milliseconds)
        case .never: break
        case .disconnect: directives.append(.close(session))
        }
    }

    /// The amount and currency of a message, or the code that refuses them.
    func amountAndCurrency(
        of message: Message, else currencyOfOriginal: String? = nil
    ) -> Result<(amount: Int64, currency: String), Refusal> {
        guard let number = message.number(.amount), let amount = Int64(exactly: number) else {
            return .failure(Refusal(.formatError))
        }
        let currency =
            message.contains(.currency) ? message.text(.currency) : currencyOfOriginal
        guard let currency, currency.utf8.count == 3,
            currency.utf8.allSatisfy({ 0x30...0x39 ~= $0 })
        else { return .failure(Refusal(.formatError)) }
        return amount == 0
            ? .failure(Refusal(.invalidAmount)) : .success((amount, currency))
    }

    /// A refusal and its code.
    struct Refusal: Error {
        let code: ResponseCode

        init(_ code: ResponseCode) {
            self.code = code
        }
    }
}
