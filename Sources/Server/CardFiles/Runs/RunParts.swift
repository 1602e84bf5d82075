import Environment
import Gateway
import Payments
import Primitives
import Records

/// The node, as a run uses it. Loop only.
struct RunParts: Sendable {
    let loop: any NodeLoop
    let router: GatewayRouter
    let vault: any CardFileVault
    let cipher: any FileCipher
    let worker: any BlockingWorker
    let random: any RandomSource

    /// An election, a round trip to another region, and a sync.
    static let timeout = Duration.seconds(10)

    /// Nil when no leader has answered.
    func ask(_ ask: CardFileAsk) async throws(RunFault) -> CardFileAnswer? {
        let answer = await router.ask(ask, deadline: loop.now + Self.timeout)
        if case .refused(let refusal)? = answer { throw RunFault(refusal) }
        return answer
    }

    func onWorker<Value: Sendable>(
        _ work: @escaping @Sendable () throws(RunFault) -> Value
    ) async throws(RunFault) -> Value {
        try await worker.run(on: loop) { Result(catching: work) }.get()
    }
}

func ciphering<Value>(_ call: () throws(CipherFault) -> Value) throws(RunFault) -> Value {
    do { return try call() } catch { throw RunFault(error) }
}

extension GatewayRouter {
    /// The book is a record of test mode, whichever of its sides changes.
    func commit(
        _ edit: CardFileEdit, of owner: MerchantMode, random: any RandomSource,
        deadline: MonotonicInstant
    ) async throws(RunFault) -> CardFileBook.Side {
        let request = MerchantRequest(
            merchant: owner.merchant, isLive: false,
            requestID: "op_" + Base62.random(14, from: random), claim: .minted(from: random),
            command: .object(.edit(.cardFiles(owner.merchant, isLive: owner.isLive, edit))),
            deadline: deadline)
        switch await perform(request) {
        case .outcome(.record(.cardFiles(let book)), _): return book.side(isLive: owner.isLive)
        case .outcome(.refused(.object(.cardFiles(let refusal)), _), _): throw RunFault(refusal)
        case .outcome, .failure: throw .silentShard
        }
    }
}
