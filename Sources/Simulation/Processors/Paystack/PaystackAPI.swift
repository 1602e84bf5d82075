import Primitives
import WebWire

/// Answers one authenticated call.
struct PaystackAPI {
    let request: WebRequest
    let fault: CallFault?

    private static let markets = [
        "KES": (prefix: "+254", providers: ["mpesa": "M-PESA", "atl": "Airtel Money"]),
        "GHS": (prefix: "+233", providers: ["mtn": "MTN Mobile Money", "atl": "AT Money"]),
    ]
    /// Keeps the sums of a settlement within Int64.
    private static let amountMax: Int64 = 1 << 36

    static func error(_ status: Int, _ message: String) -> WebResponse {
        let type: JSONValue = status >= 429 ? "api_error" : "validation_error"
        return WebResponse(
            status, json: ["status": false, "message": .string(message), "type": type])
    }

    func answer(_ book: inout PaystackBook, _ turn: inout ProcessorTurn) -> WebResponse {
        let path = request.path.split(separator: "/").map(String.init)
        let from = parameter("from").flatMap { CivilDay(String($0.prefix(10))) }?.start
        func isRecent(_ time: Timestamp) -> Bool { time >= from ?? time }
        switch (request.method, path.first, path.count) {
        case ("POST", "charge", 1): return charge(&book, &turn)
        case ("POST", "refund", 1): return refund(&book, &turn)
        case ("GET", "transaction", 3) where path[1] == "verify":
            guard let place = book.places[path[2]] else {
                return Self.error(400, "Transaction reference not found.")
            }
            return success("Verification successful", book.charges[place].json(plan: .null))
        case ("GET", "transaction", 2):
            guard let place = book.placesByID[path[1]] else {
                return Self.error(404, "Transaction not found")
            }
            return success("Transaction retrieved", book.charges[place].json())
        case ("GET", "transaction", 1):
            return page(of: book.charges.filter { isRecent($0.createdAt) }) { $0.json() }
        case ("GET", "refund", 1):
            let id = parameter("transaction")
            let refunds = book.refunds.filter {
                isRecent($0.createdAt) && (id == nil || id == "\($0.charge.id)")
            }
            // The examples of Paystack's documentation lack this member.
            let omitted = turn.omitsOptionalMembers ? "transaction_reference" : ""
            return page(of: refunds) { .object($0.listed.members.filter { $0.name != omitted }) }
        case ("GET", "settlement", 1): return page(of: book.settlements, \.json)
        case ("GET", "settlement", 3) where path[2] == "transactions":
            guard let found = book.settlements.first(where: { $0.json["id"] == .number(path[1]) })
            else { return Self.error(404, "Settlement not found") }
            return page(of: found.charges) { book.charges[$0].json() }
        // Everything is paid out, and nothing is kept for transfers.
        case ("GET", "balance", 1): return success("Balances retrieved", [])
        default: return Self.error(404, "Not found")
        }
    }

    private func charge(_ book: inout PaystackBook, _ turn: inout ProcessorTurn) -> WebResponse {
        let body = JSONValue(parsing: request.body) ?? .null
        guard let email = body["email"].text, email.contains("@") else {
            return Self.error(400, "Invalid Email Address Passed")
        }
        guard let amount = body["amount"].integer, 1...Self.amountMax ~= amount else {
            return Self.error(400, "Invalid Amount Sent")
        }
        guard let currency = body["currency"].text, let market = Self.markets[currency] else {
            return Self.error(400, "Currency not supported by merchant")
        }
        guard let provider = market.providers[body["mobile_money"]["provider"].text ?? ""] else {
            return Self.error(400, "Invalid provider")
        }
        guard let phone = body["mobile_money"]["phone"].text, phone.hasPrefix(market.prefix),
            phone.utf8.count == 13, UInt64(phone) != nil
        else { return Self.error(400, "Invalid phone number format") }
        let reference = body["reference"].text ?? turn.token(15)
        guard book.places[reference] == nil else {
            return Self.error(400, "Duplicate Transaction Reference")
        }
        let charge = PaystackCharge(
            id: book.newID(), domain: book.domain, reference: reference, amount: amount,
            currency: currency, email: email, provider: provider,
            metadata: .object(body["metadata"].members), createdAt: turn.now,
            deadline: turn.clock.advanced(byMilliseconds: PaystackBook.promptMilliseconds))
        book.add(charge, &turn)
        guard case .decline(let code) = fault else {
            return success(
                "Charge attempted",
                [
                    "reference": .string(reference), "status": "pay_offline",
                    "display_text": "Please complete the authorization on your phone",
                ])
        }
        let reason = code == "51" ? "Insufficient funds" : "Declined"
        book.fail(book.charges.count - 1, .decline, reason, &turn)
        let data: JSONValue = [
            "reference": .string(reference), "status": "failed", "message": .string(reason),
        ]
        return WebResponse(
            400, json: ["status": false, "message": "Charge attempted", "data": data])
    }

    /// Each call makes a refund, as long as the charge has money left.
    private func refund(_ book: inout PaystackBook, _ turn: inout ProcessorTurn) -> WebResponse {
        let body = JSONValue(parsing: request.body) ?? .null
        guard let place = book.places[body["transaction"].text ?? ""] else {
            return Self.error(400, "Transaction not found")
        }
        let charge = book.charges[place]
        guard charge.paidAt != nil, fault != .refuse,
            body["currency"].text ?? charge.currency == charge.currency
        else { return Self.error(400, "This transaction cannot be refunded") }
        guard let amount = body["amount"] == .null ? charge.amount : body["amount"].integer,
            amount > 0, amount <= charge.amount - charge.refunded
        else { return Self.error(400, "The refunds cannot exceed the transaction's amount") }
        let note = body["merchant_note"].text ?? "Refund for transaction \(charge.reference)"
        let created = book.refund(place, amount: amount, note: note, &turn).created
        return success(
            "Refund has been queued for processing",
            created.overlaid(by: fault == .otherAmount ? ["amount": JSONValue(amount + 1)] : [:]))
    }

    private func success(_ message: String, _ data: JSONValue) -> WebResponse {
        let data = fault == .unknownStatus ? data.overlaid(by: ["status": "undecided"]) : data
        return WebResponse(200, json: ["status": true, "message": .string(message), "data": data])
    }

    /// The newest first.
    private func page<Item>(of items: [Item], _ json: (Item) -> JSONValue) -> WebResponse {
        func number(_ name: String) -> Int? {
            parameter(name).flatMap { Int32($0) }.map { max(1, Int($0)) }
        }
        let (size, page) = (
            min(100, number("perPage") ?? number("per_page") ?? 50), number("page") ?? 1
        )
        let skipped = (page - 1) * size
        let meta: JSONValue = [
            "total": JSONValue(items.count), "skipped": JSONValue(skipped), "perPage": "\(size)",
            "page": JSONValue(page), "pageCount": JSONValue((items.count + size - 1) / size),
            request.path == "/refund" ? "failedRefundCount" : "total_volume": 0,
        ]
        let data = items.reversed().dropFirst(skipped).prefix(size).map(json)
        return WebResponse(
            200, json: ["status": true, "message": "Retrieved", "data": .array(data), "meta": meta])
    }

    private func parameter(_ name: String) -> String? {
        FormText.pairs(request.query.utf8).first { $0.name == name }?.value
    }
}
