import Gateway
import Node
import Primitives
import Testing

/// The reasons of `/readyz` that `/healthz` has too.
@Suite struct FaultScopeTests {
    private let shards = [GroupID(0), GroupID(1)]

    @Test("What every node sees takes none out of service")
    func shared() {
        let reasons: [UnreadyReason] = [
            .noLeader(shards: shards), .opening(shards: shards), .noRoom(shards: shards),
            .noLink([]), .closed,
        ]
        var scope = FaultScope()
        #expect(scope.own(among: reasons + [.keysUnconfirmed]) == [.keysUnconfirmed])
        scope.isCutOff = true
        #expect(scope.own(among: reasons) == [.noLeader(shards: shards)])
    }

    @Test("A replica that is behind counts only where it has a leader to catch up with")
    func behind() {
        var scope = FaultScope()
        scope.leaderless = [shards[0]]
        #expect(scope.own(among: [.behind(groups: shards)]) == [.behind(groups: [shards[1]])])
        #expect(scope.own(among: [.behind(groups: [shards[0]])]).isEmpty)
    }
}
