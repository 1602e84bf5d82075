package import ConfigText
package import Environment
import Glibc
import Synchronization

/// Blocking TCP on this machine: free ports, control lines, and the relays of chaos runs.
package enum LocalSocket {
    /// A child that inherited a socket would keep its connection open.
    private static let streamType = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)

    /// Connects, sends `text`, ends the sending side where `endsSending`, and returns all bytes
    /// until the other side closes; nil without a listener or when a step takes more than
    /// `seconds`.
    package static func exchange(
        _ text: String, with address: SocketAddress, endsSending: Bool = false, seconds: Int
    ) -> [UInt8]? {
        guard let descriptor = connect(to: address, seconds: seconds) else { return nil }
        defer { close(descriptor) }
        let bytes = Array(text.utf8)
        guard send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL)) == bytes.count else {
            return nil
        }
        if endsSending { shutdown(descriptor, Int32(SHUT_WR)) }
        return receiveAll(descriptor)
    }

    /// Why a process could not listen at an address now; nil when it could.
    package static func obstacle(toListeningAt address: SocketAddress) -> String? {
        guard address.port > 0 else { return nil }
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        hints.ai_flags = AI_NUMERICSERV | AI_PASSIVE
        var found: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(address.host, "\(address.port)", &hints, &found) == 0,
            let first = found?.pointee
        else { return nil }
        defer { freeaddrinfo(found) }
        let descriptor = socket(first.ai_family, first.ai_socktype, first.ai_protocol)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var reuse: Int32 = 1
        setsockopt(
            descriptor, SOL_SOCKET, SO_REUSEADDR, &reuse, socklen_t(MemoryLayout<Int32>.size))
        let isFree =
            bind(descriptor, first.ai_addr, first.ai_addrlen) == 0 && listen(descriptor, 1) == 0
        return isFree ? nil : String(cString: strerror(errno))
    }

    /// Whether the loopback's port is free now.
    package static func isFree(_ port: UInt16) -> Bool {
        let descriptor = socket(AF_INET, streamType, 0)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        var reuse: Int32 = 1
        setsockopt(
            descriptor, SOL_SOCKET, SO_REUSEADDR, &reuse, socklen_t(MemoryLayout<Int32>.size))
        return withName(SocketAddress(host: "127.0.0.1", port: port)) {
            bind(descriptor, $0, $1) == 0 && listen(descriptor, 1) == 0
        }
    }

    /// Ports that `freePorts` has returned lately: another thread may be about to listen there.
    private static let offeredPorts = Mutex(Set<UInt16>())

    /// Ports of the loopback that are free now and differ; nil when not so many were found. They
    /// are below those that the system gives to outgoing connections, so that they stay free.
    package static func freePorts(_ count: Int) -> [UInt16]? {
        var ports: [UInt16] = []
        for _ in 0..<(count * 100) where ports.count < count {
            let port = UInt16.random(in: 20_000..<32_000)
            let isNew = offeredPorts.withLock { offered in
                if offered.count >= 6000 { offered = Set(ports) }
                return offered.insert(port).inserted
            }
            if isNew, isFree(port) { ports.append(port) }
        }
        return ports.count == count ? ports : nil
    }

    package static func freePort() throws(CommandFailure) -> UInt16 {
        if let port = freePorts(1)?.first { return port }
        throw CommandFailure(
            .unavailable, "there are no free ports", at: "127.0.0.1",
            remedy: "stop some of the servers on this machine")
    }

    /// A connection over the loopback with its two ends, each without delay; nil when the system
    /// gives none.
    package static func pair() -> (Int32, Int32)? {
        let (listener, client) = (
            socket(AF_INET, streamType, 0),
            socket(AF_INET, streamType, 0)
        )
        defer { close(listener) }
        var name = sockaddr_in()
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isConnected = withName(SocketAddress(host: "127.0.0.1", port: 0)) { address, count in
            guard bind(listener, address, count) == 0, listen(listener, 1) == 0 else {
                return false
            }
            return withUnsafeMutablePointer(to: &name) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    getsockname(listener, $0, &size) == 0
                        && Glibc.connect(client, $0, size) == 0
                }
            }
        }
        let accepted = isConnected ? accept(listener, nil, nil) : -1
        guard accepted >= 0 else {
            close(client)
            return nil
        }
        for end in [client, accepted] {
            var isOn: Int32 = 1
            setsockopt(
                end, Int32(IPPROTO_TCP), TCP_NODELAY, &isOn,
                socklen_t(MemoryLayout<Int32>.size))
        }
        return (client, accepted)
    }

    /// A connection to the first that takes one of the addresses that the host has: a listener is
    /// at one of them only, where a name such as localhost has an IPv4 and an IPv6 address.
    package static func connect(to address: SocketAddress, from source: String? = nil, seconds: Int)
        -> Int32?
    {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        hints.ai_flags = AI_NUMERICSERV
        var found: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(address.host, "\(address.port)", &hints, &found) == 0 else { return nil }
        defer { freeaddrinfo(found) }
        var next = found
        while let candidate = next?.pointee {
            if let descriptor = connect(to: candidate, from: source, seconds: seconds) {
                return descriptor
            }
            next = candidate.ai_next
        }
        return nil
    }

    private static func connect(to candidate: addrinfo, from source: String?, seconds: Int)
        -> Int32?
    {
        let descriptor = socket(
            candidate.ai_family, streamType, candidate.ai_protocol)
        guard descriptor >= 0 else { return nil }
        var limit = timeval(tv_sec: seconds, tv_usec: 0)
        let limitSize = socklen_t(MemoryLayout<timeval>.size)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, limitSize)
        setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &limit, limitSize)
        let isBound = source.map { host in
            withName(SocketAddress(host: host, port: 0)) { bind(descriptor, $0, $1) == 0 }
        }
        guard isBound != false,
            Glibc.connect(descriptor, candidate.ai_addr, candidate.ai_addrlen) == 0
        else {
            close(descriptor)
            return nil
        }
        return descriptor
    }

    /// Lends the address as the system writes it; false when it is not a numeric IPv4 address.
    private static func withName(
        _ address: SocketAddress, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Bool
    ) -> Bool {
        var name = sockaddr_in()
        name.sin_family = sa_family_t(AF_INET)
        name.sin_port = address.port.bigEndian
        guard inet_pton(AF_INET, address.host, &name.sin_addr) == 1 else { return false }
        return withUnsafePointer(to: &name) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                body($0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
    }

    /// Nil when the other side fell silent or broke off.
    private static func receiveAll(_ descriptor: Int32) -> [UInt8]? {
        var received: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = recv(descriptor, &buffer, buffer.count, 0)
            if count == 0 { return received }
            if count > 0 {
                received += buffer[..<count]
            } else if errno != EINTR {
                return nil
            }
        }
    }
}

