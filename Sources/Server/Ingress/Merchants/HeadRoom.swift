import NIOCore
import NIOHTTP2

// The server library has no setting for the size of an HTTP/2 head, and its decoder follows a
// SETTINGS frame only once the client has acknowledged it. A browser sends its first request before
// that. So this handler, between TLS and the decoder, moves the acknowledgements forward:
//
//   first bytes ─▶ send the larger bound ─▶ client's preface ─▶ acknowledge both SETTINGS frames
//   ─▶ drop the client's own two acknowledgements ─▶ pass everything on
//
// The bound of 100 streams so holds from the start too. Clients assume it until they know better.

/// Lets a connection of HTTP/2 take longer heads, from its first request on.
final class HeadRoom: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private enum State {
        case unopened
        case beforeSettings
        /// Within the client's SETTINGS, the end of its preface.
        case inSettings
        case dropping(count: Int)
        case passing
    }

    /// A whole frame: no payload, SETTINGS, ACK, stream 0 (RFC 9113, section 6.5).
    private static let acknowledgement: [UInt8] = [0, 0, 0, 4, 1, 0, 0, 0, 0]

    private let byteCountMax: Int
    private var state = State.unopened
    /// The bytes up to the next frame. The preface begins with 24 fixed ones.
    private var restCount = 24
    private var frameHeader: [UInt8] = []

    init(byteCountMax: Int) { self.byteCountMax = byteCountMax }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        while true {
            switch state {
            case .unopened:
                open(context)
            case .passing:
                if bytes.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(bytes)) }
                return
            case .inSettings where restCount == 0:
                state = .dropping(count: 2)
                pass(Self.acknowledgement + Self.acknowledgement, context)
            case .beforeSettings, .inSettings, .dropping:
                guard bytes.readableBytes > 0 else { return }
                read(&bytes, context)
            }
        }
    }

    private func open(_ context: ChannelHandlerContext) {
        state = .beforeSettings
        let bound = HTTP2Setting(parameter: .maxHeaderListSize, value: byteCountMax)
        context.channel.writeAndFlush(
            HTTP2Frame(streamID: .rootStream, payload: .settings(.settings([bound]))), promise: nil)
    }

    /// Takes a part of a payload, or a byte of a frame's header.
    private func read(_ bytes: inout ByteBuffer, _ context: ChannelHandlerContext) {
        if restCount > 0, let part = bytes.readSlice(length: min(restCount, bytes.readableBytes)) {
            restCount -= part.readableBytes
            return context.fireChannelRead(wrapInboundOut(part))
        }
        frameHeader += bytes.readBytes(length: 1) ?? []
        guard frameHeader.count == Self.acknowledgement.count else { return }
        let header = frameHeader
        frameHeader = []
        restCount = header.prefix(3).reduce(0) { $0 << 8 | Int($1) }
        if case .dropping(let count) = state, header == Self.acknowledgement {
            state = count == 1 ? .passing : .dropping(count: count - 1)
            return
        }
        if case .beforeSettings = state { state = .inSettings }
        pass(header, context)
    }

    private func pass(_ bytes: [UInt8], _ context: ChannelHandlerContext) {
        context.fireChannelRead(wrapInboundOut(ByteBuffer(bytes: bytes)))
    }
}
