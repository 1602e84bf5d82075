import Payments
import Testing

struct SoftDeclineTests {
    @Test("65 asks for authentication where it is Mastercard's, and there was none")
    func softDecline() {
        func reason(_ method: PaymentMethodSnapshot, _ presence: ConfirmationContext)
            -> Decline.Reason
        {
            Decline(responseCode: "65", instrument: method.instrument, presence: presence).reason
        }
        let authenticated = ConfirmationContext(authentication: Fixture.authentication)
        #expect(reason(Fixture.mastercard, ConfirmationContext()) == .authenticationRequired)
        #expect(
            reason(Fixture.mastercard, ConfirmationContext(isOffSession: true))
                == .authenticationRequired)
        let maestro = Fixture.snapshot(lastFour: "0005", brand: .maestro)
        #expect(reason(maestro, ConfirmationContext()) == .authenticationRequired)
        #expect(reason(Fixture.mastercard, authenticated) == .velocityExceeded)
        #expect(reason(Fixture.visa, ConfirmationContext()) == .velocityExceeded)
    }
}
