import Simulator
import Testing

private let intents = "/v1/payment_intents"
private let sale = "amount=5000&currency=usd&payment_method=pm_card_visa&confirm=true"
private let hold = sale + "&capture_method=manual"

private func play(_ script: @escaping @Sendable (ScriptedRun) throws -> Void) throws {
    let violations = try ScriptedRun.play(script)
    #expect(violations == [])
}

extension ScriptedRun {
    /// Returns the payment's id.
    fileprivate func pay(_ form: String) throws -> String { try post(intents, form)["id"] ?? "" }

    /// The payment is declined and its money given back, and a retry says the same. Its path.
    @discardableResult
    fileprivate func requireReversed(_ answer: Answer, _ form: String = sale, key: String = "k")
        throws -> String
    {
        try require(answer.status, 402)
        try require(answer["error.code"], "processing_error")
        try require(answer["error.payment_intent.status"], "requires_payment_method")
        try require(Set(movements()), ["reversed 0 0"])
        let again = try post(intents, form, key: key)
        try require(again.body, answer.body)
        try require(again.headers["idempotent-replayed"], "true")
        return "\(intents)/\(answer["error.payment_intent.id"] ?? "")"
    }
}

/// Checks each message to a merchant and to a host, when the host does not answer in time.
@Suite struct UnansweredMessageTests {
    @Test("a script's wrong expectation is a violation")
    func wrongScript() throws {
        let found = try ScriptedRun.play { try $0.require($0.post(intents, sale).status, 402) }
        #expect(found.first?.contains("200, and not 402") == true)
    }

    @Test(
        "a hold is reversed and declined, as is a sale on an idle link", arguments: [true, false])
    func authorization(isHold: Bool) throws {
        try play { run in
            if !isHold { try run.wait { run.managementCount >= 2 } }
            try run.tellHost("silence authorization count 1")
            let form = isHold ? hold : sale
            let payment = try run.requireReversed(run.post(intents, form, key: "k"), form)
            try run.require(run.messages, [isHold ? "0100" : "0200", "0420"])
            let paid = try run.post(payment + "/confirm", "payment_method=pm_card_visa")
            try run.require(paid["status"], isHold ? "requires_capture" : "succeeded")
        }
    }

    @Test("an approval after the reversal gets another one, and changes nothing")
    func lateApproval() throws {
        try play { run in
            try run.tellHost("late authorization 12000 count 1")
            let answer = try run.post(intents, sale, key: "k")
            let payment = try run.requireReversed(answer)
            try run.wait { run.hasMetric("sunny_link_late_answers_total", "} 1") }
            try run.wait { try run.advices() == ["reversal", "reversal"] }
            try run.require(run.get(payment)["status"], "requires_payment_method")
            try run.requireReversed(answer)
        }
    }

    @Test("an approval after another card has paid changes nothing")
    func approvalAfterAnotherCard() throws {
        try play { run in
            try run.tellHost("late authorization 12000 count 1")
            let payment = try run.requireReversed(run.post(intents, sale, key: "k"))
            let paid = try run.post(payment + "/confirm", "payment_method=pm_card_mastercard")
            try run.require(paid["status"], "succeeded")
            try run.require(run.hasMetric("sunny_link_late_answers_total", "} 1"), false)
            try run.wait { run.hasMetric("sunny_link_late_answers_total", "} 1") }
            try run.wait { try run.advices().count == 2 }
            try run.require(run.movements(), ["reversed 0 0", "captured 5000 0"])
            try run.require(run.get(payment).body, paid.body)
        }
    }

