package import Environment
package import Payments
package import Primitives
package import Records

/// A request in a merchant's log. Its parameters and its answer are not kept.
package struct LoggedRequest: Hashable, Sendable {
    package let id: String
    package let at: Timestamp
    /// Method and address, without ids.
    package let template: String
    package let object: String?
    package let status: Int
    package let errorCode: String?
    package let microseconds: Int64
    /// The key as it may be shown.
    package let key: String

    package init(
        id: String, at: Timestamp, template: String, object: String?, status: Int,
        errorCode: String?, microseconds: Int64, key: String
    ) {
        self.id = id
        self.at = at
        self.template = template
        self.object = object
        self.status = status
        self.errorCode = errorCode
        self.microseconds = microseconds
        self.key = key
    }
}

/// One try to deliver an event.
package struct DeliveryAttempt: Hashable, Sendable {
    package let endpoint: EndpointID
    package let event: String
    package let type: String
    /// From 1 on.
    package let number: Int
    package let at: Timestamp
    package let milliseconds: Int64
    /// The status of the answer, or the reason why none came.
    package private(set) var status: Int64?
    package private(set) var failure: String?

    package init(
        of event: MerchantEvent, to endpoint: EndpointID, number: Int, _ answer: WebhookAnswer,
        at time: Timestamp, after duration: Duration
    ) {
        (self.endpoint, self.event, type) = (endpoint, "\(event.id)", event.type.name)
        (self.number, at, milliseconds) = (number, time, duration.wholeMilliseconds)
        switch answer {
        case .status(let code): status = Int64(code)
        case .failed(let reason): failure = "\(reason)"
        }
    }
}

/// The requests of a merchant within one minute.
package struct TrafficMinute: Hashable, Sendable {
    /// Counted from 1970.
    package let minute: Int64
    /// With a status of 4xx, and of 5xx.
    package private(set) var refusedCount: Int64 = 0
    package private(set) var errorCount: Int64 = 0
    /// By duration: four classes for each doubling, from 0.125 ms to half a minute.
    private var counts = [Int64](repeating: 0, count: 72)

    package init(_ minute: Int64) { self.minute = minute }

    package var requestCount: Int64 { counts.reduce(0, &+) }

    package mutating func add(_ request: LoggedRequest) {
        if request.status >= 500 {
            errorCount += 1
        } else if request.status >= 400 {
            refusedCount += 1
        }
        let time = max(request.microseconds, 128)
        let exponent = 63 - time.leadingZeroBitCount
        let place = (exponent - 7) * 4 + Int(time >> (exponent - 2)) % 4
        counts[min(place, counts.count - 1)] += 1
    }

    package mutating func add(_ other: TrafficMinute) {
        refusedCount &+= other.refusedCount
        errorCount &+= other.errorCount
        for (place, count) in zip(counts.indices, other.counts) { counts[place] &+= count }
    }

    /// The duration within which so many per cent were answered, to an eighth; nil without any.
    package func microseconds(atPercentile percent: Int64) -> Int64? {
        var rest = (requestCount &* percent &+ 99) / 100
        guard rest > 0 else { return nil }
        for (place, count) in counts.enumerated() {
            rest &-= count
            // The middle of the class.
            if rest <= 0 { return Int64(9 + 2 * (place % 4)) << (place / 4 + 4) }
        }
        return nil
    }
}

extension LoggedRequest: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(id, at, template, object)
        writer.fields(status, errorCode, microseconds, key)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            id: try reader.field(), at: try reader.field(), template: try reader.field(),
            object: try reader.field(), status: try reader.field(), errorCode: try reader.field(),
            microseconds: try reader.field(), key: try reader.field())
    }
}

extension DeliveryAttempt: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(endpoint, event, type, number)
        writer.fields(at, milliseconds, status, failure)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        endpoint = try reader.field()
        event = try reader.field()
        type = try reader.field()
        number = try reader.field()
        at = try reader.field()
        milliseconds = try reader.field()
        status = try reader.field()
        failure = try reader.field()
    }
}

extension TrafficMinute: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(minute, refusedCount, errorCount, counts)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        minute = try reader.field()
        refusedCount = try reader.field()
        errorCount = try reader.field()
        counts = try reader.field()
    }
}
