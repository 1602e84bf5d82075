import MerchantAPI
import Primitives
import Requests

// The browser sends the zone's rules, so that all parts of a file agree.
extension ExportZone {
    /// Reads `time_zone=Europe/Berlin` with `utc_offsets=0:3600,1774746000:7200`.
    init(_ parameters: inout Parameters) throws(APIError) {
        self.init()
        let name = try parameters.text("time_zone", characterCountMax: 64)
        guard let rules = try parameters.text("utc_offsets") else {
            guard name == nil || name == "UTC" else { throw .missing("utc_offsets") }
            return
        }
        guard let name else { throw .missing("time_zone") }
        guard name.utf8.allSatisfy({ Base62.value(of: $0) != nil || "/_+-".utf8.contains($0) })
        else { throw .invalid("Invalid time_zone.", param: "time_zone") }
        var periods: [ZoneOffsets.Period] = []
        for rule in rules.split(separator: ",", omittingEmptySubsequences: false) {
            let parts = rule.split(separator: ":", omittingEmptySubsequences: false)
            guard parts.count == 2, let from = Int64(parts[0]), let seconds = Int64(parts[1]),
                from > periods.last?.start ?? -1, seconds.magnitude < 86_400
            else {
                throw .invalid(
                    "utc_offsets has rising times, each with its seconds east of UTC: "
                        + "0:3600,1774746000:7200.", param: "utc_offsets")
            }
            periods.append(ZoneOffsets.Period(start: from, offset: seconds))
        }
        (self.name, offsets) = (name, ZoneOffsets(periods))
    }
}
