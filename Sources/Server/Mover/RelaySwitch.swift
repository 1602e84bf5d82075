import Cluster
import Connectors
import Environment
import Gateway
import Moving
import Payments
import Primitives
import Records
import WebWire

// Stripe's events always have an enabled endpoint.
//
//   off ─▶ registering ─▶ disabling (the old one) ─▶ on ─▶ enabling (the old one) ─▶ off
//
// A call without an answer may still arrive at any time. So each is repeated under its key before
// its opposite is sent, which makes the late one a repetition without effect.

/// Puts the gateway's endpoint at Stripe in the place of the shop's, and takes it out. Loop only.
struct RelaySwitch {
    let source: Source
    let move: Move
    /// Nil in a cut-over or a way back.
    private var mending: MoveOrder?
    private var order: MoveOrder { mending ?? move.run.order }

    /// The fixed keys of one write. It needs a second only after a fault.
    private static let keyCount = 4

    init(source: Source, move: Move) { (self.source, self.move) = (source, move) }

    private typealias Survey = (
        endpoints: SourceEndpoints, names: Move.Relay.Names, version: String?
    )

    /// Whether subscriptions may be marked now. Stops the run if the shop could hear of that.
    func isOn() async throws(SourceFault) -> Bool {
        let (endpoints, names, _) = try await survey()
        guard case .on(names, let own) = move.relay else { return false }
        return endpoints.isEnabled(own.id) && names.old.map(endpoints.isEnabled) != true
    }

    func stepOn() async throws(SourceFault) {
        let (endpoints, names, version) = try await survey()
        guard let own = move.relay.own, endpoints.isEnabled(own.id) else {
            try await set(.registering(names))
            let write = endpoints.registering(names, origin: order.origin, version: version)
            // The relay still gives the shop only the types that it had.
            let broad = endpoints.registering(
                .init(old: names.old, here: names.here, events: ["*"]), origin: order.origin,
                version: version)
            guard let own = try await register(write, or: broad) else {
                if names.old.map(endpoints.isEnabled) != false { try await set(.off) }
                throw .stop(.endpointRefused)
            }
            return try await set(.disabling(names, own))
        }
        if case .enabling = move.relay, mending == nil { return try await turnOff() }
        if let old = names.old, endpoints.isEnabled(old) {
            try await set(.disabling(names, own))
            try await turn(old, isEnabled: false)
        }
        try await set(.on(names, own))
    }

    /// Every try of a write goes through the same keys in their order. The last is a random one.
    private static func seeds(_ name: String) -> [[UInt8]?] {
        (0..<keyCount).map { Array("\(name) \($0)".utf8) } + [nil]
    }

    /// Enables or disables the shop's endpoint. The keys outlast a run, as the gateway's endpoint
    /// names them.
    private func turn(_ old: String, isEnabled: Bool) async throws(SourceFault) {
        let write = SourceEndpoints.setting(old, isEnabled: isEnabled)
        for seed in Self.seeds(move.relay.own?.id ?? "\(move.run.number)") {
            let answer = try await answer(to: write, seed: seed)
            if answer.status >= 500 { continue }
            guard try Self.read(answer) != nil else { throw .stop(.endpointRefused) }
            // The answer may be a stored one, whose effect is gone.
            if try await list().isEnabled(old) == isEnabled { return }
        }
        throw .silent
    }

    /// Makes the gateway's only endpoint; nil if Stripe rejects it.
    ///
    /// - Parameter broad: takes its place if Stripe refuses one of its event types.
    private func register(_ write: SourceWrite, or broad: SourceWrite) async throws(SourceFault)
        -> Move.Relay.Own?
    {
        for seed in Self.seeds("\(move.run.number)") {
            let answer = try await answer(to: write, seed: seed)
            // Stripe repeats an error for its key, and also an endpoint that is deleted by now.
            if answer.status >= 500 { continue }
            if write != broad,
                SourceEndpoints.refusesTypes(JSONValue(parsing: answer.body) ?? .null)
            {
                return try await register(broad, or: broad)
            }
            guard let made = try Self.read(answer), let id = made.sourceID,
                let secret = made["secret"].text
            else { return nil }
            let endpoints = try await list()
            // Stripe shows a secret only once, so any other endpoint of ours is of no use.
            for other in endpoints.own where other != id || !endpoints.isEnabled(id) {
                try await delete(other)
            }
            if endpoints.isEnabled(id) { return .init(id: id, secret: secret) }
        }
        throw .silent
    }

