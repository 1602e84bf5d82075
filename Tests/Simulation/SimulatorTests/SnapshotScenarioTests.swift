import Cluster
import Simulator
import Testing

/// A node that was away for too long comes back by snapshots.
@Suite struct SnapshotScenarioTests {
    @Test(
        "a node that lacks what its peers' logs have let go of takes their state over", .tags(.long)
    )
    func away() throws {
        for seed in 1...6 as ClosedRange<UInt64> {
            let verdict = try SnapshotScenario.run(seed: seed)
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            #expect(verdict.paymentCount > 0, "seed \(seed)")
            #expect(verdict.madeCount >= 1, "seed \(seed)")
            #expect(verdict.installedCount >= 1, "seed \(seed)")
            #expect(verdict.installedShardCount >= 1, "seed \(seed)")
            #expect(!verdict.staleRowsRemain, "seed \(seed)")
        }
    }

    @Test("it may be ended at any moment while it does", .tags(.long))
    func crashes() throws {
        var options = SnapshotScenario.Options()
        options.crashCount = 6
        var unmarkedStartCount = 0
        for seed in 1...12 as ClosedRange<UInt64> {
            let verdict = try SnapshotScenario.run(seed: seed, options: options)
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            #expect(verdict.installedShardCount >= 1, "seed \(seed)")
            #expect(!verdict.staleRowsRemain, "seed \(seed)")
            unmarkedStartCount += verdict.unmarkedStartCount
        }
        #expect(unmarkedStartCount > 0)
    }

    @Test("where every disk is full the snapshot waits, and no node halts", .tags(.long))
    func fullDisks() throws {
        var options = SnapshotScenario.Options()
        options.fullDiskDuration = .seconds(6)
        for seed in 1...4 as ClosedRange<UInt64> {
            let verdict = try SnapshotScenario.run(seed: seed, options: options)
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            #expect(verdict.installedCount >= 1, "seed \(seed)")
        }
    }

    @Test("a snapshot waits for room, resumes after a kill, and outlives the log", .tags(.long))
    func interrupted() throws {
        var options = SnapshotScenario.Options()
        options.interruptsTransfer = true
        var (lackCount, resumedCount, entryCount): (Int, Int, UInt64) = (0, 0, 0)
        for seed in 1...5 as ClosedRange<UInt64> {
            let verdict = try SnapshotScenario.run(seed: seed, options: options)
            #expect(verdict.violations.isEmpty, "seed \(seed)")
            #expect(!verdict.staleRowsRemain, "seed \(seed)")
            for notice in verdict.notices {
                switch notice {
                case .lacksRoom: lackCount += 1
                case .resumed(let count, _) where count > 2048: resumedCount += 1
                case .delivered(_, let count): entryCount += count
                case .abandoned(.flawed(let flaw), _): Issue.record("seed \(seed): \(flaw)")
                default: break
                }
            }
        }
        #expect(lackCount > 0 && resumedCount > 0 && entryCount > 0)
    }

    @Test("a snapshot whose first piece is damaged is made anew", .tags(.long))
    func damagedFirstPiece() throws {
        var options = SnapshotScenario.Options()
        options.damagesFirstPiece = true
        let verdict = try SnapshotScenario.run(seed: 3, options: options)
        #expect(verdict.violations == [])
        let isReplaced = verdict.notices.contains {
            if case .abandoned(.flawed("its first piece"), _) = $0 { true } else { false }
        }
        #expect(isReplaced)
    }

    @Test("a seed keeps every promise, and goes the same way twice", .tags(.long))
    func deterministic() throws {
        let first = try SnapshotScenario.run(seed: 3)
        #expect(first.violations == [])
        #expect(try SnapshotScenario.run(seed: 3).traceHash == first.traceHash)
    }
}
