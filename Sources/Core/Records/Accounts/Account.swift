public import Payments
public import Primitives

// A merchant's account: its settings and its keys. Operators change it, one command at a time; each
// gives the next version of the whole account.
//
//   command   on                gives
//   --------  ----------------  --------------------------------------------------------
//   create    no account        an account with the settings and the first keys
//   update    the account       other settings
//   addKey    the account       one more key
//   rollKey   a valid key       a successor; the old one ends after the given time
//   revokeKey a valid key       it ends now
//   assign    the account       another identity at one link, or none
//   exempt    the account       one exempt field more, or one less
//   control   the account       one control set, or lifted
//   close     the account       a closed one: its keys end now, and it takes no new ones;
//                               by force, its payouts are held too
//   reopen    the account       an open one, which remembers the time
//   adopt     no account        an account that follows the nodes' files
//   adopt     one that follows  the files' settings, and their keys in place of those before
//
// `update` ends the following of the settings. Keys of the files follow them all the time: a
// revoked one stays revoked.

/// The settings that operators choose for a merchant.
public struct AccountSettings: Hashable, Sendable {
    /// The name on statements; may be empty.
    public var name: String
    public var fees: FeeSchedule
    /// How far refunds may take the balance below zero; nil for no limit.
    public var testBalanceLimit: BalanceLimit?
    public var liveBalanceLimit: BalanceLimit?
    public var limits: TrafficLimits
    /// From version 11 of the cluster on.
    public var profile: MerchantProfile
    /// Nil where each charge is settled in its own currency. From version 12 on.
    public var settlement: SettlementTerms?
    /// They take the place of `fees` for their methods.
    public var prices: [MethodPrice]

    public init(
        name: String, fees: FeeSchedule, testBalanceLimit: BalanceLimit? = nil,
        liveBalanceLimit: BalanceLimit? = nil, limits: TrafficLimits = TrafficLimits(),
        profile: MerchantProfile = MerchantProfile(), settlement: SettlementTerms? = nil,
        prices: [MethodPrice] = []
    ) {
        self.prices = prices
        self.settlement = settlement
        self.profile = profile
        self.limits = limits
        self.name = name
        self.fees = fees
        self.testBalanceLimit = testBalanceLimit
        self.liveBalanceLimit = liveBalanceLimit
    }

    public func balanceLimit(isLive: Bool) -> BalanceLimit? {
        isLive ? liveBalanceLimit : testBalanceLimit
    }
}

/// An operator's command about a merchant.
public enum AccountCommand: Hashable, Sendable {
    case create(AccountSettings, keys: [APIKeyDraft])
    case update(AccountSettings)
    case addKey(APIKeyDraft)
    /// `keepsFor` is how long the old key works on, in milliseconds.
    case rollKey(number: Int, APIKeyDraft, keepsFor: Int64)
    case revokeKey(number: Int)
    /// What the files of all nodes say: settings, and keys without a hint.
    case adopt(AccountSettings, keys: [APIKeyDraft])
    /// An empty identity removes the link's. From version 11 of the cluster on.
    case assign(IdentityAssignment)
    /// Unless forced, the shard refuses while live money is open. This and the next case need
    /// version 16.
    case close(isForced: Bool)
    case reopen
    /// Needs `ClusterFeature.textExemptions`.
    case exempt(ExemptField, isExempt: Bool)
    /// This and the next two cases need `ClusterFeature.merchantControls`.
    case control(ControlChange)
    /// A creation without keys, under the operators' default controls.
    case createUnder([Control], AccountSettings)
    /// An adoption that gives the default controls, if it creates the account.
    case adoptUnder([Control], AccountSettings, keys: [APIKeyDraft])
}

/// A merchant as its shard stores it.
public struct Account: Hashable, Sendable {
    public let id: MerchantID
    public let created: Timestamp
    public private(set) var version: UInt64
    public private(set) var settings: AccountSettings {
        get { boxedSettings.value }
        set { boxedSettings = Box(newValue) }
    }
    private var boxedSettings: Box<AccountSettings>
    /// By rising number; keys that ended long ago are dropped.
    public private(set) var keys: [APIKey]
    private var lastKeyNumber: Int
    /// Whether the settings are those of the nodes' files.
    public private(set) var followsFiles: Bool
    /// The identities that operators have assigned, by the name of the link.
    public private(set) var identities: [IdentityAssignment] = []
    /// In these the guard against card numbers refuses only the request's own card.
    public private(set) var exemptFields: [ExemptField] = []
    public private(set) var controls: MerchantControls {
        get { boxedControls?.value ?? MerchantControls() }
        set { boxedControls = newValue == MerchantControls() ? nil : Box(newValue) }
    }
    /// Nil for most merchants, whose payments then copy nothing.
    private var boxedControls: Box<MerchantControls>?
    /// Nil while it is open.
    public private(set) var closed: Timestamp?
    /// Its last reopening by the clock of each mode. From version 23 of the cluster on.
    public private(set) var reopened: Reopening?

