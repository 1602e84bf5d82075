import Admin
package import ConfigText
package import Environment

/// Reads admin pages, and signs for those that a node shows to operators only. It asks unsigned
/// first, so that an expired certificate closes no page that is open.
package struct AdminReader: Sendable {
    private let folder: OperatorFolder?

    package init(as folder: OperatorFolder?) { self.folder = folder }

    /// Nil without an answer. Throws if the node refuses the operator.
    package func get(
        _ path: String, from address: SocketAddress, seconds: Int = 5
    ) throws(CommandFailure) -> LocalHTTP.Answer? {
        try read(path, from: address) {
            try? LocalHTTP.get(path, from: address, seconds: seconds, headers: $0)
        }
    }

    /// The same, but throws the cause of a missing answer.
    func answer(
        to path: String, from address: SocketAddress, seconds: Int
    ) throws(CommandFailure) -> LocalHTTP.Answer {
        var failure: LocalHTTP.Failure?
        let answer = try read(path, from: address) { headers in
            do throws(LocalHTTP.Failure) {
                return try LocalHTTP.get(path, from: address, seconds: seconds, headers: headers)
            } catch {
                failure = error
                return nil
            }
        }
        guard let answer else { throw ConnectionAdvice.admin(failure?.reason, at: address) }
        return answer
    }

    /// The same for a page of lines; returns the status.
    package func getLines(
        _ path: String, from address: SocketAddress, _ onLine: ([UInt8]) -> Void
    ) throws(CommandFailure) -> Int? {
        try read(path, from: address) {
            try? LocalHTTP.getLines(path, from: address, headers: $0, onLine)
        }?.status
    }

    private func read(
        _ path: String, from address: SocketAddress,
        _ send: (_ headers: [(name: String, value: String)]) -> LocalHTTP.Answer?
    ) throws(CommandFailure) -> LocalHTTP.Answer? {
        var answer = send([])
        if let wrong = answer.flatMap({ ConnectionAdvice.apiPort($0, at: address) }) { throw wrong }
        if answer?.status == 401, let folder {
            guard let bytes = try? LocalHTTP.get("/admin/cluster", from: address).body,
                let page = JSON.decode(ClusterPage.self, bytes)
            else { return nil }
            answer = send(try folder.signature(of: LocalHTTP.target(path), for: page, .read))
        }
        guard let refusal = answer, refusal.status == 401 else { return answer }
        throw CommandFailure(
            .badConfiguration, ChangeAnswer(received: refusal.body).line,
            at: "\(address)", remedy: OperatorFolder.remedy)
    }
}
