import Connectors
import Payments
import WebWire

/// A bank's error, in the specification's form or with the `nome` that some banks have instead.
struct PixError {
    private let status: Int
    private let call: PixCall?
    private let body: JSONValue

    /// The specification answers these with 404. Efí has its own names, with 400.
    private static let missing: [PixCall: Set<String?>] = [
        .readCharge: ["CobNaoEncontrado", "cobranca_nao_encontrada"],
        .readRefund: [
            "PixDevolucaoNaoEncontrada", "PixNaoEncontrado", "devolucao_nao_encontrada",
            "pix_nao_encontrado",
        ],
    ]

    /// Nil for any status but 4xx.
    init?(_ answer: WebAnswer) {
        guard 400..<500 ~= answer.status else { return nil }
        (status, call) = (answer.status, PixCall(rawValue: answer.call))
        body = JSONValue(parsing: answer.body) ?? .null
    }

    /// The key or the rate limit has kept the call out.
    var isLockout: Bool { [401, 403, 429].contains(status) }

    /// The bank's own refusal, which a proxy's page is not.
    var isRefusal: Bool { [400, 404, 422].contains(status) && body.members != [] }

    /// Whether a look-up has found nothing.
    var isMissing: Bool {
        isRefusal && (status == 404 || call.flatMap { Self.missing[$0] }?.contains(name) == true)
    }

    private var name: String? {
        body["type"].text?.split(separator: "/").last.map(String.init) ?? body["nome"].text
            ?? body["error"].text
    }

    /// Nil for an everyday step: a look-up of nothing, a late removal, a repeated refund's id.
    var refusal: ProcessorRefusal? {
        let isUsual =
            switch call {
            case .readCharge?, .readRefund?: isMissing || status == 410
            case .remove?: !isLockout
            case .refund?: status == 409
            case .charge?, nil: false
            }
        guard !isUsual else { return nil }
        return ProcessorRefusal(
            status: status, code: name,
            parameter: body["violacoes"].elements.first?["propriedade"].text,
            cause: status == 408 || status == 429 ? .temporary : .account)
    }
}
