import Primitives
import WebWire

/// A "cobrança": a request for money, with its code.
struct PixCharge: Sendable {
    /// An expired charge stays active, as the specification says.
    enum Status: String {
        case active = "ATIVA"
        case paid = "CONCLUIDA"
        case removed = "REMOVIDA_PELO_USUARIO_RECEBEDOR"
        case removedByBank = "REMOVIDA_PELO_PSP"
    }

    let txid: String
    let account: String
    let amount: Int64
    let created: Timestamp
    let seconds: Int64
    /// In a domain that is reserved for examples: no bank's app can pay it.
    let location: String
    var status = Status.active
    /// Places in `PixBank.credits`.
    var credits: [Int] = []

    func isWaiting(at clock: Timestamp) -> Bool {
        status == .active && clock < created.advanced(byMilliseconds: seconds * 1000)
    }

    /// It can be paid in every state, which plays the races and mistakes of banks.
    func bill(at clock: Timestamp) -> PayerBill {
        let isWaiting = isWaiting(at: clock)
        return PayerBill(
            txid, method: "Pix", amount: amount, currency: "BRL",
            state: isWaiting ? "waiting" : credits.isEmpty ? "closed" : "paid",
            acts: PayerAct.allCases.filter { isWaiting || $0 != .decline })
    }

    func json(with received: [PixCredit]) -> JSONValue {
        [
            "calendario": ["criacao": JSONValue(time: created), "expiracao": JSONValue(seconds)],
            "txid": .string(txid), "revisao": status == .removed ? 1 : 0,
            "location": .string(location), "status": .string(status.rawValue),
            "valor": ["original": JSONValue(centavos: amount)], "chave": .string(account),
            "pixCopiaECola": .string(BRCode.text(location: location)),
            "pix": received.isEmpty ? .null : .array(received.map(\.json)),
        ]
    }
}

/// A Pix that the bank has received.
struct PixCredit: Sendable {
    /// A "devolução".
    struct Return: Sendable {
        enum State: Equatable {
            case processing, failed
            case done(Timestamp)
        }

        let id: String
        let transferID: String
        let amount: Int64
        let isForFraud: Bool
        let requested: Timestamp
        var state = State.processing

        var json: JSONValue {
            let (status, settled): (JSONValue, JSONValue) =
                switch state {
                case .processing: ("EM_PROCESSAMENTO", .null)
                case .failed: ("NAO_REALIZADO", .null)
                case .done(let time): ("DEVOLVIDO", JSONValue(time: time))
                }
            return [
                "id": .string(id), "rtrId": .string(transferID),
                "valor": JSONValue(centavos: amount),
                "natureza": isForFraud ? "MED_FRAUDE" : "ORIGINAL", "status": status,
                "horario": ["solicitacao": JSONValue(time: requested), "liquidacao": settled],
            ]
        }
    }

    let id: String
    let txid: String
    let account: String
    let amount: Int64
    let at: Timestamp
    var returns: [Return] = []

    /// The amount that can still go back.
    var rest: Int64 { returns.reduce(amount) { $1.state == .failed ? $0 : $0 - $1.amount } }

    var json: JSONValue {
        [
            "endToEndId": .string(id), "txid": .string(txid), "valor": JSONValue(centavos: amount),
            "chave": .string(account), "horario": JSONValue(time: at),
            "devolucoes": returns.isEmpty ? .null : .array(returns.map(\.json)),
        ]
    }
}

/// The text of a Pix QR code: the fields of EMV's merchant-presented codes, and a checksum.
package enum BRCode {
    /// A dynamic code for one payment, whose terms the payer's app fetches from the location.
    package static func text(
        location: String, name: String = "Simulated Shop", city: String = "SAO PAULO"
    ) -> String {
        func field(_ id: String, _ value: String) -> String {
            "\(id)\(value.utf8.count / 10)\(value.utf8.count % 10)\(value)"
        }
        let text = [
            field("00", "01"), field("01", "12"),
            field("26", field("00", "br.gov.bcb.pix") + field("25", location)),
            field("52", "0000"), field("53", "986"), field("58", "BR"), field("59", name),
            field("60", city), field("62", field("05", "***")), "6304",
        ].joined()
        // CRC-16/CCITT-FALSE.
        var sum: UInt16 = 0xFFFF
        for byte in text.utf8 {
            sum ^= UInt16(byte) << 8
            for _ in 0..<8 { sum = sum << 1 ^ (sum & 0x8000 == 0 ? 0 : 0x1021) }
        }
        return text + String(0x10000 + Int(sum), radix: 16, uppercase: true).dropFirst()
    }
}

extension JSONValue {
    init(centavos: Int64) {
        self = .string("\(centavos / 100).\(centavos / 10 % 10)\(centavos % 10)")
    }

    init(time: Timestamp) { self = .string(WebTime.rfc3339(time)) }

    /// Without nulls, and on demand without the optional members of a Pix and of a usual return.
    func asPixBody(_ turn: ProcessorTurn) -> JSONValue {
        (turn.omitsOptionalMembers ? leanPix : self).withoutNulls
    }

    private var leanPix: JSONValue {
        if case .array(let items) = self { return .array(items.map(\.leanPix)) }
        guard case .object(let all) = self else { return self }
        let kept = all.filter {
            $0.value != "ORIGINAL" && ($0.name != "chave" || self["endToEndId"] == .null)
        }
        return .object(kept.map { Member($0.name, $0.value.leanPix) })
    }

    /// Nil unless it is a positive amount in the form of the Pix API.
    var centavos: Int64? {
        guard let number = Int64((text ?? "").filter { $0 != "." }), 1..<1_000_000_000_000 ~= number
        else { return nil }
        return JSONValue(centavos: number) == self ? number : nil
    }
}
