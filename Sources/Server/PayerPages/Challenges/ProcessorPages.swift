import Environment
import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import WebAssets
import WebWire

// A customer's way to a processor's challenge or payment page, and back.
//
//   next_action ─┬─▶ /processor_action/… posts the processor's form ─┐
//                └─▶ or, without a form, at once ────────────────────┴─▶ the processor
//   ─▶ /processor_return/… ─▶ the shard asks the processor ─▶ the shop's return_url
//
// A browser's result decides nothing: only the processor's own answer does.

/// An address that `ProcessorStep.path` has made.
struct ProcessorAddress {
    let step: ProcessorStep
    let owner: MerchantMode
    let subject: ChallengeAddress.Subject
    let clientSecret: String
    let image: InstructionsPage.Image?

    var template: String {
        step.prefix + ":mode/:account/:client_secret" + (image == nil ? "" : "/:image")
    }

    init?(_ path: String) {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        let hasImage = parts.count == 6 && path.hasPrefix(ProcessorStep.leave.prefix)
        image = hasImage ? InstructionsPage.Image(rawValue: String(parts[5])) : nil
        guard parts.count == 5 || image != nil,
            let step = ProcessorStep.allCases.first(where: { path.hasPrefix($0.prefix) }),
            parts[2] == "live" || parts[2] == "test", let merchant = MerchantID(parts[3]),
            let subject = ChallengeAddress.Subject(clientSecret: parts[4])
        else { return nil }
        self.step = step
        owner = MerchantMode(merchant: merchant, isLive: parts[2] == "live")
        self.subject = subject
        clientSecret = String(parts[4])
    }
}

struct ProcessorPages: PageHandler {
    let context: PageContext

    static func route(_ request: APIRequest) -> Page? {
        guard let address = ProcessorAddress(request.path) else { return nil }
        return Page("\(request.shownMethod) \(address.template)", .exempt) {
            await Self(context: $0).show(address)
        }
    }

    private func show(_ address: ProcessorAddress) async -> APIResponse {
        guard context.visits.begin() else { return .busyPage }
        defer { context.visits.end() }
        switch address.subject {
        case .payment(let id): return await show(id, at: address)
        case .setup(let id): return await show(id, at: address)
        }
    }

    private func show(_ id: SetupIntentID, at address: ProcessorAddress) async -> APIResponse {
        let owner = address.owner
        let asker = MerchantAsker(merchant: owner.merchant, isLive: owner.isLive)
        guard
            case .success(let found) = await gateway.ask(
                .setupIntent(id), by: asker, deadline: deadline)
        else { return .busyPage }
        guard let intent = found, address.image == nil,
            intent.clientSecretText.isEqualInConstantTime(to: address.clientSecret)
        else { return .missingPage }
        let framing = ChallengeFraming(request, intent.redirect)
        guard let action = intent.accepted?.acceptance.action else {
            return ShopReturn(intent).response(intent.redirect, framing)
        }
        guard address.step == .comeBack else { return .leaving(for: action, request, framing) }
        let order = SetupOrder(.resume(id, result: request.processorResult))
        switch await context.perform(.object(.setUp(order)), of: owner) {
        case .failure: return .busyPage
        case .outcome(.record(.setupIntent(let after)), _):
            return ShopReturn(after).response(intent.redirect, framing)
        case .outcome: return ShopReturn(intent).response(intent.redirect, framing)
        }
    }

    private func show(_ id: PaymentID, at address: ProcessorAddress) async -> APIResponse {
        let owner = address.owner
        let asker = MerchantAsker(merchant: owner.merchant, isLive: owner.isLive)
        guard
            case .success(let found) = await gateway.ask(
                .payment(id), by: asker, deadline: deadline)
        else { return .busyPage }
        guard let payment = found,
            payment.clientSecretText.isEqualInConstantTime(to: address.clientSecret)
        else { return .missingPage }
        let redirect = payment.latestPresence?.redirect
        let framing = ChallengeFraming(request, redirect)
        let instructions = InstructionsPage(payment: payment, request: request, framing: framing)
        if let image = address.image { return instructions.response(image) }
        if address.step == .leave,
            let attempt = PayerAttempt(of: payment, at: context.now),
            let page = instructions.response(about: attempt)
        {
            await askProcessor(about: attempt, of: payment.id, owner)
            return page
        }
        guard let action = payment.accepted?.acceptance.action else {
            return ShopReturn(payment).response(redirect, framing)
        }
        guard address.step == .comeBack else { return .leaving(for: action, request, framing) }
        switch await bring(request.processorResult, to: payment.id, of: owner, deadline) {
        // Loading the page again brings the result again.
        case .failure: return .busyPage
        case .outcome(.payment(let after), _), .outcome(.declined(let after, _), _),
            .outcome(.refused(_, let after?), _):
            return ShopReturn(after).response(redirect, framing)
        case .outcome: return ShopReturn(payment).response(redirect, framing)
        }
    }

    /// A payer who reloads a waiting page may have paid while the processor's notice was lost. The
    /// next load shows the answer.
    func askProcessor(
        about attempt: PayerAttempt?, of payment: PaymentID, _ owner: MerchantMode
    ) async {
        guard let attempt, attempt.acceptance != nil, !attempt.isDebit,
            request.header("cache-control") != nil
        else { return }
        _ = await bring("", to: payment, of: owner, loop.now + .seconds(2))
    }

    private func bring(
        _ result: String, to payment: PaymentID, of owner: MerchantMode,
        _ deadline: MonotonicInstant
    ) async -> CommandReply {
        await context.perform(
            .returnFromProcessor(payment, result: result), of: owner, until: deadline)
    }
}

extension APIRequest {
    /// The query and the form, still encoded; empty where they are not of a browser, or too long.
    fileprivate var processorResult: String {
        let form = body.read { Array($0.prefix(ProcessorReturn.resultByteCountMax + 1)) }
        let bytes = Array(
            [Array(query.utf8), form].filter { !$0.isEmpty }.joined(separator: [0x26]))
        guard bytes.count <= ProcessorReturn.resultByteCountMax,
            bytes.allSatisfy({ (0x21...0x7E).contains($0) })
        else { return "" }
        return String(decoding: bytes, as: UTF8.self)
    }
}

extension APIResponse {
    /// A page, and no redirect: the payment page's policy lets its forms lead to this site only.
    fileprivate static func leaving(
        for action: CustomerAction, _ request: APIRequest, _ framing: ChallengeFraming
    ) -> Self {
        let locale = PageLocale(chosen: PaymentPageQuery(request.query).locale, request)
        let texts = locale.texts
        guard let form = action.form else {
            return page(
                200, texts.waiting,
                #"<a class="button" href="\#(action.url)">\#(texts.proceed)</a>"#,
                language: locale.tag, ancestors: framing.ancestors,
                more: [("Refresh", "0; url=\(action.url)")])
        }
        let fields = FormText.pairs(form.utf8).map { name, value -> HTMLText in
            #"<input type="hidden" name="\#(name)" value="\#(value)">"#
        }
        let content: HTMLText = """
            <form id="onward" method="post" action="\(action.url)">
            \(HTMLText(fields))
            <button>\(texts.proceed)</button>
            </form>
            <script src="\(WebAsset.address(of: "checkout.js"))"></script>
            """
        return page(200, texts.waiting, content, language: locale.tag, ancestors: framing.ancestors)
    }
}
