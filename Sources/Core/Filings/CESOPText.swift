import Payments
import Primitives

/// The XML of CESOP's schema 4.03, in pieces.
enum CESOPText {
    static func beginning(
        of message: CESOPRegister.Message, _ register: CESOPRegister, _ period: FilingPeriod,
        at now: Timestamp
    ) -> String {
        """
        <?xml version="1.0" encoding="UTF-8"?>
        <CESOP xmlns="urn:ec.europa.eu:taxud:fiscalis:cesop:v1" \
        xmlns:cm="urn:eu:taxud:commontypes:v1" version="4.03">
        <MessageSpec><TransmittingCountry>\(register.terms.country)</TransmittingCountry>\
        <MessageType>PMT</MessageType>\(element("MessageTypeIndic", message.kind.rawValue))\
        \(element("MessageRefId", message.id))\(element("CorrMessageRefId", message.corrects))\
        <ReportingPeriod><Quarter>\(period.quarter)</Quarter><Year>\(period.year)</Year>\
        </ReportingPeriod><Timestamp>\(text(now))</Timestamp></MessageSpec>
        <PaymentDataBody><ReportingPSP>\
        \(element("PSPId", register.terms.bic, " PSPIdType=\"BIC\""))</ReportingPSP>

        """
    }

    static let end = "</PaymentDataBody></CESOP>\n"

    /// All that precedes a payee's transactions.
    static func head(of payee: CESOPPayee) -> String {
        func each(_ part: (FilingMerchant) -> String) -> String {
            Set(payee.merchants.map(part)).sorted().joined()
        }
        let names = each {
            element("Name", plain($0.name).isEmpty ? "\($0.id)" : $0.name, " nameType=\"BUSINESS\"")
        }
        let type =
            payee.account.map { $0.contains("/") ? "\"OBAN\"" : "\"IBAN\"" }
            ?? "\"Other\" accountIdentifierOther=\"Merchant ID\""
        let account = element(
            "AccountIdentifier", payee.account ?? payee.key,
            " CountryCode=\"\(payee.country)\" type=\(type)")
        return """
            <ReportedPayee>\(names)<Country>\(payee.country)</Country>\
            \(each { address($0.profile) })<TAXIdentification>\(each { taxID($0.profile) })\
            </TAXIdentification>\(account)

            """
    }

    static func tail(of document: CESOPRegister.Document) -> String {
        let kind = document.corrects == nil ? 1 : document.count > 0 ? 2 : 3
        return """
            <DocSpec><cm:DocTypeIndic>CESOP\(kind)</cm:DocTypeIndic>\
            \(element("cm:DocRefId", document.id))\(element("cm:CorrDocRefId", document.corrects))\
            </DocSpec></ReportedPayee>

            """
    }

    static func transaction(_ line: FilingLine) -> String {
        let isDebit = line.method == .sepaDebit
        let method = line.isByCard ? "Card payment" : isDebit ? "Direct debit" : "Bank transfer"
        let code = line.amount.currency.code
        return """
            <ReportedTransaction\(line.kind == .refund ? " IsRefund=\"true\"" : "")>\
            <TransactionIdentifier>\(line.reference)</TransactionIdentifier>\
            \(element("CorrTransactionIdentifier", line.refunded))\
            <DateTime transactionDateType="CESOP701">\(text(line.at))</DateTime>\
            <Amount currency="\(substitutes[code] ?? code.uppercased())">\(text(line.amount))\
            </Amount><PaymentMethod><cm:PaymentMethodType>\(method)</cm:PaymentMethodType>\
            </PaymentMethod><InitiatedAtPhysicalPremisesOfMerchant>false\
            </InitiatedAtPhysicalPremisesOfMerchant>\
            <PayerMS PayerMSSource="\(isDebit ? "IBAN" : "Other")">\(line.payer?.code ?? "")\
            </PayerMS></ReportedTransaction>

            """
    }

    /// For currencies that the schema lacks: one of the same value, or "no currency".
    private static let substitutes = ["xcg": "ANG", "ved": "VES", "zwg": "XXX"]

    /// Always with two decimal places, and never zero.
    private static func text(_ amount: Money) -> String {
        let (units, places) = (amount.minorUnits, amount.currency.apiExponent)
        let hundredths =
            places == 3
            ? units.signum() * max(1, (abs(units) + 5) / 10) : places == 0 ? units * 100 : units
        return decimalText(hundredths, places: 2)
    }

    private static func text(_ time: Timestamp) -> String {
        let parts = CivilTime(time)
        func padded(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
        return "\(CivilDay(time))T\(padded(parts.hour)):\(padded(parts.minute)):"
            + "\(padded(parts.second))Z"
    }

    private static func address(_ profile: MerchantProfile) -> String {
        let parts = [
            element("cm:Street", "\(profile.line1) \(profile.line2)"),
            element("cm:PostCode", profile.postalCode), element("cm:City", profile.city),
            element("cm:CountrySubentity", profile.state),
        ].joined()
        return "<Address>" + element("cm:CountryCode", profile.country?.code)
            + (parts.isEmpty ? "" : "<cm:AddressFix>\(parts)</cm:AddressFix>") + "</Address>"
    }

    /// The gateway confirms no VAT number.
    private static func taxID(_ profile: MerchantProfile) -> String {
        guard let country = profile.country, fits(taxID: profile.taxID) else { return "" }
        let prefix = String(profile.taxID.prefix(2))
        // Elsewhere an id may begin with any letters, as may an Italian person's of 16 characters.
        let isVAT =
            Union.eu.contains(country) && profile.taxID.count <= 14
            && prefix == (country.code == "GR" ? "EL" : country.code)
        return element(
            "TAXId", profile.taxID,
            " issuedBy=\"\(country)\" type=\"\(isVAT ? "UNCONFIRMED_VAT" : "TIN")\"")
    }

    static func fits(taxID: String) -> Bool {
        taxID.count <= 20 && !taxID.contains { "&Ñ*".contains($0) }
    }

    /// Nothing for an empty text.
    private static func element(_ name: String, _ text: String?, _ attributes: String = "")
        -> String
    {
        guard let text = text.map(plain), !text.isEmpty else { return "" }
        let escaped = text.unicodeScalars.map { entities[$0] ?? String($0) }.joined()
        return "<\(name)\(attributes)>\(escaped)</\(name)>"
    }

    private static let entities: [Unicode.Scalar: String] = [
        "&": "&amp;", "<": "&lt;", ">": "&gt;",
    ]

    /// Without the characters that XML forbids, and within the schema's 200, as Java counts them.
    private static func plain(_ text: String) -> String {
        var scalars = String.UnicodeScalarView(
            text.unicodeScalars.split { $0.value <= 0x20 || $0.value | 1 == 0xFFFF }
                .joined(separator: " ".unicodeScalars).prefix(200))
        while String(scalars).utf16.count > 200 { scalars.removeLast() }
        return String(scalars)
    }
}
