import Payments
import Primitives
import Records
import Requests

/// Redaction jobs as in Stripe's preview, and exports in the same manner.
enum PrivacyRoutes {
    static let redactions = RecordResource(
        kind: .privacyJob, url: "/v1/privacy/redaction_jobs", prefix: "prj_", name: "redaction job")
    static let exports = RecordResource(
        kind: .privacyJob, url: "/v1/privacy/exports", prefix: "pex_", name: "export")

    static let all: [APIRoute] = [
        command("POST", "/v1/privacy/redaction_jobs", create(.redaction)),
        query("GET", "/v1/privacy/redaction_jobs", .list(job), list),
        query("GET", "/v1/privacy/redaction_jobs/:id", job, retrieve(.redaction)),
        command("POST", "/v1/privacy/redaction_jobs/:id", update),
        command("POST", "/v1/privacy/redaction_jobs/:id/validate", step(.validate)),
        command("POST", "/v1/privacy/redaction_jobs/:id/run", step(.run)),
        command("POST", "/v1/privacy/redaction_jobs/:id/cancel", step(.cancel)),
        query("GET", "/v1/privacy/redaction_jobs/:id/validation_errors", .list(.plain), errors),
        command("POST", "/v1/privacy/exports", create(.export)),
        query("GET", "/v1/privacy/exports/:id", job, retrieve(.export)),
        query("GET", "/v1/privacy/exports/:id/items", .list(.plain), items),
    ]

    /// The members of `objects`. Stripe's lacks payment methods.
    static let groups: [(name: String, kind: PersonalObject.Kind)] = [
        ("charges", .charge), ("checkout_sessions", .record(.session)),
        ("customers", .record(.customer)), ("payment_intents", .payment),
        ("payment_methods", .record(.method)), ("radar_value_list_items", .record(.listItem)),
        ("setup_intents", .record(.setupIntent)),
    ]
    static let absentGroups = [
        "identity_verification_sessions", "invoices", "issuing_cardholders", "issuing_cards",
    ]

    private static let job = ObjectSchema([], leaves: "objects validation_errors")
    private static let statuses = [
        "canceled", "canceling", "created", "failed", "ready", "redacting", "succeeded",
        "validating",
    ]

    private static func command(
        _ method: String, _ address: String, _ read: @escaping APIRoute.Command
    ) -> APIRoute {
        .command(method, address, job, read, key: .privacy, team: .privacy, feature: .privacy)
    }

    private static func query(
        _ method: String, _ address: String, _ answer: ObjectSchema,
        _ query: @escaping APIRoute.Query
    ) -> APIRoute {
        .query(method, address, answer, query, key: .privacy, team: .privacy, feature: .privacy)
    }

    // MARK: Commands

    private static func create(_ purpose: PrivacyJob.Purpose) -> APIRoute.Command {
        { (_, parameters, _) throws(APIError) in
            let objects = try objects(&parameters)
            let fixes = purpose == .redaction ? try fixes(&parameters) == true : false
            let draft = try draft(.create(purpose, objects, fixes: fixes), parameters)
            guard !objects.isEmpty else { throw .missing("objects") }
            return draft
        }
    }

    private static func objects(
        _ parameters: inout Parameters
    ) throws(APIError) -> [PersonalObject] {
        _ = try parameters.group("objects")
        for name in absentGroups where try !parameters.takeArray("objects[\(name)]").isEmpty {
            throw .unsupported("objects[\(name)]")
        }
        var objects: [PersonalObject] = []
        for (name, kind) in groups {
            for text in try parameters.takeArray("objects[\(name)]") {
                guard let object = PersonalObject(text), object.kind == kind else {
                    throw .noSuch(kind, text)
                }
                if !objects.contains(object) { objects.append(object) }
                guard objects.count <= PrivacyJob.objectCountMax else {
                    throw .invalid(
                        "Name up to \(PrivacyJob.objectCountMax) objects.", param: "objects")
                }
            }
        }
        return objects
    }

