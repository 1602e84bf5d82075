public import Acquirer
import Crypto
public import Primitives
public import WebWire

/// Paystack as its documentation describes it, for mobile money. `/payer` stands for the phone.
public struct SimulatedPaystack: SimulatedProcessor {
    private var books: [PaystackBook] = []
    private var day: CivilDay?

    public static let hasPureReads = true

    public init() {}

    public static func group(of request: WebRequest) -> MessageGroup {
        switch (request.method, request.path) {
        case ("POST", "/charge"): .authorization
        case ("POST", "/refund"): .advice
        // A close only reads the transaction.
        default: request.path.hasPrefix("/transaction/verify/") ? .reversal : .all
        }
    }

    public mutating func onRequest(
        _ request: WebRequest, fault: CallFault?, _ turn: inout ProcessorTurn
    ) -> WebResponse {
        if let page = servePayer(request, &turn) { return page }
        let key = request.header("authorization")
        guard let account = turn.accounts.first(where: { "Bearer \($0.apiKey)" == key }),
            fault != .keyRevoked
        else { return PaystackAPI.error(401, "Invalid key") }
        guard fault != .rateLimited else { return PaystackAPI.error(429, "Rate limit exceeded") }
        let index = books.firstIndex { $0.account == account.name } ?? books.count
        if index == books.count { books.append(PaystackBook(account, number: index + 1)) }
        let response = PaystackAPI(request: request, fault: fault).answer(&books[index], &turn)
        return fault == .storedError ? PaystackAPI.error(500, "An error occurred") : response
    }

    private mutating func servePayer(_ request: WebRequest, _ turn: inout ProcessorTurn)
        -> WebResponse?
    {
        let visit = PayerPage.visit(request) {
            books.flatMap(\.waiting).map(\.bill)
        } bill: { reference in
            books.compactMap { book in book.places[reference].map { book.charges[$0].bill } }.first
        }
        switch visit {
        case nil: return nil
        case .answered(let response): return response
        case .act(let act, let reference):
            for index in books.indices {
                guard let place = books[index].places[reference] else { continue }
                if act == .pay {
                    books[index].pay(place, &turn)
                } else {
                    books[index].fail(place, .decline, "Request cancelled by user", &turn)
                }
                break
            }
            return PayerPage.done(act)
        }
    }

    public mutating func onAct(_ act: ProcessorAct, payment: String, _ turn: inout ProcessorTurn)
        -> Bool
    {
        for index in books.indices where books[index].perform(act, on: payment, &turn) {
            return true
        }
        return false
    }

    public mutating func onTime(_ turn: inout ProcessorTurn) {
        for index in books.indices {
            books[index].advance(&turn)
            if let day, day < turn.today { _ = books[index].settle(&turn) }
        }
        day = turn.today
    }

    public mutating func onCommand(_ command: ProcessorCommand, _ turn: inout ProcessorTurn) -> Int
    {
        var done = 0
        for index in books.indices {
            switch command {
            case .returnRefunds(let count): done += books[index].failRefunds(count - done, &turn)
            case .settle: done += books[index].settle(&turn)
            // A paid prompt is final, and there are neither keys nor notices of settlements.
            case .dispute, .failCaptures, .resend, .expireKeys: break
            }
        }
        return done
    }

    public static func headers(
        of notification: [UInt8], for account: ProcessorAccount, at now: Timestamp
    ) -> WebHeaders {
        let code = HMAC<SHA512>.authenticationCode(
            for: notification, using: SymmetricKey(data: Array(account.apiKey.utf8)))
        let signature = code.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        return [("Content-Type", "application/json"), ("X-Paystack-Signature", signature)]
    }
}
