import Environment
import ISO8583
import Links
import MAC

/// Adds the MACs of a link's messages, and checks those of its host. Loop only.
struct LinkMAC: Sendable {
    enum Verdict: Sendable {
        case authentic
        case wrong
        case missing
        case unchecked(MACFailure)
    }

    let rule: MACRule
    private let specification: MessageSpecification
    private let key: (any MessageAuthenticator)?
    private let previousKey: (any MessageAuthenticator)?

    /// Nil for a dialect without a MAC.
    init?(_ dialect: Dialect, _ options: HostLinkOptions) {
        guard let rule = dialect.mac else { return nil }
        self.rule = rule
        specification = dialect.specification
        key = options.authenticator
        previousKey = options.previousAuthenticator
    }

    /// Tries the key.
    func probe(then completion: @escaping @Sendable (Result<[UInt8], MACFailure>) -> Void) {
        // Two blocks, so that the retail MAC uses both parts of its key.
        compute([UInt8](repeating: 0, count: 16), then: completion)
    }

    /// Puts the MAC into the message.
    func sign(_ message: inout Message, on loop: any NodeLoop) async -> Result<Void, SigningFault> {
        guard var covered = try? rule.prepare(&message, specification: specification) else {
            return .failure(.malformed)
        }
        let result: Result<[UInt8], MACFailure> = await loop.suspend { resumption in
            compute(covered) { resumption.resume(returning: $0) }
            for index in covered.indices { covered[index] = 0 }
        }
        return result.map { rule.place($0, in: &message) }.mapError(SigningFault.key)
    }

    func check(_ message: Message, then completion: @escaping @Sendable (Verdict) -> Void) {
        check(message, by: compute) { verdict in
            guard case .wrong = verdict, let previousKey else { return completion(verdict) }
            check(message, by: previousKey.authenticate) {
                // A previous key that is gone must not stop the link.
                if case .authentic = $0 { completion(.authentic) } else { completion(.wrong) }
            }
        }
    }

    private func check(
        _ message: Message,
        by compute: ([UInt8], @escaping @Sendable (Result<[UInt8], MACFailure>) -> Void) -> Void,
        then completion: @escaping @Sendable (Verdict) -> Void
    ) {
        guard var covered = rule.coveredBytes(ofReceived: message) else {
            return completion(.missing)
        }
        compute(covered) { [rule] result in
            switch result {
            case .success(let mac): completion(rule.matches(mac, message) ? .authentic : .wrong)
            case .failure(let failure): completion(.unchecked(failure))
            }
        }
        for index in covered.indices { covered[index] = 0 }
    }

    private func compute(
        _ data: [UInt8], then completion: @escaping @Sendable (Result<[UInt8], MACFailure>) -> Void
    ) {
        guard let key else {
            return completion(
                .failure(.unavailable(reason: "the link has no MAC key", remedy: "set mac_key")))
        }
        key.authenticate(data, then: completion)
    }
}

enum SigningFault: Error {
    /// The message does not fit the dialect.
    case malformed
    case key(MACFailure)
}
