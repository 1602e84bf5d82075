import Gzip
import MerchantAPI
import WebAssets

extension APIResponse {
    /// Bounds the time that one answer takes from the other connections of its thread.
    private static let encodedByteCountMax = 8 << 20

    /// As short as the request asks for, and as the API permits.
    ///
    /// - Parameters:
    ///   - preferences: The request's `Prefer`.
    ///   - accepted: Its `Accept-Encoding`.
    func encoded(preferring preferences: String?, accepting accepted: String?) -> APIResponse {
        guard rest == nil, body.count <= Self.encodedByteCountMax else { return self }
        let shaped = preferences.map { compacted(preferring: $0) } ?? self
        guard permitsCompression, let accepted, WebAsset.allowsGzip(accepted),
            let packed = GzipWriter.compress(
                shaped.body, hiding: isJSON ? AnswerText(shaped.body).secrets : []),
            packed.count < shaped.body.count
        else { return shaped }
        return APIResponse(
            status: status, headers: shaped.headers + [("Content-Encoding", "gzip")], body: packed)
    }

    private var isJSON: Bool {
        headers.contains { $0.name == "Content-Type" && $0.value.hasPrefix("application/json") }
    }

    /// RFC 7240: unknown preferences are ignored.
    private func compacted(preferring header: String) -> APIResponse {
        let asked = header.lowercased().filter { !$0.isWhitespace && $0 != "\"" }
            .split(separator: ",").map { String($0.prefix { $0 != ";" }) }
        let withoutNulls = "omit-values=nulls"
        let applied = ["compact", withoutNulls].filter { asked.contains($0) }
        guard isJSON, !applied.isEmpty else { return self }
        return APIResponse(
            status: status,
            headers: headers + [
                ("Preference-Applied", applied.joined(separator: ", ")), ("Vary", "Prefer"),
            ], body: AnswerText(body).compact(omittingNulls: applied.contains(withoutNulls)))
    }
}
