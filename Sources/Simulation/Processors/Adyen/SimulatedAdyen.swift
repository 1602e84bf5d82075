public import Acquirer
public import Primitives
public import WebWire

// Adyen's servers on one origin, after its OpenAPI files and its documentation.
//
//   /v72/…, /checkout/v72/…                   AdyenCheckout, with AdyenTokenStore
//   /ca/services/DisputeService/v30/…         AdyenDisputeService
//   /reports/download/MerchantAccount/NAME/…  AdyenBatches, AdyenAccounting
//   /checkoutshopper/threeDS/…, /link/…       AdyenPages, for browsers
//   /payer/…                                  AdyenPayers
//
// Each account is a company of its own with one merchant account.

/// A simulated Adyen.
public struct SimulatedAdyen: SimulatedProcessor {
    private var platform = AdyenPlatform()
    /// The answers to calls that have acted, by account and idempotency key.
    private var answers: [[String]: (response: WebResponse, at: Timestamp)] = [:]
    /// The day whose batches are open.
    private var day: CivilDay?

    private static let keyByteCountMax = 64
    private static let keyLifetime = 7 * CivilDay.milliseconds

    public init() {}

    public static func group(of request: WebRequest) -> MessageGroup {
        switch request.method == "POST" ? request.path.split(separator: "/").last : nil {
        case "payments", "details": .authorization
        case "captures", "refunds": .advice
        case "cancels": .reversal
        default: .all
        }
    }

    public static func headers(
        of notification: [UInt8], for account: ProcessorAccount, at now: Timestamp
    ) -> WebHeaders {
        let headers: WebHeaders = [("Content-Type", "application/json")]
        // A standard webhook begins with its mode, and has its signature inside.
        guard !notification.starts(with: #"{"live""#.utf8) else { return headers }
        let signature = account.adyenSignature(of: notification, isOfToken: true)
        return headers + [("HmacSignature", signature), ("Protocol", "HmacSHA256")]
    }

    public var savedCards: [SimulatedSavedCard] { platform.tokens.savedCards }

    public mutating func onRequest(
        _ request: WebRequest, fault: CallFault?, _ turn: inout ProcessorTurn
    ) -> WebResponse {
        let path = request.path.split(separator: "/").map(String.init)
        if let page = AdyenPages.answer(request, path, &platform, &turn) { return page }
        if let page = AdyenPayers.page(request, &platform, &turn) { return page }
        guard let key = request.header("x-api-key"), let (account, lacked) = turn.caller(with: key),
            fault != .keyRevoked
        else { return AdyenError.unauthorized.response }
        let id = turn.requestToken(16, of: "BCDFGHJKLMNPQRSTVWXZ23456789")
        var response =
            path.contains(where: lacked.contains)
            ? AdyenError.notAllowed.response
            : account.settings.answer(request) { answer(request, path, account, fault, &turn) }
        response.headers.append(("pspReference", id))
        return response
    }

    private mutating func answer(
        _ request: WebRequest, _ path: [String], _ account: ProcessorAccount, _ fault: CallFault?,
        _ turn: inout ProcessorTurn
    ) -> WebResponse {
        do throws(AdyenError) {
            guard fault != .rateLimited else { throw AdyenError.rateLimited }
            if path.starts(with: ["reports", "download", "MerchantAccount"]), path.count == 5 {
                guard path[3] == account.name else { throw AdyenError.otherAccount }
                let daily = platform.accounting.report(
                    named: path[4], of: account.name, today: turn.today)
                if let daily, account.settings.hasDailyReports { return daily }
                return try platform.batches.report(named: path[4], of: account.name)
            }
            return try call(AdyenRequest(request, path, account, fault), request, &turn)
        } catch {
            return error.response
        }
    }

    /// A key replays the first answer, whatever the body is now.
    private mutating func call(
        _ call: AdyenRequest, _ request: WebRequest, _ turn: inout ProcessorTurn
    ) throws(AdyenError) -> WebResponse {
        let key = request.method == "POST" ? request.header("idempotency-key") : nil
        guard (key?.utf8.count ?? 0) <= Self.keyByteCountMax else {
            throw .malformed("The idempotency key is too long")
        }
        let place = key.map { [call.account.name, $0] }
        if let first = place.flatMap({ answers[$0] }), Self.lives(first.at, at: turn.now) {
            return first.response
        }
        let (status, whole) =
            call.path.starts(with: ["ca", "services", "DisputeService", "v30"])
            ? (200, try AdyenDisputeService.answer(call, &platform, &turn))
            : try AdyenCheckout.answer(call, &platform, &turn)
        if status == 204 {
            return call.fault == .storedError ? AdyenError.internal.response : WebResponse(204)
        }
        // An account has to choose each item of additional data.
        let omits = turn.omitsOptionalMembers
        let body = JSONValue.object(whole.members.filter { !omits || $0.name != "additionalData" })
        let response =
            call.fault == .storedError
            ? AdyenError.internal.response : WebResponse(status, json: body.withoutNulls)
        if let place { answers[place] = (response, turn.now) }
        guard call.fault == .unknownStatus || call.fault == .otherAmount else { return response }
        return WebResponse(status, json: Self.distorted(body, by: call.fault).withoutNulls)
    }

    private static func lives(_ since: Timestamp, at now: Timestamp) -> Bool {
        now < since.advanced(byMilliseconds: keyLifetime)
    }

    private static func distorted(_ body: JSONValue, by fault: CallFault?) -> JSONValue {
        .object(
            body.members.map { member in
                switch (member.name, fault) {
                case ("resultCode", .unknownStatus), ("status", .unknownStatus):
                    JSONValue.Member(member.name, "Deliberating")
                case ("amount", .otherAmount):
                    JSONValue.Member(
                        "amount",
                        AdyenAmount(member.value).map { $0.with($0.value + 1).json } ?? .null)
                default: member
                }
            })
    }

    public mutating func onTime(_ turn: inout ProcessorTurn) {
        platform.doWhatIsDue(&turn)
        AdyenPayers.doWhatIsDue(&platform, &turn)
        guard var open = day, open < turn.today else {
            day = day ?? turn.today
            return
        }
        // The day after a close only gives the reserve back.
        for _ in 0..<2 where open < turn.today {
            open = open.advanced(by: 1)
            _ = platform.batches.close(at: open.start.advanced(byMilliseconds: -1000), &turn)
        }
        day = turn.today
        platform.expire(&turn)
        answers = answers.filter { Self.lives($0.value.at, at: turn.now) }
    }

    public mutating func onAct(_ act: ProcessorAct, payment: String, _ turn: inout ProcessorTurn)
        -> Bool
    {
        if act.isOnCard { return platform.tokens.perform(act, on: payment, &turn) }
        guard let place = platform.payment(payment) else { return false }
        return AdyenActs.perform(act, on: place, &platform, &turn)
    }

    public mutating func onCommand(_ command: ProcessorCommand, _ turn: inout ProcessorTurn) -> Int
    {
        switch command {
        case .dispute(let count): return platform.disputeNewest(count, &turn)
        case .returnRefunds(let count): return platform.returnNewestRefunds(count, &turn)
        case .failCaptures(let count): return platform.failNewestCaptures(count, &turn)
        case .resend(let number): return platform.batches.announce(number, &turn)
        case .settle: return platform.batches.close(at: turn.clock, &turn)
        case .expireKeys:
            defer { answers = [:] }
            return answers.count
        }
    }
}
