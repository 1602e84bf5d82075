import Connectors
import Payments
import WebWire

/// Reads a bank's answer to one call of an operation.
struct PixReader {
    private let call: PixCall
    private let status: Int
    private let body: JSONValue
    private let error: PixError?
    private let operation: LinkOperation

    /// The specification's list has the first two, and its description the others.
    private static let removed: Set<String?> = [
        "REMOVIDA_PELO_USUARIO_RECEBEDOR", "REMOVIDA_PELO_PSP",
        "REMOVIDO_PELO_USUARIO_RECEBEDOR", "REMOVIDO_PELO_PSP",
    ]

    init?(_ answer: WebAnswer, _ operation: LinkOperation) {
        guard let call = PixCall(rawValue: answer.call) else { return nil }
        self.call = call
        status = answer.status
        body = JSONValue(parsing: answer.body) ?? .null
        error = PixError(answer)
        self.operation = operation
    }

    var reading: Reading {
        if error?.isLockout == true { return .rejected }
        if status == 410, call == .remove || call == .readCharge { return .notFound }
        switch call {
        case .charge: return isRefusal ? .rejected : charge
        case .remove:
            // Only a look-up tells why a charge cannot be removed, and lists its Pix.
            if isOwnCharge, Self.removed.contains(body["status"].text) { return charge }
            return isRefusal || isSuccess || status == 409 ? follow(.readCharge) : .unknown
        case .readCharge: return isMissing ? .notFound : charge
        // A repetition is refused too, as its id is in use.
        case .refund:
            return isRefusal || status == 409 && operation.isRepeat ? follow(.readRefund) : refund
        case .readRefund:
            // An earlier sending may hold the id, and not be listed yet. Without one, the
            // refusal stands whatever the bank's word for an unknown refund is.
            let isAbsent = operation.isRepeat ? isMissing && operation.isKeyExpired : isRefusal
            return isAbsent ? Self.refused("devolucao_invalida") : refund
        }
    }

    /// The Pix that have paid the operation's charge; nil unless all can be read.
    var received: [ReceivedPix]? {
        guard isOwnCharge else { return nil }
        let listed = body["pix"].elements
        let read = listed.compactMap { ReceivedPix($0, paying: operation.attemptReference) }
        return read.count == listed.count ? read : nil
    }

    private var isSuccess: Bool { status == 200 || status == 201 }
    private var isRefusal: Bool { error?.isRefusal == true }
    private var isMissing: Bool { error?.isMissing == true }

    private var isOwnCharge: Bool {
        isSuccess && body["txid"].text == operation.attemptReference.description
    }

    private var charge: Reading {
        guard let received else { return .unknown }
        guard received.isEmpty else { return .received(received.map(\.credit)) }
        let isClose = if case .reverse = operation.kind { true } else { false }
        if Self.removed.contains(body["status"].text) {
            return isClose
                ? .approved() : .declined(Decline(reason: .attemptExpired))
        }
        guard body["status"] == "ATIVA" else { return .unknown }
        guard !isClose else { return .notFound }
        // Every BR Code begins with the version of its format.
        guard PixAmount.centavos(body["valor"]["original"]) == operation.amount,
            let code = body["pixCopiaECola"].text, code.hasPrefix("000201"),
            let action = CustomerAction(code: code, testPage: nil)
        else { return .unknown }
        return .accepted(ProcessorFacts(id: operation.attemptReference.description), action)
    }

    private var refund: Reading {
        guard isSuccess, let found = PixReturn(body), found.id == operation.reference.description,
            found.amount == operation.amount
        else { return .unknown }
        return switch found.status {
        case .processing: .accepted()
        case .done: .approved()
        case .failed: Self.refused(PixReturn.failureCode)
        }
    }

    private func follow(_ next: PixCall) -> Reading {
        next.message(for: operation).map(Reading.follow) ?? .unknown
    }

    private static func refused(_ code: String) -> Reading {
        .declined(Decline(reason: .generic, responseCode: code))
    }
}
