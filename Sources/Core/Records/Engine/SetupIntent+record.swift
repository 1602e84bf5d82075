public import Payments
import Primitives

extension SetupIntent: StoredRecord {
    public static var kind: RecordKind { .setupIntent }

    public init?(record: MerchantRecord) {
        guard case .setupIntent(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        let cards = [method, facts.method].compactMap { $0?.id.stem }
        return RecordHeader(
            stem: facts.id.stem,
            owner: MerchantMode(merchant: facts.merchant, isLive: facts.isLive), created: facts.at,
            version: revision, metadata: facts.metadata, isOpen: undecided != nil,
            person: DataSubject(customer: facts.customer, objects: [facts.id.stem] + cards),
            due: due)
    }

    private var due: Timestamp? {
        ([expires, accepted?.acceptance.deadline] + closing.map { $0.due }).compactMap { $0 }.min()
    }

    public var aging: Aging {
        var aging = Aging(isUnfinished: due != nil, uses: facts.session?.stem)
        if case .succeeded(_, _, let time) = status { aging.lastUsed = time }
        return aging
    }
    public var label: String { "setup intent \(facts.id)" }
    public var texts: FreeTexts {
        (["description": facts.description] as FreeTexts).with(facts.metadata)
    }
}
