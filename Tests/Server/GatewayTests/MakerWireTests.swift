import Gateway
import Payments
import Primitives
import Records
import Testing

/// The forms of version 18 for makers.
@Suite struct MakerWireTests {
    private let owner = MerchantMode(merchant: Samples.merchant, isLive: false)
    private let stem = Samples.merchant.stem
    private var text: [UInt8] { Array(stem.text.utf8) }
    private var client: OAuthClientID { OAuthClientID(owner: owner, stem: stem) }
    private let maker = Maker.key(shown: "k")
    private let prefix: [UInt8] = [91, 2, 1, 107]

    private func pin<Value: BinaryCodable & Equatable>(_ value: Value, _ bytes: [UInt8]) throws {
        #expect(value.encoded == bytes)
        #expect(try Value(encoded: bytes) == value)
    }

    @Test("makers and the query for their records keep their bytes") func makers() throws {
        try pin(Maker.member(TeamMemberID(stem: stem)), [0] + text)
        try pin(Maker.operator(name: "a"), [1, 1, 97])
        try pin(maker, [2, 1, 107])
        try pin(Maker.client(client), [3] + client.encoded)
        try pin(Maker.app(client), [4] + client.encoded)
        try pin(ConsoleQuery.records([RecordID(.device, stem)]), [90, 1, 152] + text)
    }

    private func records(by maker: Maker?) throws -> [MerchantRecord] {
        let context = EditContext(
            id: RecordID(.endpoint, stem), owner: owner, now: Samples.now, stored: nil, maker: maker
        )
        let endpoint = NewEndpoint(
            url: "u", events: [], description: nil, metadata: [], secret: "s", apiVersion: nil)
        let terms = ClientTerms(
            name: "n", scope: OAuthScope("files:read")!, credential: .absent, redirectURIs: [],
            needsProof: false)
        let device = Device(
            id: DeviceID(stem: stem), owner: owner, created: Samples.now,
            registration: DeviceRegistration(publicKey: [], label: nil, metadata: []), maker: maker)
        let invited = try TeamCommand.invite(email: "e", .viewer, digest: "d", by: nil).decide(
            on: [], of: owner.merchant, newID: TeamMemberID(stem: stem), maker: maker,
            now: Samples.now)
        return [
            .device(device), .teamMember(invited),
            try RecordEdit.createEndpoint(endpoint).decide(in: context),
            try RecordEdit.setIdentityProvider(owner.merchant, nil).decide(in: context),
            try OAuthChange.create(terms).decide(
                on: nil, of: client, by: owner, maker: maker, now: Samples.now),
        ]
    }

    @Test("a record's maker stands before its older form") func records() throws {
        for (older, made) in zip(try records(by: nil), try records(by: maker)) {
            try pin(made, older.encoded.prefix(1) + prefix + older.encoded.dropFirst())
            #expect(made.maker == maker && made.outlivesRestore)
        }
    }

    @Test("a key's maker follows a flag") func key() throws {
        func key(_ maker: Maker?) -> APIKey {
            APIKey(
                number: 1, digest: [], isLive: false, access: .all, name: "", hint: "",
                created: Samples.now, ends: nil, maker: maker)
        }
        try pin(key(maker), key(nil).encoded.dropLast() + [2] + maker.encoded)
    }

    @Test("a key that guards client secrets differs by one bit") func guardedKey() throws {
        func key(_ guards: Bool) -> APIKey {
            APIKey(
                number: 1, digest: [], isLive: true, access: .only([]), name: "", hint: "",
                created: Samples.now, ends: nil, guardsSecrets: guards)
        }
        func reply(_ guards: Bool) -> AuthenticatedKey {
            AuthenticatedKey(
                isLive: true, access: .only([]), merchantName: "", guardsSecrets: guards)
        }
        try pin(key(true), key(false).encoded.dropLast() + [4])
        try pin(reply(true), [3] + reply(false).encoded.dropFirst())
    }

    @Test("a request names its maker only to nodes that can read it") func request() throws {
        var request = MerchantRequest(
            merchant: owner.merchant, isLive: false, requestID: "",
            claim: IdempotencyClaim(keyDigest: [UInt8](0..<12), fingerprint: []),
            command: .object(.account(.reopen)), deadline: WireSamples.deadline)
        let older = MerchantAsk.command(request).encoded()
        request.record(maker, in: .seventeenth)
        #expect(MerchantAsk.command(request).encoded() == older)
        request.record(maker, in: .eighteenth)
        let bytes: [UInt8] = older.dropLast(3) + prefix + older.suffix(3)
        #expect(MerchantAsk.command(request).encoded() == bytes)
        #expect(try MerchantAsk(encoded: bytes, deadline: WireSamples.deadline).encoded() == bytes)
    }
}
