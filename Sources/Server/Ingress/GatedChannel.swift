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

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
        let connection = ClientConnection(from: channel.remoteAddress?.ipAddress, to: listener)
        do {
            try channel.pipeline.syncOperations.addHandler(ConnectionGate(connection))
        } catch {
            return channel.eventLoop.makeFailedFuture(error)
        }
        return inner.setup(channel: channel, logger: logger).map {
            Value(inner: $0, connection: connection)
        }
    }

    func handle(value: Value, logger: Logger) async {
        await ClientConnection.$current.withValue(value.connection) {
            await inner.handle(value: value.inner, logger: logger)
        }
    }
}
