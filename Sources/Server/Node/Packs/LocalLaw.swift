import Law
import Primitives

/// The part of the rule book for a node's jurisdiction, and the differences of its shadow.
struct LocalLaw {
    private let jurisdiction: String
    private(set) var statutes: Statutes?
    private(set) var shadow: Statutes?
    /// Since the node's start, or the last change of these packs.
    var tally = ShadowTally()

    init(jurisdiction: String) { self.jurisdiction = jurisdiction }

    mutating func follow(_ book: LawBook?) {
        let before = ids
        statutes = book?.statutes(in: jurisdiction)
        shadow = book?.shadowStatutes(in: jurisdiction)
        if ids != before { tally = ShadowTally() }
    }

    private var ids: [[PackID]?] { [statutes, shadow].map { $0?.packs.map(\.id) } }
}
