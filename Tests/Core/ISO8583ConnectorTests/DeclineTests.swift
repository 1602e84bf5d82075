import Connectors
import Payments
import Testing

@Suite("Response codes")
struct ResponseCodeTests {
    @Test("every response code has the reason of the table")
    func mapping() {
        let table: [(String, Decline.Reason)] = [
            ("05", .generic), ("01", .doNotHonor), ("04", .doNotHonor), ("07", .doNotHonor),
            ("13", .invalidAmount), ("14", .incorrectNumber), ("15", .incorrectNumber),
            ("41", .lostCard), ("43", .stolenCard), ("51", .insufficientFunds),
            ("54", .expiredCard), ("57", .transactionNotAllowed), ("58", .transactionNotAllowed),
            ("62", .transactionNotAllowed), ("59", .fraudulent), ("61", .velocityExceeded),
            ("65", .velocityExceeded), ("1A", .authenticationRequired), ("82", .incorrectCVC),
            ("N7", .incorrectCVC), ("91", .issuerNotAvailable), ("92", .issuerNotAvailable),
            ("96", .processingError), ("", .generic), ("ZZ", .generic), ("051", .generic),
        ]
        for (code, reason) in table {
            #expect(Decline(iso8583: code).reason == reason, "\(code)")
            #expect(Decline(iso8583: code).responseCode == code)
        }
    }

    @Test("65 asks for authentication where it is Mastercard's, and there was none")
    func softDecline() {
        func reason(_ brand: CardBrand, _ presence: ConfirmationContext) -> Decline.Reason {
            Decline(iso8583: "65", brand: brand, presence: presence).reason
        }
        let proof = CardholderAuthentication(indicator: 2, verificationValue: "", transactionID: "")
        let plain = ConfirmationContext()
        #expect(reason(.mastercard, plain) == .authenticationRequired)
        #expect(reason(.mastercard, .init(isOffSession: true)) == .authenticationRequired)
        #expect(reason(.maestro, plain) == .authenticationRequired)
        #expect(reason(.mastercard, .init(authentication: proof)) == .velocityExceeded)
        #expect(reason(.visa, plain) == .velocityExceeded)
    }
}
