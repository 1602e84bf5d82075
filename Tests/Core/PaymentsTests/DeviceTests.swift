import Payments
import Primitives
import Records
import Testing

@Suite struct DeviceTests {
    private static let usd = Currency(code: "usd")!
    private static let hour: Int64 = 3_600_000
    private static let stem = IdentifierStem("000aaaaaaaaaaaaaa")!
    /// In January 2027.
    private static let start = Timestamp(milliseconds: 1_800_000_000_000)

    private let terms = OfflineTerms(
        isEnabled: true, ageSecondsMax: 72 * 3600,
        limits: [.init(usd, amountMax: 1000, sumMax: 1500)])
    private let device = Device(
        id: DeviceID(stem: stem),
        owner: MerchantMode(merchant: MerchantID(stem: stem), isLive: false), created: start,
        registration: DeviceRegistration(publicKey: [], label: nil, metadata: []))

    private func header(
        _ number: UInt64, _ amount: Int64, from first: UInt64 = 1, at time: Int64 = 0
    ) -> SaleHeader {
        SaleHeader(
            device: device.id, number: number, queueStart: first,
            storedAt: Self.start.advanced(byMilliseconds: time),
            amount: Money(minorUnits: amount, currency: Self.usd))
    }

    private func sale(_ header: SaleHeader, refused: SaleRefusal? = nil) -> DeviceSale {
        DeviceSale(
            id: DeviceSaleID(stem: Self.stem), owner: device.owner, received: Self.start,
            facts: header, digest: [0],
            outcome: refused.map { .refused($0) } ?? .accepted(PaymentID(stem: Self.stem)))
    }

    @Test("a used number stays used, in any order", arguments: [100, 2000] as [UInt64])
    func numbers(range: UInt64) throws {
        var (random, numbers, model) = (SeededRandom(seed: range), SaleNumbers(), Set<UInt64>())
        for _ in 0..<400 {
            let number = UInt64.random(in: 1...range, using: &random)
            // A hundred numbers have too few gaps for one to be given up.
            if range == 100 { #expect(numbers.isUsed(number) == model.contains(number)) }
            if !numbers.isUsed(number) { #expect(model.insert(number).inserted) }
            numbers.use(number)
            #expect(numbers.missingCount == numbers.last - UInt64(model.count))
            #expect(numbers.gaps.count <= SaleNumbers.gapCountMax)
            #expect(try SaleNumbers(encoded: numbers.encoded) == numbers)
        }
        #expect(model.allSatisfy { numbers.isUsed($0) })
    }

    @Test("age and clock are judged to the millisecond") func time() {
        func refusal(stored: Int64, now: Int64) -> SaleRefusal? {
            device.refusal(
                of: header(1, 100, at: stored), under: terms,
                at: Self.start.advanced(byMilliseconds: now))
        }
        #expect(refusal(stored: 0, now: 72 * Self.hour) == nil)
        #expect(refusal(stored: 0, now: 72 * Self.hour + 1) == .tooOld)
        for sign: Int64 in [1, -1] {
            #expect(refusal(stored: sign * 24 * Self.hour, now: 0) == nil)
            #expect(refusal(stored: sign * (24 * Self.hour + 1), now: 0) == .clockWrong)
        }
    }

    @Test("the sum counts the accepted sales of one queue") func sum() {
        let next = device.receiving(sale(header(1, 1000)))
            .receiving(sale(header(2, 400), refused: .cardNumberInvalid))
        let found = [header(3, 500), header(3, 501), header(3, 1000, from: 3)].map {
            next.refusal(of: $0, under: terms, at: Self.start)
        }
        #expect(found == [nil, .sumExceeded, nil])
    }

    @Test("a number keeps each other content once, up to a bound") func conflicts() {
        var known = sale(header(1, 100))
        #expect(known.meeting(known.facts, digest: [0]) == nil)
        for byte: UInt8 in 1...20 {
            known = known.meeting(header(1, 200), digest: [byte]) ?? known
            #expect(known.meeting(header(1, 200), digest: [byte]) == nil)
        }
        #expect(known.conflicts.count == DeviceSale.conflictCountMax)
    }

    private func typed(_ number: String = "4242 4242 4242 4242", year: Int = 30) -> SaleDraft.Card {
        .typed(number: SensitiveBytes(copying: number.utf8), month: 1, year: year)
    }

    @Test("a text cannot add a parameter to the form") func form() throws {
        let draft = SaleDraft(
            card: typed(), description: "é&card[cvc]=1",
            metadata: [MetadataEntry(key: "a+b", value: "5%")])
        let form = try draft.form(isLive: false, at: Self.start)
        #expect(
            form.read { String(decoding: $0, as: UTF8.self) } == """
                card[number]=4242424242424242&card[exp_month]=1&card[exp_year]=2030\
                &description=é%26card[cvc]%3d1&metadata[a%2bb]=5%25
                """)
    }

    @Test("a doubtful number is masked before any node sees it") func doubtful() throws {
        let draft = SaleDraft(card: typed(), description: "0.5454545454545454")
        let form = try draft.form(isLive: false, at: Self.start)
        #expect(form.read { String(decoding: $0, as: UTF8.self) }.hasSuffix("=0.(hidden)"))
    }

    @Test("a device refuses at once") func drafts() {
        let cases: [(SaleDraft, SaleRefusal)] = [
            (SaleDraft(card: typed("4242424242424241")), .cardNumberInvalid),
            (SaleDraft(card: typed(year: 26)), .cardExpiryInvalid),
            (SaleDraft(card: .stored(method: "pm_&", customer: nil)), .methodUnavailable),
            (SaleDraft(card: typed(), description: "4242424242424242"), .formInvalid),
            (SaleDraft(card: typed(), metadata: [.init(key: "a]", value: "b")]), .formInvalid),
        ]
        for (draft, refusal) in cases {
            #expect(throws: refusal) { try draft.form(isLive: false, at: Self.start) }
        }
        #expect(throws: SaleRefusal.cardNotAccepted) {
            try SaleDraft(card: typed()).form(isLive: true, at: Self.start)
        }
    }
}
