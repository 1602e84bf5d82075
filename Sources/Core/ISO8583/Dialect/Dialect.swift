public import Primitives

/// The ISO 8583 of one host, compiled from its file: a message costs no look-up by name.
///
/// A class, so that passing it on copies nothing; it never changes.
public final class Dialect: Sendable {
    /// The messages of a dialect, by their names in the file.
    public enum Operation: String, Hashable, Sendable, CaseIterable {
        /// Holds an amount; `sale` charges it at once.
        case authorize, sale, increment, verify
        case capture, refund
        /// Gives back all of a request; `release` the part of a hold that was not captured.
        case reverse, release
        case signOn = "sign_on", signOff = "sign_off", echo, cutOver = "cut_over"
        case keyChange = "key_change"

        public var isNetwork: Bool { index >= Self.signOn.index }

        /// Its place in `allCases`. Nodes send it to each other: new cases go to the end.
        public var index: Int {
            switch self {
            case .authorize: 0
            case .sale: 1
            case .increment: 2
            case .verify: 3
            case .capture: 4
            case .refund: 5
            case .reverse: 6
            case .release: 7
            case .signOn: 8
            case .signOff: 9
            case .echo: 10
            case .cutOver: 11
            case .keyChange: 12
            }
        }
    }

    /// The name of a shipped dialect, or the path of a file.
    public let name: String
    /// Of the file's keys and values: comments and layout do not count.
    public let digest: UInt64
    /// Whether it is the dialect of links that name none.
    public let isStandard: Bool
    public let frame: FrameFormat
    public let fields: DialectFields
    public let zone: ZoneOffsets
    public let answers: AnswerRules
    public let pairing: ResponsePairing
    /// Whether the host declines a request that arrives after its own reversal.
    public let hostRemembersReversals: Bool
    public let mac: MACRule?
    /// The places into which a message puts card data or a cryptogram.
    public let secretPlaces: Set<Place>
    private let plans: [MessagePlan?]
    private let marks: OperationMarks

    public init(
        name: String, digest: UInt64, isStandard: Bool, frame: FrameFormat, fields: DialectFields,
        zone: ZoneOffsets, plans: [Operation: MessagePlan], answers: AnswerRules,
        hostRemembersReversals: Bool, mac: MACRule?
    ) {
        self.name = name
        self.digest = digest
        self.isStandard = isStandard
        self.frame = frame
        self.fields = fields
        self.zone = zone
        self.answers = answers
        self.hostRemembersReversals = hostRemembersReversals
        self.mac = mac
        self.plans = Operation.allCases.map { plans[$0] }
        marks = OperationMarks(plans)
        secretPlaces = Set(plans.values.flatMap(\.entries).filter(\.isSecret).map(\.place))
        var exceptions: [MessageType: MessageType] = [:]
        for plan in plans.values {
            for type in [plan.type, plan.repeatType] where type.response != plan.answerType {
                exceptions[type.first] = plan.answerType
            }
        }
        pairing = ResponsePairing(exceptions: exceptions)
    }

    public var specification: MessageSpecification { fields.specification }

    /// Nil when the dialect lacks the operation.
    public subscript(operation: Operation) -> MessagePlan? { plans[operation.index] }

    /// The characters that every place of a fact has room for; nil when no place has it alone.
    public func longest(_ fact: Fact) -> Int? {
        plans.compactMap { $0?.place(of: fact)?.room }.min()
    }

    // MARK: Requests

    /// The message of an operation; nil when the dialect lacks it.
    ///
    /// - Parameter isWhole: False leaves out the places of the link's owner, for `complete`.
    public func message(
        _ operation: Operation, _ facts: some FactSource, isRepeat: Bool = false,
        isWhole: Bool = true
    ) throws(EncodingError) -> Message? {
        guard let plan = self[operation] else { return nil }
        // Whole fields go into one array: setting each in a message costs several times as much.
        var layout = MessageLayout(isRepeat ? plan.repeatType : plan.type)
        var (bytes, text) = ([UInt8](), Self.scratch())
        bytes.reserveCapacity(Self.messageByteCount)
        var elements: [SubfieldFormat.Element] = []
        var composed: [(field: FieldNumber, elements: [SubfieldFormat.Element])] = []
        let entries = plan.entries
        for index in entries.indices {
            if let constant = entries[index].constant {
                let slot = MessageLayout.Slot(bytes.count, count: constant.count)
                layout.set(entries[index].place.field, slot)
                bytes += constant
                continue
            }
            let place = entries[index].place
            if isWhole || !entries[index].isOfOwner || entries[index].continuesCardNumber,
                entries[index].value.write(facts, zone, room: place.room, to: &text)
            {
                try place.fit(&text)
                guard let key = place.subfield else {
                    layout.set(place.field, MessageLayout.Slot(bytes.count, count: text.count))
                    bytes += text
                    continue
                }
                elements.append(SubfieldFormat.Element(key: key, value: text[...]))
            }
            let isLast = index + 1 == entries.count || entries[index + 1].place.field != place.field
            if isLast, !elements.isEmpty {
                composed.append((place.field, elements))
                elements = []
            }
        }
        var message = Message(consume layout, in: (consume bytes)[...])
        for one in composed { try fields.set(one.field, to: one.elements, in: &message) }
        return message
    }

