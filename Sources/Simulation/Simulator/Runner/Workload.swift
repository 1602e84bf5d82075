/// One kind of business in a simulated world, with its own checks.
///
///     init ─▶ open ─▶ play ─▶ the healing ─▶ finish ─▶ attend, as days pass ─▶ violations
///
/// `open`, `play` and `finish` run in a fiber, beside those of the other workloads. Whenever one
/// of them waits, days may pass, a fault may begin, or a restored copy may replace the cluster.
protocol Workload: AnyObject {
    /// Sets up on the healthy cluster. In a version before that of 0.4.0, the upgrade comes first.
    func open() throws
    func play() throws
    /// The original is about to die. Must not wait.
    func willRestore()
    /// A copy has opened, so answers since the archive failed may be void. Must not wait.
    func didRestore()
    /// Brings its work to rest, once all faults have healed and all workloads have played.
    func finish() throws
    /// Runs in each round of the books' closing, and returns the work that needs another round.
    func attend(_ books: Books) throws -> [String]
    func violations(in books: Books) throws -> [String]
    /// How often each case occurred. A workload without a count above zero did nothing.
    var counts: [String: Int] { get }
    /// Whether it works from the first cluster version on, and so does not wait for an upgrade.
    var worksInAnyVersion: Bool { get }
}

extension Workload {
    func open() throws {}
    func willRestore() {}
    func didRestore() {}
    func finish() throws {}
    func attend(_ books: Books) throws -> [String] { [] }
    var worksInAnyVersion: Bool { false }
}
