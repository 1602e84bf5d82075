public import Payments
public import Primitives

/// An operator's change of one credential. Repeating it changes nothing.
public struct CredentialChange: Hashable, Sendable {
    public enum Action: Hashable, Sendable {
        /// Replaces all fields at once.
        case set(CredentialFields)
        /// Replaces the given fields. The earlier notice secret stays valid for so long.
        case roll(CredentialFields, keepSeconds: Int)
        case remove
    }

    public let link: String
    /// Nil for the link's own credential.
    public let merchant: MerchantID?
    public let operatorName: String
    public let action: Action
    /// Stored only if the credential then has `judgedKey`, as another change may come between.
    private(set) var memory: AccountMemory?
    private(set) var judgedKey = CredentialFields()

    public init(link: String, merchant: MerchantID?, by operatorName: String, _ action: Action) {
        self.link = link
        self.merchant = merchant
        self.operatorName = operatorName
        self.action = action
    }

    /// The same change, which also stores the account of a key. It needs `AccountMemory.feature`.
    public func remembering(_ memory: AccountMemory, of fields: CredentialFields) -> Self {
        var change = self
        (change.memory, change.judgedKey) = (memory, fields.key)
        return change
    }

    /// The book's next version. The node that asks has checked the change against its copy, and
    /// checks the result: one that no longer fits changes nothing.
    func decide(in context: EditContext) throws(Refusal) -> CredentialBook {
        guard context.owner.merchant == .operators else { throw .object(.account(.missing)) }
        let book = (try? context.record() as CredentialBook) ?? CredentialBook(created: context.now)
        let next = (try? book.applying(self, at: context.now)) ?? book
        guard next.version > 0 else { throw .object(.account(.missing)) }
        return next
    }
}

extension CredentialChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(link, merchant, operatorName)
        if let memory { writer.fields(3, memory, judgedKey) }
        switch action {
        case .set(let fields): writer.fields(0, fields)
        case .roll(let fields, let seconds): writer.fields(1, fields, seconds)
        case .remove: writer.fields(2)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        link = try reader.field()
        merchant = try reader.field()
        operatorName = try reader.field()
        var ahead = reader
        if try ahead.readByte() == 3 {
            reader = ahead
            memory = try reader.field(AccountMemory.self)
            judgedKey = try reader.field()
        }
        let start = reader.offset
        switch try reader.readByte() {
        case 0: action = .set(try reader.field())
        case 1: action = .roll(try reader.field(), keepSeconds: try reader.field())
        case 2: action = .remove
        default: throw .invalid(what: "change of a credential", offset: start)
        }
    }
}
