package import Accounting
import ConfigText
import FoundationEssentials
package import Node
package import Primitives

/// `/admin/postings?now=MILLISECONDS&ask=HEX`: a portion of a shard's books, for a `BooksReader`.
package struct PostingsPage: Codable, Sendable {
    private var content: Data?
    private var silentShard: UInt32?
    private var isOldVersion = false
    /// The cluster's time, where it would close live days that have not ended for the reader.
    package private(set) var timeAhead: String?

    /// Lets a report at midnight pass, although the reader's clock is a little slow.
    private static let toleranceMilliseconds: Int64 = 300_000

    package init(_ node: Node, _ parameters: [String: String]) async {
        guard let bytes = Hexadecimal.bytes(parameters["ask"] ?? ""),
            let ask = try? PostingAsk(encoded: bytes)
        else { return }
        // A closing lasts, so it needs a second clock. Test mode is ahead by design.
        if ask.isLive, case .close(let end) = ask.part {
            guard let theirs = Int64(parameters["now"] ?? "") else { return }
            let now = await node.now
            if min(end, CivilDay(now)).start.advanced(byMilliseconds: -Self.toleranceMilliseconds)
                .milliseconds > theirs
            {
                timeAhead = "\(now)"
                return
            }
        }
        switch await NodeBooks(node).answer(ask) {
        case .success(let answer): content = Data(answer.encoded)
        case .failure(.silent(let group)): silentShard = group.rawValue
        case .failure(let other): isOldVersion = other == .oldVersion
        }
    }

    package static func name(for ask: PostingAsk, at now: Timestamp) -> String {
        "postings?now=\(now.milliseconds)&ask=" + Hexadecimal.text(ask.encoded)
    }

    package func answer() throws(BooksFailure) -> PostingAnswer {
        if let silentShard { throw .silent(GroupID(silentShard)) }
        guard let content, let answer = try? PostingAnswer(encoded: Array(content)) else {
            throw isOldVersion ? .oldVersion : .unreadable
        }
        return answer
    }
}
