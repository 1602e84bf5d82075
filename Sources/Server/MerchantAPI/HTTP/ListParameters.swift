import Payments
import Primitives
import Requests

extension Parameters {
    /// `limit`, 1 to 100; ten when it was not sent.
    package mutating func limit() throws(APIError) -> Int {
        let limit = try integer("limit") ?? 10
        guard (1...100).contains(limit) else {
            throw .invalid(
                "Invalid limit: must be between 1 and 100", code: "parameter_invalid_integer",
                param: "limit")
        }
        return Int(limit)
    }

    /// `starting_after` or `ending_before`.
    mutating func cursor<ID>(
        _ kind: String, _ parse: (String) -> ID?
    ) throws(APIError) -> (after: ID?, before: ID?) {
        func read(_ name: String, _ text: String?) throws(APIError) -> ID? {
            guard let text else { return nil }
            guard let id = parse(text) else {
                throw .noSuch(kind, text, param: name, status: 400)
            }
            return id
        }
        let after = try read("starting_after", try text("starting_after"))
        let before = try read("ending_before", try text("ending_before"))
        guard after == nil || before == nil else {
            throw .invalid(
                "You may only specify one of these parameters: ending_before, starting_after.",
                param: "ending_before")
        }
        return (after, before)
    }

    /// `limit`, the cursor and `created`.
    mutating func page<List: PagedList>(
        of list: List, _ name: String, _ parse: (String) -> List.Position?
    ) throws(APIError) -> ListPage<List> {
        let limit = try limit()
        let (after, before) = try cursor(name, parse)
        let (from, through) = try creationRange()
        return ListPage(
            kind: list, limit: limit, cursor: .init(after: after, before: before),
            createdFrom: from, createdThrough: through)
    }

    mutating func paymentPage() throws(APIError) -> PaymentPage {
        try page(of: PaymentPage.Kind(), "payment_intent") { PaymentID($0) }
    }

    mutating func objectPage(
        _ kind: ObjectPage.Kind, _ name: String, _ prefix: String
    ) throws(APIError) -> ObjectPage {
        try page(of: kind, name) { IdentifierStem(prefix: prefix, $0) }
    }

    mutating func partPage(
        _ kind: PartPage.Kind, _ name: String, _ prefix: String
    ) throws(APIError) -> PartPage {
        try page(of: kind, name) { PartID(prefix: prefix, $0) }
    }

    /// `created=t`, or its bounds `created[gt|gte|lt|lte]`, in seconds since the Unix epoch.
    package mutating func creationRange(_ name: String = "created") throws(APIError) -> (
        from: Int64?, through: Int64?
    ) {
        guard !has(name) else {
            let moment = try integer(name)
            return (moment, moment)
        }
        // The ends of Int64 stay where they are: nothing was created beyond them.
        func next(_ moment: Int64) -> Int64 { moment == .max ? moment : moment + 1 }
        func previous(_ moment: Int64) -> Int64 { moment == .min ? moment : moment - 1 }
        let lower = [
            try integer("\(name)[gt]").map(next), try integer("\(name)[gte]"),
        ].compactMap { $0 }
        let upper = [
            try integer("\(name)[lt]").map(previous), try integer("\(name)[lte]"),
        ].compactMap { $0 }
        return (lower.max(), upper.min())
    }
}

extension Array {
    /// A page of a short list: behind a place, or before one.
    func page(
        _ limit: Int, after: Int?, before: Int?, where isWanted: (Element) -> Bool
    ) -> (ArraySlice<Element>, hasMore: Bool) {
        let side = before.map { self[..<$0] } ?? self[(after.map { $0 + 1 } ?? 0)...]
        let candidates = side.filter(isWanted)
        let page = before == nil ? candidates.prefix(limit) : candidates.suffix(limit)
        return (page, page.count < candidates.count)
    }
}

extension Timestamp {
    /// Between two inclusive bounds in seconds; nil is an open end.
    func isWithin(_ from: Int64?, _ through: Int64?) -> Bool {
        seconds >= from ?? .min && seconds <= through ?? .max
    }
}

extension APIError {
    static func noSuchCursor(_ kind: String, isBefore: Bool) -> APIError {
        APIError(
            status: 400, kind: .invalidRequest, code: "resource_missing",
            message: "No such \(kind) in this list.",
            param: isBefore ? "ending_before" : "starting_after")
    }
}
