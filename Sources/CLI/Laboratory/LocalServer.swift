import CommandKit
import ConfigText
import Environment
import Foundation
import Glibc
import Synchronization

/// A listener on the loopback with a thread for each connection.
final class LocalServer: Sendable {
    let address: SocketAddress
    private let listener: Int32
    private let isClosed = Atomic(false)

    /// - Parameter port: nil for a free one.
    init(host: String = "127.0.0.1", port: UInt16? = nil) throws(CommandFailure) {
        let port = if let port { port } else { try LocalSocket.freePort() }
        address = SocketAddress(host: host, port: port)
        guard let listener = LocalSocket.openListener(at: address) else {
            throw CommandFailure(
                .unavailable, "the port is taken", at: "\(address)",
                remedy: "try again, or with another port")
        }
        self.listener = listener
    }

    deinit { Glibc.close(listener) }

    /// - Parameter serve: gets a connection, which is closed after it, and its caller's host.
    func start(_ serve: @escaping @Sendable (Int32, String) -> Void) {
        Thread.detachNewThread { [self] in
            while !isClosed.load(ordering: .relaxed) {
                guard let (descriptor, host) = LocalSocket.nextConnection(listener) else {
                    continue
                }
                Thread.detachNewThread {
                    serve(descriptor, host)
                    Glibc.close(descriptor)
                }
            }
        }
    }

    func close() { isClosed.store(true, ordering: .relaxed) }
}
