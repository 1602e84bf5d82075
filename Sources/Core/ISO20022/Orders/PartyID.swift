/// The id by which a bank knows the sender of an order, or the holder of the account.
public struct PartyID: Hashable, Sendable {
    public let id: String
    /// A code of ISO 20022 such as `CUST`, or the bank's own name of the scheme.
    public let scheme: String?
    public let issuer: String?
    /// Whether it is written as `PrvtId`, and not as `OrgId`.
    public let isPrivate: Bool

    /// The codes of the external lists for organizations and for persons that banks ask for.
    private static let codes = [
        "BANK", "CBID", "CHID", "CINC", "COID", "CUST", "DUNS", "EMPL", "GS1G", "SREN", "SRET",
        "TXID", "ARNU", "CCPT", "DRLC", "NIDN", "SOSE",
    ]

    /// An id is never converted or cut: the bank compares it.
    public init(_ id: String, scheme: String? = nil, issuer: String? = nil, isPrivate: Bool = false)
        throws(BankProfile.Fault)
    {
        for case (let key, let text?) in [("id", id), ("scheme", scheme), ("issuer", issuer)] {
            guard 1...35 ~= text.utf8.count, text.utf8.allSatisfy(SEPAText.isCarried),
                text.first != " ", text.last != " "
            else {
                throw BankProfile.Fault(
                    key: key, problem: "is not 1 to 35 of SEPA's characters",
                    remedy: "copy it from the agreement with the bank")
            }
        }
        (self.id, self.scheme, self.issuer, self.isPrivate) = (id, scheme, issuer, isPrivate)
    }

    var element: XMLElement {
        let name = scheme.map {
            XMLElement(Self.codes.contains($0) ? "SchmeNm/Cd" : "SchmeNm/Prtry", $0)
        }
        return XMLElement(
            isPrivate ? "Id/PrvtId/Othr" : "Id/OrgId/Othr",
            [XMLElement("Id", id), name, issuer.map { XMLElement("Issr", $0) }])
    }
}
