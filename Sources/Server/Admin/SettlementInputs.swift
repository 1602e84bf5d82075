import Clearing
import Gateway
import Links
package import Node
import Payments
import Primitives
import Records
import Treasury

/// Sets the lead of the test clock, in milliseconds.
package struct ClockInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case clock }
    package static let route = ChangeRoute(
        "settlement", rule: .business, audit: AuditPolicy(.compliance))

    let lead: Int64

    package init(lead: Int64) { self.lead = lead }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard (call.node.firstTestLead...ClearingFolder.clockLeadMax).contains(lead) else {
            throw .invalid("the test clock can be at most ten years ahead")
        }
        try await call.money { money throws(MoneyObstacle) in
            try await money.setTestClock(lead: lead)
        }
        let side = lead < 0 ? "behind" : "ahead"
        return ChangeAnswer("the test clock is \(abs(lead) / 1000) s \(side)")
    }
}

/// An operator's decision about a break of reconciliation.
package struct BreakInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case resolve, correct, resend, fail, `return`, repaid, book, charge, elsewhere, adopt,
            refund
        case writeOff = "write-off"
    }
    package static let route = ChangeRoute(
        "settlement", rule: .business, audit: AuditPolicy(.compliance),
        // A break may be named by its processor's reference.
        longDigits: ["id": .identifiers(digitsMax: .max)])

    let id: String
    let note: String
    let payment: String?
    let merchant: String?
    /// For a break that states none.
    let amount: Int64?
    let currency: String?
    /// For the `charge` of a late win.
    let again: Bool

    package init(
        id: String, note: String, payment: String? = nil, merchant: String? = nil,
        amount: Int64? = nil, currency: String? = nil, again: Bool = false
    ) {
        (self.id, self.note, self.payment, self.merchant) = (id, note, payment, merchant)
        (self.amount, self.currency, self.again) = (amount, currency, again)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        try checkNote()
        if let line = try await end(by: action, isTrial: false, call.node) {
            return ChangeAnswer(line)
        }
        let line =
            switch action {
            case .resolve, .book, .charge, .elsewhere, .writeOff, .adopt, .refund:
                try await resolve(call)
            case .correct: try await correct(call)
            case .resend, .fail: try await decideOrder(fails: action == .fail, call)
            case .return, .repaid: try await decideSurplus(isRepaid: action == .repaid, call)
            }
        return ChangeAnswer(line)
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        do throws(AdminError) {
            try checkNote()
            var plan = PlanPage()
            plan.warnings = [try await end(by: action, isTrial: true, node)].compactMap { $0 }
            return plan
        } catch { return PlanPage(refusal: error.text) }
    }

    private func checkNote() throws(AdminError) {
        guard !note.isEmpty, note.isShortLine else {
            throw .invalid("a note must be one line of up to 100 characters")
        }
    }

    /// Nil for an action that is older than `BreakAction`.
    private func end(by given: Action, isTrial: Bool, _ node: Node) async throws(AdminError)
        -> String?
    {
        let action: BreakAction
        switch given {
        case .book:
            guard let id = payment.flatMap({ PaymentID($0) }) else { throw .wrong("payment") }
            action = .book(id)
        case .charge:
            var named: MerchantID?
            if let merchant { named = try MerchantID(parameter: merchant) }
            action = .charge(named, isAgain: again)
        case .adopt:
            guard let merchant else { throw .wrong("merchant") }
            action = .adopt(try MerchantID(parameter: merchant))
        case .refund: action = .refund
        case .elsewhere: action = .elsewhere
        case .writeOff: action = .writeOff
        case .fail:
            guard PayoutBookings.payout(ofName: id) == nil, await MoneyOperations(node).booksBreaks
            else { return nil }
            action = .fail
        case .resolve, .correct, .resend, .return, .repaid: return nil
        }
        var money: Money?
        if amount != nil || currency != nil {
            guard let amount else { throw .wrong("amount") }
            guard let currency = currency.flatMap({ Currency(code: $0) }) else {
                throw .wrong("currency")
            }
            money = Money(minorUnits: amount, currency: currency)
        }
        let answer: BreakAnswer
        do {
            answer = try await MoneyOperations(node).end(
                id, action, amount: money, note: note, isTrial: isTrial)
        } catch { throw AdminError(error) }
        return try answer.line()
    }

    private func resolve(_ call: AdminCall) async throws(AdminError) -> String {
        guard HeldOrder(breakID: id) == nil else {
            throw AdminError(409, "this order waits for sunny settlement resend or fail")
        }
        let answers = try await call.money { money throws(MoneyObstacle) in
            try await money.ask(.resolve(id: id, note: note))
        }
        for case .breaks(let found) in answers {
            if let one = found.first, let resolution = one.resolution {
                let isHidden = one.money?.difference != nil && one.booking == nil
                // A break that has ended in another way keeps that resolution.
                let outlook = resolution == note ? one.outlook.map { "; \($0)" } ?? "" : ""
                return "\(id) is resolved\(isHidden ? ", and no money is booked" : ""): "
                    + resolution + outlook
            }
        }
        throw AdminError(404, "there is no such break; a file's break ends once the file is read")
    }

    private func correct(_ call: AdminCall) async throws(AdminError) -> String {
        let unknown = AdminError(404, "there is no such payment")
        // The break of a share names its payment too.
        let name = id.hasSuffix(":share") ? String(id.dropLast(":share".count)) : id
        guard let id = PaymentID(name) else { throw unknown }
        let isChanged = try await call.money { money throws(MoneyObstacle) in
            try await money.correct(id, note: note)
        }
        guard let isChanged else { throw unknown }
        return "\(id) \(isChanged ? "is corrected" : "needs no correction")"
    }

    private func decideSurplus(isRepaid: Bool, _ call: AdminCall) async throws(AdminError) -> String
    {
        let unknown = AdminError(404, "there is no such break, such as pi_…:surplus-0")
        let parts = id.split(separator: ":surplus-")
        guard parts.count == 2, let payment = PaymentID(parts[0].prefix { $0 != ":" }),
            let number = UInt8(parts[1])
        else { throw unknown }
        let isChanged = try await call.money { money throws(MoneyObstacle) in
            try await money.decideSurplus(Int(number), of: payment, isRepaid: isRepaid, note: note)
        }
        guard let isChanged else { throw unknown }
        guard isChanged else {
            let limit = isRepaid ? "" : ", or has failed \(Surplus.refundCountMax) times"
            throw AdminError(409, "its refund is not refused\(limit); nothing is changed")
        }
        return "\(id) is \(isRepaid ? "booked as paid by hand" : "sent again")"
    }

    private func decideOrder(fails: Bool, _ call: AdminCall) async throws(AdminError) -> String {
        let unknown = AdminError(
            404, "there is no such break, such as po_…:\(fails ? "bank" : "order-1")")
        // The shard goes by the kind of break, which has to be the kind that the operator meant.
        guard fails == (PayoutBookings.payout(ofName: id) != nil) else { throw unknown }
        let resending = try await call.money { money throws(MoneyObstacle) in
            try await money.resend(id, note: note)
        }
        if HeldOrder(breakID: id) != nil {
            switch resending {
            case .ordered: return "the order of \(id) is sent"
            case .repeated: return "the order of \(id) was released before; nothing is changed"
            case .knownToBank, .failed: throw AdminError(409, "the order is no longer held")
            case .mayBeCharged:
                let remedy = "wait for the host's file, and adopt the lines of its amount"
                throw AdminError(409, "the original cluster may have charged it: \(remedy)")
            case .lineHasEnded:
                let remedy = "fail the payment if so, or else resend it once more"
                throw AdminError(409, "the line that its break names may be its charge: \(remedy)")
            case .noSuchBreak: throw unknown
            }
        }
        if let payment = ClearingBreak.close(ofID: id)?.payment {
            switch resending {
            case .ordered: return "\(payment) is sent again"
            case .repeated: return "\(payment) was sent again before; nothing is sent"
            case .knownToBank, .failed, .mayBeCharged, .lineHasEnded:
                throw AdminError(409, "no offline payment waits for this break; nothing is sent")
            case .noSuchBreak: throw AdminError(404, "there is no such break, such as pi_…:close-0")
            }
        }
        switch resending {
        case .ordered: return "the payout of \(id) is ordered again"
        case .repeated: return "the payout of \(id) was ordered again before; nothing is sent"
        case .failed: return "the payout of \(id) has failed; its amount is available again"
        case .knownToBank, .mayBeCharged, .lineHasEnded:
            throw AdminError(409, "the bank has answered this payout; nothing is sent")
        case .noSuchBreak: throw unknown
        }
    }
}

