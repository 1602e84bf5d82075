import Admin
import Clearing
import CommandKit
import ConfigText
import Primitives
import Recovery

/// An adoption's dealings with the original: the operator's word, the shutting out, and the state
/// in which a refusal leaves it.
final class OriginalFence {
    /// The original's state at the end of a run.
    struct Report: Encodable {
        enum State: String, Encodable {
            case usable, unfenced
            case shutOut = "shut_out"
            /// Some of its shards may have the mark.
            case uncertain
        }

        let state: State
        /// For each link and bank; empty while the copy is closed.
        var cutOff: [String] = []

        var lines: [String] {
            let advice = cutOff.isEmpty ? [] : ["if you have not done so, cut it off everywhere:"]
            return [sentence] + advice + cutOff.map { "  \($0)" }
        }

        fileprivate var sentence: String {
            switch state {
            case .usable:
                "this copy has not shut the original out: the original can be started again"
            case .unfenced: "the original has no archive, so nothing keeps it from starting"
            case .shutOut: "the original is shut out, and ends when it reads the archive"
            case .uncertain:
                "the original may be shut out, and then ends at each start; the same command "
                    + "opens this copy, or from cluster version 21 on lets the original in again "
                    + "if it has to refuse"
            }
        }
    }

    private let node: AdminOption
    private let hasWord: Bool
    /// Nil before `checkWord` has passed, and for nodes of an older release.
    private var page: OriginalPage?
    private var shards: [Int] = []
    private var isOpening = false

    init(_ node: AdminOption, hasWord: Bool) { (self.node, self.hasWord) = (node, hasWord) }

    /// Requires a way to hear the original at every link, or else the operator's word.
    ///
    /// - Parameters:
    ///   - journals: the links whose journals are at hand.
    ///   - listed: the accounts whose listings were fetched.
    func checkWord(
        _ restore: RestorePage, journals: [String], books: BookFetcher?, listed: Set<String>
    )
        throws(CommandFailure)
    {
        guard let original = restore.original else { return }
        // A bank's statements come a day late.
        let live = listed.subtracting(books?.bankAccounts ?? [])
        let unheard = original.links.map(\.name).filter { link in
            let accounts = (books?.accounts ?? []).filter { BookSource($0)?.link == link }
            return !journals.contains(link) && (accounts.isEmpty || !live.isSuperset(of: accounts))
        }
        guard unheard.isEmpty || hasWord else {
            throw CommandFailure(
                .usage,
                "nothing shows whether the original still sends to "
                    + "\(unheard.joined(separator: ", ")); it may only be cut off from its archive",
                remedy: (["stop it for good or cut it off, and then add --original-is-off"]
                    + Self.cutOff(original)).joined(separator: "\n         "))
        }
        (page, shards) = (original, restore.closedShards)
    }

    /// Marks all shards before any opens. Each then looks for life since its log was read.
    ///
    /// - Parameter checkSilence: looks for life at the counterparts.
    func shutOut(checkSilence: () throws -> Void) throws {
        if hasWord, page != nil, let first = shards.first {
            try send(.originalIsOff, .checkOriginal, to: first)
        }
        if page?.fence == .atOpening {
            Console.progress("shutting the original out; if this is interrupted, run it again")
            try AdoptionSteps(closedShards: shards).shutOut { try send(.shutOut, $0, to: $1) }
            try checkSilence()
        }
        isOpening = true
    }

    /// Lets the original in again unless the copy is open, or may be.
    func end(isOpen: Bool) -> Report? {
        guard let page else { return nil }
        let state: Report.State =
            switch page.fence {
            case .impossible: .unfenced
            case .lasting: .shutOut
            case .atTakeover: isOpening ? .shutOut : .uncertain
            case .atOpening: isOpening ? .shutOut : withdraw() ? .usable : .uncertain
            }
        return Report(state: state, cutOff: isOpen ? Self.cutOff(page) : [])
    }

    /// The same after a failure, which then tells the original's state.
    func end(by failure: CommandFailure) -> CommandFailure {
        guard let report = end(isOpen: false) else { return failure }
        return CommandFailure(
            failure.status, failure.what, at: failure.place,
            remedy: "\(failure.remedy)\n       \(report.sentence)")
    }

    private func withdraw() -> Bool {
        let steps = AdoptionSteps(closedShards: shards)
        return (try? steps.withdraw { try send(.withdraw, $0, to: $1) }) != nil
    }

    private func send(_ action: AdoptionInput.Action, _ ask: BackupAsk, to shard: Int)
        throws(CommandFailure)
    {
        let body = Hexadecimal.text(ask.encoded)
        let input = AdoptionInput(shard: shard, digest: AdminCall.digest(of: Array(body.utf8)))
        _ = try node.change(
            action, input, body: body, remedy: "only one cluster may send: stop the other one")
    }

    private static func cutOff(_ page: OriginalPage) -> [String] {
        let folder = "take its folder, and the way to the bank, away from the original's machines"
        return page.links.map { link in
            let enter = "; then sunny links credentials set \(link.name), here"
            let advice =
                switch link.kind {
                case nil, "iso8583":
                    "have the acquirer block the original's addresses, or revoke its client "
                        + "certificate or terminals, and take its folder away"
                case "stripe": "roll the API key, and let the old one expire now" + enter
                case "adyen":
                    "generate a new API key, and expire the old one, which otherwise works for "
                        + "24 hours" + enter
                case "paystack": "generate a new secret key, and end the old one at once" + enter
                case "pix": "have the bank revoke the client's secret, and issue another" + enter
                default: folder
                }
            return "\(link.name): \(advice)"
        } + page.banks.map { "\($0): \(folder)" }
    }
}
