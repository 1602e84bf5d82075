import Primitives
import Testing

/// A failed invariant prints its reason, also in a build with optimization, where the standard
/// library's checks are silent.
@Suite struct InvariantsTests {
    @Test("a broken precondition prints its message and its place")
    func precondition() async throws {
        let result = await #expect(
            processExitsWith: .failure, observing: [\.standardErrorContent]
        ) {
            let count = [1, 2].count
            Primitives.precondition(count == 1, "there are \(count)")
        }
        let text = String(decoding: try #require(result).standardErrorContent, as: UTF8.self)
        #expect(text.contains("broken invariant: there are 2"))
        #expect(text.contains("PrimitivesTests/InvariantsTests.swift:"))
    }

    @Test("calls without the module's name are the same ones")
    func hidden() async throws {
        let result = await #expect(
            processExitsWith: .failure, observing: [\.standardErrorContent]
        ) {
            preconditionFailure("nothing fits")
        }
        let text = String(decoding: try #require(result).standardErrorContent, as: UTF8.self)
        #expect(text.contains("broken invariant: nothing fits"))
    }

    @Test("the message of a check that holds is never made")
    func lazy() {
        var madeCount = 0
        func message() -> String {
            madeCount += 1
            return "made"
        }
        Primitives.precondition([1].count == 1, message())
        #expect(madeCount == 0)
    }
}
