import Admin
import CommandKit
import ConfigText
import Environment
import Foundation
import Ingress
import MerchantConsole
import WebAssets

// The routes of the console, behind three checks:
//
//   Host is the loopback      against a foreign name that was made to resolve to this machine
//   Origin is the page's own  against requests of other sites, and of other ports
//   there is a sign-in        against other users of this machine; below /api

/// Answers the browser.
struct ConsoleSite: Sendable {
    let cluster: String
    /// Nil where nothing can be signed.
    let operatorName: String?
    let isReadOnly: Bool
    let watch: ClusterWatch
    let changes: ConsoleChanges?
    let runs: ChaosRuns
    let log: ConsoleLog
    let reader: AdminReader
    /// Nil where printed codes sign in.
    let signOn: ConsoleSignOn?
    /// Nil unless a demo has started this console.
    let demo: DemoSite?
    let access = ConsoleAccess()

    private struct Identity: Encodable {
        let cluster: String
        let `operator`: String?
        let isReadOnly: Bool
        let person: ConsolePerson?
        let isDemo: Bool?
    }

    func answer(_ request: LocalSite.Request) async -> LocalSite.Answer {
        guard let host = request.authority, Self.isLoopback(host) else {
            return .refusal(
                ConsoleRefusal(403, "unknown host", remedy: "open the console at 127.0.0.1"))
        }
        guard request.path.hasPrefix("/api/") else { return Self.file(request) }
        guard Self.isOwn(request, host: host) else {
            return .refusal(
                ConsoleRefusal(403, "cross-site request", remedy: "use the console's own page"))
        }
        if (request.method, request.path) == ("POST", "/api/sign-in") { return signIn(request) }
        if request.path.hasPrefix("/api/sign-on") { return await signOn(request, at: host) }
        guard let signIn = access.signIn(of: request) else {
            return .refusal(ConsoleRefusal(401, "not signed in", remedy: signInRemedy))
        }
        // Nodes and files are read by blocking calls. The listener bounds the threads.
        return await withCheckedContinuation { continuation in
            Thread.detachNewThread { continuation.resume(returning: perform(request, signIn)) }
        }
    }

    private var signInRemedy: String {
        guard signOn == nil else { return "use single sign-on" }
        guard demo == nil else { return "open the link that sunny demo has printed" }
        return "press Enter where sunny console runs, and open the address that it prints"
    }

    /// With any port: a tunnel may lead here from another.
    private static func isLoopback(_ host: String) -> Bool {
        (SocketAddress(host) ?? SocketAddress(host + ":80"))?.isLoopback == true
    }

    private static func isOwn(_ request: LocalSite.Request, host: String) -> Bool {
        guard request.header("Sec-Fetch-Site") ?? "same-origin" == "same-origin" else {
            return false
        }
        return request.header("Origin").map { $0 == "http://\(host)" } ?? (request.method == "GET")
    }

    private static let upgradeRemedy = "check that the node runs this release"
    private static let notFound = ConsoleRefusal(404, "no such page", remedy: "open the map at /")

    private static func file(_ request: LocalSite.Request) -> LocalSite.Answer {
        guard request.method == "GET" else { return .refusal(notFound) }
        // The page knows its own addresses.
        guard request.path.hasPrefix(WebAsset.pathPrefix) else { return .document }
        guard request.path.hasPrefix(WebAsset.pathPrefix + "operator."),
            let asset = WebAsset.named(String(request.path.dropFirst(WebAsset.pathPrefix.count)))
        else { return .refusal(notFound) }
        let (headers, body) = asset.response(
            query: request.query, acceptEncoding: request.header("Accept-Encoding"))
        return LocalSite.Answer(status: 200, headers: headers, body: body)
    }

    private func signIn(_ request: LocalSite.Request) -> LocalSite.Answer {
        guard let code = JSON.decode([String: String].self, request.body)?["code"],
            let secrets = access.signIn(code: code, lasting: demo?.page.secret)
        else {
            return .refusal(
                ConsoleRefusal(
                    401, "this address was used before, or has expired", remedy: signInRemedy))
        }
        return Self.welcome(secrets)
    }

