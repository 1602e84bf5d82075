public import Cluster
import Payments
import Primitives
import Records
import StateStore

// The smaller forms of a payment's rows, from version 13 of the cluster on.

extension GatewayMachine {
    public static let rowRules = RowRules(
        packedKinds: [
            .payment, .method, .idempotency, .mintedIdempotency, .attempt, .due, .feed, .feedPage,
            .transaction, .share, .refundPlace, .customerPayment, .postingPage,
        ],
        bundledKinds: [.payment, .method, .attempt, .transaction, .share, .customerPayment],
        filteredKinds: [.idempotency, .knownProfile]
    ) { kind, owner in
        switch kind {
        case .idempotency, .mention, AggregateKind(RecordKind.alias): false
        // Only a customer's methods are listed.
        case .method: !owner.hasSuffix(":live") && !owner.hasSuffix(":test")
        default: true
        }
    }
}

extension ShardEvent {
    /// Whether its entry needs `answersByVersion`.
    var answersWithPayment: Bool { if case .keyCompleted(_, _, _?) = self { true } else { false } }
}

/// The row of a key with a `PaymentAnswer`. Digest, merchant and time are in its columns only.
enum AnswerRow {
    /// The other form begins with a character of the merchant's id.
    static let tag: UInt8 = 0

    static func encode(
        _ record: IdempotencyRecord, _ answer: PaymentAnswer, to writer: inout ByteWriter
    ) {
        writer.fields(tag, record.fingerprint, record.requestID, answer)
    }

    static func decode(
        _ row: AggregateRow, from reader: inout ByteReader
    ) throws(DecodingError) -> GatewayAggregate {
        let digits = Array(row.key.id.utf8).map { $0 &- ($0 < 97 ? 48 : 87) }
        let digest = (0..<digits.count / 2).map { digits[2 * $0] << 4 | digits[2 * $0 + 1] }
        guard try reader.readByte() == tag, let merchant = MerchantID(row.owner),
            AggregateName(hexadecimal: digest) == row.key.name
        else { throw .invalid(what: "row of a key", offset: 0) }
        let record = IdempotencyRecord(
            keyDigest: digest, fingerprint: try reader.field(), requestID: try reader.field(),
            created: Timestamp(milliseconds: row.created), state: .answered(try reader.field()))
        return .idempotency(record, merchant: merchant)
    }
}