    public struct Reopening: Hashable, Sendable {
        fileprivate let live: Timestamp
        fileprivate let test: Timestamp

        public func time(isLive: Bool) -> Timestamp { isLive ? live : test }
    }

    /// Keys that work at a time: one for each of a large shop's services.
    public static let keyCountMax = 200
    /// How long an ended key is still listed, in milliseconds: 90 days.
    private static let endedKeysKept: Int64 = 90 * 86_400_000

    /// The key of a digest, compared in constant time.
    public func key(digest: [UInt8]) -> APIKey? {
        var found: APIKey?
        for key in keys where key.digest.isEqualInConstantTime(to: digest) { found = key }
        return found
    }

    public func identity(at link: String) -> AcquirerIdentity? {
        identities.first { $0.link == link }?.identity
    }

    /// The same version, whose new hold names the orders that it came too late for.
    public func naming(_ begun: BegunOrders) -> Account {
        var next = self
        next.controls.begun = begun
        return next
    }

    /// The account after a command.
    /// - Parameter testLead: the milliseconds by which test mode is ahead of `now`.
    public static func decide(
        _ command: AccountCommand, on account: Account?, id: MerchantID, now: Timestamp,
        maker: Maker? = nil, in cluster: ClusterVersion = .first, testLead: Int64 = 0
    ) -> Result<Account, AccountRefusal> {
        func add(_ draft: APIKeyDraft, to account: inout Account) -> AccountRefusal? {
            var guardsSecrets = false
            if case .only = draft.access { guardsSecrets = cluster.supports(.guardedSecrets) }
            return account.add(draft, now, by: maker, guardsSecrets: guardsSecrets)
        }
        guard let account else {
            let (settings, keys, follows): (AccountSettings, [APIKeyDraft], Bool)
            var defaults: [Control] = []
            switch command {
            case .create(let given, let drafts): (settings, keys, follows) = (given, drafts, false)
            case .adopt(let given, let drafts): (settings, keys, follows) = (given, drafts, true)
            case .createUnder(let controls, let given):
                (settings, keys, follows, defaults) = (given, [], false, controls)
            case .adoptUnder(let controls, let given, let drafts):
                (settings, keys, follows, defaults) = (given, drafts, true, controls)
            case .update, .addKey, .rollKey, .revokeKey, .assign, .close, .reopen, .exempt,
                .control:
                return .failure(.missing)
            }
            var created = Account(id: id, created: now, settings: settings, followsFiles: follows)
            created.controls = defaults.reduce(MerchantControls()) {
                $0.applying(.set($1.terms, reason: $1.reason), at: now, by: $1.maker)
            }
            for key in keys {
                if let refusal = add(key, to: &created) { return .failure(refusal) }
            }
            return .success(created)
        }
        var next = account
        next.version += 1
        next.keys.removeAll { key in
            // A file may name an ended key for ever.
            !key.isOfFile
                && key.ends.map { $0.advanced(byMilliseconds: endedKeysKept) < now } ?? false
        }
        switch command {
        case .create, .createUnder: return .failure(.exists)
        case .control(let change):
            next.controls = account.controls.applying(change, at: now, by: maker)
            guard next.controls != account.controls else { return .success(account) }
        case .update(let settings):
            next.settings = settings
            next.followsFiles = false
        case .adopt(let settings, let drafts), .adoptUnder(_, let settings, let drafts):
            guard account.closed == nil else { return .success(account) }
            if next.followsFiles { next.settings = settings }
            if let refusal = next.follow(drafts, now) { return .failure(refusal) }
            guard next.settings != account.settings || next.keys != account.keys else {
                return .success(account)
            }
        case .addKey(let draft):
            if let refusal = add(draft, to: &next) { return .failure(refusal) }
        case .rollKey(let number, let draft, let keepsFor):
            if let refusal = next.end(number, now.advanced(byMilliseconds: max(0, keepsFor)), now) {
                return .failure(refusal)
            }
            if let refusal = add(draft, to: &next) { return .failure(refusal) }
        case .revokeKey(let number):
            if let refusal = next.end(number, now, now) { return .failure(refusal) }
        case .assign(let given):
            next.identities.removeAll { $0.link == given.link }
            if !given.identity.isEmpty { next.identities.append(given) }
            next.identities.sort { $0.link < $1.link }
        case .exempt(let field, let isExempt):
            guard account.exemptFields.contains(field) != isExempt else { return .success(account) }
            next.exemptFields =
                account.exemptFields.filter { $0 != field } + (isExempt ? [field] : [])
            guard next.exemptFields.count <= ExemptField.countMax else {
                return .failure(.tooManyExemptFields)
            }
        case .close(let isForced):
            guard account.closed == nil else { return .success(account) }
            next.closed = now
            // An earlier hold keeps its reason and its terms.
            if isForced, cluster.supports(.merchantControls), !account.controls.holdsPayouts {
                let hold = ControlChange.set(.hold(limitsRefunds: false), reason: "closed by force")
                next.controls = account.controls.applying(hold, at: now, by: maker)
            }
            for key in account.keys { _ = next.end(key.number, now, now) }
        case .reopen:
            guard account.closed != nil else { return .success(account) }
            next.closed = nil
            if cluster.supports(.billing) {
                next.reopened = Reopening(live: now, test: now.advanced(byMilliseconds: testLead))
            }
        }
        return .success(next)
    }

