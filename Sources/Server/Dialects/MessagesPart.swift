import ConfigText
import ISO8583

/// The part `messages` of a dialect: `common`, and a plan for each operation.
struct MessagesPart {
    private typealias Operation = Dialect.Operation

    /// An entry, with the place in the file that has set it.
    private struct Line {
        let entry: MessagePlan.Entry
        let section: ConfigurationSection
        let key: String
    }

    private struct Draft {
        var types: (first: MessageType, repeated: MessageType, answer: MessageType)?
        var lines: [Line] = []
        var codes: CodesPart
    }

    let section: ConfigurationSection
    private let codes: CodesPart
    private var values: ValuePart

    init(_ root: ConfigurationSection, _ answers: AnswerRules) throws(CommandFailure) {
        section = try root.section(
            "messages", keys: ["common"] + Operation.allCases.map(\.rawValue))
        codes = try CodesPart(root, at: answers.code)
        values = ValuePart(answers)
    }

    mutating func read(
        _ fields: inout FieldsPart
    ) throws(CommandFailure) -> [Dialect.Operation: MessagePlan] {
        var common: [Line] = []
        if section.has("common") {
            try add(section.section("common", keys: nil), to: &common, &fields)
        }
        var drafts: [Operation: Draft] = [:]
        var plans: [Operation: MessagePlan] = [:]
        for operation in section.keys.compactMap(Operation.init(rawValue:)) {
            let message = try section.section(
                operation.rawValue,
                keys: ["like", "type", "repeat", "answer", "fields", "omit", "codes"])
            var draft = try message.value(
                "like", expecting: "the name of a message that stands above",
                else: Draft(lines: operation.isNetwork ? [] : common, codes: codes)
            ) { Operation(rawValue: $0).flatMap { drafts[$0] } }
            let types = try Self.types(message, inherited: draft.types)
            draft.types = types
            try omit(message, from: &draft.lines, &fields)
            if message.has("fields") {
                try add(message.section("fields", keys: nil), to: &draft.lines, &fields)
            }
            if message.has("codes") {
                draft.codes = try CodesPart(message, at: values.answers.code).over(draft.codes)
            }
            for line in draft.lines { try Self.check(line, in: operation) }
            try checkRoom(draft.lines, fields)
            drafts[operation] = draft
            plans[operation] = MessagePlan(
                type: types.first, repeatType: types.repeated, answerType: types.answer,
                entries: draft.lines.map(\.entry), codes: draft.codes.table)
        }
        return plans
    }

    private static func types(
        _ message: ConfigurationSection,
        inherited: (first: MessageType, repeated: MessageType, answer: MessageType)?
    ) throws(CommandFailure) -> (first: MessageType, repeated: MessageType, answer: MessageType) {
        let usual = message.has("type") ? nil : inherited
        func request(_ key: String, else type: MessageType?) throws(CommandFailure) -> MessageType {
            try message.value(
                key, expecting: "the four digits of a request or an advice, such as 0100",
                else: type
            ) { MessageType($0).flatMap { $0.expectsResponse ? $0 : nil } }
        }
        let first = try request("type", else: usual?.first)
        let answer = try message.value(
            "answer", expecting: "the four digits of an answer, such as 0430",
            else: usual?.answer ?? first.response
        ) { MessageType($0).flatMap { $0.expectsResponse ? nil : $0.first } }
        return (first, try request("repeat", else: usual?.repeated ?? first), answer)
    }

    private func omit(
        _ message: ConfigurationSection, from lines: inout [Line], _ fields: inout FieldsPart
    ) throws(CommandFailure) {
        guard message.has("omit") else { return }
        for text in try message.list("omit", expecting: "a list of fields", { $0 }) {
            let place = try fields.place(text, message, "omit")
            lines.removeAll { $0.entry.place.overlaps(place) }
        }
    }