    private func signOn(_ request: LocalSite.Request, at host: String) async -> LocalSite.Answer {
        do throws(SignOnFailure) {
            switch (request.method, request.path, signOn) {
            case ("GET", "/api/sign-on", _) where demo != nil: return .json(["is_demo": true])
            case ("GET", "/api/sign-on", _): return .json(["issuer": signOn?.issuer])
            case ("POST", "/api/sign-on/begin", let signOn?):
                return .json(try await signOn.begin(at: host))
            case ("POST", "/api/sign-on/finish", let signOn?):
                guard let back = JSON.decode(ConsoleSignOn.Return.self, request.body) else {
                    return .refusal(.unreadable)
                }
                return Self.welcome(access.admit(try await signOn.finish(back, at: host)))
            default: return .refusal(Self.notFound)
            }
        } catch {
            let status = if case .refused = error { 401 } else { 503 }
            return .refusal(ConsoleRefusal(status, "single sign-on failed", remedy: "\(error)"))
        }
    }

    private static func welcome(_ secrets: (cookie: String, proof: String)) -> LocalSite.Answer {
        var answer = LocalSite.Answer.json(["proof": secrets.proof])
        answer.headers.append(("Set-Cookie", secrets.cookie))
        return answer
    }

    private func perform(
        _ request: LocalSite.Request, _ signIn: ConsoleAccess.SignIn
    ) -> LocalSite.Answer {
        do {
            return try demo?.answer(request) ?? route(request, signIn)
        } catch {
            return .refusal(ConsoleRefusal(thrown: error))
        }
    }

    private func route(
        _ request: LocalSite.Request, _ signIn: ConsoleAccess.SignIn
    ) throws -> LocalSite.Answer {
        func body<Body: Decodable>() throws -> Body {
            guard let body = JSON.decode(Body.self, request.body) else {
                throw ConsoleRefusal.unreadable
            }
            return body
        }
        let name = request.parameters["name"] ?? ""
        try signIn.person?.require(Self.role(for: request))
        switch (request.method, request.path) {
        case ("GET", "/api/session"):
            let isAdmin = signIn.person?.role ?? .admin == .admin
            return .json(
                Identity(
                    cluster: cluster, operator: isAdmin ? operatorName : nil,
                    isReadOnly: isReadOnly || !isAdmin, person: signIn.person,
                    isDemo: demo == nil ? nil : true))
        case ("POST", "/api/sign-out"):
            var answer = LocalSite.Answer.json([String: String]())
            answer.headers.append(("Set-Cookie", access.signOut(signIn.id)))
            return answer
        case ("GET", "/api/cluster"): return .json(watch.view())
        case ("POST", "/api/plan"): return .json(try signing().plan(body(), for: signIn.id))
        case ("POST", "/api/change"): return .json(try signing().perform(body(), for: signIn))
        case ("POST", "/api/payments"):
            return .json(try (body() as PaymentSearch).find(by: watch, reader))
        case ("GET", "/api/firewall"): return .json(bytes: try firewall(request.parameters))
        case ("GET", "/api/compliance"): return .json(bytes: try compliance(request.parameters))
        case ("GET", "/api/features"): return .json(bytes: try features(request.parameters))
        case ("GET", let path) where Self.merchantPages.contains(path):
            return .json(bytes: try merchantPage(request))
        case ("GET", "/api/books"):
            let source = BooksSource { JSON.decode(PostingsPage.self, try adminPage($0)) }
            var view = try BooksView(request.parameters, from: source)
            let names = JSON.decode(BooksView.Names.self, try adminPage("merchants"))
            view.merchants = names?.merchants ?? []
            return .json(view)
        case ("GET", "/api/breaks"):
            return .json(bytes: try adminPage("settlement", query: "breaks=open"))
        case ("GET", "/api/restore"): return .json(bytes: try adminPage("restore-tasks"))
        case ("GET", "/api/release"): return .json(bytes: try adminPage("release"))
        case ("GET", "/api/edges"): return .json(bytes: try adminPage("edges"))
        case ("GET", "/api/work"): return .json(bytes: try adminPage("work"))
        case ("GET", "/api/chart"): return .json(bytes: try chart(request.parameters))
        case ("GET", "/api/log"):
            let before = request.parameters["before"].flatMap { UInt64($0) }
            return .json(try log.page(before: before, for: signIn.person?.role))
        case ("GET", "/api/log/check"): return .json(try log.check())
        case ("GET", "/api/scenarios"): return .json(try runs.scenarios())
        case ("GET", "/api/scenario"): return .json(try runs.scenario(name))
        case ("GET", "/api/reports"): return .json(runs.reports.list())
        case ("GET", "/api/report"): return .json(bytes: try runs.reports.read(name))
        case ("GET", "/api/run"): return .json(runs.status())
        case ("POST", "/api/run"):
            try playing().start(body())
            return .json(runs.status())
        case ("POST", "/api/run/stop"):
            try playing().stop()
            return .json(runs.status())
        default: throw Self.notFound
        }
    }