    private static func fixes(_ parameters: inout Parameters) throws(APIError) -> Bool? {
        try parameters.choice("validation_behavior", of: [("error", false), ("fix", true)])
    }

    private static func update(
        _ id: String, _ parameters: inout Parameters, _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let edit = try PrivacyEdit.update(redactions.stem(id), fixes: fixes(&parameters))
        return try draft(edit, parameters)
    }

    private static func step(_ step: PrivacyEdit.Step) -> APIRoute.Command {
        { (id, parameters, _) throws(APIError) in
            try draft(.step(redactions.stem(id), step), parameters)
        }
    }

    private static func draft(
        _ edit: PrivacyEdit, _ parameters: Parameters
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .object(.command(.edit(.privacy(edit))))
    }

    // MARK: Queries

    private static func find(
        _ purpose: PrivacyJob.Purpose, _ call: APICall
    ) async throws(APIError) -> PrivacyJob {
        guard case .privacy(let job) = try await purpose.resource.record(of: call),
            job.purpose == purpose
        else { throw purpose.resource.missing(call.id) }
        return job
    }

    private static func retrieve(_ purpose: PrivacyJob.Purpose) -> APIRoute.Query {
        { (call) async throws(APIError) in
            try call.parameters.finish()
            let job = try await find(purpose, call)
            return Answer(for: call.viewer) { $0.record(.privacy(job)) }
        }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let status = try call.parameters.choice("status", of: statuses.map { ($0, $0) })
        let page = try redactions.page(&call.parameters)
        let (jobs, hasMore) = try await call.reader.filtered(page, redactions.name) {
            (job: PrivacyJob) in job.purpose == .redaction && job.status == status ?? job.status
        }
        return Answer(for: call.viewer, list: jobs, url: redactions.url, hasMore: hasMore) {
            $0.record(.privacy($1))
        }
    }

    private static func errors(_ call: inout APICall) async throws(APIError) -> Answer {
        let job = try await find(.redaction, call)
        let (places, hasMore) = try page(of: job.obstacles.count, job.errorPrefix, &call.parameters)
        return Answer(for: call.viewer) { $0.validationErrors(places, of: job, hasMore: hasMore) }
    }

    private static func items(_ call: inout APICall) async throws(APIError) -> Answer {
        let job = try await find(.export, call)
        guard case .exported(let objects, let events) = job.state else {
            throw .invalid("This export has the status \(job.status), and no items.")
        }
        let prefix = job.stem.text(prefix: "pexi_")
        let (places, hasMore) = try page(of: objects.count + events.count, prefix, &call.parameters)
        var items: [ExportItem] = []
        for place in places {
            let reference: Reference =
                place < objects.count
                ? objects[place].reference : .event(events[place - objects.count])
            let found = try await call.reader.ask(reference.query)
            items.append(ExportItem(id: "\(prefix)\(place)", found))
        }
        return Answer(for: call.viewer, list: items, url: "\(job.url)/items", hasMore: hasMore) {
            $1.write(to: &$0)
        }
    }

    /// A page of a list whose ids are a prefix and a place.
    private static func page(
        of count: Int, _ prefix: String, _ parameters: inout Parameters
    ) throws(APIError) -> (ArraySlice<Int>, hasMore: Bool) {
        let limit = try parameters.limit()
        let (after, before) = try parameters.cursor("item") { text -> Int? in
            guard let place = Int(text.dropFirst(prefix.count)), (0..<count).contains(place) else {
                return nil
            }
            return text == "\(prefix)\(place)" ? place : nil
        }
        try parameters.finish()
        return Array(0..<count).page(limit, after: after, before: before) { _ in true }
    }
}

extension PersonalObject {
    fileprivate var reference: Reference {
        switch kind {
        case .payment, .charge: .payment(PaymentID(stem: stem))
        case .record(.method): .method(PaymentMethodID(stem: stem))
        case .record(.session): .session(SessionID(stem: stem))
        case .record(.file): .file(FileID(stem: stem))
        case .record(let kind): .record(RecordID(kind, stem))
        }
    }
}
