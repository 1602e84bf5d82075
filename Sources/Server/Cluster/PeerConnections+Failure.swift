public import Environment

extension PeerConnections {
    /// Why a connection could not be opened, or has ended; counted, and logged with limits.
    public enum Failure: Hashable, Sendable, CustomStringConvertible {
        case network(NetworkError)
        case channel(SecureChannelError)
        /// Its certificate is valid, but the cluster has no such node at this place.
        case stranger(NodeIdentity)
        /// Its certificate is valid, but its disk does not belong to the cluster.
        case refused(NodeIdentity, PeerRefusal)
        /// The peer rejected this node.
        case refusedByPeer(PeerRefusal)
        /// Its certificate is valid, but this node dials that one.
        case wrongDirection(NodeIdentity)
        /// It lacks the post-quantum layer.
        case classical(NodeIdentity)
        case frame
        case silent
        /// The peer's certificate has expired; the connection is opened again.
        case certificateOver
        case replaced
        /// The peer was removed.
        case dropped
        case handshakeTimedOut
        case tooManyHandshakes

        /// The counter's label: one of a few words.
        public var reason: String {
            switch self {
            case .network: "network"
            case .channel: "channel"
            case .stranger: "stranger"
            case .refused: "refused"
            case .refusedByPeer: "refused_by_peer"
            case .wrongDirection: "wrong_direction"
            case .classical: "not_post_quantum"
            case .frame: "frame"
            case .silent: "silent"
            case .certificateOver: "certificate_over"
            case .replaced: "replaced"
            case .dropped: "dropped"
            case .handshakeTimedOut: "handshake_timed_out"
            case .tooManyHandshakes: "too_many_handshakes"
            }
        }

        public var description: String {
            switch self {
            case .network(let error): "\(error)"
            case .channel(let error): "\(error)"
            case .stranger(let identity): "\(identity) is not in the cluster"
            case .refused(let identity, let refusal): "\(identity) was refused: \(refusal)"
            case .refusedByPeer(let refusal): "the peer refused this node: \(refusal)"
            case .wrongDirection(let identity): "\(identity) does not dial this node"
            case .classical(let identity): "\(identity) has no post-quantum key exchange"
            case .frame: "what came was no frame of this protocol"
            case .silent: "nothing came for too long"
            case .certificateOver: "the certificate that it was opened with is over"
            case .replaced: "the peer has opened a new connection"
            case .dropped: "the peer is no member any more"
            case .handshakeTimedOut: "the handshake took too long"
            case .tooManyHandshakes: "too many handshakes at a time"
            }
        }
    }
}