    @Test("a settlement file's approval saves the card and ends its stop, even before a crash")
    func approvalByFile() throws {
        try play { run in
            let id = try run.post("/v1/customers")["id"] ?? ""
            let terms = "customer=\(id)&currency=usd"
            let attach = "/v1/payment_methods/pm_card_visa/attach"
            let old = try run.post(attach, "customer=\(id)")["id"] ?? ""
            try run.tellHost("decline 43 count 1")
            let charge = "&amount=900&confirm=true&off_session=true&payment_method=\(old)"
            try run.require(run.post(intents, terms + charge).status, 402)
            try run.tellHost("silence authorization count 1")
            try run.tellHost("disconnect before reversal")
            let new = try run.post(intents, sale + "&customer=\(id)&setup_future_usage=off_session")
            try run.require(new["status"], "processing")
            run.beginNextDay()
            try run.cutPower(afterSuccessOf: new["id"] ?? "")
            try run.tellHost("reset")
            let card = try run.get("/v1/payment_methods/\(new["payment_method"] ?? "")")
            try run.require(card["customer"], id)
            // Both methods have one number, and so one stop.
            let draft = terms + "&auto_advance=true&default_payment_method=\(old)"
            let invoice = try run.post("/v1/invoices", draft)["id"] ?? ""
            _ = try run.post("/v1/invoiceitems", terms + "&amount=1000&invoice=\(invoice)")
            _ = try run.post("/v1/invoices/\(invoice)/finalize")
            run.beginNextDay()
            try run.wait { try run.get("/v1/invoices/\(invoice)")["status"] == "paid" }
        }
    }

    @Test("a payment that cannot be resolved in time is processing, and is resolved later")
    func processing() throws {
        try play { run in
            try run.tellHost("silence authorization count 1")
            try run.tellHost("silence reversal count 2")
            let pending = run.begin(intents, sale, key: "k")
            try run.wait { try !run.movements().isEmpty }
            let busy = try run.post(intents, sale, key: "k")
            try run.require(busy.status, 409)
            try run.require(busy["error.code"], "idempotency_key_in_use")
            try run.require(run.post(intents, hold, key: "k")["error.type"], "idempotency_error")
            let answer = try pending()
            try run.require(answer.status, 200)
            try run.require([answer["status"], answer["amount_received"]], ["processing", "0"])
            let id = answer["id"] ?? ""
            for operation in ["confirm", "capture", "cancel"] {
                let refused = try run.post("\(intents)/\(id)/\(operation)")
                try run.require(refused.status, 400)
                try run.require(refused["error.code"], "payment_intent_unexpected_state")
            }
            try run.require(run.post("/v1/refunds", "payment_intent=\(id)").status, 400)
            try run.wait { try run.get("\(intents)/\(id)")["status"] != "processing" }
            let found = try run.get("\(intents)/\(id)")
            try run.require(found["status"], "requires_payment_method")
            try run.require(found["last_payment_error.code"], "processing_error")
            try run.require(run.movements(), ["reversed 0 0"])
            try run.require(run.post(intents, sale, key: "k").body, answer.body)
        }
    }

    @Test("a capture succeeds, and is booked when it is acknowledged")
    func capture() throws {
        try play { run in
            let (path, form) = ("\(intents)/\(try run.pay(hold))/capture", "expand[]=latest_charge")
            try run.tellHost("silence advice count 1")
            let answer = try run.post(path, form, key: "k")
            try run.require([answer["status"], answer["amount_received"]], ["succeeded", "5000"])
            try run.require(answer["latest_charge.balance_transaction"], nil)
            let charge = "/v1/charges/\(answer["latest_charge.id"] ?? "")"
            try run.wait { try run.get(charge)["balance_transaction"] != nil }
            try run.require(run.post(path, form, key: "k").body, answer.body)
            try run.require(run.movements(), ["captured 5000 0"])
            try run.require(run.messages, ["0100", "0220", "0221"])
        }
    }

    @Test("a refund is pending and reserved, and succeeds when it is acknowledged")
    func refund() throws {
        try play { run in
            let form = "payment_intent=\(try run.pay(sale))&amount="
            try run.tellHost("silence advice count 1")
            let answer = try run.post("/v1/refunds", form + "1000", key: "k")
            try run.require([answer["status"], answer["balance_transaction"]], ["pending", nil])
            try run.require(run.post("/v1/refunds", form + "5000")["error.param"], "amount")
            let refund = "/v1/refunds/\(answer["id"] ?? "")"
            try run.wait { try run.get(refund)["status"] == "succeeded" }
            try run.require(run.get(refund)["balance_transaction"] != nil, true)
            try run.require(run.post("/v1/refunds", form + "1000", key: "k").body, answer.body)
            try run.require(run.movements() + run.advices(), ["captured 5000 1000", "refund"])
            try run.require(run.messages, ["0200", "0220", "0221"])
        }
    }

