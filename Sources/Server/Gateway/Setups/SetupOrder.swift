public import Payments
import Primitives

/// A merchant's command about a setup intent.
public struct SetupOrder: Sendable {
    public enum Action: Hashable, Sendable {
        /// With a presence if it is confirmed at once.
        case create(SetupUpdate, isForOffSession: Bool, ConfirmationContext?)
        case update(SetupIntentID, SetupUpdate)
        case confirm(SetupIntentID, ConfirmationContext)
        case authenticate(SetupIntentID, challenge: UInt64, CardholderAuthentication?)
        case cancel(SetupIntentID, CancellationReason?)

        /// Whether the merchant has a card tried.
        public var confirms: Bool {
            switch self {
            case .create(_, _, let presence): presence != nil
            case .confirm: true
            case .update, .authenticate, .cancel: false
            }
        }
    }

    public let action: Action
    public let method: MethodSource?
    /// The form of the payment page that has brought the card; set by the shard alone.
    var form: CheckoutForm?

    public init(_ action: Action, method: MethodSource? = nil) {
        self.action = action
        self.method = method
    }

    /// The setup intent that the command is about; nil where it creates one.
    var intent: SetupIntentID? {
        switch action {
        case .create: nil
        case .update(let id, _), .confirm(let id, _), .authenticate(let id, _, _),
            .cancel(let id, _):
            id
        }
    }

    /// Whether the issuer may have to be asked.
    var asksIssuer: Bool {
        switch action {
        case .create(_, _, let presence): presence != nil
        case .confirm: true
        case .authenticate(_, _, let authentication): authentication != nil
        case .update, .cancel: false
        }
    }

    func encode(to writer: inout ByteWriter) {
        switch action {
        case .create(let update, let isForOffSession, let presence):
            writer.write(UInt8(0))
            writer.write(update)
            writer.write(isForOffSession)
            writer.writeOptional(presence)
        case .update(let id, let update):
            writer.write(UInt8(1))
            writer.write(id)
            writer.write(update)
        case .confirm(let id, let presence):
            writer.write(UInt8(2))
            writer.write(id)
            writer.write(presence)
        case .authenticate(let id, let challenge, let authentication):
            writer.write(UInt8(3))
            writer.write(id)
            writer.writeVarint(challenge)
            writer.writeOptional(authentication)
        case .cancel(let id, let reason):
            writer.write(UInt8(4))
            writer.write(id)
            writer.writeOptionalEnum(reason)
        }
        writer.writeOptional(method) { $1.encode(to: &$0) }
    }

    init(from reader: inout ByteReader, _ code: SensitiveBytes?) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            action = .create(
                try reader.read(), isForOffSession: try reader.readBool(),
                try reader.readOptional())
        case 1: action = .update(try reader.read(), try reader.read())
        case 2: action = .confirm(try reader.read(), try reader.read())
        case 3:
            action = .authenticate(
                try reader.read(), challenge: try reader.readVarint(), try reader.readOptional())
        case 4: action = .cancel(try reader.read(), try reader.readOptionalEnum())
        default: throw .invalid(what: "command about a setup intent", offset: start)
        }
        method = try reader.readOptionalSource(code)
    }
}
