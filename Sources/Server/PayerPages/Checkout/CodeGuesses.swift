import MerchantAPI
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
        fileprivate let page: IdentifierStem
        /// A link is shared by many payers, and a session is one's own.
        fileprivate let pageCountMax: Int
        /// Nil where the address may be a proxy's, which all payers share.
        fileprivate let payer: Payer?

        init(at address: PaymentPageAddress, by request: APIRequest) {
            switch address.subject {
            case .session(let id): self.init(id.stem, of: address.owner, by: request)
            case .link(let id): self.init(id.stem, isShared: true, of: address.owner, by: request)
            }
        }

        init(
            _ page: IdentifierStem, isShared: Bool = false, of owner: MerchantMode,
            by request: APIRequest
        ) {
            (self.page, pageCountMax) = (page, isShared ? 300 : 10)
            payer = request.payerAddress(isLive: owner.isLive).map {
                Payer(owner: owner, address: IPAddress.subscriber(of: $0))
            }
        }
    }

    fileprivate struct Payer: Hashable {
        let owner: MerchantMode
        let address: String
    }

    private var pages = PeriodCounter<IdentifierStem>(period: .seconds(3600))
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
