public import Payments
public import Primitives

/// A merchant's move from Stripe, in one mode. It has one run at a time.
public struct Move: Hashable, Sendable {
    /// The customers of a cut-over, or of a way back.
    public enum Share: Hashable, Sendable {
        /// By a digest of the id, so that a smaller share lies within a larger one.
        case percent(Int)
        /// By their ids at Stripe.
        case customers([String])

        /// The share is stored with every step of its run.
        public static let customerCountMax = 100
    }

    public enum Kind: Hashable, Sendable {
        case copy
        case cutOver(Share)
        case back(Share)

        public var name: String {
            switch self {
            case .copy: "copy"
            case .cutOver: "cut_over"
            case .back: "back"
            }
        }
    }

    public enum Phase: String, CaseIterable, Sendable, BinaryCodable {
        /// Removes the findings of the run before.
        case starting
        case products, prices
        case archivedPrices = "archived_prices"
        case taxRates = "tax_rates"
        case coupons, customers
        /// The customers that were created since the run began.
        case newCustomers = "new_customers"
        case promotionCodes = "promotion_codes"
        case endedSubscriptions = "ended_subscriptions"
        /// The customers, products and coupons that Stripe has deleted since an earlier run.
        case deletions
        /// This and the later phases belong to a cut-over or a way back. A copy checks the relay.
        case checking, relay, handover
    }

    /// The reason why a run waits to be started again.
    public enum Stop: String, Error, CaseIterable, Sendable, BinaryCodable {
        case requested
        case keyRefused = "key_refused"
        case callRefused = "call_refused"
        case linkGone = "link_gone"
        case merchantClosed = "merchant_closed"
        case otherEndpoint = "other_endpoint"
        case noOldEndpoint = "no_old_endpoint"
        case noEndpoint = "no_endpoint"
        case endpointRefused = "endpoint_refused"

        public var text: String {
            switch self {
            case .requested: "The run was stopped on request."
            case .keyRefused:
                "Stripe has refused the key, or the key lacks a permission. The log of the node "
                    + "names the call. Have the credential corrected, and start the run again."
            case .callRefused: "Stripe has refused a call. The log of the node has its reason."
            case .linkGone: "The link is gone, or no longer pays the merchant's own account."
            case .merchantClosed: "The merchant's account is closed."
            case .otherEndpoint:
                "Another webhook endpoint at Stripe gets subscription events. Disable it there."
            case .noOldEndpoint: "Stripe has no such webhook endpoint."
            case .noEndpoint: "No enabled webhook endpoint here can take Stripe's events."
            case .endpointRefused:
                "Stripe has refused a webhook endpoint. The log of the node has its reason."
            }
        }
    }

    public struct Run: Hashable, Sendable {
        public enum State: Hashable, Sendable {
            case running
            case stopped(Stop)
            case done(at: Timestamp)
        }

        /// Counts from 1.
        public let number: Int
        public let order: MoveOrder
        /// By the clock of the mode.
        public let started: Timestamp
        public var maker: Maker?
        public var state = State.running
        public var phase = Phase.starting
        /// The last object of the phase that is done.
        public var cursor: String?
        public var report = MoveReport()

        public init(number: Int, order: MoveOrder, started: Timestamp) {
            self.number = number
            self.order = order
            self.started = started
        }
    }

    /// The report of the last finished run of a kind, other than a dry one.
    public struct Finished: Hashable, Sendable {
        public let kind: Kind
        public let at: Timestamp
        public let report: MoveReport

        public init(kind: Kind, at: Timestamp, report: MoveReport) {
            self.kind = kind
            self.at = at
            self.report = report
        }
    }

    /// The way of Stripe's events to the shop.
    public enum Relay: Hashable, Sendable {
        public struct Names: Hashable, Sendable {
            /// The shop's endpoint at Stripe; nil if it has none.
            public let old: String?
            /// The shop's endpoint here.
            public let here: EndpointID
            /// The types of Stripe's events that the shop gets, or `*`.
            public let events: [String]

            public init(old: String?, here: EndpointID, events: [String]) {
                self.old = old
                self.here = here
                self.events = events
            }
        }

        /// The gateway's endpoint at Stripe.
        public struct Own: Hashable, Sendable {
            public let id: String
            public let secret: String

            public init(id: String, secret: String) {
                self.id = id
                self.secret = secret
            }
        }

        case off
        case registering(Names)
        case disabling(Names, Own)
        case on(Names, Own)
        case enabling(Names, Own)
    }

    public let stem: IdentifierStem
    public let owner: MerchantMode
    public let created: Timestamp
    public var link: String
    public var run: Run
    public var version: UInt64 = 1
    /// By the clock of its mode. Set while the run is running.
    public var due: Timestamp?
    public var relay = Relay.off
    /// At most one for each kind.
    public var finished: [Finished] = []
    /// The stamp of the run's last start. A later restore is followed by a copy.
    public var lastStart = Timestamp(milliseconds: 0)

    public init(
        stem: IdentifierStem, owner: MerchantMode, created: Timestamp, link: String, run: Run
    ) {
        self.stem = stem
        self.owner = owner
        self.created = created
        self.link = link
        self.run = run
    }

