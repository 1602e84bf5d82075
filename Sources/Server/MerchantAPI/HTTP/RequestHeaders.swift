import Payments
import Primitives
import Records

/// The settings in the headers of a request, beside its key.
struct RequestHeaders: Sendable {
    /// As the public API has it.
    private static let idempotencyKeyLengthMax = 255

    /// Echoed in the answer once it was found to be fit for a header.
    private(set) var version = APIVersion.newest.name
    /// Printable ASCII.
    var idempotencyKey: String?
    private var account: String?

    /// Reads and checks one after the other, so that an answer about a bad header still echoes the
    /// good ones that were read before it.
    mutating func read(_ request: APIRequest) throws(APIError) {
        if let version = request.header("stripe-version") {
            // A date and a name are enough; the rest are names of beta features.
            guard (1...200).contains(version.utf8.count),
                version.utf8.allSatisfy({ (0x20..<0x7F).contains($0) })
            else { throw .invalid("Invalid Stripe API version.") }
            guard !CardNumber.isEvident(in: version) else {
                throw .cardNumber(in: "The Stripe-Version header", param: nil)
            }
            self.version = version
        }
        if let key = request.header("idempotency-key") {
            guard (1...Self.idempotencyKeyLengthMax).contains(key.utf8.count),
                key.utf8.allSatisfy({ (0x20..<0x7F).contains($0) })
            else {
                throw .invalid(
                    "Idempotency keys are 1 to \(Self.idempotencyKeyLengthMax) printable ASCII "
                        + "characters; the one you sent is not.")
            }
            // Many are order numbers. The card of the request itself is looked for later.
            guard !CardNumber.isEvident(in: key, named: "id") else {
                throw .cardNumber(in: "The Idempotency-Key header", param: nil)
            }
            idempotencyKey = key
        }
        account = request.header("stripe-account")
        guard request.header("stripe-context") == nil else { throw .otherAccount("Stripe-Context") }
    }

    /// An account that is named by an id from Stripe. Only its shard knows whether it has moved in.
    func foreignAccount(in version: ClusterVersion) -> String? {
        guard let account, version.supports(.moving), account.hasPrefix("acct_"),
            MerchantID(account) == nil, account.utf8.count <= Alias.foreignByteCountMax
        else { return nil }
        return account
    }

    /// A key acts for its own account only, which a request may name.
    func check(_ caller: Caller, in version: ClusterVersion) throws(APIError) {
        guard let account else { return }
        guard account == caller.merchant.description || foreignAccount(in: version) != nil else {
            throw .otherAccount("Stripe-Account")
        }
    }
}

extension APIError {
    static func otherAccount(_ header: String) -> APIError {
        .invalid(
            "The \(header) header names another account than that of the key: a key only acts for "
                + "the account that it belongs to.")
    }
}
