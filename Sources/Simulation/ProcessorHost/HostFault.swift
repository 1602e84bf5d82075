package import Acquirer
import ISO8583
package import Processors

/// A fault that the host was told to show: `NAME [GROUP] [MS | RC] [count N]`.
package struct HostFault: Hashable, Sendable, CustomStringConvertible {
    package enum Name: String, CaseIterable, Sendable {
        case dark, stall, delay, late, silence, cut, endless, duplicate, decline, refuse
        case disconnectBefore = "disconnect before"
        case disconnectAfter = "disconnect after"
        case keyRevoked = "401"
        case rateLimited = "429"
        case storedError = "500"
        case badGateway = "502"
        case unavailable = "503"
        case unknownStatus = "unknown-status"
        case otherAmount = "other-amount"
        case noticesEarly = "notices early"
        case noticesLate = "notices late"
        case noticesTwice = "notices twice"
        case noticesNever = "notices never"
    }

    let name: Name
    let group: MessageGroup
    private(set) var milliseconds: Int64?
    private(set) var code: String?
    /// The calls or notices that it still meets; nil until it is reset.
    var remainingCount: Int?

    /// Reads the words behind the name.
    init(_ name: Name, _ words: inout ControlWords) throws(ControlCommandError) {
        self.name = name
        let hasGroup = words.first.flatMap(MessageGroup.init) != nil
        group = name == .decline ? .authorization : hasGroup ? try words.group() : .all
        if name == .refuse, group == .authorization { throw .refuseTakesAdvices }
        if [.stall, .delay, .late, .noticesLate].contains(name) {
            milliseconds = try words.milliseconds()
        }
        if [.decline, .refuse].contains(name) { code = try words.responseCode().description }
        remainingCount = try words.count()
    }

    package var description: String {
        let words = [
            name.rawValue, group.rawValue, milliseconds.map { "\($0)" }, code,
            remainingCount.map { "count \($0)" },
        ]
        return words.compactMap { $0 }.joined(separator: " ")
    }
}

/// The faults that are set: one of each name and group.
struct HostFaults {
    private(set) var all: [HostFault] = []

    mutating func set(_ fault: HostFault) {
        end(fault)
        all.append(fault)
    }

    mutating func end(_ fault: HostFault) {
        all.removeAll { $0.name == fault.name && $0.group == fault.group }
    }

    var isDark: Bool { all.contains { $0.name == .dark && $0.group == .all } }

    /// Counts down the first of these faults that meets the group, the narrower first.
    mutating func take(_ names: HostFault.Name..., for group: MessageGroup) -> HostFault? {
        guard !all.isEmpty else { return nil }
        for name in names {
            guard
                let index = all.firstIndex(where: { $0.name == name && $0.group == group })
                    ?? all.firstIndex(where: { $0.name == name && $0.group == .all })
            else { continue }
            let fault = all[index]
            all[index].remainingCount? -= 1
            if all[index].remainingCount == 0 { all.remove(at: index) }
            return fault
        }
        return nil
    }

    mutating func takeCallFault(for group: MessageGroup) -> CallFault? {
        if take(.keyRevoked, for: group) != nil { return .keyRevoked }
        if take(.rateLimited, for: group) != nil { return .rateLimited }
        if let code = take(.decline, for: group)?.code { return .decline(code) }
        if group == .advice || group == .reversal, take(.refuse, for: group) != nil {
            return .refuse
        }
        if take(.storedError, for: group) != nil { return .storedError }
        if take(.unknownStatus, for: group) != nil { return .unknownStatus }
        return take(.otherAmount, for: group).map { _ in .otherAmount }
    }
}

