import BankFiles
import Clearing
import ISO20022
import Payments
import Primitives
import Testing

/// Payouts, and the parts of banks' messages about them.
enum Sample {
    static let iban = "DE89370400440532013000"
    static let day = CivilDay("2026-12-24")!
    static let id = PayoutID("po_1a0BcDeFgHiJ01234")!
    static let otherID = PayoutID("po_1a0ZZZZZZZZZ01234")!
    static let reference = PayoutReference.text(of: id)
    static let otherReference = PayoutReference.text(of: otherID)

    static func profile(_ version: BankProfile.OrderVersion = .v09) throws -> BankProfile {
        try BankProfile(
            name: "Sunny & Söhne", account: "de89 3704 0044 0532 0130 00", bic: "cobadeffxxx",
            town: "Köln", country: "de", version: version,
            payers: [
                BankProfile.Payer(link: "east", account: "NL91ABNA0417164300", text: nil),
                BankProfile.Payer(link: "west", account: nil, text: "West Cards"),
            ])
    }

    /// Ordered from the bank.
    static func payout(
        _ amount: Int64 = 1050, _ currency: String = "eur", id: PayoutID = id,
        to number: String = "FR1420041010050500013M02606", holder: String = "Shop"
    ) throws -> Payout {
        let terms = PayoutTerms(
            owner: MerchantMode(merchant: MerchantID(stem: id.stem), isLive: true),
            amount: Money(minorUnits: amount, currency: try #require(Currency(code: currency))),
            created: day.start, bank: "bank",
            destination: BankAccount(
                stem: id.stem, number: number, holder: holder, currency: nil, usableFrom: day),
            period: 0, description: nil)
        return try Payout.create(id, terms, metadata: [], payable: amount).get()
            .decide(.send, at: day.start).get()
    }

    static func document(_ version: String, _ body: String) -> String {
        """
        <?xml version="1.0" encoding="UTF-8"?>
        <Document xmlns="urn:iso:std:iso:20022:tech:xsd:\(version)">
        \(body)</Document>
        """
    }

    static let header = "<GrpHdr><MsgId>M1</MsgId><CreDtTm>2026-12-25T01:00:00</CreDtTm></GrpHdr>"

    static func statements(_ reports: String...) -> String {
        document("camt.053.001.08", "<BkToCstmrStmt>\(header)\(reports.joined())</BkToCstmrStmt>")
    }

    static func report(_ content: String, of account: String = iban, page: String = "") -> String {
        "<Stmt><Id>7</Id>\(page)<Acct><Id><IBAN>\(account)</IBAN></Id></Acct>\(content)</Stmt>"
    }

    /// Opens with 0.
    static func statement(closing: String, _ entries: String...) -> String {
        statements(report(balance("OPBD", "0") + balance("CLBD", closing) + entries.joined()))
    }

    static func notification(_ entries: String...) -> String {
        document(
            "camt.054.001.02",
            "<BkToCstmrDbtCdtNtfctn>\(header)<Ntfctn><Id>9</Id><Acct><Id><IBAN>\(iban)</IBAN></Id>"
                + "</Acct>\(entries.joined())</Ntfctn></BkToCstmrDbtCdtNtfctn>")
    }

    static func balance(_ type: String, _ amount: String) -> String {
        "<Bal><Tp><CdOrPrtry><Cd>\(type)</Cd></CdOrPrtry></Tp>\(signed(amount))"
            + "<Dt><Dt>\(day)</Dt></Dt></Bal>"
    }

    /// - Parameter amount: with a minus for a debit.
    static func entry(
        _ amount: String, _ details: String = "", status: String = "BOOK", bank: String = "B1",
        more: String = ""
    ) -> String {
        "\n<Ntry>\(signed(amount))<Sts><Cd>\(status)</Cd></Sts><BookgDt><Dt>\(day)</Dt></BookgDt>"
            + "<AcctSvcrRef>\(bank)</AcctSvcrRef>\(more)"
            + (details.isEmpty ? "" : "<NtryDtls>\(details)</NtryDtls>") + "</Ntry>"
    }

    static func transaction(_ id: String = reference, _ amount: String? = nil, more: String = "")
        -> String
    {
        "<TxDtls><Refs><EndToEndId>\(id)</EndToEndId></Refs>"
            + (amount.map { "<Amt Ccy=\"EUR\">\($0)</Amt>" } ?? "") + "\(more)</TxDtls>"
    }

    static func returned(_ code: String) -> String {
        "<RtrInf><Rsn><Cd>\(code)</Cd></Rsn></RtrInf>"
    }

    static func status(group: String = "", of message: String = reference, batch: String = "")
        -> String
    {
        document(
            "pain.002.001.10",
            "<CstmrPmtStsRpt>\(header)"
                + "<OrgnlGrpInfAndSts><OrgnlMsgId>\(message)</OrgnlMsgId>\(group)"
                + "</OrgnlGrpInfAndSts>"
                + (batch.isEmpty ? "" : "<OrgnlPmtInfAndSts>\(batch)</OrgnlPmtInfAndSts>")
                + "</CstmrPmtStsRpt>")
    }

    static func rejection(_ level: String, _ code: String, words: String = "no") -> String {
        "<\(level)>RJCT</\(level)><StsRsnInf><Rsn><Cd>\(code)</Cd></Rsn>"
            + "<AddtlInf>\(words)</AddtlInf></StsRsnInf>"
    }

    private static func signed(_ amount: String) -> String {
        "<Amt Ccy=\"EUR\">\(amount.trimmingPrefix("-"))</Amt>"
            + "<CdtDbtInd>\(amount.hasPrefix("-") ? "DBIT" : "CRDT")</CdtDbtInd>"
    }
}

/// A whole file, as it is read.
struct Reading {
    var lines: [ForeignLine] = []
    let facts: ForeignFacts

    init(_ text: String) throws { try self.init(Array(text.utf8), profile: Sample.profile()) }

    init(_ bytes: [UInt8], profile: BankProfile?, portion: Int = 64 << 10) throws {
        let reader = BankFileReader(profile: profile)
        for start in stride(from: 0, to: bytes.count, by: portion) {
            lines += try reader.feed(Array(bytes[start...].prefix(portion)))
        }
        lines += try reader.feed([])
        facts = reader.facts
    }

    var bankLines: [ClearingLine] {
        lines.compactMap { if case .bank(let line) = $0.content { line } else { nil } }
    }

    /// Such as `payout_returned 1050 no_account`.
    var words: [String] {
        lines.map {
            switch $0.content {
            case .bank(let line):
                let name = line.reference == "\(Sample.id)" ? "" : line.reference
                return [line.kind.rawValue, name, "\(line.amount)", line.detail]
                    .filter { !$0.isEmpty }.joined(separator: " ")
            case .acquirer: return "acquirer"
            case .debit(let one): return "\(one.kind) \(one.amount) \(one.booked) \(one.reason)"
            case .unclear: return "unclear"
            case .ignored: return "ignored"
            }
        }
    }

    /// Empty for a file that is read.
    static func refusal(of text: String) -> String { refusal(of: Array(text.utf8)) }

    static func refusal(of bytes: [UInt8]) -> String {
        do {
            _ = try Reading(bytes, profile: nil)
            return ""
        } catch {
            return "\(error)"
        }
    }
}
