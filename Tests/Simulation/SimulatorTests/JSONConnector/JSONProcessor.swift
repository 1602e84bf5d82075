import Connectors
import Environment
import Simulator
import Synchronization

/// The processor of the trial connector. It answers as its script says, and then approves.
final class JSONProcessor: Sendable {
    enum Step: Sendable {
        case approve
        case decline(code: String)
        case fail
        case staySilent
    }

    private let state: Mutex<(script: [Step], requests: [JSONConnector.Request])>

    var requests: [JSONConnector.Request] { state.withLock { $0.requests } }

    init(in world: World, script: [Step]) {
        state = Mutex((script, []))
        world.addProcess(ConnectorWorld.processorAddress.host).start { [self] incarnation in
            do {
                _ = try incarnation.network.listen(on: ConnectorWorld.processorAddress) {
                    [self] stream in
                    stream.start(LineReader { [self] in answer($0, over: stream) })
                }
            } catch {
                incarnation.halt.halt("\(error)")
            }
        }
    }

    private func answer(_ line: LinkMessage?, over stream: any ByteStream) {
        guard let request = line?.json(JSONConnector.Request.self) else { return }
        let step = state.withLock { state in
            state.requests.append(request)
            return state.script.isEmpty ? .approve : state.script.removeFirst()
        }
        let answer: JSONConnector.Answer
        switch step {
        case .approve: answer = .init(key: request.key, status: "succeeded")
        case .decline(let code):
            answer = .init(key: request.key, status: "declined", networkCode: code)
        case .fail: answer = .init(key: request.key, status: "error")
        case .staySilent: return
        }
        if let line = LinkMessage(json: answer) { stream.write(line.bytes + [LineReader.end]) }
    }
}
