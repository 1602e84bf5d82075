public import Clearing
public import Primitives

/// Numbers a source's files, and knows which days it has closed.
public struct FileSeries: Sendable {
    private let source: String
    public private(set) var count: Int
    private var closed: CivilDay?

    public init(source: String, after files: [ClearingFile]) {
        self.source = source
        count = files.count
        closed = files.last { $0.header.cutOver != nil }?.header.day
    }

    /// The next day to close; nil while that is today. The first one is yesterday.
    public func dueDay(_ today: CivilDay) -> CivilDay? {
        let day = closed?.advanced(by: 1) ?? today.advanced(by: -1)
        return day < today ? day : nil
    }

    /// - Parameter cutOver: set where the file closes its day.
    public mutating func file(_ lines: [ClearingLine], of day: CivilDay, cutOver: Timestamp? = nil)
        -> ClearingFile
    {
        count += 1
        if cutOver != nil { closed = day }
        return ClearingFile(
            ClearingHeader(source: source, number: count, day: day, cutOver: cutOver), lines)
    }
}
