package import Environment
package import Payments

/// Knows the work of each task of a node, so that a trap can name it, and which work must not run.
/// Loop only.
///
/// A task-local value would not do: tasks inherit it, and a trap of a long job would then name the
/// request that happened to wake it.
//
// Proof of `Sendable`: it is made before the loop runs, and then used on the loop's thread alone.
public final class WorkGuard: @unchecked Sendable {
    /// Work that has begun, and that its task has to end.
    package struct Mark: Sendable {
        fileprivate let owner: WorkGuard
        fileprivate let task: TaskNumber
        /// The work of which it is a part.
        fileprivate let outer: Work?

        package func end() { owner.present[task] = outer }
    }

    /// The pause between two looks of work that waits for its release.
    package static let pause = Duration.milliseconds(500)

    package var list = AsideList()
    /// Whether the node was started with its timers paused.
    package var pausesAll = false
    /// Gets the work that a defect keeps from its end, if it has a name, and the reason.
    package var onDefect: (@Sendable (Work?, String) -> Void)?
    /// The innermost work of each task.
    private var present: [TaskNumber: Work] = [:]

    package init() {}

    /// The work of the calling task.
    package var presentWork: Work? { present[.current] }

    package func work(of task: TaskNumber) -> Work? { present[task] }

    package func begin(_ work: Work) -> Mark {
        let task = TaskNumber.current
        return Mark(owner: self, task: task, outer: present.updateValue(work, forKey: task))
    }

    package func beginUnlessHeld(_ work: Work) -> Mark? { holds(work) ? nil : begin(work) }

    /// Whether this piece or its whole family is set aside.
    package func holds(_ work: Work) -> Bool {
        guard list.hasDefects else { return false }
        let name = work.name
        return list.contains(name) || list.holdsFamily(of: name)
    }

    package var isPresentWorkHeld: Bool { list.hasDefects && presentWork.map(holds) == true }

    /// Whether this very piece is.
    package func isSetAside(_ work: Work) -> Bool { list.hasDefects && list.contains(work.name) }

    package var hasPauses: Bool { pausesAll || list.pauseCount > 0 }

    package func pauses(_ merchant: MerchantID) -> Bool {
        pausesAll || list.pauseCount > 0 && list.contains(.timers(of: merchant))
    }

    /// Reports that the calling task's work can never succeed in this release.
    package func fail(_ reason: String) { onDefect?(presentWork, reason) }
}
