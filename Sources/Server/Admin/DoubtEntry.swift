import Clearing
import Links
import Node
import Primitives
import Records
import Settings
import Treasury

/// The window of doubt at one link, account or bank, over all shards.
package struct DoubtEntry: Codable, Sendable {
    package let source: String
    package let from: String
    package let until: String
    /// `from`, in milliseconds since 1970.
    package let fromMilliseconds: Int64
    /// The records that will close it; left out once it is closed.
    package let awaits: String?
    /// `adoption`, `records`, `daily_reports` or `operator`; left out while any shard has it open.
    package let closedBy: String?

    package var isOpen: Bool { closedBy == nil }

    /// Sorted by source; nil while a shard does not answer.
    static func all(of node: Node) async -> [DoubtEntry]? {
        guard let answers = try? await MoneyOperations(node).ask(.window(.doubts(source: nil)))
        else { return nil }
        var bySource: [String: [Doubt]] = [:]
        for case .doubts(let found) in answers {
            for doubt in found { bySource[doubt.source, default: []].append(doubt) }
        }
        var obstacles: [String: String] = [:]
        if bySource.values.joined().contains(where: \.isOpen) {
            let told = try? await MoneyOperations(node).ask(.window(.obstacles))
            for case .breaks(let found) in told ?? [] {
                for one in found { obstacles[one.source] = one.detail }
            }
        }
        let links = node.links.allLinks
        return bySource.sorted { $0.key < $1.key }.map { source, doubts in
            let name = BookSource(source)?.link ?? source
            return DoubtEntry(doubts, obstacles[source], at: links.first { $0.name == name })
        }
    }

    private init(_ doubts: [Doubt], _ obstacle: String?, at link: LinkOptions?) {
        let isExternal = link?.hasExternalSettlement == true || obstacle != nil
        let open = doubts.filter(\.isOpen)
        let last = (open.isEmpty ? doubts : open).max { $0.until < $1.until } ?? doubts[0]
        let start = doubts.map(\.from).min() ?? last.from
        (source, fromMilliseconds) = (last.source, start.milliseconds)
        (from, until) = (CivilText.text(start), CivilText.text(last.until))
        closedBy = last.closer?.rawValue
        let records =
            switch last.kind {
            case .numberedFiles:
                "its \(last.isBank ? "statement" : "file") that closes \(last.lastDay)"
            case .foreignFiles, .statements: "its files of every day through \(last.lastDay)"
            case .books where isExternal:
                "its payment accounting reports of every day through \(last.localDays.upperBound)"
            case .books where link != nil && link?.hasExternalSettlement == nil:
                "its payment accounting reports of \(last.localDays.lowerBound) through "
                    + "\(last.localDays.upperBound) (have them generated; or, if Adyen settles "
                    + "all payments of this link, set external_settlement: false in every node's "
                    + "file, so that a later batch can close it)"
            case .books where link?.connector == "adyen":
                "its payment accounting reports through \(last.localDays.upperBound), or without "
                    + "them a batch that has passed the opening, by \(last.lastDay)"
            case .books:
                "its list, or a report whose captures have passed the opening, "
                    + "at the latest that of \(last.lastDay)"
            case .silent: "an operator's confirmation, as it has no folder for files"
            }
        awaits = last.isOpen ? records + (obstacle.map { " (\($0))" } ?? "") : nil
    }
}

/// An operator's word about the window of doubt at a source.
package struct DoubtInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        /// It hides no money.
        case close = "close-window"
        /// The original had the link's `identity` as the copy's files have it.
        case confirmIdentity = "confirm-identity"
    }
    package static let route = ChangeRoute(
        "restore", rule: .business, audit: AuditPolicy(.compliance))

    let source: String
    let note: String

    package init(source: String, note: String) {
        (self.source, self.note) = (source, note)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard (1...100).contains(note.count) else {
            throw .invalid("a note has 1 to 100 characters")
        }
        let (ask, subject, result): (WindowAsk, String, String) =
            switch action {
            case .close:
                (
                    .close(source: source, .operator), "this link, account or bank",
                    "the window of doubt at \(source) is closed"
                )
            case .confirmIdentity:
                (
                    .confirmIdentity(link: source), "a link of this name with the key identity",
                    "the identity at \(source) is confirmed, and Sunny adopts the lost sales by it"
                )
            }
        let unknown = AdminError(404, "no window of doubt has \(subject)")
        guard await MoneyOperations(call.node).keepsDoubts else { throw unknown }
        let answers = try await call.money { money throws(MoneyObstacle) in
            try await money.ask(.window(ask))
        }
        guard answers.contains(where: { $0 != .doubts([]) }) else { throw unknown }
        return ChangeAnswer(result)
    }
}
