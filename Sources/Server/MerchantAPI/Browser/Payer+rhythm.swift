package import Payments
package import Primitives
package import Risk

extension Payer {
    /// A payer in a browser. The rhythm itself goes no further than this node.
    package init(address: String?, rhythm: Rhythm?, _ version: ClusterVersion) {
        self.init(address: address, robotScore: rhythm?.robotLikeness.map { UInt8(clamping: $0) })
        guard let rhythm, version.supports(.sharedRisk) else { return }
        entry = PageEntry(
            trace: rhythm.trace ?? 0, pastedCount: rhythm.pastedCount,
            filledCount: rhythm.filledCount)
    }
}
