package import Payments
package import Primitives

/// The use that card files make of the vault. A number is the ASCII of a card's or of an IBAN.
package protocol CardFileVault: Sendable {
    var takesCardNumbers: Bool { get }
    /// False while a new member may lack the sealing key. Loop only.
    var maySeal: Bool { get }

    /// Binds the seal to the method. From any thread.
    func seal(_ number: SensitiveBytes, as id: PaymentMethodID, of merchant: MerchantID) -> [UInt8]?
    /// From any thread.
    func open(_ sealed: [UInt8], as id: PaymentMethodID, of merchant: MerchantID) -> SensitiveBytes?
    /// Locks the owner's import key: printable ASCII, the same on all nodes of a jurisdiction and
    /// after every rotation. From any thread.
    func passphrase(for owner: MerchantMode) -> SensitiveBytes

    /// The facts that the API would find; nil while the card ranges are not loaded. Loop only.
    func facts(of number: CardNumber, expiry: CardExpiry, for owner: MerchantMode) async
        -> CardFacts?
    func facts(of account: IBAN, for owner: MerchantMode) -> BankAccountFacts
}
