public import Payments
public import Primitives

// The life of a card that a processor keeps. Replicas write the entry together with its method.
//
//   the method gets a reference ─▶ kept ─▶ it is detached, or loses the reference
//                                            ├─ brought in ─▶ no entry
//                                            └─ saved ─▶ released ─▶ the processor has removed it
//                                                                     ─▶ no entry

/// A line of the index of cards by their processor's name, and later the order to remove the card.
/// It outlives the erasure of its method, whose stem it has.
public struct StoredCardEntry: Hashable, Sendable {
    public let method: PaymentMethodID
    public let owner: MerchantMode
    public let reference: CardReference
    /// The time since which the card is to be removed, by the clock of its mode; nil while it pays.
    public let released: Timestamp?

    public init(
        method: PaymentMethodID, owner: MerchantMode, reference: CardReference, released: Timestamp?
    ) {
        (self.method, self.owner) = (method, owner)
        (self.reference, self.released) = (reference, released)
    }

    /// The merchant whose credential reaches the card; nil for the link's own.
    public var account: MerchantID? { reference.payee == .merchant ? owner.merchant : nil }

    public enum Change: Hashable, Sendable {
        case store(StoredCardEntry)
        case remove
    }

    /// The effect of a method's change on its entry; nil for none. Replicas apply it, so its result
    /// never changes.
    public static func change(
        from old: PaymentMethod?, to new: PaymentMethod, at now: Timestamp
    ) -> Change? {
        func storing(_ reference: CardReference, released: Timestamp?) -> Change {
            .store(
                Self(
                    method: new.id, owner: new.header.owner, reference: reference,
                    released: released))
        }
        if let kept = new.keptReference {
            return kept == old?.keptReference ? nil : storing(kept, released: nil)
        }
        // A card may come with a method that is detached already.
        guard let ended = old?.reference == nil ? new.reference : old?.keptReference else {
            return nil
        }
        return ended.origin == .saved ? storing(ended, released: now) : .remove
    }
}

extension StoredCardEntry: StoredRecord {
    public static var kind: RecordKind { .storedCard }

    public init?(record: MerchantRecord) {
        guard case .storedCard(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: method.stem, owner: owner, created: Timestamp(milliseconds: 0), version: 1,
            due: released)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "processor's card of \(method)" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(method, owner, reference, released)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            method: try reader.field(), owner: try reader.field(), reference: try reader.field(),
            released: try reader.field())
    }
}
