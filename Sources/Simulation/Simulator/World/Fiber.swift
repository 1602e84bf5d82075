import CSwiftHooks
import Primitives

/// A blocking script with a stack of its own, on the world's thread. Wherever it would run the
/// world, it is suspended instead. So scripts run side by side, in an order that the seed decides.
package final class Fiber {
    let name: String
    package private(set) var isDone = false
    /// The subject of its present wait, for the report of a run that does not end.
    var awaited: String?
    /// Ends its suspension before the timer does.
    fileprivate var condition: (() -> Bool)?
    private var body: (() -> Void)?
    fileprivate var stack: OpaquePointer?

    /// As much as a main thread has; only touched pages are allocated.
    private static let stackByteCount = 8 << 20

    fileprivate init(_ name: String, _ body: @escaping () -> Void) {
        (self.name, self.body) = (name, body)
        stack = CSwiftMakeFiber(
            Self.stackByteCount,
            { context in
                guard let context else { return }
                let fiber = Unmanaged<Fiber>.fromOpaque(context).takeUnretainedValue()
                let body = fiber.body.take()
                body?()
                fiber.isDone = true
            }, Unmanaged.passUnretained(self).toOpaque())
        precondition(stack != nil, "no memory for the stack of \(name)")
    }

    deinit { CSwiftFreeFiber(stack) }
}

/// The fibers of a world.
final class FiberScheduler {
    /// Those that have not ended, oldest first.
    private(set) var all: [Fiber] = []
    private(set) var current: Fiber?
    /// Those with a condition. Each step of the world looks at it, as `World` explains.
    @exclusivity(unchecked) private var watching: [Fiber] = []

    func add(_ name: String, _ body: @escaping () -> Void) -> Fiber {
        let fiber = Fiber(name, body)
        all.append(fiber)
        return fiber
    }

    func resume(_ fiber: Fiber) {
        current = fiber
        CSwiftResumeFiber(fiber.stack)
        current = nil
        if fiber.isDone { all.removeAll { $0 === fiber } }
    }

    /// Called by the fiber itself.
    func suspend(_ fiber: Fiber, until condition: (() -> Bool)?) {
        fiber.condition = condition
        if condition != nil { watching.append(fiber) }
        CSwiftSuspendFiber(fiber.stack)
        watching.removeAll { $0 === fiber }
        fiber.condition = nil
    }

    /// Resumes those whose condition holds.
    func poll() {
        guard !watching.isEmpty else { return }
        for fiber in watching {
            if fiber.condition?() == true { resume(fiber) }
        }
    }

    /// Lets each fiber throw the failure that has ended the world, which frees its objects.
    func unwind() {
        while let fiber = all.last { resume(fiber) }
    }
}
