import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import Payments
import Primitives

/// Takes a shard's evidence to the processor of one link. It fetches the files piece by piece, as
/// they are too large for an order on the peer wire.
struct EvidenceCourier {
    let view: ShardView
    let place: Int
    let clients: [BooksClient]
    private var shard: MerchantShard { view.shards[place] }

    private var deadline: MonotonicInstant { shard.loop.now + .seconds(3) }

    /// Evidence that is not taken stays due, unless the processor refuses it. False when the
    /// processor has done neither.
    func run() async -> Bool {
        guard
            case .submissions(let all)? = await view.ask(
                .books(.submissions), of: place, deadline: deadline)
        else { return true }
        var isDone = true
        for due in all {
            guard let client = clients.first(where: { $0.source == due.source }),
                let payment = await ask(.payment(due.submission.payment), due)
            else { continue }
            let dispute = payment.disputes[due.submission.dispute]
            var refusal: String?
            if dispute.status.isOpen {
                guard let evidence = await evidence(of: dispute, due) else { continue }
                do { try await client.submit(evidence) } catch {
                    guard case .refused = error else {
                        isDone = false
                        continue
                    }
                    refusal = "\(error)"
                }
            }
            _ = await view.ask(
                .books(.submitted(due.submission, refusal: refusal)), of: place, deadline: deadline)
        }
        return isDone
    }

    private func evidence(of dispute: Dispute, _ due: DueSubmission) async -> DisputeEvidence? {
        var files: [DisputeEvidence.File] = []
        for entry in dispute.evidence {
            guard let id = entry.evidenceFile else { continue }
            guard let file = await ask(.file(id), due) else { return nil }
            var bytes: [UInt8] = []
            for piece in stride(from: 0, to: file.pieceCount, by: MoneyCommand.pieceCountMax) {
                guard let more = await ask(.contents(id, piece: piece), due) else { return nil }
                bytes += more
            }
            files.append(DisputeEvidence.File(field: entry.key, format: file.format, bytes: bytes))
        }
        return DisputeEvidence(
            dispute: dispute.caseNumber, number: due.submission.number,
            texts: dispute.evidence.filter { $0.evidenceFile == nil }, files: files)
    }

    /// Nil also without an answer.
    private func ask<Object: Sendable>(_ query: ShardQuery<Object?>, _ due: DueSubmission) async
        -> Object?
    {
        let asker = MerchantAsker(merchant: due.owner.merchant, isLive: due.owner.isLive)
        let reply = await shard.answer(query.message, by: asker, deadline: deadline)
        return try? query.result(of: reply, for: asker).get()
    }
}
