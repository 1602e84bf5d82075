import BankFiles
import Clearing
import ISO20022
import Payments
import Primitives

/// Reads a pain.001 as a strict bank does: one transfer from the gateway's account, with known
/// elements alone, each once and in its place, in SEPA's characters, and with totals that fit.
struct OrderReader {
    /// The elements with text, in the order of both schemas.
    private static let elements: [String] = {
        func party(_ name: String) -> [String] {
            ["Nm", "PstlAdr/TwnNm", "PstlAdr/Ctry"].map { "\(name)/\($0)" }
        }
        func account(_ name: String) -> [String] { ["\(name)/Id/IBAN", "\(name)/Id/Othr/Id"] }
        func agent(_ name: String) -> [String] {
            ["BIC", "BICFI", "ClrSysMmbId/ClrSysId/Cd", "ClrSysMmbId/MmbId", "Othr/Id"].map {
                "\(name)/FinInstnId/\($0)"
            }
        }
        func id(_ name: String) -> [String] {
            ["OrgId", "PrvtId"].flatMap { kind in
                ["Id", "SchmeNm/Cd", "SchmeNm/Prtry", "Issr"].map {
                    "\(name)/Id/\(kind)/Othr/\($0)"
                }
            }
        }
        let header = ["MsgId", "CreDtTm", "NbOfTxs", "CtrlSum", "InitgPty/Nm"] + id("InitgPty")
        let terms = [
            "PmtInfId", "PmtMtd", "BtchBookg", "NbOfTxs", "CtrlSum", "PmtTpInf/SvcLvl/Cd",
            "ReqdExctnDt", "ReqdExctnDt/Dt",
        ]
        let batch = [
            terms, party("Dbtr"), id("Dbtr"), account("DbtrAcct"), agent("DbtrAgt"), ["ChrgBr"],
        ]
        let transfer = [
            ["PmtId/EndToEndId", "Amt/InstdAmt"], agent("CdtrAgt"), party("Cdtr"),
            account("CdtrAcct"), ["RmtInf/Ustrd"],
        ]
        return header.map { "GrpHdr/\($0)" } + batch.joined().map { "PmtInf/\($0)" }
            + transfer.joined().map { "\(OrderReader.transfer)/\($0)" }
    }()

    private static let transfer = "PmtInf/CdtTrfTxInf"

    private let account: String
    private var values: [String: String] = [:]
    private var currency = ""
    private var version: BankProfile.OrderVersion?

    init(account: String) {
        self.account = account
    }

    /// Also of a file that is refused, as far as it was read.
    var messageID: String? { values["GrpHdr/MsgId"].map { String($0.prefix(35)) } }
    var created: Timestamp? {
        values["GrpHdr/CreDtTm"].flatMap { CivilDay(String($0.prefix(10))) }?.start
    }

    mutating func read(_ bytes: [UInt8]) throws(ClearingError) -> ClearingLine {
        let stream = XMLStream()
        try collect(try (bytes.isEmpty ? [] : stream.feed(bytes)) + stream.feed([]))
        let id = try value("GrpHdr/MsgId")
        guard let payout = PayoutReference.payout(in: id), PayoutReference.text(of: payout) == id
        else { throw ClearingError("MsgId names no payout") }
        guard
            let amount = BankAmount(try value("\(Self.transfer)/Amt/InstdAmt"), currency: currency),
            let money = amount.money, (1...Money.movementMaximum).contains(money.minorUnits)
        else { throw ClearingError("InstdAmt is no amount of its currency") }
        try expect(id, at: "PmtInf/PmtInfId", "\(Self.transfer)/PmtId/EndToEndId")
        try expect("1", at: "GrpHdr/NbOfTxs", "PmtInf/NbOfTxs")
        try expect(amount.digits, at: "GrpHdr/CtrlSum", "PmtInf/CtrlSum")
        try expect("TRF", at: "PmtInf/PmtMtd")
        for path in ["GrpHdr/CreDtTm", "PmtInf/Dbtr/Nm", "\(Self.transfer)/Cdtr/Nm"] {
            _ = try value(path)
        }
        guard try number(of: "PmtInf/Dbtr") == account else {
            throw ClearingError("DbtrAcct is not \(account)")
        }
        let target = try number(of: "\(Self.transfer)/Cdtr")
        if values["PmtInf/PmtTpInf/SvcLvl/Cd"] == "SEPA", currency != "EUR" || target.contains("/")
        {
            throw ClearingError("SEPA takes euros to an IBAN")
        }
        guard let day = CivilDay(try value("PmtInf/ReqdExctnDt" + (version == .v03 ? "" : "/Dt")))
        else { throw ClearingError("ReqdExctnDt is no day") }
        return ClearingLine(
            .payout, reference: "\(payout)",
            item: target.split(separator: "/").joined(separator: "-"),
            amount: money.minorUnits, currency: money.currency.code, due: day.advanced(by: 1))
    }

    private mutating func collect(_ events: [XMLEvent]) throws(ClearingError) {
        var paths = XMLPaths(
            Self.elements.enumerated().map { ("Document/CstmrCdtTrfInitn/\($1)", $0) })
        var last = -1
        for event in events {
            if case .start(_, let namespace, _, _) = event, version == nil {
                version = BankProfile.OrderVersion.allCases.first {
                    XMLElement.namespace(of: $0.rawValue) == namespace
                }
                guard version != nil else { throw ClearingError("neither pain.001.001.09 nor .03") }
            }
            switch paths.step(event) {
            case .unknown: throw ClearingError("line \(paths.line): an unknown element")
            case .closed(let place, let text) where !text.isEmpty:
                let path = Self.elements[place]
                let countMax = path.hasSuffix("Ustrd") ? 140 : path.hasSuffix("/Nm") ? 70 : 35
                guard place > last else { throw ClearingError("\(path) is repeated or misplaced") }
                guard text.utf8.count <= countMax, text.utf8.allSatisfy(SEPAText.isCarried) else {
                    throw ClearingError("\(path) is too long, or not in SEPA's characters")
                }
                (values[path], last) = (text, place)
                currency = paths.currency ?? currency
            case .opened, .closed, nil: break
            }
        }
    }

    private func value(_ path: String) throws(ClearingError) -> String {
        guard let value = values[path] else { throw ClearingError("\(path) is missing") }
        return value
    }

    private func expect(_ expected: String, at paths: String...) throws(ClearingError) {
        for path in paths where try value(path) != expected {
            throw ClearingError("\(path) is not \(expected)")
        }
    }

    private func number(of party: String) throws(ClearingError) -> String {
        let number =
            if let iban = values["\(party)Acct/Id/IBAN"] { iban } else {
                try value("\(party)Agt/FinInstnId/ClrSysMmbId/MmbId") + "/"
                    + value("\(party)Acct/Id/Othr/Id")
            }
        guard BankAccount.isNumber(number) else {
            throw ClearingError("\(party)Acct is no account")
        }
        return number
    }
}
