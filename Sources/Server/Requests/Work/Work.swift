package import Payments
package import Primitives
import Vault

/// Names a piece of work alike on every node. It has ids and digests, and no text of a user.
package struct WorkName: Hashable, Sendable, CustomStringConvertible {
    /// Shared by the pieces that one bug is likely to hit together, such as a merchant's invoices.
    package let family: String
    /// Empty where the family has one piece.
    package let subject: String

    package init(_ family: String, _ subject: String = "") {
        (self.family, self.subject) = (family, subject)
    }

    package static func timers(of merchant: MerchantID) -> Self { Self("timers of \(merchant)") }

    package var description: String { subject.isEmpty ? family : "\(family): \(subject)" }

    /// For the command line.
    package var id: String { "work_" + Self.digest(Array(description.utf8)) }

    /// Too short to confirm a guess of the content, or to pass for a card number.
    package static func digest(_ bytes: [UInt8]) -> String {
        sha256Digest(of: bytes).prefix(4).map {
            String($0 >> 4, radix: 16) + String($0 & 15, radix: 16)
        }
        .joined()
    }
}

/// The shard that shows the break of money which waits for some work.
package enum MoneyPlace: Hashable, Sendable {
    case withObject(IdentifierStem)
    case shard(UInt32)
}

/// A piece of work that a node is doing. Its name is made only after a trap, or while some work is
/// set aside, so the cases on a payment's path allocate nothing.
package enum Work: Sendable {
    /// At the node that the client has reached. The checksum is zero where a key tells it apart.
    case request(
        MerchantMode, route: String, path: String, variant: String, bodyCount: Int32,
        checksum: UInt16)
    /// At the shard's leader.
    case command(MerchantMode, kind: String, fingerprint: [UInt8])
    /// The same without an idempotency key, and so without a fingerprint.
    case keylessCommand(MerchantMode, kind: String, MerchantCommand)
    /// At the owner of the links, for the shard of another node. An advice names no payment.
    case message(link: String, bytes: [UInt8], sender: GroupID, PaymentID?)
    /// A payment's messages, their answers and its recovery.
    case payment(PaymentID, MerchantMode)
    case other(money: MoneyPlace? = nil, @Sendable () -> WorkName)

    package var name: WorkName {
        switch self {
        case .request(let owner, let route, let path, let variant, let bodyCount, let checksum):
            WorkName(
                "request \(route) of \(owner.label)",
                WorkName.digest(Array("\(path) \(variant) \(bodyCount) \(checksum)".utf8)))
        case .command(let owner, let kind, let fingerprint):
            WorkName("command \(kind) of \(owner.label)", WorkName.digest(fingerprint))
        case .keylessCommand(let owner, let kind, let command):
            WorkName("command \(kind) of \(owner.label)", WorkName.digest(command.repeatedPart))
        case .message(let link, _, _, let payment?):
            WorkName("request to \(link) of slot \(payment.stem.slot.rawValue)", "\(payment)")
        case .message(let link, let bytes, let sender, nil):
            WorkName("advice to \(link) of shard \(sender.rawValue)", WorkName.digest(bytes))
        case .payment(let id, let owner): WorkName("payment of \(owner.label)", "\(id)")
        case .other(_, let name): name()
        }
    }

    /// Nil where no money waits for it.
    package var money: MoneyPlace? {
        switch self {
        case .request, .command, .keylessCommand: nil
        case .message(_, _, let sender, let payment): payment == nil ? .shard(sender.rawValue) : nil
        case .payment(let id, _): .withObject(id.stem)
        case .other(let money, _): money
        }
    }
}

extension Work {
    @inline(never)
    package static func command(_ request: MerchantRequest) -> Work {
        let kind: String =
            switch request.command {
            case .createPayment: "createPayment"
            case .object(let inner): caseName(of: inner)
            default: caseName(of: request.command)
            }
        let owner = MerchantMode(merchant: request.merchant, isLive: request.isLive)
        if request.claim.isMinted { return .keylessCommand(owner, kind: kind, request.command) }
        return .command(owner, kind: kind, fingerprint: request.claim.fingerprint)
    }

    package static func query(_ query: MerchantQuery, of owner: MerchantMode) -> Work {
        .other {
            WorkName(
                "query \(caseName(of: query)) of \(owner.label)", WorkName.digest(query.encoded))
        }
    }

    /// Each address is a family of its own, as a page names no merchant.
    package static func page(_ path: String, query: String, bodyCount: Int, checksum: UInt16)
        -> Work
    {
        .other {
            WorkName(
                "page \(WorkName.digest(Array(path.utf8)))",
                WorkName.digest(Array("\(query) \(bodyCount) \(checksum)".utf8)))
        }
    }

    package static func payment(_ payment: Payment) -> Work {
        .payment(payment.id, MerchantMode(merchant: payment.merchant, isLive: payment.isLive))
    }

    /// The look-ups of a payment at its processor.
    package static func watch(of id: PaymentID) -> Work { timer(nil, id.stem, nil) }

    /// - Parameter kind: nil for a payment.
    package static func timer(_ kind: RecordKind?, _ stem: IdentifierStem, _ owner: MerchantMode?)
        -> Work
    {
        let prefix: String? =
            switch kind {
            case nil: "pi_"
            case .subscription: "sub_"
            case .invoice: "in_"
            case .payout: "po_"
            default: nil
            }
        return .other(money: prefix.map { _ in .withObject(stem) }) {
            // Few merchants share a slot.
            let holder = owner?.label ?? "slot \(stem.slot.rawValue)"
            let subject = kind.map { "\($0)" } ?? "payment"
            return WorkName("\(subject) timer of \(holder)", (prefix ?? "") + stem.text)
        }
    }

    package static func payouts(of owner: MerchantMode) -> Work {
        .other(money: .withObject(owner.merchant.stem)) {
            WorkName("scheduled payouts of \(owner.label)")
        }
    }

    package static func webhook(_ number: UInt64, to id: EndpointID) -> Work {
        .other { WorkName("webhook to \(id)", "event \(number)") }
    }

    package static func job(_ name: String, _ id: some CustomStringConvertible & Sendable) -> Work {
        .other { WorkName("\(name) \(id)") }
    }

    /// The files or books of an acquirer, a bank or a processor.
    package static func reading(_ source: String) -> Work {
        .other(money: .shard(0)) { WorkName("reading of \(source)") }
    }

    /// One node's alone: the cause may be its disk or its release, and its peers then serve on.
    package static func replica(of group: GroupID, at node: String) -> Work {
        .other { WorkName("shard \(group.rawValue) at \(node)") }
    }

    /// The name of an enum's case, without its values.
    private static func caseName(of value: Any) -> String {
        Mirror(reflecting: value).children.first.map { $0.label ?? "" } ?? "\(value)"
    }
}

extension MerchantCommand {
    /// The part that a shop's retry has alike: a new card gets another id and seal each time.
    fileprivate var repeatedPart: [UInt8] {
        var writer = ByteWriter()
        guard let newMethod else {
            encode(to: &writer)
            return writer.bytes
        }
        writer.fields(newMethod.instrument.fingerprint)
        switch self {
        case .createPayment(let new): writer.fields(new.terms)
        case .confirmPayment(let id, _, _): writer.fields(id)
        default: break
        }
        return writer.bytes
    }
}

extension MerchantMode {
    fileprivate var label: String { "\(merchant) (\(isLive ? "live" : "test"))" }
}
