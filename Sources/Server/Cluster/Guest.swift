package import Environment
import PeerWire
package import Primitives
import Topology

/// A node with a certificate and without a seat: each of its asks has a connection of its own.
package actor Guest {
    package struct Unanswered: Error {
        package let reason: String
    }

    private nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let network: any Network
    private let channels: any SecureChannels

    private static let connectTimeout = Duration.seconds(3)
    /// An answer may wait for an election.
    static let answerTimeout = Duration.seconds(5)

    package init(loop: any NodeLoop, network: any Network, channels: any SecureChannels) {
        self.loop = loop
        self.network = network
        self.channels = channels
    }

    package func ask(
        _ node: ClusterPlan.Node, of group: GroupID, _ payload: [UInt8]
    ) async -> Result<AskAnswer, Unanswered> {
        let ask = PeerAsk(
            id: 1, group: group, budget: AskBudget.forAnswer(within: Self.answerTimeout),
            payload: payload)
        guard let frame = try? PeerMessage.ask(ask).frame() else {
            return .failure(Unanswered(reason: "a request of \(payload.count) bytes is too large"))
        }
        let stream: any ByteStream
        switch await connect(to: node.address) {
        case .success(let made): stream = made
        case .failure(let error): return .failure(Unanswered(reason: "\(error)"))
        }
        let request = SecureRequest(
            frame, loop: loop, stream: stream, channel: channels.client(to: node.profile.name),
            reader: GuestReader())
        return switch await request.answer(within: Self.answerTimeout) {
        case .failure(let failure): .failure(Unanswered(reason: Self.text(failure)))
        case .success(nil): .failure(Unanswered(reason: "it is no node of this version"))
        case .success(let answer?): .success(answer)
        }
    }

    private static func text(_ failure: SecureRequestFailure) -> String {
        switch failure {
        case .timedOut: "it did not answer in time"
        case .closed: "it closed the connection"
        case .network(let error): "\(error)"
        case .channel(let error): "\(error)"
        }
    }

    private func connect(to address: SocketAddress) async -> Result<any ByteStream, NetworkError> {
        await loop.suspend { resumption in
            network.connect(to: address, timeout: Self.connectTimeout) { result in
                resumption.resume(returning: result)
            }
        }
    }
}

/// Reads a node's answer to a guest; nil when the peer is no node of this version.
private struct GuestReader: AnswerReader {
    private var decoder = PeerFrameDecoder()

    mutating func read(_ bytes: [UInt8]) -> AskAnswer?? {
        decoder.feed(bytes)
        do {
            while let frame = try decoder.next() {
                if case .answer(_, let answer) = try PeerMessage(frame) { return .some(answer) }
            }
            return nil
        } catch {
            return .some(nil)
        }
    }
}
