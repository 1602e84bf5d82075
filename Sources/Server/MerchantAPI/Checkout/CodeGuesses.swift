import Payments
import Primitives
import Requests

/// The reason why the page has not applied a promotion code.
enum CodeProblem: Sendable {
    /// Also for one that is expired, used up or another customer's: a guesser learns nothing.
    case unknown
    case tooMany
}

/// Bounds the wrong promotion codes that payers enter at this node within an hour.
struct CodeGuesses: Sendable {
    struct Guess {
        fileprivate let page: CheckoutSubject
        /// Nil where the address may be a proxy's, which all payers share.
        fileprivate let payer: Payer?

        init(at address: PaymentPageAddress, by request: APIRequest) {
            page = address.subject
            payer = request.payerAddress(isLive: address.owner.isLive).map {
                Payer(owner: address.owner, address: IPAddress.subscriber(of: $0))
            }
        }

        /// A link is shared by many payers, and a session is one's own.
        fileprivate var pageCountMax: Int { if case .link = page { 300 } else { 10 } }
    }

    fileprivate struct Payer: Hashable {
        let owner: MerchantMode
        let address: String
    }

    private var pages = PeriodCounter<CheckoutSubject>(period: .seconds(3600))
    private var payers = PeriodCounter<Payer>(period: .seconds(3600))

    /// An office's typing errors stay below it.
    private static let payerCountMax = 30

    /// Counts a guess before its answer, so that those that arrive together are bounded too. False
    /// where there were too many.
    mutating func begin(_ guess: Guess, at now: MonotonicInstant) -> Bool {
        let own = guess.payer.map { payers.count(of: $0, at: now) } ?? 0
        guard pages.count(of: guess.page, at: now) < guess.pageCountMax, own < Self.payerCountMax
        else { return false }
        pages.add(guess.page, at: now)
        if let payer = guess.payer { payers.add(payer, at: now) }
        return true
    }

    /// Takes back a guess that was right, or that had no answer.
    mutating func forgive(_ guess: Guess) {
        pages.subtract(guess.page)
        if let payer = guess.payer { payers.subtract(payer) }
    }
}
