import MerchantAPI
import Payments
import Primitives
import Requests

/// `/pay/logos/test/acct_…/file_…`. It changes with the logo, so that browsers may keep the image.
struct LogoAddress: Sendable {
    let owner: MerchantMode
    let file: FileID

    static let prefix = "/pay/logos/"
    static let template = prefix + ":mode/:account/:id"

    init(_ file: FileID, of owner: MerchantMode) {
        self.owner = owner
        self.file = file
    }

    init?(_ path: String) {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 6, path.hasPrefix(Self.prefix), ["live", "test"].contains(parts[3]),
            let merchant = MerchantID(parts[4]), let file = FileID(parts[5])
        else { return nil }
        self.init(file, of: MerchantMode(merchant: merchant, isLive: parts[3] == "live"))
    }

    /// For a place beside the merchant's name, which says the same.
    var image: HTMLText {
        let path = "\(Self.prefix)\(owner.isLive ? "live" : "test")/\(owner.merchant)/\(file)"
        return #"<img class="logo" src="\#(path)" alt="">"#
    }

    static func route(_ request: APIRequest) -> Page? {
        guard let address = LogoAddress(request.path), request.method != "POST" else { return nil }
        return Page("GET \(template)", .open) { await address.show(in: $0) }
    }

    /// A logo takes the memory of so many forms.
    private static let visitWeight = 8

    /// Serves only the logo in use: other uploads stay private.
    private func show(in context: PageContext) async -> APIResponse {
        func failure(_ status: Int) -> APIResponse {
            APIResponse(status: status, headers: APIResponse.privateHeaders, body: [])
        }
        guard context.gateway.clusterVersion.supports(.branding) else { return failure(404) }
        guard context.visits.begin(weight: Self.visitWeight) else { return failure(503) }
        defer { context.visits.end(weight: Self.visitWeight) }
        let reader = context.reader(of: owner)
        do throws(APIError) {
            guard let file = try await reader.logo(), file.id == self.file else {
                return failure(404)
            }
            let headers = [
                ("Content-Type", file.format == .png ? "image/png" : "image/jpeg"),
                ("Cache-Control", "public, max-age=86400, immutable"),
                ("X-Content-Type-Options", "nosniff"),
                ("Content-Security-Policy", "default-src 'none'; sandbox"),
            ]
            return APIResponse(
                status: 200, headers: headers, body: try await reader.contents(of: file))
        } catch {
            return failure(503)
        }
    }
}