    /// Adds the places of the link's owner. With a card, the message has to be wiped from here on.
    public func complete(
        _ message: inout Message, of operation: Operation, with facts: some FactSource
    ) throws(EncodingError) {
        guard let entries = self[operation]?.entries else { return }
        var text = Self.scratch()
        defer {
            text.removeAll(keepingCapacity: true)
            text += repeatElement(0, count: text.capacity)
        }
        for index in entries.indices where entries[index].isOfOwner {
            let place = entries[index].place
            if entries[index].continuesCardNumber {
                text.removeAll(keepingCapacity: true)
                guard facts.append(.cardNumber, to: &text) else {
                    fields.remove(place, from: &message)
                    continue
                }
                text += value(at: place, in: message) ?? []
            } else if !entries[index].value.write(facts, zone, room: place.room, to: &text) {
                continue
            }
            try place.fit(&text)
            try fields.set(place, to: text, in: &message)
        }
    }

    /// The operation of a request, by its type and by the constants and fields in which the
    /// operations of that type differ.
    public func operation(of request: Message) -> Operation? {
        marks.operation(of: request, in: self)
    }

    /// Room for the fields of a usual request.
    private static let messageByteCount = 512

    /// Room for the usual values, so that a card number is not left behind in a grown array.
    private static func scratch() -> [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity(128)
        return text
    }

    // MARK: Places

    /// The value with its padding: ASCII, or bytes of class `b`.
    public func value(at place: Place, in message: Message) -> ArraySlice<UInt8>? {
        guard let key = place.subfield else { return message[place.field] }
        return fields.elements(of: place.field, in: message)?.first { $0.key == key }?.value
    }

    /// The value without the blanks that pad it; for class `b` its hexadecimal digits.
    public func text(at place: Place, in message: Message) -> String? {
        guard let value = value(at: place, in: message) else { return nil }
        guard place.definition.content == .binary else {
            return String(decoding: Self.trimmed(value, place), as: UTF8.self)
        }
        let digits = value.flatMap { [UInt8(hexadecimal: $0 >> 4), UInt8(hexadecimal: $0 & 0xF)] }
        return String(decoding: digits, as: UTF8.self)
    }

    /// Sets a place to a text, which is padded; for class `b` to hexadecimal digits.
    public func set(
        _ place: Place, to text: [UInt8], in message: inout Message
    ) throws(EncodingError) {
        var value = text
        try place.fit(&value)
        try fields.set(place, to: value, in: &message)
    }

    private static func trimmed(_ value: ArraySlice<UInt8>, _ place: Place) -> ArraySlice<UInt8> {
        var value = value
        while value.last == 0x20 { value.removeLast() }
        return place.definition.padding == .leadingBlanks ? value.drop { $0 == 0x20 } : value
    }

    // MARK: Answers

    /// The response code without padding.
    public func code(of answer: Message) -> ArraySlice<UInt8>? {
        value(at: answers.code, in: answer).map { Self.trimmed($0, answers.code) }
    }

    /// Nil for an answer without a code, or with one that is not listed: its outcome is unknown.
    public func meaning(of answer: Message, to operation: Operation) -> CodeTable.Meaning? {
        code(of: answer).flatMap { self[operation]?.codes.meaning(of: $0) }
    }

    /// Whether an answer that came too late has to be reversed.
    public func mayHoldMoney(_ answer: Message) -> Bool {
        [Operation.authorize, .sale, .increment].contains { operation in
            guard self[operation]?.answerType == answer.type.first else { return false }
            switch meaning(of: answer, to: operation) {
            case .approved, .partial, nil: return true
            case .declined: return false
            // Links without a dialect keep the behaviour of the releases before dialects.
            case .unknown: return !isStandard
            }
        }
    }

    /// Whether an answer has the confirmed places as the message of these facts had them.
    public func confirms(
        _ answer: Message, _ operation: Operation, _ facts: some FactSource
    ) -> Bool {
        guard let entries = self[operation]?.entries else { return false }
        var text = Self.scratch()
        return answers.confirmed.allSatisfy { place in
            let index = entries.indices.first {
                entries[$0].place.field == place.field
                    && entries[$0].place.subfield == place.subfield
            }
            guard let index, entries[index].value.write(facts, zone, room: place.room, to: &text)
            else { return true }
            guard (try? place.fit(&text)) != nil else { return false }
            return value(at: place, in: answer)?.elementsEqual(text) ?? false
        }
    }

    /// The answer to a request, with the echoed fields and the code; nil when nothing answers it.
    public func response(to request: Message, code: String) -> Message? {
        guard let type = pairing.response(to: request.type) else { return nil }
        var response = Message(type)
        for number in answers.echoed {
            if let value = request[number] { response.set(number, value) }
        }
        return (try? set(answers.code, to: Array(code.utf8), in: &response)).map { response }
    }
}