/// Reads a processor's account from behind a batch on, or a folder from behind a file.
package struct SkipInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case skip }
    package static let route = ChangeRoute(
        "settlement", rule: .business, audit: AuditPolicy(.compliance),
        longDigits: ["through": .identifiers(digitsMax: .max)])

    let account: String
    let through: String

    package init(account: String, through: String) {
        (self.account, self.through) = (account, through)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard through.isToken else {
            throw .invalid("a batch is named by its payout's id, or by its number")
        }
        let operations = MoneyOperations(call.node)
        if operations.sources.contains(where: { $0.name == account && $0.makeReader == nil }),
            let number = Int32(through)
        {
            let answer = try await call.money { money throws(MoneyObstacle) in
                try await money.decide(.skip(source: account, file: Int(number)))
            }
            return ChangeAnswer(try answer.line())
        }
        let unknown = AdminError(404, "there is no such link to a processor")
        guard let source = BookSource(account),
            operations.linksWithBooks.contains(where: { $0.name == source.link })
        else { throw unknown }
        let accounts = try await call.money { money throws(MoneyObstacle) in
            try await money.accounts(.skip(source, through: through))
        }
        guard !accounts.isEmpty else { throw unknown }
        guard accounts.contains(where: { $0.hasPassed(through) }) else {
            throw .invalid("nothing was skipped: \(source) is past it, or is reading a batch")
        }
        return ChangeAnswer("\(source) is read from behind batch \(through)")
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? { PlanPage() }
}

extension BreakAnswer {
    func line() throws(AdminError) -> String {
        switch self {
        case .done(let text): return text
        case .refused(let reason): throw AdminError(409, reason)
        case .noSuchBreak: throw AdminError(404, "there is no such break")
        }
    }
}

extension AdminCall {
    func money<Value>(_ request: (MoneyOperations) async throws(MoneyObstacle) -> Value)
        async throws(AdminError) -> Value
    {
        do { return try await request(MoneyOperations(node)) } catch { throw AdminError(error) }
    }
}

extension AdminError {
    init(_ obstacle: MoneyObstacle) {
        switch obstacle {
        case .tooOld(let name): self = .tooOld(name)
        case .noLeader: self.init(503, "the leader of a shard did not answer")
        case .noSuchMerchant: self = .noSuchMerchant
        case .folder(let reason): self.init(503, reason)
        }
    }
}
