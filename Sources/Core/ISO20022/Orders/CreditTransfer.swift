public import Payments
public import Primitives

/// The reason why no order can be written for a payout.
public struct TransferRefusal: Error, Hashable, Sendable, CustomStringConvertible {
    /// The payout's `failure_code`.
    public let code: String
    public let description: String
}

/// The pain.001 of one payout.
///
/// The message, its one batch and its one transaction have the same id, a `PayoutReference`: an
/// answer at any of these levels finds the payout.
public struct CreditTransfer: Sendable {
    public let fileName: String
    public let bytes: [UInt8]

    /// 999,999,999.99 euros, the largest amount of SEPA.
    private static let sepaAmountMax: Int64 = 99_999_999_999
    /// The countries of SEPA, as their IBANs begin.
    private static let sepaCountries = """
        AD AL AT BE BG CH CY CZ DE DK EE ES FI FR GB GI GR HR HU IE IS IT LI LT LU LV MC MD ME MK \
        MT NL NO PL PT RO RS SE SI SK SM VA
        """.split(separator: " ")

    /// - Parameters:
    ///   - address: the merchant's.
    ///   - now: by the clock of the payout's mode. A later day than the payout's departure becomes
    ///     the day of execution, as banks reject days in the past.
    public init(
        _ payout: Payout, from profile: BankProfile, address: TownAndCountry?, at now: Timestamp
    ) throws(TransferRefusal) {
        let (terms, reference) = (payout.terms, PayoutReference.text(of: payout.id))
        guard terms.amount == terms.amount.roundedDown else {
            throw TransferRefusal(
                code: "could_not_process",
                description: "banks do not transfer \(BankAmount(terms.amount))")
        }
        fileName = "\(payout.id).xml"
        bytes = Self.document(
            reference, terms.amount, to: terms.destination.number,
            Self.party("Cdtr", try Self.name(terms.destination.holder), address),
            remittance: "Payout \(reference)", on: max(terms.departure, CivilDay(now)),
            from: profile, at: now)
    }

    static func document(
        _ reference: String, _ money: Money, to target: String, _ payee: XMLElement,
        remittance: String, on day: CivilDay, from profile: BankProfile, at now: Timestamp
    ) -> [UInt8] {
        let (amount, isOld) = (BankAmount(money), profile.version == .v03)
        let source = profile.account(for: money.currency)
        let isSEPA =
            amount.currency == "eur" && money.minorUnits <= Self.sepaAmountMax
            && [source, target].allSatisfy { Self.sepaCountries.contains($0.prefix(2)) }
        let transaction = XMLElement(
            "CdtTrfTxInf",
            [
                XMLElement("PmtId/EndToEndId", reference),
                XMLElement("Amt/InstdAmt", amount),
                Self.member(holding: target).map { XMLElement("CdtrAgt/FinInstnId", [$0]) },
                payee, XMLElement("CdtrAcct", [XMLElement(idOf: target)]),
                XMLElement("RmtInf/Ustrd", remittance),
            ])
        let totals = [XMLElement("NbOfTxs", "1"), XMLElement("CtrlSum", amount.digits)]
        let batch: [XMLElement?] =
            [XMLElement("PmtInfId", reference), XMLElement("PmtMtd", "TRF")]
            + [XMLElement("BtchBookg", "false")] + totals + [
                isSEPA ? XMLElement("PmtTpInf/SvcLvl/Cd", "SEPA") : nil,
                XMLElement(isOld ? "ReqdExctnDt" : "ReqdExctnDt/Dt", "\(day)"),
                Self.party("Dbtr", profile.name, profile.address, id: profile.debtorID),
                XMLElement("DbtrAcct", [XMLElement(idOf: source)]),
                Self.agent("DbtrAgt", of: source, profile),
                XMLElement("ChrgBr", isSEPA ? "SLEV" : "SHAR"), transaction,
            ]
        let header =
            [XMLElement("MsgId", reference), XMLElement("CreDtTm", now)] + totals
            + [profile.initiator()]
        return XMLElement(
            "CstmrCdtTrfInitn", [XMLElement("GrpHdr", header), XMLElement("PmtInf", batch)]
        ).document(version: profile.version.rawValue)
    }

    /// Nil for the name of an account's holder that an order can have.
    public static func refusal(ofName holder: String) -> TransferRefusal? {
        do {
            _ = try name(holder)
            return nil
        } catch {
            return error
        }
    }

    /// Cut to SEPA's length, which is all that the payee's bank gets to compare.
    static func name(_ holder: String) throws(TransferRefusal) -> String {
        do {
            return try SEPAText.convert(holder).prefix(SEPAText.nameCountMax)
                .split(separator: " ").joined(separator: " ")
        } catch {
            throw TransferRefusal(
                code: "incorrect_account_holder_name",
                description: "the holder's name \(error): give it in Latin letters")
        }
    }

    /// An address is optional: one that banks cannot carry is left out.
    static func party(
        _ role: String, _ name: String, _ address: TownAndCountry?, id: PartyID? = nil
    )
        -> XMLElement
    {
        var parts = [XMLElement("Nm", name)]
        if let address, TownAndCountry.isCountry(address.country),
            let town = try? SEPAText.convert(address.town).prefix(SEPAText.townCountMax)
        {
            let place = [XMLElement("TwnNm", String(town)), XMLElement("Ctry", address.country)]
            parts.append(XMLElement("PstlAdr", place))
        }
        return XMLElement(role, parts + [id?.element])
    }

    static func agent(_ role: String, of account: String, _ profile: BankProfile) -> XMLElement {
        let (bic, isOld) = (profile.bic, profile.version == .v03)
        let names = [bic.map { XMLElement(isOld ? "BIC" : "BICFI", $0) }, member(holding: account)]
        let unnamed = [XMLElement("Othr/Id", "NOTPROVIDED")]
        return XMLElement("\(role)/FinInstnId", names.contains { $0 != nil } ? names : unnamed)
    }

    /// The bank of `ROUTING/ACCOUNT`; an IBAN names its own. The number does not tell its clearing
    /// system, except by the check digit of an American one.
    private static func member(holding account: String) -> XMLElement? {
        let parts = account.split(separator: "/")
        guard parts.count == 2 else { return nil }
        let sum = parts[0].utf8.enumerated().reduce(0) {
            $0 + [3, 7, 1][$1.0 % 3] * Int($1.1 & 15)
        }
        let isAmerican = parts[0].count == 9 && sum.isMultiple(of: 10)
        return XMLElement(
            "ClrSysMmbId",
            [
                isAmerican ? XMLElement("ClrSysId/Cd", "USABA") : nil,
                XMLElement("MmbId", String(parts[0])),
            ])
    }
}
