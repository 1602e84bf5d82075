import Firewall
import Payments
import Primitives

/// Finds planted decoys in requests.
struct DecoyFinder: Sendable {
    let all: [Decoy]
    private var paths: [String: Decoy] = [:]
    private var digests: [[UInt8]: Decoy] = [:]
    /// The last four digits of the cards: other numbers need no digest.
    private var cardEnds: Set<Int> = []

    /// The largest form; an upload is searched no further.
    private static let byteCountMax = 128 << 10
    /// Bounds the digests of a request, which pays with one card.
    private static let candidateCountMax = 4

    init(_ decoys: [Decoy] = []) {
        all = decoys
        for decoy in decoys {
            for digest in decoy.digests { digests[digest] = decoy }
            if decoy.kind == .path { paths[decoy.shown] = decoy }
            if decoy.kind == .card, let end = Int(decoy.shown) { cardEnds.insert(end) }
        }
    }

    func path(of request: APIRequest) -> Decoy? { paths[request.path] }

    func key(of request: APIRequest, sha256: ([UInt8]) -> [UInt8]) -> Decoy? {
        guard !digests.isEmpty, let header = request.header("authorization"),
            let key = try? Authentication.key(authorization: header, sha256: sha256)
        else { return nil }
        return digests[key.digest]
    }

    /// Searches the undecoded body, so a card is found on every route, and in a refused request.
    func card(in request: APIRequest, digest: (CardNumber) -> [UInt8]) -> Decoy? {
        guard !cardEnds.isEmpty else { return nil }
        let numbers = request.body.read { candidates(in: $0.prefix(Self.byteCountMax)) }
        return numbers.compactMap { digests[digest($0)] }.first
    }

    /// Numbers that end like a decoy. Blanks and hyphens may stand between their digits.
    private func candidates(in bytes: Slice<UnsafeBufferPointer<UInt8>>) -> [CardNumber] {
        var numbers: [CardNumber] = []
        // The places of the digits, which are not copied.
        var run: [Int] = []
        var (place, end, triedCount) = (0, 0, 0)
        while place <= bytes.count, triedCount < Self.candidateCountMax {
            let byte = place < bytes.count ? bytes[place] : 0
            switch byte {
            case UInt8(ascii: "0")...UInt8(ascii: "9"):
                if run.count < 20 { run.append(place) }
                end = (end * 10 + Int(byte - UInt8(ascii: "0"))) % 10_000
            case UInt8(ascii: " "), UInt8(ascii: "+"), UInt8(ascii: "-"): break
            case UInt8(ascii: "%") where bytes[place...].starts(with: "%20".utf8): break
            default:
                if run.count >= 12, cardEnds.contains(end) {
                    triedCount += 1
                    if let number = try? CardNumber(run.lazy.map { bytes[$0] }) {
                        numbers.append(number)
                    }
                }
                if !run.isEmpty { run.removeAll(keepingCapacity: true) }
            }
            place += byte == UInt8(ascii: "%") ? 3 : 1
        }
        return numbers
    }
}

/// The paths that may be decoys.
package enum DecoyPath {
    /// Beginnings of paths that Sunny serves, or that browsers and balancers ask for by themselves.
    private static let reserved = [
        "/.well-known", "/apple-touch-icon", "/assets/", "/console", "/favicon", "/healthz",
        "/livez", "/oauth/", "/readyz", "/robots.txt",
    ]

    /// Whether honest callers ask for a path.
    package static func isInUse(_ path: String, among pages: [PageRoute]) -> Bool {
        guard path != "/", !reserved.contains(where: path.hasPrefix),
            let segments = try? RequestPath.segments(path)
        else { return true }
        return ["GET", "POST", "DELETE"].contains { method in
            let request = APIRequest(
                method: method, path: path, headers: [],
                receivedAt: MonotonicInstant(nanoseconds: 0))
            return Page(request, among: pages) != nil
                || RouteMatch(method: method, segments: segments) != nil
                || (try? RouteMatch(request, among: BrowserRoutes.all)) != nil
        }
    }
}
