public import Connectors
public import Primitives

extension AdyenConnector: ProcessorBooks {
    public var hasNumberedReports: Bool { true }

    public func batch(after last: String?, since: Timestamp, send: Send) async throws(BooksFault)
        -> ProcessorBatch?
    {
        try await read(after: last, isFormer: false, send)
    }

    public func formerBatch(after last: String?, since: Timestamp, send: Send)
        async throws(BooksFault) -> ProcessorBatch?
    {
        try await read(after: last, isFormer: true, send)
    }

    /// Reports are fetched by their numbers. The address in REPORT_AVAILABLE is not signed, and is
    /// never used.
    private func read(after last: String?, isFormer: Bool, _ send: Send) async throws(BooksFault)
        -> ProcessorBatch?
    {
        guard let last = UInt32(last ?? "0") else {
            throw .unreadable("the name of a batch of Adyen is its number")
        }
        let number = Int(last) + 1
        var text = try await report(number, send)
        if text == nil, try await report(number + 1, send) != nil {
            // Both may have been closed between the two calls.
            text = try await report(number, send)
            guard text != nil else { throw .gap("\(number)") }
        }
        guard let text else { return nil }
        return try AdyenReport.batch(number, in: text, isFormer: isFormer)
    }

    public func dailyReport(of day: CivilDay, send: Send) async throws(BooksFault) -> [BookLine]? {
        let date = day.description.split(separator: "-").joined(separator: "_")
        guard let text = try await download("payments_accounting_report", date, send) else {
            return nil
        }
        return try AdyenReport.orders(in: text)
    }

    public func submit(_ evidence: DisputeEvidence, send: Send) async throws(BooksFault) {
        try await AdyenDefense(evidence).submit(send)
    }

    private func report(_ number: Int, _ send: Send) async throws(BooksFault) -> [UInt8]? {
        try await download("settlement_detail_report_batch", "\(number)", send)
    }

    private func download(_ kind: String, _ name: String, _ send: Send) async throws(BooksFault)
        -> [UInt8]?
    {
        let path = "/\(WebCall.accountGap)/\(kind)_\(name).csv"
        let answer = try await send(AdyenCall.report.call("GET", path))
        switch answer.status {
        case 200: return answer.body
        case 404: return nil
        default: throw .unavailable("status \(answer.status) for report \(name)")
        }
    }
}
