import ConfigText
import ISO8583

/// Refuses a dialect with which money could be lost, or moved twice.
struct DialectChecks {
    private typealias Operation = Dialect.Operation

    let root: ConfigurationSection
    let messages: ConfigurationSection
    let plans: [Dialect.Operation: MessagePlan]
    let answers: AnswerRules

    func run() throws(CommandFailure) {
        guard plans[.reverse] != nil else {
            throw root.failure(
                "messages", "the dialect cannot reverse: an unanswered request could hold money",
                remedy: "add the message reverse, with the original's $original.stan")
        }
        for operation in [Operation.authorize, .sale, .capture, .refund, .release]
        where plans[operation] == nil {
            throw root.failure(
                "messages", "the message \(operation.rawValue) is missing",
                remedy: "add it; of the payments' messages only increment and verify are optional")
        }
        for operation in Operation.allCases {
            guard let plan = plans[operation] else { continue }
            try checkMatching(operation, plan)
            try checkFacts(operation, plan)
            if [.authorize, .sale, .increment].contains(operation) {
                try checkConfirmed(operation, plan)
            }
        }
        try checkReversal()
        try checkKept()
        for (one, other) in [(Operation.authorize, Operation.sale), (.capture, .refund)]
        where plans[one]?.type == plans[other]?.type && plans[one]?.entries == plans[other]?.entries
        {
            throw messages.failure(
                other.rawValue, "the host could not tell it from \(one.rawValue)",
                remedy: "give it its own type, processing code or function code")
        }
    }

    /// The fields that always have a fact.
    private func fields(with fact: Fact, _ plan: MessagePlan?) -> [FieldNumber] {
        (plan?.entries ?? []).filter { entry in
            guard case .pieces(let pieces) = entry.value else { return false }
            return pieces.contains(.fact(fact))
        }.map(\.place.field)
    }

    private func checkMatching(_ operation: Operation, _ plan: MessagePlan) throws(CommandFailure) {
        func isMatched(_ fact: Fact) -> Bool {
            fields(with: fact, plan).contains(where: answers.matching.contains)
        }
        let isReversal = operation == .reverse || operation == .release
        guard isMatched(.stan) || isReversal && isMatched(.originalSTAN),
            operation.isNetwork || isMatched(.terminal) || isMatched(.reference)
        else {
            throw messages.failure(
                operation.rawValue, "its answer could be taken for that of another message",
                remedy: "set $stan\(operation.isNetwork ? "" : " and $terminal") in fields that "
                    + "answers.match lists")
        }
        // The matcher passes over sensitive fields, and would take answers by the rest alone.
        if let field = answers.matching.first(where: { field in
            field.isSensitive || plan.entries.contains { $0.isSecret && $0.place.field == field }
        }) {
            throw try root.section("answers", keys: nil).failure(
                "match", "field \(field) has card data, which is not kept",
                remedy: "match by STAN and terminal")
        }
        let types = [plan.type.first, plan.repeatType.first]
        for other in Operation.allCases {
            guard let rival = plans[other], rival.answerType != plan.answerType,
                types.contains(rival.type.first) || types.contains(rival.repeatType.first)
            else { continue }
            throw messages.failure(
                operation.rawValue, "\(other.rawValue) has the same type, and another answer",
                remedy: "give both the same answer")
        }
        guard !plan.codes.approval.isEmpty else {
            throw messages.failure(
                operation.rawValue, "no code approves it", remedy: "list one under codes.approved")
        }
    }

    private func checkFacts(_ operation: Operation, _ plan: MessagePlan) throws(CommandFailure) {
        let currency: [Fact] = [.currency, .currencyCode]
        let original: [Fact] = [.originalSTAN, .reference, .hostReference, .approvalCode]
        // One of each list.
        let needs: [[Fact]] =
            switch operation {
            case .authorize, .sale: [[.cardNumber], [.amount], currency]
            case .verify: [[.cardNumber]]
            case .increment, .capture: [[.amount], original]
            case .refund: [[.amount], original + [.cardNumber]]
            case .release: [[.remainingAmount, .releasedAmount], original]
            case .reverse, .signOn, .signOff, .echo, .cutOver, .keyChange: []
            }
        for facts in needs where facts.allSatisfy({ fields(with: $0, plan).isEmpty }) {
            let names = facts.map { "$" + $0.rawValue }.joined(separator: " or ")
            throw messages.failure(
                operation.rawValue, "no field has \(names)", remedy: "set one, here or under common"
            )
        }
    }

    private func checkConfirmed(_ operation: Operation, _ plan: MessagePlan) throws(CommandFailure)
    {
        let section = try root.section("answers", keys: nil)
        let entries = plan.entries.filter { answers.confirmed.contains($0.place) }
        guard entries.contains(where: { $0.value.facts.contains(.amount) }) else {
            throw section.failure(
                "confirm", "an approval of \(operation.rawValue) for another amount would count",
                remedy: "list the field of $amount")
        }
        if let entry = entries.first(where: { $0.isOfOwner || $0.isSecret }) {
            throw section.failure(
                "confirm", "field \(entry.place) is not known where the answer is read",
                remedy: "remove it: card data and $acquirer_id cannot be confirmed")
        }
    }

    /// These values of an answer are stored and shown, and a host may repeat what it was sent.
    private func checkKept() throws(CommandFailure) {
        let secrets = plans.values.flatMap(\.entries).filter(\.isSecret).map(\.place)
        let kept: [(String, Place?)] = [
            ("code", answers.code), ("approval_code", answers.approvalCode),
            ("host_reference", answers.hostReference),
            ("network_transaction_id", answers.networkTransactionID),
        ]
        for case (let key, let place?) in kept {
            let isFilled = secrets.contains {
                $0.field == place.field
                    && ($0.subfield == place.subfield || $0.subfield == nil
                        || place.subfield == nil)
            }
            // DE 48 has what the parties put into it.
            guard isFilled || place.field.isSensitive && place.field != 48 else { continue }
            throw try root.section("answers", keys: nil).failure(
                key, "field \(place) has card data, which is not kept",
                remedy: "name the field or subfield that has only this value")
        }
    }

    /// A request without an answer has to be found by what the gateway knew when it sent it.
    private func checkReversal() throws(CommandFailure) {
        guard fields(with: .originalSTAN, plans[.reverse]).isEmpty else { return }
        let hasReferences = [Operation.authorize, .sale, .reverse].allSatisfy {
            !fields(with: .reference, plans[$0]).isEmpty
        }
        guard hasReferences else {
            throw messages.failure(
                "reverse", "the dialect cannot reverse a request that had no answer",
                remedy: "set $original.stan in it, or $reference in it and in the requests")
        }
        guard plans[.increment] == nil else {
            throw messages.failure(
                "reverse", "the dialect cannot reverse an increment, which shares its $reference",
                remedy: "set $original.stan in it, or remove the message increment")
        }
    }
}
