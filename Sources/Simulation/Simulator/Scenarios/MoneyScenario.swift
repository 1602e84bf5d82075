public enum MoneyScenario {
    /// The result of one seed.
    public struct Verdict: Sendable {
        public let traceHash: UInt64
        /// How often each case occurred.
        public let counts: [String: Int]
        /// Empty when every promise was kept.
        public let violations: [String]
    }
}
