// Not used here. Of two modules that have a C header, the one that is loaded first owns its
// contents, and with this import that is the C library, before Dispatch (Swift 6.3.1): a file that
// uses `timespec` has to import the owner.
public import Primitives
import Synchronization

// Lets an actor of a loop wait without leaving the loop.
//
// A standard continuation that is resumed after its task was suspended continues in Swift's global
// pool first, and from there on the actor's executor (Swift 6.3.1): two context switches, 13 to 40
// µs, and an order that no seed decides. Here the task waits in the queue of an executor of its
// own, a gate, and the resumption moves it to the loop's queue. That costs well under a
// microsecond, and never leaves the thread.
//
//   closed ── the task comes ──▶ parked ── open ──▶ open, and the task is ready
//      └───── open ──▶ open ── the task comes, or asks before ──▶ it goes on

/// The right to resume a suspended task, once. On the loop of the task.
public struct Resumption<Value: Sendable>: Sendable {
    @usableFromInline let gate: ValueGate<Value>

    @inlinable
    init(gate: ValueGate<Value>) {
        self.gate = gate
    }

    /// Lets the task go on with `value`. A second call ends the process.
    @inlinable
    public func resume(returning value: consuming Value) {
        gate.open(with: value)
    }
}

extension Resumption where Value == Void {
    @inlinable
    public func resume() {
        gate.open(with: ())
    }
}

extension NodeLoop {
    /// Suspends the caller, an actor on this loop, until the resumption that `body` is given is
    /// used. From elsewhere it ends the process.
    @inlinable @inline(__always)
    public func suspend<Value: Sendable>(
        _ body: (Resumption<Value>) -> Void
    ) async -> Value {
        await suspendTask(on: self, body)
    }
}

/// Outside the protocol, whose methods cannot be specialized for `any NodeLoop`: each call would
/// look up the types of its gate.
@inlinable
func suspendTask<Value: Sendable>(
    on loop: any NodeLoop, _ body: (Resumption<Value>) -> Void
) async -> Value {
    loop.checkIsolated()
    let gate = ValueGate<Value>(loop: loop)
    body(Resumption(gate: gate))
    if !gate.isOpen { await Passage(gate: gate).pass() }
    return gate.takeValue()
}

/// An executor for one job, which waits until the gate is opened.
///
/// Proof of `Sendable`: the task comes from its loop's thread, where it began, and a resumption is
/// used there; there are no other references to the gate.
@usableFromInline
class Gate: SerialExecutor, @unchecked Sendable {
    @usableFromInline let loop: any NodeLoop
    @usableFromInline final var isOpen = false
    /// The task, while it waits.
    @usableFromInline final var parked: UnownedJob?

    @inlinable
    init(loop: any NodeLoop) {
        self.loop = loop
    }

    /// The task's next step on the gate does nothing, so the loop may run it.
    @usableFromInline
    final func open() {
        precondition(!isOpen, "a task was resumed twice")
        isOpen = true
        if let job = parked.take() { loop.enqueue(ExecutorJob(job)) }
    }

    @usableFromInline
    final func enqueue(_ job: consuming ExecutorJob) {
        precondition(parked == nil, "two tasks wait at one gate")
        if isOpen { loop.enqueue(job) } else { parked = UnownedJob(job) }
    }
}

/// A gate with the value that its task continues with.
//
// Proof of `Sendable`: as of `Gate`.
@usableFromInline
final class ValueGate<Value: Sendable>: Gate, @unchecked Sendable {
    @usableFromInline var given: Value?

    @inlinable
    override init(loop: any NodeLoop) {
        super.init(loop: loop)
    }

    /// The value of an open gate.
    @inlinable
    func takeValue() -> Value {
        guard let value = given.take() else {
            preconditionFailure("a task passed a gate that is not open")
        }
        return value
    }

    @inlinable
    func open(with value: consuming Value) {
        given = consume value
        open()
    }
}

/// Takes a task through a gate: its executor is the gate.
@usableFromInline
actor Passage {
    private nonisolated let gate: Gate
    @usableFromInline
    nonisolated var unownedExecutor: UnownedSerialExecutor { gate.asUnownedSerialExecutor() }

    @usableFromInline
    init(gate: Gate) {
        self.gate = gate
    }

    // Not inlined: the optimizer takes away a hop to an actor whose method does nothing there.
    @inline(never) @usableFromInline
    func pass() {
        precondition(gate.isOpen, "a task passed a gate that is not open")
    }
}
