public import Primitives

extension SetupIntentID: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.write(stem) }
    public init(from reader: inout ByteReader) throws(DecodingError) { stem = try reader.read() }
}

extension SetupCreated: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(id)
        writer.write(merchant)
        writer.write(isLive)
        writer.write(at)
        // 2 is added where a session follows.
        writer.write(UInt8(isForOffSession ? 1 : 0) + (session == nil ? 0 : 2))
        if let session { writer.write(session) }
        writer.writeOptional(customer)
        writer.writeOptional(description)
        writer.writeArray(metadata)
        writer.write(clientSecret)
        writer.writeOptional(method)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.read()
        merchant = try reader.read()
        isLive = try reader.readBool()
        at = try reader.read()
        let start = reader.offset
        let flags = try reader.readByte()
        guard flags < 4 else { throw .invalid(what: "usage of a setup intent", offset: start) }
        isForOffSession = flags & 1 != 0
        if flags & 2 != 0 { session = try reader.read(SessionID.self) }
        customer = try reader.readOptional()
        description = try reader.readOptionalString()
        metadata = try reader.readMetadata()
        clientSecret = try reader.readString()
        method = try reader.readOptional()
    }
}

extension Verification: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeIndex(number)
        writer.write(trace)
        writer.write(method)
        writer.write(presence)
        writer.write(at)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.readCounter()
        trace = try reader.read()
        method = try reader.read()
        presence = try reader.read()
        at = try reader.read()
    }
}

extension SetupIntent.Status: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .requiresPaymentMethod(nil): writer.write(UInt8(0))
        case .requiresPaymentMethod(.authentication?): writer.write(UInt8(1))
        case .requiresPaymentMethod(.declined(let decline)?):
            writer.write(UInt8(2))
            writer.write(decline)
        case .requiresConfirmation: writer.write(UInt8(3))
        case .requiresAction(let challenge):
            writer.write(UInt8(4))
            writer.write(challenge)
        case .processing(let verification):
            writer.write(UInt8(5))
            writer.write(verification)
        case .succeeded(let method, let networkTransactionID, let at):
            writer.write(UInt8(6))
            writer.write(method)
            writer.writeOptional(networkTransactionID)
            writer.write(at)
        case .canceled(let reason, let at):
            writer.write(UInt8(7))
            writer.writeOptionalEnum(reason)
            writer.write(at)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .requiresPaymentMethod(lastFailure: nil)
        case 1: self = .requiresPaymentMethod(lastFailure: .authentication)
        case 2: self = .requiresPaymentMethod(lastFailure: .declined(try reader.read()))
        case 3: self = .requiresConfirmation
        case 4: self = .requiresAction(try reader.read())
        case 5: self = .processing(try reader.read())
        case 6:
            self = .succeeded(
                try reader.read(), networkTransactionID: try reader.readOptionalString(),
                at: try reader.read())
        case 7: self = .canceled(reason: try reader.readOptionalEnum(), at: try reader.read())
        default: throw .invalid(what: "status of a setup intent", offset: start)
        }
    }
}

extension SetupIntent: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(facts)
        writer.writeVarint(version)
        writer.writeVarint(revision)
        writer.write(status)
        writer.writeOptional(method)
        writer.writeIndex(verificationCount)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        facts = try reader.read()
        version = try reader.readVarint()
        revision = try reader.readVarint()
        status = try reader.read()
        method = try reader.readOptional()
        verificationCount = try reader.readCounter()
    }
}

extension SetupUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(customer)
        writer.write(description)
        writer.write(metadata)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        customer = try reader.read()
        description = try reader.readTextUpdate()
        metadata = try reader.read()
    }
}
