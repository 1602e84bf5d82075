package import Accounting
import ConfigText
import FoundationEssentials
package import Node
import Primitives

/// `/admin/postings?ask=HEX`: a portion of a shard's books, for a `BooksReader`.
package struct PostingsPage: Codable, Sendable {
    private var content: Data?
    private var silentShard: UInt32?
    private var isOldVersion = false

    package init(_ node: Node, _ parameters: [String: String]) async {
        guard let bytes = Hexadecimal.bytes(parameters["ask"] ?? ""),
            let ask = try? PostingAsk(encoded: bytes)
        else { return }
        switch await NodeBooks(node).answer(ask) {
        case .success(let answer): content = Data(answer.encoded)
        case .failure(.silent(let group)): silentShard = group.rawValue
        case .failure(let other): isOldVersion = other == .oldVersion
        }
    }

    package static func name(for ask: PostingAsk) -> String {
        "postings?ask=" + Hexadecimal.text(ask.encoded)
    }

    package func answer() throws(BooksFailure) -> PostingAnswer {
        if let silentShard { throw .silent(GroupID(silentShard)) }
        guard let content, let answer = try? PostingAnswer(encoded: Array(content)) else {
            throw isOldVersion ? .oldVersion : .unreadable
        }
        return answer
    }
}
