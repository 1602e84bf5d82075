import Payments
import Primitives
import Requests
import Testing

@Suite struct AsideListTests {
    private func entry(_ subject: Int, _ state: AsideList.State, at time: Int64 = 1)
        -> AsideList.Entry
    {
        AsideList.Entry(
            WorkName("timer", "\(subject)"), state, since: Timestamp(milliseconds: time),
            node: "a", money: .shard(3))
    }

    @Test("copies agree in whatever order they meet", arguments: 1...20 as ClosedRange<UInt64>)
    func convergence(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var copies = [AsideList](repeating: AsideList(), count: 3)
        for _ in 0..<60 {
            let (own, other) = (Int(random.next() % 3), Int(random.next() % 3))
            let state: AsideList.State = random.next() % 2 == 0 ? .trapped : .released
            copies[own].put([entry(Int(random.next() % 9), state, at: Int64(random.next() % 4))])
            let sent = try AsideList(encoded: copies[other].encoded)
            copies[own].merge(sent.entries)
        }
        let before = copies
        for own in copies.indices {
            for other in before.shuffled(using: &random) { copies[own].merge(other.entries) }
        }
        #expect(Set(copies).count == 1)
        #expect(copies[0].merge(before[1].entries) == [])
    }

    @Test("a release outlasts the file of its trap, also with a clock that is behind")
    func release() {
        var list = AsideList()
        let trap = entry(1, .trapped, at: 500)
        list.put([trap])
        list.put([entry(1, .released, at: 100)])
        list.merge([trap])
        #expect(!list.contains(trap.name) && !list.hasDefects)
    }

    @Test("three traps hold their family, and neither the other mode nor another kind")
    func family() {
        func work(_ number: UInt8, kind: String = "refund", isLive: Bool = false) -> Work {
            .command(
                MerchantMode(merchant: .operators, isLive: isLive), kind: kind,
                fingerprint: [number])
        }
        let workGuard = WorkGuard()
        for number: UInt8 in 1...3 {
            #expect(!workGuard.holds(work(number)))
            let now = Timestamp(milliseconds: 1)
            workGuard.list.put([.init(work(number).name, .trapped, since: now, node: "a")])
            #expect(workGuard.holds(work(number)))
        }
        #expect(workGuard.holds(work(4)) && !workGuard.isSetAside(work(4)))
        #expect(!workGuard.holds(work(1, isLive: true)) && !workGuard.holds(work(1, kind: "pay")))
    }

    @Test("a command without a key has the name of its retry, and of no other payment")
    func keyless() {
        func name(_ command: MerchantCommand) -> WorkName {
            Work.command(WireSamples.request(command, claim: WireSamples.mintedClaim)).name
        }
        func confirmation(of payment: PaymentID, seal: UInt8) -> WorkName {
            let card = NewPaymentMethod(
                id: Samples.method.id, instrument: Samples.method.instrument, sealedCard: [seal],
                verificationCode: nil, billing: BillingDetails(), metadata: [])
            return name(.confirmPayment(payment, method: .new(card), nil))
        }
        let (first, second) = (Samples.payment(1), Samples.payment(2))
        #expect(confirmation(of: first, seal: 1) == confirmation(of: first, seal: 2))
        #expect(confirmation(of: first, seal: 1) != confirmation(of: second, seal: 1))
        #expect(name(.cancelRefund(first, number: 0)) != name(.cancelRefund(second, number: 0)))
    }

    @Test("a full list forgets released work first")
    func bound() {
        var list = AsideList()
        list.put(
            [entry(0, .trapped)] + (1...AsideList.countMax).map { entry($0, .released, at: 9) })
        #expect(list.entries.count == AsideList.countMax && list.held == [entry(0, .trapped)])
    }

    @Test("the innermost work has the blame, and no task that it starts")
    func nesting() async {
        let workGuard = WorkGuard()
        let outer = workGuard.begin(.job("outer", 1))
        let inner = workGuard.begin(.job("inner", 2))
        #expect(workGuard.presentWork?.name == WorkName("inner 2"))
        #expect(await Task { workGuard.presentWork?.name }.value == nil)
        inner.end()
        #expect(workGuard.presentWork?.name == WorkName("outer 1"))
        outer.end()
        #expect(workGuard.presentWork?.name == nil)
    }
}