    /// Lets Stripe's events reach the shop again. A failure is only a finding, as the copy has to
    /// go on: it finds the subscriptions that Stripe no longer bills.
    func mend() async throws(SourceFault) -> Tally {
        var failure = Tally()
        do throws(SourceFault) {
            let endpoints = try await list()
            guard let found = endpoints.mending(move.relay, origin: order.origin) else {
                return Tally()
            }
            let name = endpoints.own.first ?? move.relay.own?.id ?? ""
            failure = Tally(.webhookEndpoint, name, Stay(.notRelaying))
            // The first step registers, and the second finds the old endpoint disabled.
            for _ in 0..<2 {
                var next = RelaySwitch(source: source, move: await source.move() ?? move)
                next.mending = found
                try await next.stepOn()
            }
            return Tally()
        } catch {
            if error == .silent { throw error }
            return failure
        }
    }

    func turnOff() async throws(SourceFault) {
        guard let names = move.relay.names else { return }
        if case .disabling(_, let own) = move.relay, let old = names.old {
            let endpoints = try await list()
            if endpoints.isEnabled(own.id), endpoints.isEnabled(old) {
                do { try await turn(old, isEnabled: false) } catch {
                    // A call that Stripe rejects cannot act late.
                    if error != .stop(.endpointRefused) { throw error }
                }
            }
        }
        if let own = move.relay.own { try await set(.enabling(names, own)) }
        let endpoints = try await list()
        if let old = names.old, endpoints.has(old), !endpoints.isEnabled(old) {
            try await turn(old, isEnabled: true)
        }
        for id in endpoints.own { try await delete(id) }
        try await set(.off)
    }

    private func list() async throws(SourceFault) -> SourceEndpoints {
        SourceEndpoints(
            try await source.calls.all("/webhook_endpoints"), of: source.owner,
            stored: move.relay.own?.id)
    }

    private func survey() async throws(SourceFault) -> Survey {
        let (endpoints, owner) = (try await list(), source.owner)
        let here = await source.shard.replica.endpoints(of: owner.merchant, isLive: owner.isLive)
        let old = move.relay.names.map(\.old) ?? order.oldEndpoint
        if let named = order.oldEndpoint, !endpoints.has(named) {
            throw .stop(.noOldEndpoint)
        }
        let listeners = endpoints.listeners(besides: old, link: source.link)
        guard listeners.isEmpty || mending != nil else { throw try await stop(for: listeners) }
        switch endpoints.names(for: order, among: here, known: move.relay.names) {
        case .success(let names):
            return (endpoints, names, here.first { $0.id == names.here }?.apiVersion)
        case .failure(let stop): throw .stop(stop)
        }
    }

    /// Names the endpoints in findings. The run then begins anew, which removes these.
    private func stop(for listeners: [String]) async throws(SourceFault) -> SourceFault {
        var tally = Tally()
        for id in listeners { tally.stay(.webhookEndpoint, id, Stay(.listening)) }
        let slot = source.owner.merchant.stem.slot
        let facts = tally.findings.map {
            source.fact(of: $0, source.shard.newStem(in: slot), run: move.run.number)
        }
        try await source.change { next in
            guard next.run == move.run else { return [] }
            (next.run.phase, next.run.cursor, next.run.report) = (.starting, nil, MoveReport())
            (next.run.state, next.due) = (.stopped(.otherEndpoint), nil)
            return facts
        }
        return .stop(.otherEndpoint)
    }

    private func set(_ relay: Move.Relay) async throws(SourceFault) {
        try await source.change { next in
            next.relay = relay
            return []
        }
    }

    /// Needs no key, as Stripe never uses an id again.
    private func delete(_ id: String) async throws(SourceFault) {
        _ = try Self.read(await answer(to: SourceEndpoints.deleting(id), seed: nil))
    }

    private func answer(to write: SourceWrite, seed: [UInt8]?) async throws(SourceFault)
        -> WebAnswer
    {
        try await SourceAudit(source, by: move.run.maker)
            .send(write, seed: seed ?? source.shard.random.bytes(16))
    }

    private static func read(_ answer: WebAnswer) throws(SourceFault) -> JSONValue? {
        switch answer.status {
        case 400, 404: return nil
        case 401, 403: throw .stop(.keyRefused)
        default:
            guard answer.status == 200, let json = JSONValue(parsing: answer.body) else {
                throw .silent
            }
            return json
        }
    }
}
