/// A time zone as its offsets from UTC.
public struct ZoneOffsets: Hashable, Sendable {
    public struct Period: Hashable, Sendable {
        /// Seconds since 1970.
        public let start: Int64
        /// Seconds east of UTC.
        public let offset: Int64

        public init(start: Int64, offset: Int64) {
            self.start = start
            self.offset = offset
        }
    }

    private let periods: [Period]

    public static let utc = ZoneOffsets([])

    /// - Parameter periods: with rising starts. The first also counts before its start.
    public init(_ periods: [Period]) { self.periods = periods }

    /// The moment whose calendar at UTC is this zone's at `time`.
    public func local(_ time: Timestamp) -> Timestamp {
        guard let first = periods.first else { return time }
        // Two changes a year: the search ends soon.
        let period = periods.prefix { $0.start <= time.seconds }.last ?? first
        return time.advanced(byMilliseconds: period.offset * 1000)
    }

    /// The first moment of a day in this zone, also where the clocks skip or repeat its midnight.
    public func start(of day: CivilDay) -> Timestamp {
        // Offsets and their changes lie on quarters of an hour.
        var time = day.advanced(by: -1).start
        while local(time) < day.start { time = time.advanced(byMilliseconds: 900_000) }
        return time
    }
}
