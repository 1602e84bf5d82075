import Primitives
package import Records
import Vault

extension PortalSession {
    /// The proof that a page of this session has shown the quote. Without it a customer could
    /// choose the date of a proration.
    package func seal(of quote: PortalQuote) -> [UInt8] {
        authenticationCode(of: quote.encoded, key: quoteKey)
    }

    /// Compares in constant time.
    package func hasSealed(_ quote: PortalQuote, with given: [UInt8]) -> Bool {
        let own = seal(of: quote)
        return own.count == given.count
            && zip(own, given).reduce(UInt8(0)) { $0 | ($1.0 ^ $1.1) } == 0
    }
}
