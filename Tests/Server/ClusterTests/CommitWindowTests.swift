import Cluster
import Primitives
import Testing

@Suite("The commands that a leader has under way")
struct CommitWindowTests {
    @Test("a near quorum allows few, a far one many, and a lost one any number")
    func distances() {
        var (window, now) = (CommitWindow(), MonotonicInstant(nanoseconds: 0))
        func commit(_ indexes: Range<LogIndex>, milliseconds: Int) {
            for index in indexes {
                window.proposed(index, at: now)
                now = now + .milliseconds(milliseconds)
                window.committed(through: index, at: now)
            }
        }
        commit(1..<600, milliseconds: 2)
        commit(600..<602, milliseconds: 50)
        #expect(!window.isFull(waitingCount: 30, openCount: 33, at: now))
        #expect(window.isFull(waitingCount: 30, openCount: 34, at: now))

        commit(602..<620, milliseconds: 85)
        #expect(!window.isFull(waitingCount: 30, openCount: 800, at: now))
        #expect(window.isFull(waitingCount: 30, openCount: 900, at: now))
        #expect(window.isFull(waitingCount: 64, openCount: 0, at: now))

        window.proposed(620, at: now)
        #expect(!window.isFull(waitingCount: 64, openCount: 900, at: now + .seconds(1)))
    }
}
