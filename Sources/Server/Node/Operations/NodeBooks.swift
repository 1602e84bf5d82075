package import Accounting
import Environment
import Gateway
import Insight

/// Asks the leaders of all shards for the provider's books.
package actor NodeBooks: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    package func answer(_ ask: PostingAsk) async -> Result<PostingAnswer, BooksFailure> {
        await router.answer(ask, deadline: deadline)
    }

    /// Adds up on the node's loop, which suits only the small books of a simulation.
    package func read(_ period: BooksPeriod) async -> Result<ProviderBooks, BooksFailure> {
        var reader = BooksReader(period, isJournal: false)
        do throws(BooksFailure) {
            while true {
                switch try reader.next() {
                case .ask(let ask): try reader.take(await answer(ask).get())
                case .opening, .lines: continue
                case .done(let books): return .success(books)
                }
            }
        } catch { return .failure(error) }
    }
}
