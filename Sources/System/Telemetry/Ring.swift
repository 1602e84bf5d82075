/// The newest elements of a series, numbered from 0. A slow reader loses some, and delays no
/// writer.
public struct Ring<Element: Sendable>: Sendable {
    public struct Page: Sendable {
        public let elements: [Element]
        /// The number to go on from.
        public let next: Int
        /// Elements that were overwritten before this reading.
        public let lostCount: Int
    }

    private let countMax: Int
    private var elements: [Element] = []
    public private(set) var next = 0

    public init(countMax: Int) {
        self.countMax = countMax
    }

    public mutating func append(_ element: Element) {
        if elements.count < countMax {
            elements.append(element)
        } else {
            elements[next % countMax] = element
        }
        next += 1
    }

    public func page(from number: Int, count: Int) -> Page {
        let wanted = min(max(0, number), next)
        let first = max(wanted, next - elements.count)
        let end = min(next, first + count)
        return Page(
            elements: (first..<end).map { elements[$0 % countMax] }, next: end,
            lostCount: first - wanted)
    }
}
