// The lists of a payment's parts, which are only appended to.

extension Array {
    /// Looks at an element in its place.
    @inline(__always)
    func look<Result>(_ position: Int, _ body: (Element) -> Result) -> Result {
        body(self[position])
    }

    /// The sum of a number that each element has.
    @inline(__always)
    func sum(_ number: (Element) -> Int64) -> Int64 {
        reduce(0) { $0 + number($1) }
    }

    /// Changes an element in its place.
    @inline(__always)
    mutating func change<Result, Failure: Error>(
        _ position: Int, _ body: (inout Element) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try body(&self[position])
    }
}