    public var withoutSecrets: Move {
        var copy = self
        func blank(_ own: Relay.Own) -> Relay.Own { Relay.Own(id: own.id, secret: "") }
        switch relay {
        case .off, .registering: break
        case .disabling(let names, let own): copy.relay = .disabling(names, blank(own))
        case .on(let names, let own): copy.relay = .on(names, blank(own))
        case .enabling(let names, let own): copy.relay = .enabling(names, blank(own))
        }
        return copy
    }
}

/// The parameters of a run. The same order resumes a run that has stopped.
public struct MoveOrder: Hashable, Sendable {
    public let kind: Move.Kind
    /// Whether the run stores only its report and its findings.
    public let isDry: Bool
    /// Scheme and authority of the gateway's pages.
    public let origin: String
    /// Nil for that of the move, or else the only link to the merchant's own account at Stripe.
    public var link: String?
    /// For a cut-over: the shop's webhook endpoint at Stripe, and the one here.
    public var oldEndpoint: String?
    public var endpoint: EndpointID?
    /// The merchant's word that it has checked the markers. From version 26 of the cluster on.
    public var trustsMarkers = false

    public init(kind: Move.Kind, isDry: Bool, origin: String) {
        self.kind = kind
        self.isDry = isDry
        self.origin = origin
    }
}

public enum MoveCommand: Hashable, Sendable {
    case start(MoveOrder)
    case stop
}

extension Move: StoredRecord {
    public static var kind: RecordKind { .move }

    public init?(record: MerchantRecord) {
        guard case .move(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: stem, owner: owner, created: created, version: version, due: due)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "move from Stripe" }
    public var texts: FreeTexts { [:] }
}

// MARK: Binary forms

extension Move: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(stem, owner, created, link)
        writer.fields(run, version, due, relay)
        writer.fields(finished, lastStart)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        stem = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        link = try reader.field()
        run = try reader.field()
        version = try reader.field()
        due = try reader.field()
        relay = try reader.field()
        finished = try reader.field()
        lastStart = try reader.field()
    }
}

extension Move.Share: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .percent(let number): writer.fields(0, number)
        case .customers(let text): writer.fields(1, text)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .percent(try reader.field())
        case 1: self = .customers(try reader.field())
        default: throw .invalid(what: "move share", offset: start)
        }
    }
}

extension Move.Kind: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .copy: writer.fields(0)
        case .cutOver(let share): writer.fields(1, share)
        case .back(let share): writer.fields(2, share)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .copy
        case 1: self = .cutOver(try reader.field())
        case 2: self = .back(try reader.field())
        default: throw .invalid(what: "move kind", offset: start)
        }
    }
}

extension Move.Run: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, order, started, maker)
        writer.fields(state, phase, cursor, report)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.field()
        order = try reader.field()
        started = try reader.field()
        maker = try reader.field()
        state = try reader.field()
        phase = try reader.field()
        cursor = try reader.field()
        report = try reader.field()
    }
}

extension Move.Run.State: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .running: writer.fields(0)
        case .stopped(let stop): writer.fields(1, stop)
        case .done(let time): writer.fields(2, time)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .running
        case 1: self = .stopped(try reader.field())
        case 2: self = .done(at: try reader.field())
        default: throw .invalid(what: "move run state", offset: start)
        }
    }
}

extension Move.Finished: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind, at, report)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        kind = try reader.field()
        at = try reader.field()
        report = try reader.field()
    }
}

extension Move.Relay: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .off: writer.fields(0)
        case .registering(let names): writer.fields(1, names)
        case .disabling(let names, let own): writer.fields(2, names, own)
        case .on(let names, let own): writer.fields(3, names, own)
        case .enabling(let names, let own): writer.fields(4, names, own)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .off
        case 1: self = .registering(try reader.field())
        case 2: self = .disabling(try reader.field(), try reader.field())
        case 3: self = .on(try reader.field(), try reader.field())
        case 4: self = .enabling(try reader.field(), try reader.field())
        default: throw .invalid(what: "move relay", offset: start)
        }
    }
}

extension Move.Relay.Names: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(old, here, events)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        old = try reader.field()
        here = try reader.field()
        events = try reader.field()
    }
}

extension Move.Relay.Own: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, secret)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        secret = try reader.field()
    }
}

extension MoveOrder: BinaryCodable {
    /// No kind begins with it.
    private static let trustTag: UInt8 = 40

    public func encode(to writer: inout ByteWriter) {
        if trustsMarkers { writer.fields(Self.trustTag) }
        writer.fields(kind, isDry, origin, link)
        writer.fields(oldEndpoint, endpoint)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        trustsMarkers = try reader.readTag(Self.trustTag)
        kind = try reader.field()
        isDry = try reader.field()
        origin = try reader.field()
        link = try reader.field()
        oldEndpoint = try reader.field()
        endpoint = try reader.field()
    }
}

extension MoveCommand: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .start(let order): writer.fields(0, order)
        case .stop: writer.fields(1)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .start(try reader.field())
        case 1: self = .stop
        default: throw .invalid(what: "move command", offset: start)
        }
    }
}
