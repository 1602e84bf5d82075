import Glibc
import NIOCore
import NIOPosix

/// The system's resolver, for callers that check an address before they connect to it.
package enum HostAddresses {
    /// Addresses of 4 or 16 bytes, in the resolver's order; empty for an unknown name.
    package static func lookUp(_ host: String) async -> [[UInt8]] {
        (try? await NIOThreadPool.singleton.runIfActive { resolve(host) }) ?? []
    }

    private static func resolve(_ host: String) -> [[UInt8]] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, nil, &hints, &list) == 0, let list else { return [] }
        defer { freeaddrinfo(list) }
        return sequence(first: list) { $0.pointee.ai_next }.compactMap { address(in: $0.pointee) }
    }

    /// Nil for another family than IP.
    private static func address(in entry: addrinfo) -> [UInt8]? {
        // Where `sockaddr_in` and `sockaddr_in6` have the address.
        let place: Range<Int>
        switch entry.ai_family {
        case AF_INET: place = 4..<8
        case AF_INET6: place = 8..<24
        default: return nil
        }
        guard let pointer = entry.ai_addr, Int(entry.ai_addrlen) >= place.upperBound else {
            return nil
        }
        return Array(UnsafeRawBufferPointer(start: pointer, count: place.upperBound)[place])
    }
}
