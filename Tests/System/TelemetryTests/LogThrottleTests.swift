import Primitives
import Telemetry
import Testing

@Test("The same news is told once an interval, with the count of what was held back")
func throttlesNews() {
    var throttle = LogThrottle<String>(interval: .seconds(10))
    func at(_ seconds: Int64) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: seconds * 1_000_000_000)
    }
    #expect(throttle.admit("a", at: at(0)) == 0)
    #expect(throttle.admit("a", at: at(1)) == nil)
    #expect(throttle.admit("b", at: at(1)) == 0)
    #expect(throttle.admit("a", at: at(9)) == nil)
    #expect(throttle.admit("a", at: at(10)) == 2)
    #expect(throttle.admit("a", at: at(11)) == nil)
    #expect(throttle.admit("a", at: at(20)) == 1)
}