    private init(
        id: MerchantID, created: Timestamp, settings: AccountSettings, followsFiles: Bool
    ) {
        self.followsFiles = followsFiles
        self.id = id
        self.created = created
        boxedSettings = Box(settings)
        version = 1
        keys = []
        lastKeyNumber = 0
    }

    private mutating func add(
        _ draft: APIKeyDraft, _ now: Timestamp, by maker: Maker? = nil, guardsSecrets: Bool = false
    ) -> AccountRefusal? {
        guard closed == nil else { return .closed }
        guard key(digest: draft.digest) == nil else { return .keyIsTaken }
        guard keys.count(where: { $0.isValid(at: now) }) < Self.keyCountMax else {
            return .tooManyKeys
        }
        lastKeyNumber += 1
        keys.append(
            APIKey(
                number: lastKeyNumber, digest: draft.digest, isLive: draft.isLive,
                access: draft.access, name: draft.name, hint: draft.hint, created: now, ends: nil,
                maker: maker, guardsSecrets: guardsSecrets))
        return nil
    }

    /// Adds the files' new keys, and ends those that they do not name any more.
    private mutating func follow(_ drafts: [APIKeyDraft], _ now: Timestamp) -> AccountRefusal? {
        for draft in drafts where key(digest: draft.digest) == nil {
            if let refusal = add(draft, now) { return refusal }
        }
        for place in keys.indices where keys[place].isOfFile && keys[place].isValid(at: now) {
            if !drafts.contains(where: { $0.digest == keys[place].digest }) {
                keys[place].end(at: now, now: now)
            }
        }
        return nil
    }

    private mutating func end(
        _ number: Int, _ end: Timestamp, _ now: Timestamp
    ) -> AccountRefusal? {
        guard let place = keys.firstIndex(where: { $0.number == number }) else {
            return .noSuchKey
        }
        guard keys[place].isValid(at: now) else { return .keyHasEnded }
        keys[place].end(at: end, now: now)
        return nil
    }
}

extension [UInt8] {
    /// Whether the bytes are the same, in a time that does not tell where they differ.
    fileprivate func isEqualInConstantTime(to other: [UInt8]) -> Bool {
        guard count == other.count else { return false }
        var difference: UInt8 = 0
        for place in indices { difference |= self[place] ^ other[place] }
        return difference == 0
    }
}

extension AccountSettings: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // Bit 0 is the flag of the first limit. Bits 1 to 4 say that the profile, the settlement
        // currencies, the currency of the fees and the prices follow at the end.
        var flags: UInt8 = (testBalanceLimit == nil ? 0 : 1) | (profile.isEmpty ? 0 : 2)
        if settlement != nil { flags |= 4 }
        if fees.currency != nil { flags |= 8 }
        if !prices.isEmpty { flags |= 16 }
        writer.fields(name, fees, flags)
        if let testBalanceLimit { writer.fields(testBalanceLimit) }
        writer.fields(liveBalanceLimit, limits)
        if !profile.isEmpty { writer.fields(profile) }
        if let settlement { writer.fields(settlement) }
        if let currency = fees.currency { writer.fields(currency) }
        if !prices.isEmpty { writer.fields(prices) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        name = try reader.field()
        fees = try reader.field()
        let start = reader.offset
        let flags = try reader.readByte()
        guard flags < 32 else { throw .invalid(what: "account's settings", offset: start) }
        testBalanceLimit = flags & 1 != 0 ? try reader.field(BalanceLimit.self) : nil
        liveBalanceLimit = try reader.field()
        limits = try reader.field()
        profile = flags & 2 != 0 ? try reader.field() : MerchantProfile()
        settlement = flags & 4 != 0 ? try reader.field(SettlementTerms.self) : nil
        if flags & 8 != 0 { fees = fees.with(fees.fixed, in: try reader.field(Currency.self)) }
        prices = flags & 16 != 0 ? try reader.field() : []
        guard profile.isEmpty == (flags & 2 == 0), prices.isEmpty == (flags & 16 == 0) else {
            throw .invalid(what: "account's settings", offset: start)
        }
    }
}

