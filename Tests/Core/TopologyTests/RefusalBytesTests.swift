import Primitives
import Testing
import Topology

@Test("the leader's refusal reaches the node that forwarded the command unchanged")
func forwardedRefusals() throws {
    let problems: [PlacementProblem] = [
        .noNodes, .homeIsElsewhere, .cannotSurvive(.zone, found: 2),
        .cannotSurvive(.region, found: 1),
    ]
    var refusals: [TopologyRefusal] = [
        .notFounded, .shardCount(300), .full, .unsoundProfile, .noSuchNode, .isLeaving,
        .tooFewLeft(needed: 3), .goalWouldBeLost(.region), .otherJurisdiction("eu"),
        .tooManyRegions, .heldBack(by: "eu-1"), .needsVersion(.second), .noSuchShard,
        .jurisdictionIsFixed,
    ]
    refusals += problems.map { .cannotPlace($0) }
    refusals += SplitObstacle.allCases.map { .cannotSplit($0) }
    for refusal in refusals { #expect(try TopologyRefusal(encoded: refusal.encoded) == refusal) }
    // An unknown refusal, goal, obstacle and problem.
    for bytes: [UInt8] in [[99], [7, 99], [142, 99], [143, 99]] {
        #expect(throws: (any Error).self) { try TopologyRefusal(encoded: bytes) }
    }
}