    @Test("a refund waits until its capture is acknowledged")
    func refundBehindCapture() throws {
        try play { run in
            let id = try run.pay(hold)
            try run.tellHost("silence advice count 1")
            try run.require(run.post("\(intents)/\(id)/capture")["status"], "succeeded")
            let answer = try run.post("/v1/refunds", "payment_intent=\(id)")
            try run.require(answer["status"], "pending")
            try run.wait {
                try run.get("/v1/refunds/\(answer["id"] ?? "")")["status"] == "succeeded"
            }
            try run.require(run.movements(), ["captured 5000 5000"])
            try run.require(run.messages, ["0100", "0220", "0221", "0220"])
        }
    }

    @Test("a cancellation stands, and is repeated")
    func cancellation() throws {
        try play { run in
            let id = try run.pay(hold)
            try run.tellHost("silence reversal count 1")
            try run.require(run.post("\(intents)/\(id)/cancel")["status"], "canceled")
            try run.wait { run.messages == ["0100", "0420", "0421"] }
            try run.require(run.movements(), ["reversed 0 0"])
        }
    }

    @Test("a link that fails ten times in a row is left alone for a while")
    func breaker() throws {
        try play { run in
            try run.tellHost("silence authorization count 10")
            let pending = (0..<10).map { run.begin(intents, sale, key: "k\($0)") }
            try run.wait { try run.movements().count == 10 }
            try run.tellHost("disconnect")
            for (number, answer) in try pending.map({ try $0() }).enumerated() {
                try run.requireReversed(answer, key: "k\(number)")
            }
            try run.require(run.hasMetric("sunny_breaker_transitions", #"to="open"} 1"#), true)
            try run.wait {
                let answer = try run.post(intents, sale, key: "later")
                if answer.status == 503 {
                    try run.require(answer.headers["stripe-should-retry"], "true")
                }
                return answer.status == 200
            }
            try run.require(run.movements().dropFirst(10), ["captured 5000 0"])
        }
    }

    @Test("a payment in flight at a kill is reversed, and retried", arguments: [true, false])
    func killedInFlight(isHold: Bool) throws {
        try play { run in
            let form = isHold ? hold : sale
            try run.tellHost("silence authorization count 1")
            let broken = run.begin(intents, form, key: "k")
            try run.wait { try !run.movements().isEmpty }
            try run.killNode()
            var answer = try broken()
            try run.require(answer.status, 0)
            try run.wait {
                answer = try run.post(intents, form, key: "k")
                return answer["error.code"] != "idempotency_key_in_use"
            }
            try run.require(answer["status"], isHold ? "requires_capture" : "succeeded")
            try run.require(answer["amount_received"], isHold ? "0" : "5000")
            try run.require(
                run.movements(), ["reversed 0 0", isHold ? "approved 0 0" : "captured 5000 0"])
            try run.require(run.messages.contains("0420"), true)
            try run.require(run.post(intents, form, key: "k").body, answer.body)
        }
    }

    @Test("a decision before a kill is sent again", arguments: ["capture", "refund", "cancel"])
    func killedAfterDecision(operation: String) throws {
        try play { run in
            let (isRefund, isCancel) = (operation == "refund", operation == "cancel")
            let id = try run.pay(isRefund ? sale : hold)
            try run.tellHost("silence \(isCancel ? "reversal" : "advice") count 1")
            let path = isRefund ? "/v1/refunds" : "\(intents)/\(id)/\(operation)"
            try run.require(run.post(path, isRefund ? "payment_intent=\(id)" : "").status, 200)
            try run.wait { try run.advices().count == 1 }
            try run.require(run.messages.count, 2)
            try run.killNode()
            try run.wait { run.messages.dropFirst(2) == [isCancel ? "0421" : "0221"] }
            try run.require(
                run.get("\(intents)/\(id)")["status"], isCancel ? "canceled" : "succeeded")
            let captured = "captured 5000 \(isRefund ? 5000 : 0)"
            try run.require(run.movements(), [isCancel ? "reversed 0 0" : captured])
        }
    }
}