/// One line of a processor's control port.
package enum HostCommand: Hashable, Sendable {
    case set(HostFault)
    case processor(ProcessorCommand)
    /// Without a payment, on the newest one that allows it. An act on a card may name the card.
    case act(ProcessorAct, payment: String?)
    case optionalMembers(Bool)
    case life(seed: UInt64, milliseconds: Int64)
    case endLife, disconnect, reset, status, cards, help

    static let helpLines = [
        "delay|late GROUP MS        act, and answer after MS milliseconds",
        "stall GROUP MS             act only after MS milliseconds, even if the caller has left",
        "silence GROUP              act, and never answer",
        "dark GROUP                 neither act nor answer; with all, send no notices either",
        "disconnect                 break every connection now",
        "disconnect before GROUP    break the connection, do not act",
        "disconnect after GROUP     act, and break the connection",
        "cut|endless GROUP          act, and send half of the answer, or one without an end",
        "401|429 GROUP              refuse the key, or the rate",
        "500 GROUP                  act, answer 500, and replay that for the idempotency key",
        "502|503 GROUP              answer with a proxy's HTML page: 502 acts, 503 does not",
        "unknown-status GROUP       act, and answer with a status that is not specified",
        "other-amount GROUP         act, and answer with another amount",
        "decline RC                 decline with the issuer's response code",
        "refuse GROUP RC            refuse captures, refunds or cancels",
        "notices early|never GROUP  send the calls' notices before the answer, or never",
        "notices twice GROUP        send them twice; `duplicate GROUP` is the same",
        "notices late GROUP MS      send them after MS milliseconds",
        "dispute|return [count N]   dispute the newest charges, or fail the newest refunds",
        "fail-captures [count N]    fail the newest captures after their success",
        "refund|capture [AMOUNT]    refund a payment or capture a hold, without an order",
        "cancel|expire              end a hold, by hand or before its time",
        "reverse-dispute            give the money of a dispute back",
        "dispute-again              take it a second time",
        "settle-elsewhere           leave a captured payment out of all batches",
        "update-card|replace-card   give a saved card a later expiry, or also a new number",
        "remove-card                remove a saved card, as a person in the dashboard would",
        "cards                      the saved cards with their payments, each as a line of JSON",
        "optional-members on|off    send the members that are optional, or leave them out",
        "life SEED [MS]             do these by chance, about every MS (1000); `life off` ends it",
        "settle                     close the open batch now, and pay it out",
        "resend N                   announce report or payout N once more",
        "expire-keys                forget every idempotency key",
        "reset                      take all faults back, and end the life",
        "status                     what is set and what is in the journal",
        "GROUP is all (the default), authorization, advice (captures, refunds) or reversal.",
        "Acts and `dispute` take `payment ID`, its id or reference; the default is the newest.",
        "Acts on cards take `card ID` too, or the payment that the card has made.",
        "MS is 0 to 600000. A fault ends after `count N` calls or notices, or with reset.",
    ]

    package init(_ line: String) throws(ControlCommandError) {
        var words = ControlWords(line)
        self = try Self.read(&words)
        try words.end()
    }

    private static func read(_ words: inout ControlWords) throws(ControlCommandError) -> Self {
        var verb = try words.required("a command").text
        if ["disconnect", "notices"].contains(verb), let next = words.next() {
            verb += " " + next.text
        }
        if let name = HostFault.Name(rawValue: verb) { return .set(try HostFault(name, &words)) }
        if let act = ProcessorAct(verb: verb), act != .dispute || words.first == "payment" {
            return try read(act, &words)
        }
        return switch verb {
        case "optional-members": .optionalMembers(try words.onOrOff())
        case "life": try readLife(&words)
        case "dispute": .processor(.dispute(count: try words.count() ?? 1))
        case "return": .processor(.returnRefunds(count: try words.count() ?? 1))
        case "fail-captures": .processor(.failCaptures(count: try words.count() ?? 1))
        case "resend": .processor(.resend(report: try words.fileNumber()))
        case "settle": .processor(.settle)
        case "expire-keys": .processor(.expireKeys)
        case "disconnect": .disconnect
        case "reset": .reset
        case "status": .status
        case "cards": .cards
        case "help": .help
        default: throw .unknownCommand
        }
    }

    private static func read(_ whole: ProcessorAct, _ words: inout ControlWords)
        throws(ControlCommandError) -> Self
    {
        var act = whole
        if act == .refund(nil) || act == .capture(nil), words.first ?? "payment" != "payment" {
            // Twelve digits, as in ISO 8583.
            let amount = try words.number("an amount in minor units", in: 1...999_999_999_999)
            act = act == .refund(nil) ? .refund(amount) : .capture(amount)
        }
        let namesCard = act.isOnCard && words.first == "card"
        guard words.first == "payment" || namesCard else { return .act(act, payment: nil) }
        _ = words.next()
        let what = namesCard ? "a card's id" : "a payment's id or reference"
        return .act(act, payment: try words.required(what).text)
    }

    private static func readLife(_ words: inout ControlWords) throws(ControlCommandError) -> Self {
        guard words.first != "off" else {
            _ = words.next()
            return .endLife
        }
        let seed = UInt64(try words.number("a seed, or off", in: 0...Int64.max))
        return .life(seed: seed, milliseconds: words.first == nil ? 1000 : try words.milliseconds())
    }
}
