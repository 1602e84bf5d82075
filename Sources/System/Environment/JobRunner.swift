/// Runs a loop's jobs so that an await between its actors is inline, whoever made the task.
///
/// Swift queues a task again at every await if its job was run with another task executor than the
/// one that it prefers, and a job does not say which that is. So each job is first run as a task of
/// `NodeLoop.spawn`. Any other task then comes back at its first await, and continues at once
/// without a task executor. Loop only.
public final class JobRunner {
    /// The address of the job that is running and has not come back.
    private var running: UInt?

    public init() {}

    public func run(_ job: UnownedJob, on loop: UnownedSerialExecutor, _ tasks: UnownedTaskExecutor)
    {
        running = unsafeBitCast(job, to: UInt.self)
        job.runSynchronously(isolatedTo: loop, taskExecutor: tasks)
        if running.take() == nil { job.runSynchronously(on: loop) }
    }

    /// Whether `job` is the running one, which `run` will continue. The loop queues all others.
    public func takesBack(_ job: UnownedJob) -> Bool {
        guard running == unsafeBitCast(job, to: UInt.self) else { return false }
        running = nil
        return true
    }
}
