/// The faults that were ordered lately. They are forgotten when another node takes over the shard.
struct OrderedFaults {
    /// More than a test orders at a time.
    private static let countMax = 10_000

    private var byRequest: [String: OrderedFault] = [:]
    private var order: [String] = []

    subscript(request: String?) -> OrderedFault? { request.flatMap { byRequest[$0] } }

    mutating func add(_ fault: OrderedFault, for request: String) {
        if order.count >= Self.countMax { byRequest[order.removeFirst()] = nil }
        byRequest[request] = fault
        order.append(request)
    }
}
