import Payments
public import Primitives

// Commands and queries about objects other than payments, as parts of an ask: from version 3 of the
// cluster on.

extension ObjectCommand {
    /// Writes everything but the verification code.
    func encode(to writer: inout ByteWriter) {
        switch self {
        case .account(let command):
            writer.write(UInt8(0))
            writer.write(command)
        case .team(let command): writer.fields(40, command)
        case .createCustomer(let update, let method):
            writer.write(UInt8(1))
            writer.write(update)
            writer.writeOptional(method) { $1.encode(to: &$0) }
        case .updateCustomer(let id, let update):
            writer.write(UInt8(2))
            writer.write(id)
            writer.write(update)
        case .deleteCustomer(let id):
            writer.write(UInt8(3))
            writer.write(id)
        case .attachMethod(let method, let customer):
            writer.write(UInt8(4))
            writer.writeOptional(method) { $1.encode(to: &$0) }
            writer.write(customer)
        case .detachMethod(let id):
            writer.write(UInt8(5))
            writer.write(id)
        case .updateMethod(let id, let update):
            writer.write(UInt8(6))
            writer.write(id)
            writer.write(update)
        case .createEndpoint(let new):
            writer.write(UInt8(7))
            writer.write(new)
        case .updateEndpoint(let id, let update):
            writer.write(UInt8(8))
            writer.write(id)
            writer.write(update)
        case .deleteEndpoint(let id):
            writer.write(UInt8(9))
            writer.write(id)
        case .resendEvent(let number, let endpoint):
            writer.write(UInt8(10))
            writer.writeVarint(number)
            writer.write(endpoint)
        case .log(let entry):
            writer.write(UInt8(11))
            writer.write(entry)
        case .setUp(let order):
            writer.write(UInt8(12))
            order.encode(to: &writer)
        case .money(let command): writer.fields(13, command)
        case .rules(let change): writer.fields(50, change)
        case .checkout(let command):
            writer.write(UInt8(14))
            command.encode(to: &writer)
        }
    }

    init(from reader: inout ByteReader, _ code: SensitiveBytes?) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .account(try reader.read())
        case 40: self = .team(try reader.read())
        case 1:
            self = .createCustomer(try reader.read(), method: try reader.readOptionalSource(code))
        case 2: self = .updateCustomer(try reader.read(), try reader.read())
        case 3: self = .deleteCustomer(try reader.read())
        case 4:
            guard let method = try reader.readOptionalSource(code) else {
                throw .invalid(what: "method to attach", offset: start)
            }
            self = .attachMethod(method, to: try reader.read())
        case 5: self = .detachMethod(try reader.read())
        case 6: self = .updateMethod(try reader.read(), try reader.read())
        case 7: self = .createEndpoint(try reader.read())
        case 8: self = .updateEndpoint(try reader.read(), try reader.read())
        case 9: self = .deleteEndpoint(try reader.read())
        case 10: self = .resendEvent(try reader.readVarint(), to: try reader.read())
        case 11: self = .log(try reader.read())
        case 12: self = .setUp(try SetupOrder(from: &reader, code))
        case 13: self = .money(try reader.read())
        case 50: self = .rules(try reader.read())
        case 14: self = .checkout(try CheckoutCommand(from: &reader, code))
        default: throw .invalid(what: "command about an object", offset: start)
        }
    }
}

extension NewEndpoint: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(url)
        writer.writeArray(events) { $0.write($1) }
        writer.writeOptional(description)
        writer.writeArray(metadata)
        writer.write(secret)
        writer.writeOptional(apiVersion)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        url = try reader.readString()
        events = try reader.readTexts()
        description = try reader.readOptionalString()
        metadata = try reader.readArray()
        secret = try reader.readString()
        apiVersion = try reader.readOptionalString()
    }
}

