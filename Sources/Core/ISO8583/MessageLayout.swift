import Primitives

/// The places of a message's data elements in its bytes: the result of decoding. The bytes
/// themselves are not copied.
public struct MessageLayout: Sendable {
    /// How a value is written in the bytes that it takes.
    enum Packing: Hashable, Sendable {
        /// As it is.
        case none
        case ebcdic(CodePage)
        /// Two hexadecimal digits for each byte.
        case hexadecimal, ebcdicHexadecimal
        /// Two digits or track characters in a byte; a nibble in front of an odd count.
        case nibblesAtEnd
        /// The same with a nibble behind an odd count.
        case nibblesAtStart

        var isHexadecimal: Bool {
            switch self {
            case .hexadecimal, .ebcdicHexadecimal: true
            case .none, .ebcdic, .nibblesAtEnd, .nibblesAtStart: false
            }
        }

        func byteCount(ofValue count: Int) -> Int {
            switch self {
            case .none, .ebcdic: count
            case .hexadecimal, .ebcdicHexadecimal: 2 * count
            case .nibblesAtEnd, .nibblesAtStart: (count + 1) / 2
            }
        }
    }

    /// The place of one value, from the start of the bytes.
    struct Slot: Sendable {
        let start: UInt32
        /// The size of the unpacked value, in bytes.
        let count: UInt32
        let packing: Packing

        init(_ start: Int, count: Int, _ packing: Packing = .none) {
            self.start = UInt32(start)
            self.count = UInt32(count)
            self.packing = packing
        }

        /// The place of the value in the bytes.
        var range: Range<Int> {
            Int(start)..<(Int(start) + packing.byteCount(ofValue: Int(count)))
        }
    }

    public internal(set) var type: MessageType
    /// Which elements are there.
    private(set) var bitmap: Bitmap
    /// A slot for each element of the bitmap, in its order.
    private(set) var slots: [Slot]

    /// Room for the elements of a payment's message, so that building one seldom grows.
    static let usualCount = 24

    /// A layout of the elements of `bitmap`, whose slots come in its order.
    init(_ type: MessageType, _ bitmap: Bitmap = Bitmap(), slots: [Slot] = []) {
        precondition(slots.count == bitmap.count, "a slot for each element")
        self.type = type
        self.bitmap = bitmap
        self.slots = slots
    }

    /// The numbers of the data elements that are there, ascending.
    public var fieldNumbers: [FieldNumber] {
        var numbers: [FieldNumber] = []
        numbers.reserveCapacity(bitmap.count)
        var rest = bitmap
        while let number = rest.popFirst() { numbers.append(number) }
        return numbers
    }

    /// Whether the data element is there.
    public func contains(_ number: FieldNumber) -> Bool {
        bitmap.contains(number)
    }

    /// The place of a data element's content, without its length prefix, packed or not. Nil when it
    /// is absent.
    public func range(of number: FieldNumber) -> Range<Int>? {
        slot(of: number)?.range
    }

    func slot(of number: FieldNumber) -> Slot? {
        guard bitmap.contains(number) else { return nil }
        return slots[bitmap.rank(of: number)]
    }

    mutating func set(_ number: FieldNumber, _ slot: Slot) {
        let rank = bitmap.rank(of: number)
        if bitmap.contains(number) {
            slots[rank] = slot
        } else {
            if slots.isEmpty { slots.reserveCapacity(Self.usualCount) }
            if rank == slots.count { slots.append(slot) } else { slots.insert(slot, at: rank) }
            bitmap.insert(number)
        }
    }

    mutating func remove(_ number: FieldNumber) {
        guard bitmap.contains(number) else { return }
        slots.remove(at: bitmap.rank(of: number))
        bitmap.remove(number)
    }

    mutating func removeAll() {
        bitmap = Bitmap()
        slots = []
    }

    /// The same elements at other places.
    mutating func replaceSlots(_ replace: (Slot) -> Slot) {
        for rank in slots.indices { slots[rank] = replace(slots[rank]) }
    }
}
