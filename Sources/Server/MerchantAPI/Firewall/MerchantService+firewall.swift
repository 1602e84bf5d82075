import Payments

extension MerchantService {
    /// A page, unless the firewall refuses it.
    func showChecked(_ page: Page, _ exchange: inout Exchange) async -> APIResponse {
        let request = exchange.request
        if let id = RefusalPage.id(in: request.path), request.method != "POST" {
            return RefusalPage.response(RefusalPage.error(id), id: id, to: request)
        }
        let context = PageContext(service: self, request: request, deadline: exchange.deadline)
        guard let firewall, var passage = exchange.passage else { return await show(page, context) }
        defer { exchange.passage = passage }
        let refusal = await firewall.refusal(&passage, request, page.exposure) {
            await self.sparedFields(of: page, context)
        }
        if let refusal { return refusal }
        let response = await show(page, context)
        return await firewall.review(response, &passage, request, page.exposure)
    }

    private func show(_ page: Page, _ context: PageContext) async -> APIResponse {
        let request = context.request
        if request.method == "POST", !page.textFields.isEmpty { countTexts(inForm: request.body) }
        let response =
            if let elsewhere = page.misdirection?(context) { elsewhere } else {
                await page.show(context)
            }
        count(page.template, status: response.status)
        return response
    }

    /// The text fields that the Core Rule Set leaves alone; none without a valid session.
    private func sparedFields(of page: Page, _ context: PageContext) async -> Set<String> {
        guard context.request.method == "POST", !page.textFields.isEmpty,
            let hasSession = page.hasSession, visits.begin()
        else { return [] }
        defer { visits.end() }
        return await hasSession(context) ? page.textFields : []
    }

    func passFirewall(_ exchange: inout Exchange, of caller: Caller?) async throws(APIError) {
        guard let firewall, var passage = exchange.passage else { return }
        defer { exchange.passage = passage }
        try await firewall.admit(&passage, exchange.request, of: caller)
    }

    /// The answer to a request that the API has rejected before it knew the caller.
    @inline(never)
    func turnAway(_ exchange: inout Exchange, for rejection: APIError) async -> Answer {
        // A shop at a banned address has to learn that its token needs renewing.
        let isStale = ["api_key_expired", "invalid_token", "invalid_dpop_proof"].contains(
            rejection.code)
        // A shard that is away or busy has not said that the key is wrong.
        guard exchange.passage != nil, rejection.status < 500, rejection.shouldRetry != true,
            !isStale
        else { return Answer(rejection) }
        // Headers and path are read before the key, which may be valid.
        let caller = rejection.status == 400 ? try? await caller(of: exchange.request) : nil
        do throws(APIError) {
            try await passFirewall(&exchange, of: caller)
            return Answer(rejection)
        } catch {
            return Answer(error)
        }
    }
}
