package import ArgumentParser

/// The commands that go through whole files and tables, and are therefore optimized. Those of
/// `Commands` only read a command line and ask a node.
package enum BatchCommand {
    package static let books: any ParsableCommand.Type = BooksCommand.self
    package static let cards: any ParsableCommand.Type = CardsCommand.self
    package static let compliancePacks: any ParsableCommand.Type = CompliancePacksCommand.self
    package static let complianceReport: any ParsableCommand.Type = ComplianceReportCommand.self
    package static let debug: any ParsableCommand.Type = DebugCommand.self
    package static let journal: any ParsableCommand.Type = JournalCommand.self
    package static let lake: any ParsableCommand.Type = LakeCommand.self
    package static let packs: any ParsableCommand.Type = PacksCommand.self
    package static let ranges: any ParsableCommand.Type = RangesCommand.self
    package static let rates: any ParsableCommand.Type = RatesCommand.self
    package static let reconcile: any ParsableCommand.Type = ReconcileCommand.self
    package static let risk: any ParsableCommand.Type = RiskCommand.self
    package static let routing: any ParsableCommand.Type = RoutingCommand.self
    package static let sanctions: any ParsableCommand.Type = SanctionsCommand.self
    package static let settlementInspect: any ParsableCommand.Type = SettlementInspectCommand.self
    package static let totals: any ParsableCommand.Type = TotalsCommand.self
}
