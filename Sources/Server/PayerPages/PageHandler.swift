import Environment
import MerchantAPI
import Primitives
import Requests

/// Answers one request to a family of pages.
protocol PageHandler {
    var context: PageContext { get }
}

extension PageHandler {
    var request: APIRequest { context.request }
    var deadline: MonotonicInstant { context.deadline }
    var gateway: any MerchantGateway { context.gateway }
    var loop: any NodeLoop { context.loop }
    var random: any RandomSource { context.random }
}
