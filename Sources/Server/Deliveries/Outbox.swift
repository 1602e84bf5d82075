import Environment
import Payments
import Records

/// The deliveries to one enabled endpoint. Belongs to `DeliveryService`.
final class Outbox {
    var endpoint: WebhookEndpoint
    var progress: DeliveryProgress
    var subjects: BillingSubjects
    /// Behind the last line that was read.
    var cursor = FeedPage.Cursor()
    /// The lines of waiting events, until their first delivery. A retry reads its line again.
    var lines: [UInt64: EventLine] = [:]
    var inFlight: Set<UInt64> = []
    /// Whether a task is about to look for work, and so sees all that happens until then.
    var isWorkDue = false
    var isReading = false
    /// Whether there may be events that the present reading has not seen.
    var wantsReading = false
    /// Whether the progress is not committed yet.
    var isChanged = false
    var timer: (any LoopTimer)?

    init(endpoint: WebhookEndpoint, progress: DeliveryProgress, subjects: BillingSubjects) {
        self.endpoint = endpoint
        self.progress = progress
        self.subjects = subjects
    }

    var owner: MerchantMode { MerchantMode(merchant: endpoint.merchant, isLive: endpoint.isLive) }

    func isUnanswered(_ number: UInt64) -> Bool {
        number >= progress.next
            || progress.waiting.contains { $0.number == number && $0.attemptCount == 0 }
    }
}
