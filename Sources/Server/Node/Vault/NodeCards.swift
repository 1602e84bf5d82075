import CardFiles
import Cluster
import Gateway
import Keyring
import Links
import MerchantAPI
import Packs
import Payments
import Primitives
import Vault

/// Seals cards where they come in and opens them where they go out, with the node's keys.
struct NodeCards: CardTokenizer, CardOpener {
    let keys: KeyCache
    let cluster: ClusterNode
    let digests: RequestDigests
    let jurisdiction: String
    let packs: PackCopy
    let policy: KeyPolicy
    let takesCardNumbers: Bool

    /// The form of the sealed content: the digits of the number.
    private static let contentVersion: UInt32 = 1

    func tokenize(
        number: CardNumber, expiry: CardExpiry, as id: PaymentMethodID, of merchant: MerchantID,
        isLive: Bool
    ) async throws(TokenizationError) -> TokenizedCard {
        // The last barrier behind the API's. A token such as pm_card_visa stands for a published
        // test number, which belongs to no cardholder.
        guard takesCardNumbers || !isLive && TestCards.contains(number) else { throw .refused }
        var digits = Secret(number.asciiDigits)
        defer { digits.wipe() }
        let pack = try await cardRanges(isLive: isLive)
        guard maySeal, let sealed = try? keys.seal(digits, for: context(id, merchant)) else {
            throw .unavailable
        }
        let owner = MerchantMode(merchant: merchant, isLive: isLive)
        return token(of: number, digits, sealed: sealed.bytes, for: owner, in: pack)
    }

    private func cardRanges(isLive: Bool) async throws(TokenizationError) -> PackCopy.Loaded? {
        guard isLive else { return nil }
        do { return try await packs.packToDecide(.cardRanges) } catch { throw .unavailable }
    }

    private func token(
        of number: CardNumber, _ digits: Secret<[UInt8]>, sealed: [UInt8], for owner: MerchantMode,
        in pack: PackCopy.Loaded?
    ) -> TokenizedCard {
        var card = TokenizedCard(
            sealedCard: sealed, fingerprint: fingerprint(of: digits, scope: owner.scope))
        if cluster.version.supports(.sharedRisk), owner.isLive || TestCards.sharesHistory(number) {
            let scope = "history:\(owner.isLive ? "live" : "test"):\(jurisdiction)"
            card.historyKey = keys.fingerprint(digits, domain: .cardNumber(scope: scope))
                .bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        }
        if let pack, case .cardRanges(let table) = pack.content {
            let range = table.facts(of: number)
            card.funding = range?.funding ?? .unknown
            card.issuance = CardIssuance(
                country: range?.country, product: range?.product, pack: pack.id)
        }
        return card
    }

    func tokenize(
        _ number: SensitiveBytes, of kind: Instrument.Kind, as id: PaymentMethodID,
        for owner: MerchantMode
    ) throws(TokenizationError) -> TokenizedCard {
        guard maySeal, let sealed = seal(number, as: id, of: owner.merchant) else {
            throw .unavailable
        }
        return TokenizedCard(
            sealedCard: sealed, fingerprint: fingerprint(of: number, kind, for: owner))
    }

    private func fingerprint(
        of number: SensitiveBytes, _ kind: Instrument.Kind, for owner: MerchantMode
    ) -> String {
        var characters = number.read { Secret(Array($0)) }
        defer { characters.wipe() }
        return fingerprint(of: characters, scope: "\(owner.scope):\(kind.name)")
    }

    private func fingerprint(of number: Secret<[UInt8]>, scope: String) -> String {
        Self.text(keys.fingerprint(number, domain: .cardNumber(scope: scope)).bytes.prefix(16))
    }

    var hasCardRanges: Bool { packs.pack(.cardRanges) != nil }
    var intake: Intake? { cluster.maySeal ? Intake(keys, policy: policy) : nil }

    func open(_ card: SealedCard) -> Secret<[UInt8]>? {
        try? keys.open(SealedBytes(bytes: card.bytes), for: context(card.method, card.merchant))
    }

    func isCurrent(_ card: SealedCard) -> Bool { card.bytes.starts(with: keys.cardHeader) }

    func resealed(_ card: SealedCard) -> SealedCard? {
        guard var digits = open(card) else { return nil }
        defer { digits.wipe() }
        let sealed = try? keys.seal(digits, for: context(card.method, card.merchant))
        return sealed.map {
            SealedCard(method: card.method, merchant: card.merchant, bytes: $0.bytes)
        }
    }

    func keyedDigests(
        of messages: [[UInt8]], for merchant: MerchantID, deadline: MonotonicInstant
    ) async -> [[UInt8]]? {
        await digests.digests(of: messages, for: merchant, deadline: deadline)
    }

    func sha256(of message: [UInt8]) -> [UInt8] {
        sha256Digest(of: message)
    }

    private func context(_ id: PaymentMethodID, _ merchant: MerchantID) -> SealingContext {
        SealingContext(
            merchantID: "\(merchant)", paymentMethodID: "\(id)", jurisdiction: jurisdiction,
            version: Self.contentVersion)
    }

    /// One base-62 character a byte: sixteen of them carry 95 bits.
    private static func text(_ bytes: ArraySlice<UInt8>) -> String {
        String(decoding: bytes.map { Base62.alphabet[Int($0) % 62] }, as: UTF8.self)
    }
}

extension NodeCards: CardFileVault {
    var maySeal: Bool { cluster.maySeal }

    func seal(_ number: SensitiveBytes, as id: PaymentMethodID, of merchant: MerchantID) -> [UInt8]?
    {
        var characters = number.read { Secret(Array($0)) }
        defer { characters.wipe() }
        return try? keys.seal(characters, for: context(id, merchant)).bytes
    }

    func open(_ sealed: [UInt8], as id: PaymentMethodID, of merchant: MerchantID) -> SensitiveBytes?
    {
        guard var characters = open(SealedCard(method: id, merchant: merchant, bytes: sealed))
        else {
            return nil
        }
        defer { characters.wipe() }
        return characters.reveal { SensitiveBytes(copying: $0) }
    }

    func passphrase(for owner: MerchantMode) -> SensitiveBytes {
        let digest = keys.fingerprint(Secret([]), domain: .cardFileKey(scope: owner.scope))
        return SensitiveBytes(copying: digest.bytes.lazy.map { Base62.alphabet[Int($0) % 62] })
    }

    func facts(of number: CardNumber, expiry: CardExpiry, for owner: MerchantMode) async
        -> CardFacts?
    {
        let pack: PackCopy.Loaded?
        do { pack = try await cardRanges(isLive: owner.isLive) } catch { return nil }
        var digits = Secret(number.asciiDigits)
        defer { digits.wipe() }
        var card = token(of: number, digits, sealed: [], for: owner, in: pack)
        if !owner.isLive { (card.funding, card.issuance.country) = TestCards.range(of: number) }
        return CardFacts(
            brand: number.brand, lastFour: number.lastFour, expiry: expiry, funding: card.funding,
            fingerprint: card.fingerprint, hasVerificationCode: false, issuance: card.issuance,
            historyKey: card.historyKey)
    }

    func facts(of account: IBAN, for owner: MerchantMode) -> BankAccountFacts {
        account.facts(fingerprint: fingerprint(of: account.characters, .sepaDebit, for: owner))
    }
}

extension MerchantMode {
    /// Separates the digests of one owner from all others.
    fileprivate var scope: String { "\(merchant):\(isLive ? "live" : "test")" }
}
