public import WebWire

/// Fetches small documents from addresses that merchants name, under the rules for webhooks.
public protocol WebFetcher: Sendable {
    /// Sends a POST with a body, and otherwise a GET. Follows no redirect.
    func fetch(_ url: String, headers: WebHeaders, body: [UInt8]?) async -> FetchOutcome
}

public enum FetchOutcome: Sendable {
    case answered(WebResponse)
    /// The cause in a few words, such as "unknown name".
    case failed(String)
}