    /// Adds the lines of a section, in place of inherited ones.
    private mutating func add(
        _ section: ConfigurationSection, to lines: inout [Line], _ fields: inout FieldsPart
    ) throws(CommandFailure) {
        var own: [Line] = []
        for key in section.keys {
            let place = try fields.place(key, section, key)
            if let other = own.first(where: { $0.entry.place.overlaps(place) }) {
                throw section.failure(
                    key, "the field is set twice: also at \(section.place(of: other.key))",
                    remedy: "set either the whole field or its subfields, each once")
            }
            let entry = MessagePlan.Entry(place, try values.read(section, key, for: place))
            own.append(Line(entry: entry, section: section, key: key))
            lines.removeAll { $0.entry.place.overlaps(place) }
        }
        lines += own
    }

    /// Refuses facts that the operation does not have, or that no single node has together.
    private static func check(_ line: Line, in operation: Operation) throws(CommandFailure) {
        let facts = line.entry.value.facts
        let clocks = line.entry.value.alternatives.joined().compactMap {
            if case .time(let clock, _) = $0 { clock } else { nil }
        }
        let lacking =
            facts.first { !operation.has($0) }?.rawValue
            ?? clocks.first { !operation.has($0) }?.rawValue
        if let lacking {
            throw line.section.failure(
                line.key, "the message \(operation.rawValue) has no $\(lacking)",
                remedy: "set the field only in messages that have it, or list it under omit")
        }
        guard !operation.isNetwork, let late = facts.first(where: \.isOfOwner) else { return }
        guard clocks.isEmpty && facts.allSatisfy(\.isOfOwner) || line.entry.continuesCardNumber
        else {
            throw line.section.failure(
                line.key,
                "$\(late.rawValue) is added last, and cannot share a value with other facts",
                remedy: "split the field into subfields; only $card_number may begin a longer value"
            )
        }
    }

    /// Refuses subfields that together may be longer than their field.
    private func checkRoom(_ lines: [Line], _ fields: FieldsPart) throws(CommandFailure) {
        var taken: [FieldNumber: Int] = [:]
        for line in lines {
            let (place, definition) = (line.entry.place, line.entry.place.definition)
            guard let key = place.subfield, let form = fields.format(of: place.field)?.form,
                let room = fields.table[place.field]?.room
            else { continue }
            var count = values.longest(line.entry.value, in: place)
            if definition.content == .binary { count /= 2 }
            if definition.length == .fixed { count = definition.room }
            var sum = taken[place.field] ?? 0
            switch form {
            case .positional: continue
            case .bitmapped(let encoding):
                if sum == 0 { sum = encoding == .binary ? 8 : 16 }
                sum += definition.byteCountWithPrefix(ofValue: count)
            case .tagged(let tagByteCount, let length, _):
                sum += tagByteCount + length.byteCount + definition.byteCount(ofValue: count)
            case .berTLV:
                let bytes = definition.byteCount(ofValue: count)
                sum += 4 - key.leadingZeroBitCount / 8 + (bytes < 0x80 ? 1 : 3) + bytes
            }
            guard sum <= room else {
                throw line.section.failure(
                    line.key,
                    "the subfields may take \(sum) places, and field \(place.field) has \(room)",
                    remedy: "correct the field's format, or give the subfields shorter ones")
            }
            taken[place.field] = sum
        }
    }
}

extension Place {
    fileprivate func overlaps(_ other: Place) -> Bool {
        field == other.field
            && (subfield == nil || other.subfield == nil || subfield == other.subfield)
    }
}

extension Dialect.Operation {
    /// Whether it belongs to an earlier request.
    private var hasOriginal: Bool { !isNetwork && ![.authorize, .sale, .verify].contains(self) }

    fileprivate func has(_ fact: Fact) -> Bool {
        switch fact {
        case .stan, .acquirerID: true
        case .station: isNetwork
        case .cvc, .cryptogram, .cryptogramHex: !isNetwork && !hasOriginal
        case .originalType, .originalSTAN, .hostReference, .approvalCode: hasOriginal
        case .remainingAmount, .releasedAmount, .reversalReason:
            self == .reverse || self == .release
        default: !isNetwork
        }
    }

    fileprivate func has(_ clock: TimePattern.Clock) -> Bool {
        clock.isOfOriginal ? hasOriginal : clock != .expiry || !isNetwork
    }
}