// MARK: Listening

extension LocalSocket {
    /// Nil when the address is taken.
    package static func openListener(at address: SocketAddress) -> Int32? {
        let descriptor = socket(AF_INET, streamType, 0)
        guard descriptor >= 0 else { return nil }
        var reuse: Int32 = 1
        setsockopt(
            descriptor, SOL_SOCKET, SO_REUSEADDR, &reuse, socklen_t(MemoryLayout<Int32>.size))
        let isListening = withName(address) {
            bind(descriptor, $0, $1) == 0 && Glibc.listen(descriptor, 128) == 0
        }
        guard isListening else {
            close(descriptor)
            return nil
        }
        return descriptor
    }

    /// The next connection and its caller's host; nil after a second without one.
    package static func nextConnection(_ listener: Int32) -> (descriptor: Int32, host: String)? {
        var waiting = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
        guard poll(&waiting, 1, 1000) > 0 else { return nil }
        var name = sockaddr_in()
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let descriptor = withUnsafeMutablePointer(to: &name) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                Glibc.accept(listener, $0, &size)
            }
        }
        guard descriptor >= 0 else { return nil }
        _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
        let parts = withUnsafeBytes(of: name.sin_addr) { $0.map { "\($0)" } }
        return (descriptor, parts.joined(separator: "."))
    }

    package static func sendAll(_ descriptor: Int32, _ bytes: [UInt8]) -> Bool {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes {
                send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
            }
            if count > 0 {
                rest = rest.dropFirst(count)
            } else if errno != EINTR {
                return false
            }
        }
        return true
    }

    /// Small messages do not wait for others.
    package static func sendAtOnce(_ descriptor: Int32) {
        var isOn: Int32 = 1
        setsockopt(
            descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &isOn,
            socklen_t(MemoryLayout<Int32>.size))
    }

    /// Reads and writes wait for as long as it takes.
    package static func waitForever(_ descriptor: Int32) {
        var limit = timeval(tv_sec: 0, tv_usec: 0)
        let size = socklen_t(MemoryLayout<timeval>.size)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, size)
        setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &limit, size)
    }

    /// Has the system end the connection with a reset.
    package static func resetAtClose(_ descriptor: Int32) {
        var option = linger(l_onoff: 1, l_linger: 0)
        setsockopt(
            descriptor, SOL_SOCKET, SO_LINGER, &option, socklen_t(MemoryLayout<linger>.size))
    }
}
