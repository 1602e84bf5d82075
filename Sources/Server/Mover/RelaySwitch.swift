import Cluster
import Connectors
import Environment
import Gateway
import Moving
import Payments
import Primitives
import WebWire

// Stripe's events always have an enabled endpoint.
//
//   off ─▶ registering ─▶ disabling (the old one) ─▶ on ─▶ enabling (the old one) ─▶ off

/// Puts the gateway's endpoint at Stripe in the place of the shop's, and takes it out. Loop only.
struct RelaySwitch {
    let source: Source
    let move: Move
    /// Nil in a cut-over or a way back.
    private var mending: MoveOrder?
    private var order: MoveOrder { mending ?? move.run.order }

    /// The keys for the endpoints of one run. A run needs a second only after a fault.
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
            guard let own = try await register(write) else {
                if names.old.map(endpoints.isEnabled) != false { try await set(.off) }
                throw .stop(.endpointRefused)
            }
            return try await set(.disabling(names, own))
        }
        if let old = names.old, endpoints.isEnabled(old) {
            try await set(.disabling(names, own))
            guard try await send(SourceEndpoints.setting(old, isEnabled: false)) != nil else {
                throw .stop(.endpointRefused)
            }
        }
        try await set(.on(names, own))
    }

    /// Makes the gateway's only endpoint; nil if Stripe rejects it. Every try of a run goes through
    /// the same keys in their order, so that a call that arrives late makes no second endpoint.
    private func register(_ write: SourceWrite) async throws(SourceFault) -> Move.Relay.Own? {
        for number in 0...Self.keyCount {
            let isLast = number == Self.keyCount
            let seed = isLast ? nil : Array("\(move.run.number) \(number)".utf8)
            let answer = try await answer(to: write, seed: seed)
            // Stripe repeats an error for its key, and also an endpoint that is deleted by now.
            if answer.status >= 500 { continue }
            guard let made = try Self.read(answer), let id = made.sourceID,
                let secret = made["secret"].text
            else { return nil }
            let endpoints = try await list()
            // Stripe shows a secret only once, so any other endpoint of ours is of no use.
            for other in endpoints.own where other != id || !endpoints.isEnabled(id) {
                _ = try await send(SourceEndpoints.deleting(other))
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
        if let own = move.relay.own { try await set(.enabling(names, own)) }
        let endpoints = try await list()
        if let old = names.old, endpoints.has(old), !endpoints.isEnabled(old),
            try await send(SourceEndpoints.setting(old, isEnabled: true)) == nil
        {
            throw .stop(.endpointRefused)
        }
        for id in endpoints.own { _ = try await send(SourceEndpoints.deleting(id)) }
        try await set(.off)
    }

    private func list() async throws(SourceFault) -> SourceEndpoints {
        SourceEndpoints(try await source.calls.all("/webhook_endpoints"), of: source.owner)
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

    /// Nil if Stripe rejects it. Each follows from a new list, so it needs no earlier key.
    private func send(_ write: SourceWrite) async throws(SourceFault) -> JSONValue? {
        try Self.read(await answer(to: write, seed: nil))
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