extension AccountCommand: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .create(let settings, let keys): writer.fields(0, settings, keys)
        case .update(let settings): writer.fields(1, settings)
        case .addKey(let draft): writer.fields(2, draft)
        case .rollKey(let number, let draft, let keepsFor):
            writer.fields(3, UInt64(number), draft, keepsFor)
        case .revokeKey(let number): writer.fields(4, UInt64(number))
        case .adopt(let settings, let keys): writer.fields(5, settings, keys)
        case .assign(let assignment): writer.fields(6, assignment)
        case .close(let isForced): writer.fields(7, isForced)
        case .reopen: writer.fields(8)
        case .exempt(let field, let isExempt): writer.fields(9, field, isExempt)
        case .control(let change): writer.fields(10, change)
        case .createUnder(let defaults, let settings): writer.fields(11, defaults, settings)
        case .adoptUnder(let defaults, let settings, let keys):
            writer.fields(12, defaults, settings, keys)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .create(try reader.field(), keys: try reader.field())
        case 1: self = .update(try reader.field())
        case 2: self = .addKey(try reader.field())
        case 3:
            self = .rollKey(
                number: try reader.field(), try reader.field(),
                keepsFor: try reader.field())
        case 4: self = .revokeKey(number: try reader.field())
        case 5: self = .adopt(try reader.field(), keys: try reader.field())
        case 6: self = .assign(try reader.field())
        case 7: self = .close(isForced: try reader.field())
        case 8: self = .reopen
        case 9: self = .exempt(try reader.field(), isExempt: try reader.field())
        case 10: self = .control(try reader.field())
        case 11: self = .createUnder(try reader.field(), try reader.field())
        case 12:
            self = .adoptUnder(try reader.field(), try reader.field(), keys: try reader.field())
        default: throw .invalid(what: "account command", offset: start)
        }
    }
}

extension Account: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, created, version, settings)
        // Bit 1 says that the identities follow, bit 2 the time of its closing, bit 3 the times of
        // its reopening, bit 4 the exempt fields, and bit 5 the controls.
        var flags: UInt8 = (followsFiles ? 1 : 0) | (identities.isEmpty ? 0 : 2)
        if closed != nil { flags |= 4 }
        if reopened != nil { flags |= 8 }
        if !exemptFields.isEmpty { flags |= 16 }
        if boxedControls != nil { flags |= 32 }
        writer.fields(keys, UInt64(lastKeyNumber), flags)
        if !identities.isEmpty { writer.fields(identities) }
        if let closed { writer.fields(closed) }
        if let reopened { writer.fields(reopened.live, reopened.test) }
        if !exemptFields.isEmpty { writer.fields(exemptFields) }
        if boxedControls != nil { writer.fields(controls) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        created = try reader.field()
        version = try reader.field()
        boxedSettings = Box(try reader.field())
        keys = try reader.field()
        lastKeyNumber = try reader.field()
        let start = reader.offset
        let flags = try reader.readByte()
        guard flags < 64 else { throw .invalid(what: "account", offset: start) }
        followsFiles = flags & 1 != 0
        if flags & 2 != 0 { identities = try reader.field() }
        if flags & 4 != 0 { closed = try reader.field(Timestamp.self) }
        if flags & 8 != 0 {
            reopened = Reopening(live: try reader.field(), test: try reader.field())
        }
        if flags & 16 != 0 { exemptFields = try reader.field() }
        if flags & 32 != 0 { controls = try reader.field() }
        guard identities.isEmpty == (flags & 2 == 0), exemptFields.isEmpty == (flags & 16 == 0),
            (boxedControls == nil) == (flags & 32 == 0)
        else {
            throw .invalid(what: "account", offset: start)
        }
    }
}

extension Account: StoredRecord {
    public static var kind: RecordKind { .account }

    public init?(record: MerchantRecord) {
        guard case .account(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: MerchantMode(merchant: id, isLive: false), created: created,
            version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "account" }
    public var texts: FreeTexts {
        let (profile, names) = (settings.profile, keys.map { $0.name })
        let texts: FreeTexts = [
            "name": settings.name, "line1": profile.line1, "line2": profile.line2,
            "city": profile.city, "postal_code": profile.postalCode, "state": profile.state,
            "tax_id": profile.taxID,
        ]
        return texts.with("name", names).with("reason", controls.all.map { $0.reason })
    }
}
