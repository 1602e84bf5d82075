import Payments
import Primitives
import Records

/// The pictures of an order, which browsers load from the merchant's servers.
struct ProductPictures {
    /// For the page's policy.
    private(set) var origins: [String] = []
    private let isLive: Bool

    /// More would make a header that proxies reject. Further pictures are left out.
    private static let originCountMax = 8

    init(_ record: CheckoutRecord?) {
        isLive = record?.owner.isLive ?? true
        for item in record?.terms.items ?? [] where origins.count < Self.originCountMax {
            guard let origin = origin(of: item), !origins.contains(origin) else { continue }
            origins.append(origin)
        }
    }

    func address(of item: LineItem) -> String? {
        origin(of: item).map(origins.contains) == true ? item.images.first : nil
    }

    /// Nil for anything that a policy would not read as one host: the text is the merchant's.
    private func origin(of item: LineItem) -> String? {
        guard let address = item.images.first?.lowercased().utf8,
            let scheme = (isLive ? ["https://"] : ["https://", "http://"])
                .first(where: { address.starts(with: $0.utf8) })
        else { return nil }
        let host = address.dropFirst(scheme.utf8.count).prefix { !"/?#".utf8.contains($0) }
        let parts = host.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        guard (1...255).contains(host.count), parts.count <= 2, !parts.contains(where: \.isEmpty),
            parts[0].allSatisfy({ Base62.value(of: $0) != nil || "-.".utf8.contains($0) }),
            parts.dropFirst().joined().allSatisfy({ (0x30...0x39).contains($0) })
        else { return nil }
        return scheme + String(decoding: host, as: UTF8.self)
    }
}
