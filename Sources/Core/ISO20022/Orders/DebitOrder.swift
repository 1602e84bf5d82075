import Connectors
public import Payments
public import Primitives

/// One SEPA Core debit as a pain.008, or its refund as a pain.001. It lacks the payer's IBAN until
/// it is written.
public struct DebitOrder: Hashable, Sendable {
    /// The part of a mandate that travels with each debit.
    public struct Terms: Hashable, Sendable {
        let reference: String
        let signed: CivilDay
        let isRecurrent: Bool
        /// See `Mandate.formerCreditor`.
        var formerCreditor: String?

        public init(
            reference: String, signed: CivilDay, isRecurrent: Bool, formerCreditor: String? = nil
        ) {
            self.formerCreditor = formerCreditor
            self.reference = reference
            self.signed = signed
            self.isRecurrent = isRecurrent
        }
    }

    public let id: DebitReference
    let amount: Money
    let payer: String
    let address: TownAndCountry?
    /// The name that the payer knows, where the creditor is the gateway.
    let merchant: String
    /// Nil for a refund.
    let mandate: Terms?
    /// By the clock of its mode.
    let decided: Timestamp

    public init(
        _ id: DebitReference, amount: Money, payer: String, address: TownAndCountry?,
        merchant: String, mandate: Terms?, decided: Timestamp
    ) {
        self.id = id
        self.amount = amount
        self.payer = payer
        self.address = address
        self.merchant = merchant
        self.mandate = mandate
        self.decided = decided
    }

    /// The payer's bank needs a debit one business day ahead. The creditor's bank may have closed
    /// for today.
    public static func collectionDay(ofOrderOn day: CivilDay) -> CivilDay {
        TargetCalendar.day(after: TargetCalendar.day(after: day))
    }

    public func document(iban: String, from profile: BankProfile, at time: Timestamp) -> [UInt8] {
        let now = max(time, decided)
        // Banks go by the IBAN, so a name in another script does not stop a debit.
        let name = (try? CreditTransfer.name(payer)) ?? "NOTPROVIDED"
        let shop = try? CreditTransfer.name(merchant)
        let remittance = [shop, "\(id)"].compactMap { $0 }.joined(separator: " ")
        guard let mandate else {
            return CreditTransfer.document(
                "\(id)", amount, to: iban, CreditTransfer.party("Cdtr", name, address),
                remittance: "Refund \(remittance)", on: CivilDay(now), from: profile, at: now)
        }
        let transaction: [XMLElement?] = [
            XMLElement("PmtId/EndToEndId", "\(id)"), XMLElement("InstdAmt", BankAmount(amount)),
            XMLElement(
                "DrctDbtTx/MndtRltdInf",
                [
                    XMLElement("MndtId", mandate.reference),
                    XMLElement("DtOfSgntr", "\(mandate.signed)"),
                ] + Self.amendment(of: mandate, profile)),
            shop.map { XMLElement("UltmtCdtr/Nm", $0) },
            XMLElement("DbtrAgt/FinInstnId/Othr/Id", "NOTPROVIDED"),
            CreditTransfer.party("Dbtr", name, address), XMLElement("DbtrAcct/Id/IBAN", iban),
            XMLElement("RmtInf/Ustrd", remittance),
        ]
        let header =
            [XMLElement("MsgId", "\(id)"), XMLElement("CreDtTm", now)] + totals
            + [profile.initiator(else: profile.creditorID.flatMap { try? PartyID($0) })]
        let batch =
            head(mandate, profile, CivilDay(now)) + [XMLElement("DrctDbtTxInf", transaction)]
        return XMLElement(
            "CstmrDrctDbtInitn", [XMLElement("GrpHdr", header), XMLElement("PmtInf", batch)]
        ).document(version: profile.version.ofDebits)
    }

    /// Tells the payer's bank that the mandate has passed to another creditor.
    private static func amendment(of mandate: Terms, _ profile: BankProfile) -> [XMLElement] {
        guard let former = mandate.formerCreditor, former != profile.creditorID else { return [] }
        return [
            XMLElement("AmdmntInd", "true"),
            XMLElement("AmdmntInfDtls/OrgnlCdtrSchmeId/Id/PrvtId/Othr", scheme(former)),
        ]
    }

    private static func scheme(_ creditor: String) -> [XMLElement] {
        [XMLElement("Id", creditor), XMLElement("SchmeNm/Prtry", "SEPA")]
    }

    private var totals: [XMLElement] {
        [XMLElement("NbOfTxs", "1"), XMLElement("CtrlSum", BankAmount(amount).digits)]
    }

    private func head(_ mandate: Terms, _ profile: BankProfile, _ today: CivilDay) -> [XMLElement] {
        // The first debit of a series may be RCUR too.
        let type = [
            XMLElement("SvcLvl/Cd", "SEPA"), XMLElement("LclInstrm/Cd", "CORE"),
            XMLElement("SeqTp", mandate.isRecurrent ? "RCUR" : "OOFF"),
        ]
        let scheme = Self.scheme(profile.creditorID ?? "")
        let start = [
            XMLElement("PmtInfId", "\(id)"), XMLElement("PmtMtd", "DD"),
            XMLElement("BtchBookg", "false"),
        ]
        return start + totals + [
            XMLElement("PmtTpInf", type),
            XMLElement("ReqdColltnDt", "\(Self.collectionDay(ofOrderOn: today))"),
            CreditTransfer.party("Cdtr", profile.name, profile.address),
            XMLElement("CdtrAcct/Id/IBAN", profile.account),
            CreditTransfer.agent("CdtrAgt", of: profile.account, profile),
            XMLElement("ChrgBr", "SLEV"), XMLElement("CdtrSchmeId/Id/PrvtId/Othr", scheme),
        ]
    }
}

extension DebitOrder: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id.reference, amount, payer, merchant)
        writer.fields(decided, address?.town, address?.country, mandate != nil)
        if let mandate { writer.fields(mandate) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let reference: ProcessorReference = try reader.field()
        amount = try reader.field()
        payer = try reader.field()
        merchant = try reader.field()
        decided = try reader.field()
        let (town, country): (String?, String?) = (try reader.field(), try reader.field())
        address = town.map { TownAndCountry(town: $0, country: country ?? "") }
        id = DebitReference(reference, isRefund: try !reader.field(Bool.self))
        mandate = id.isRefund ? nil : try reader.field(Terms.self)
    }
}

extension DebitOrder.Terms: BinaryCodable {
    /// In the byte of `isRecurrent`: the former creditor follows.
    private static let creditorFlag: UInt8 = 2

    public func encode(to writer: inout ByteWriter) {
        writer.fields(reference, signed)
        writer.fields((isRecurrent ? 1 : 0) | (formerCreditor == nil ? 0 : Self.creditorFlag))
        if let formerCreditor { writer.fields(formerCreditor) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        (reference, signed) = (try reader.field(), try reader.field())
        let start = reader.offset
        let flags = try reader.readByte()
        guard flags <= 1 | Self.creditorFlag else { throw .invalid(what: "flag", offset: start) }
        isRecurrent = flags & 1 != 0
        if flags & Self.creditorFlag != 0 { formerCreditor = try reader.field(String.self) }
    }
}
