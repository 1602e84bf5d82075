import Payments

/// The page to which a processor sends the browser back, as a listener sees it.
package enum ProcessorReturn {
    /// Adyen's results have up to 20,000 characters of Base64, of which a query escapes a few. They
    /// go to the shard's leader and on to the processor.
    package static let resultByteCountMax = 28 << 10

    package static func hasTarget(_ target: String) -> Bool {
        target.hasPrefix(ProcessorStep.comeBack.prefix)
    }
}
