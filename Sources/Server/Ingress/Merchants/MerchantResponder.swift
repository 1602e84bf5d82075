import HTTPTypes
import HummingbirdCore
import MerchantAPI
import NIOCore

/// Answers a merchant's streams of HTTP/2, which the server library runs.
struct MerchantResponder: Responder {
    let backend: MerchantBackend

    func respond(to request: Request, context: ConnectionContext) async throws -> Response {
        let exchange = MerchantExchange(
            RequestHead(request.head), from: context.connection, to: backend)
        let (entrance, thread) = (backend.entrance, context.channel.eventLoop)
        var unread: RequestBody? = request.body
        let refusal: APIResponse
        do {
            try exchange.checkHead()
            if let answer = await misdirection(of: exchange, on: thread) {
                refusal = exchange.turnAway(answer)
            } else {
                try exchange.beginBody()
                // The parts after a rejection in the middle of a body are not wiped.
                unread = nil
                for try await part in request.body { try exchange.add(part) }
                let whole = try exchange.request()
                let answer = await withUnsafeContinuation { caller in
                    entrance.respond(to: whole, on: thread) { caller.resume(returning: $0) }
                }
                if answer.isWithheld { context.channel.close(promise: nil) }
                return Response(exchange.finish(answer), to: request.method)
            }
        } catch let reason as RequestRefusal {
            refusal = exchange.turnAway(reason)
        }
        context.channel.closeSoon()
        return Response(refusal, to: request.method, wiping: unread)
    }

    private func misdirection(of exchange: MerchantExchange, on thread: any EventLoop) async
        -> APIResponse?
    {
        guard let head = exchange.headToCheck else { return nil }
        return await withUnsafeContinuation { caller in
            backend.entrance.check(head, isUpload: exchange.isUpload, on: thread) {
                caller.resume(returning: $0)
            }
        }
    }
}

extension Response {
    /// - Parameter unread: Is wiped until the stream closes, as it may hold a card number.
    fileprivate init(
        _ answer: APIResponse, to method: HTTPRequest.Method, wiping unread: RequestBody? = nil
    ) {
        var fields = HTTPFields()
        fields.reserveCapacity(answer.headers.count + 2)
        for (name, value) in answer.headers {
            guard let name = HTTPField.Name(name) else { continue }
            fields.append(HTTPField(name: name, value: value))
        }
        // Also for a HEAD, whose length is that of the answer to a GET.
        fields[.contentLength] = "\(answer.byteCount)"
        self.init(
            status: HTTPResponse.Status(code: answer.isWithheld ? 500 : answer.status),
            headers: fields,
            body: method == .head ? ResponseBody() : ResponseBody(answer, wiping: unread))
    }
}

extension ResponseBody {
    fileprivate init(_ answer: APIResponse, wiping unread: RequestBody?) {
        let (first, rest) = (ByteBuffer(bytes: answer.body), answer.rest)
        guard rest != nil || unread != nil else {
            self.init(byteBuffer: first)
            return
        }
        // An error closes the stream, and the caller sees that the length is not reached.
        self.init(contentLength: answer.byteCount) { writer in
            try await writer.write(first)
            var offset = first.readableBytes
            while let rest, offset < rest.byteCount {
                let part = try await rest.part(at: offset)
                try await writer.write(ByteBuffer(bytes: part))
                offset += part.count
            }
            try await writer.finish(nil)
            guard let unread else { return }
            for try await part in unread { part.wipe() }
        }
    }
}
