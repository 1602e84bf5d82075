public import Primitives

/// Reasons against a change of a `CardFileBook`, or against a whole run.
public enum CardFileRefusal: UInt8, Error, Sendable, CaseIterable {
    case keyExists = 0
    case noKey, notApproved, approvalChanged, otherFingerprint, incomplete, spent
    case notAnApprover, exportIsOff, merchantClosed, shardClosed, numbersOff, unreadableSeal
    case archiveIsAway

    public var message: String {
        switch self {
        case .keyExists: "The merchant has a valid import key in this mode. Revoke it first."
        case .noKey:
            "The merchant has no such import key in this mode, or it was revoked or has expired. "
                + "Make one with sunny cards key create, and have the file encrypted to it."
        case .notApproved:
            "The export has no approval, or its approval was withdrawn, replaced or has expired. "
                + "Two operators and an owner of the merchant have to approve it."
        case .approvalChanged: "The approval has changed meanwhile. Look at it again, and retry."
        case .otherFingerprint:
            "The approval names a key with another fingerprint. Compare the two, and withdraw "
                + "the approval if it is wrong."
        case .incomplete: "The export needs the approval of two operators and of an owner."
        case .spent: "The approval has served its one run. Another export needs a new approval."
        case .notAnApprover:
            "An approver is a revoked operator, or no owner of the merchant. Withdraw the "
                + "approval, and begin another."
        case .exportIsOff:
            "Card exports are off. Turn them on with sunny cluster flags set card_export on."
        case .merchantClosed: "The merchant is closed."
        case .shardClosed: "The cluster was restored, and is not open yet."
        case .archiveIsAway:
            "The backups' destination does not answer, so a restore could bring the approval back."
        case .numbersOff: "The cluster takes no card numbers (card_numbers: false)."
        case .unreadableSeal: "The vault cannot open a sealed number. Check the nodes' keys."
        }
    }
}

extension CardFileRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(rawValue) }
    public init(from reader: inout ByteReader) throws(DecodingError) {
        self = try reader.readEnum()
    }
}
