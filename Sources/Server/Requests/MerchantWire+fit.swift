import Payments
import Primitives
import Records

// Checks beyond the bytes: an answer against its question, and a page against the size of a frame.

extension MerchantAnswer {
    /// Whether this answers `ask`: a reply of the same kind, about the requested object, of the
    /// merchant and mode that asked. Nothing else from a peer may reach a merchant.
    public func fits(_ ask: MerchantAsk) -> Bool {
        switch (self, ask) {
        case (.command(.failure), .command), (.query(.failure), .query):
            true
        case (.command(.outcome(let outcome, _)), .command(let request)):
            request.isAnswered(by: outcome)
        case (.query(let reply), .query(let query, let asker)):
            query.accepts(ReplyCheck(reply: reply, asker: asker))
        case (.command, .query), (.query, .command):
            false
        }
    }
}

extension MerchantRequest {
    fileprivate func isAnswered(by outcome: Outcome) -> Bool {
        switch outcome {
        case .payment(let payment), .declined(let payment, _),
            .incrementDeclined(let payment, _, _), .refund(let payment, _):
            if case .object(.checkout(.pay(let form, _))) = command {
                return owner.has(payment) && payment.terms.details.session == form.session
            }
            if case .declined = outcome, case .object = command {
                return owner.has(payment) && payment.terms.details.invoice != nil
            }
            return command.concernsPayments && isAbout(payment, owner)
        case .paymentMethod(let method):
            return !command.concernsPayments && owner.has(method)
        case .record(let record):
            return !command.concernsPayments && owner.has(record)
        case .refused(_, let payment):
            return payment.map { isAbout($0, owner) } ?? true
        }
    }

    private func isAbout(_ payment: Payment, _ owner: MerchantMode) -> Bool {
        owner.has(payment) && (command.payment ?? payment.id) == payment.id
    }
}

extension MerchantCommand {
    /// Whether the command concerns payments.
    fileprivate var concernsPayments: Bool {
        switch self {
        case .createPaymentMethod, .object: false
        case .createPayment, .confirmPayment, .incrementPayment, .capturePayment, .cancelPayment,
            .createRefund, .cancelRefund, .updatePayment, .updateRefund,
            .authenticatePayment, .answerDispute, .returnFromProcessor:
            true
        }
    }
}

extension QueryReply {
    /// The reply to `query` with as much of its page as fits in `byteCountMax` bytes. Objects at
    /// the far end are left for the next page: this one has fewer than the limit, and says that
    /// there are more. One object always stays, however large, so that paging comes to an end;
    /// other replies stay as they are.
    public func cut(for query: MerchantQuery, toByteCount byteCountMax: Int) -> QueryReply {
        switch self {
        case .payments(let payments, let hasMore):
            let kept = payments.cut(query.isBackwards, toByteCount: byteCountMax)
            return .payments(kept, hasMore: hasMore || kept.count < payments.count)
        case .objects(let records, let hasMore):
            let kept = records.cut(query.isBackwards, toByteCount: byteCountMax)
            return .objects(kept, hasMore: hasMore || kept.count < records.count)
        case .events(let events, let hasMore):
            let kept = events.cut(query.isBackwards, toByteCount: byteCountMax)
            return .events(kept, hasMore: hasMore || kept.count < events.count)
        case .parts(let parts, let hasMore):
            let kept = parts.cut(query.isBackwards, toByteCount: byteCountMax)
            return .parts(kept, hasMore: hasMore || kept.count < parts.count)
        case .transactions(let found, let hasMore):
            let kept = found.cut(query.isBackwards, toByteCount: byteCountMax)
            return .transactions(kept, hasMore: hasMore || kept.count < found.count)
        case .payment, .paymentMethod, .noSuchCursor, .contents, .key, .object, .noSuchObject,
            .checkout, .offer, .methods, .offline, .report, .refused, .move, .failure:
            return self
        }
    }
}

extension MerchantQuery {
    /// Whether its page comes before a cursor.
    fileprivate var isBackwards: Bool {
        switch self {
        case .payments(let page): page.isBefore
        case .objects(let page): page.isBefore
        case .events(let page): page.isBefore
        case .parts(let page): page.isBefore
        case .money(.transactions(let page)): page.isBefore
        case .checkout(.list(let page)): page.isBefore
        case .catalog(let page): page.isBefore
        case .lists(let page): page.isBefore
        case .billing(.list(let page)): page.isBefore
        case .payment, .paymentMethod, .key, .money, .account, .record, .event, .search, .checkout,
            .console, .offer, .methods, .offline, .billing, .move:
            false
        }
    }
}

extension Array where Element: BinaryCodable {
    /// The elements at the near end that fit: the newest, or the oldest of a page before its
    /// cursor.
    fileprivate func cut(_ isBackwards: Bool, toByteCount byteCountMax: Int) -> [Element] {
        var kept = 0
        var byteCount = 0
        for element in isBackwards ? reversed() : self {
            byteCount += element.encoded.count
            guard byteCount <= byteCountMax || kept == 0 else { break }
            kept += 1
        }
        return Array(isBackwards ? suffix(kept) : prefix(kept))
    }
}
