import HTTPClient
import NIOCore
import NIOEmbedded
import NIOHTTP1
import Testing

@Suite("A body that fails behind its head")
struct ExchangeTests {
    enum Fault: CaseIterable { case long, malformed, cut, silent }

    @Test(
        "leaves the status, whenever the caller begins to wait",
        arguments: Fault.allCases, [false, true])
    func status(_ fault: Fault, waitsLate: Bool) throws {
        #expect(try answer(.head, fault, waitsLate: waitsLate).status == 200)
        #expect(throws: HTTPFailure.self) { try answer(.wholeBody, fault, waitsLate: waitsLate) }
    }

    private func answer(
        _ want: ClientExchange.Want, _ fault: Fault, waitsLate: Bool
    ) throws -> HTTPAnswer {
        let options = HTTPOrigin.Options(
            connectTimeout: .seconds(1), answerTimeout: .total(.seconds(1)), bodyByteCountMax: 4)
        let exchange = ClientExchange(options, isSecure: false)
        let channel = EmbeddedChannel(handler: exchange)
        defer { _ = try? channel.finish() }
        let promise = channel.eventLoop.makePromise(of: ClientExchange.Progress.self)
        exchange.begin(HTTPRequestHead(version: .http1_1, method: .GET, uri: "/"), body: [])
        if !waitsLate { exchange.wait(for: want, promise) }
        let head = HTTPResponseHead(version: .http1_1, status: .ok)
        channel.pipeline.fireChannelRead(HTTPClientResponsePart.head(head))
        switch fault {
        case .long:
            channel.pipeline.fireChannelRead(
                HTTPClientResponsePart.body(ByteBuffer(string: "hello")))
        case .malformed: channel.pipeline.fireErrorCaught(HTTPParserError.invalidChunkSize)
        case .cut: channel.pipeline.fireChannelInactive()
        case .silent: channel.embeddedEventLoop.advanceTime(by: .seconds(1))
        }
        if waitsLate { exchange.wait(for: want, promise) }
        return try promise.futureResult.wait().answer
    }
}
