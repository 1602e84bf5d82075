extension Int64 {
    package func multipliedOrSaturated(by factor: Int64, plus rest: Int64 = 0) -> Int64 {
        let (product, overflow) = multipliedReportingOverflow(by: factor)
        let (sum, carry) = product.addingReportingOverflow(rest)
        return overflow || carry ? (self < 0 ? .min : .max) : sum
    }
}
