import HummingbirdCore
import Logging
import NIOCore

/// Puts a `ConnectionGate` in front of the server library's handlers.
struct GatedChannel<Inner: ServerChildChannel>: ServerChildChannel {
    struct Value: ServerChildChannelValue {
        let inner: Inner.Value
        let connection: ClientConnection

        var channel: any Channel { inner.channel }
    }

    let inner: Inner
    let listener: ListenerConnections
    /// Only for a responder that neither blocks nor computes for long.
    let staysOnThread: Bool
    /// The bound on a head of HTTP/2, where the library's 16 KiB are too few.
    var headByteCountMax: Int?

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
        let connection = ClientConnection(from: channel.remoteAddress?.ipAddress, to: listener)
        do {
            try channel.pipeline.syncOperations.addHandler(ConnectionGate(connection))
        } catch {
            return channel.eventLoop.makeFailedFuture(error)
        }
        return inner.setup(channel: channel, logger: logger).flatMapThrowing {
            [headByteCountMax] value in
            // The handlers of HTTP come behind it, once TLS has chosen the version.
            if let headByteCountMax {
                try channel.pipeline.syncOperations.addHandler(
                    HeadRoom(byteCountMax: headByteCountMax))
            }
            return Value(inner: value, connection: connection)
        }
    }

    func handle(value: Value, logger: Logger) async {
        let thread = staysOnThread ? ConnectionThread(value.channel.eventLoop) : nil
        await ClientConnection.$current.withValue(value.connection) {
            await withTaskExecutorPreference(thread) {
                await inner.handle(value: value.inner, logger: logger)
            }
        }
    }
}