extension ObjectPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeSigned(Int64(limit))
        switch kind {
        case .customers: writer.write(UInt8(0))
        case .methods(let customer):
            writer.write(UInt8(1))
            writer.write(customer)
        case .endpoints: writer.write(UInt8(2))
        case .accounts: writer.write(UInt8(3))
        case .auditLines: writer.write(UInt8(4))
        case .teamMembers: writer.write(UInt8(40))
        case .setupIntents: writer.write(UInt8(5))
        case .payouts: writer.write(UInt8(6))
        case .files: writer.write(UInt8(7))
        case .ruleBooks: writer.write(UInt8(50))
        }
        switch cursor {
        case nil: writer.write(UInt8(0))
        case .after(let stem):
            writer.write(UInt8(1))
            writer.write(stem)
        case .before(let stem):
            writer.write(UInt8(2))
            writer.write(stem)
        }
        writer.writeOptionalSigned(createdFrom)
        writer.writeOptionalSigned(createdThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        limit = try reader.readPageLimit()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: kind = .customers
        case 1: kind = .methods(of: try reader.read())
        case 2: kind = .endpoints
        case 3: kind = .accounts
        case 4: kind = .auditLines
        case 40: kind = .teamMembers
        case 5: kind = .setupIntents
        case 6: kind = .payouts
        case 7: kind = .files
        case 50: kind = .ruleBooks
        default: throw .invalid(what: "kind of objects", offset: start)
        }
        let cursorStart = reader.offset
        switch try reader.readByte() {
        case 0: cursor = nil
        case 1: cursor = .after(try reader.read())
        case 2: cursor = .before(try reader.read())
        default: throw .invalid(what: "cursor of a page", offset: cursorStart)
        }
        createdFrom = try reader.readOptionalSigned()
        createdThrough = try reader.readOptionalSigned()
    }
}

extension PaymentPart: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(payment)
        writer.writePartNumber(number)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.read()
        number = try reader.readPartNumber()
    }
}

extension PartPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeSigned(Int64(limit))
        switch kind {
        case .charges: writer.write(UInt8(0))
        case .refunds: writer.write(UInt8(1))
        case .payments(let customer):
            writer.write(UInt8(2))
            writer.write(customer)
        case .disputes: writer.write(UInt8(3))
        case .fraudWarnings: writer.write(UInt8(4))
        case .reviews: writer.write(UInt8(50))
        }
        switch cursor {
        case nil: writer.write(UInt8(0))
        case .after(let id):
            writer.write(UInt8(1))
            writer.write(id.payment)
            writer.writePartNumber(id.number)
        case .before(let id):
            writer.write(UInt8(2))
            writer.write(id.payment)
            writer.writePartNumber(id.number)
        }
        writer.writeOptionalSigned(createdFrom)
        writer.writeOptionalSigned(createdThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        limit = try reader.readPageLimit()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: kind = .charges
        case 1: kind = .refunds
        case 2: kind = .payments(of: try reader.read())
        case 3: kind = .disputes
        case 4: kind = .fraudWarnings
        case 50: kind = .reviews
        default: throw .invalid(what: "kind of parts", offset: start)
        }
        let cursorStart = reader.offset
        switch try reader.readByte() {
        case 0: cursor = nil
        case 1:
            cursor = .after(
                PartID(payment: try reader.read(), number: try reader.readPartNumber()))
        case 2:
            cursor = .before(
                PartID(payment: try reader.read(), number: try reader.readPartNumber()))
        default: throw .invalid(what: "cursor of a page", offset: cursorStart)
        }
        createdFrom = try reader.readOptionalSigned()
        createdThrough = try reader.readOptionalSigned()
    }
}

extension EventPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeSigned(Int64(limit))
        switch cursor {
        case nil: writer.write(UInt8(0))
        case .after(let number):
            writer.write(UInt8(1))
            writer.writeVarint(number)
        case .before(let number):
            writer.write(UInt8(2))
            writer.writeVarint(number)
        }
        writer.writeArray(types) { $0.write($1) }
        writer.writeOptionalSigned(createdFrom)
        writer.writeOptionalSigned(createdThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        limit = try reader.readPageLimit()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: cursor = nil
        case 1: cursor = .after(try reader.readEventNumber())
        case 2: cursor = .before(try reader.readEventNumber())
        default: throw .invalid(what: "cursor of a page", offset: start)
        }
        types = try reader.readTexts()
        createdFrom = try reader.readOptionalSigned()
        createdThrough = try reader.readOptionalSigned()
    }
}

extension AuthenticatedKey: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(isLive)
        writer.write(access)
        writer.write(merchantName)
        writer.write(limits)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        isLive = try reader.readBool()
        access = try reader.read()
        merchantName = try reader.readString()
        limits = try reader.read()
    }
}

extension ByteReader {
    fileprivate mutating func readTexts() throws(DecodingError) -> [String] {
        try readArray { (reader) throws(DecodingError) in try reader.readString() }
    }

    /// From 1 on, and far from where a next one would not fit.
    fileprivate mutating func readEventNumber() throws(DecodingError) -> UInt64 {
        let start = offset
        let number = try readVarint()
        guard (1..<(1 << 62)).contains(number) else {
            throw .invalid(what: "number of an event", offset: start)
        }
        return number
    }
}
