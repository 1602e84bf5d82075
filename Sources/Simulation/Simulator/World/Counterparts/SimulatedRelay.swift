import Environment
import Primitives

/// The operator's SMTP relay. It refuses addresses that begin with `gone`, always defers those
/// with `full`, and defers the first attempt of each mail to those with `slow`.
// Proof: a world and all its loops run on one thread.
final class SimulatedRelay: @unchecked Sendable {
    private unowned let gateway: GatewayWorld
    private var random: SeededRandom

    var isDown = false
    /// Whether some connections break behind the acceptance of their mail.
    var losesAnswers = false
    /// Whether an address must not be tried any more.
    var isForbidden: (String) -> Bool = { _ in false }
    private(set) var attemptCount = 0
    /// By `Message-ID`.
    private(set) var acceptedCounts: [String: Int] = [:]
    private var first: [String: (message: MailMessage, copy: Int)] = [:]

    init(_ gateway: GatewayWorld) {
        (self.gateway, random) = (gateway, gateway.world.makeRandom("relay"))
        for node in gateway.nodes { node.relay = self }
    }

    fileprivate func take(_ message: MailMessage) -> MailAnswer {
        attemptCount += 1
        let (id, address) = (message.messageID, message.recipient)
        if isForbidden(address) { gateway.fail("mail: \(id) was tried to \(address)") }
        let earlier = first[id]
        if let earlier, earlier.message.date == message.date {
            if earlier.copy != gateway.copyCount { gateway.fail("mail: a restore repeats \(id)") }
            if earlier.message != message { gateway.fail("mail: \(id) has changed") }
        }
        guard !isDown else { return .unavailable("no connection") }
        first[id] = (message, gateway.copyCount)
        if address.hasPrefix("gone") { return .recipientRefused(code: 550) }
        if address.hasPrefix("full") || address.hasPrefix("slow") && earlier == nil {
            return .deferred(code: 450)
        }
        acceptedCounts[id, default: 0] += 1
        return losesAnswers && random.chance(1, in: 6) ? .unavailable("no answer") : .accepted
    }
}

struct SimulatedMailSender: MailSender {
    let relay: SimulatedRelay
    let loop: any NodeLoop

    func send(_ message: MailMessage) async -> MailAnswer {
        let answer = relay.take(message)
        await loop.sleep(for: .milliseconds(40))
        return answer
    }
}