    private static func role(for request: LocalSite.Request) -> ConsolePerson.Role {
        switch (request.method, request.path) {
        case (_, "/api/payments"), (_, "/api/chart"), (_, "/api/books"), (_, "/api/breaks"),
            (_, "/api/restore"):
            .support
        case (_, let path) where merchantPages.contains(path): .support
        // Pages that a node shows only to operators name people.
        case (_, "/api/compliance")
        where !AdminRoutes.isOpen(page: request.parameters["page"] ?? ""):
            .support
        case ("GET", _), (_, "/api/sign-out"): .viewer
        default: .admin
        }
    }

    private func firewall(_ parameters: [String: String]) throws -> [UInt8] {
        let query = PercentCoding.query(["address", "refusal"].map { ($0, parameters[$0]) })
        let answer = try reader.get(
            "/admin/firewall?" + query, from: watch.node().address, seconds: 15)
        guard let answer, answer.status == 200 else {
            throw ConsoleRefusal(
                503, "the node did not send the firewall's state", remedy: Self.upgradeRemedy)
        }
        return answer.body
    }

    private func features(_ parameters: [String: String]) throws -> [UInt8] {
        let query = PercentCoding.query([("merchant", parameters["merchant"])])
        let answer = try reader.get(
            "/admin/features?" + query, from: watch.node().address, seconds: 15)
        guard let answer, answer.status == 200 else {
            throw ConsoleRefusal(
                503, "the node did not send the feature flags", remedy: Self.upgradeRemedy)
        }
        return answer.body
    }

    private static let compliancePages = ["assessments", "retention", "rule-packs", "sanctions"]

    private func compliance(_ parameters: [String: String]) throws -> [UInt8] {
        guard let page = parameters["page"], Self.compliancePages.contains(page) else {
            throw Self.notFound
        }
        return try adminPage(page)
    }

    /// Each is the node's admin page of the same name.
    private static let merchantPages = [
        "/api/merchant-list", "/api/payout-list", "/api/payout-overview", "/api/payout-plan",
        "/api/card-files", "/api/exposure", "/api/controls", "/api/debts", "/api/fee-statement",
    ]

    private func merchantPage(_ request: LocalSite.Request) throws -> [UInt8] {
        let names = ["search", "after", "merchant", "mode", "only", "month"]
        let query = PercentCoding.query(names.map { ($0, request.parameters[$0]) })
        return try adminPage("\(request.path.dropFirst("/api/".count))", query: query)
    }

    private func adminPage(_ page: String, query: String = "") throws -> [UInt8] {
        let path = "/admin/" + page + (query.isEmpty ? "" : "?" + query)
        let answer = try reader.get(path, from: watch.node().address, seconds: 30)
        guard let answer, answer.status == 200 else {
            throw ConsoleRefusal(
                503, "the node did not send the page \(page)",
                remedy: "check that every shard has a leader, and that the node runs this release")
        }
        return answer.body
    }

    private func chart(_ parameters: [String: String]) throws -> [UInt8] {
        let node = try watch.node(in: parameters["jurisdiction"])
        let query = PercentCoding.query(
            parameters.filter { $0.key != "jurisdiction" }
                .map { (PercentCoding.encoded($0.key), $0.value) })
        // Two queries, each of which may wait for the engine.
        let answer = try reader.get("/admin/chart?" + query, from: node.address, seconds: 90)
        guard let answer, answer.status == 200 else {
            throw ConsoleRefusal(
                503, "the node did not send the chart", remedy: Self.upgradeRemedy)
        }
        if let message = JSON.decode([String: String].self, answer.body)?["error"] {
            throw ConsoleRefusal(400, "the chart was not drawn", remedy: message)
        }
        return answer.body
    }

    private static let readOnly = ConsoleRefusal(
        403, "this console is read-only", remedy: "start it without --read-only")

    private func signing() throws -> ConsoleChanges {
        guard !isReadOnly else { throw Self.readOnly }
        guard let changes else {
            throw ConsoleRefusal(
                403, "changes need an operator's certificate", remedy: OperatorFolder.remedy)
        }
        return changes
    }

    private func playing() throws -> ChaosRuns {
        guard !isReadOnly else { throw Self.readOnly }
        return runs
    }
}
