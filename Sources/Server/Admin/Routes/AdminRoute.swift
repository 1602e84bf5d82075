package import AdminWire
import Node
import Records

/// `POST /admin/SECTION/ACTION`: one action of an input.
package struct AdminChange: Sendable {
    /// Below `/admin`.
    package let path: String
    /// The parameters that its input reads.
    package let fields: [String]
    let route: ChangeRoute
    let perform: @Sendable ([String: String], AdminCall) async throws(AdminError) -> ChangeAnswer
    let plan: @Sendable ([String: String], Node) async throws(AdminError) -> PlanPage?

    static func all<Input: AdminInput>(of type: Input.Type) -> [AdminChange] {
        Input.Action.allCases.map { action in
            AdminChange(
                path: Input.route.section + "/" + action.rawValue,
                fields: QueryDecoder.names(of: Input.self), route: Input.route,
                perform: { parameters, call throws(AdminError) in
                    try await QueryDecoder.decode(Input.self, from: parameters)
                        .perform(action, call)
                },
                plan: { parameters, node throws(AdminError) in
                    try await QueryDecoder.decode(Input.self, from: parameters)
                        .plan(action, on: node)
                })
        }
    }

    /// The guards that need no node: size and card numbers.
    package func check(_ request: AdminRequest) throws(AdminError) {
        try Self.checkSize(request.target)
        try route.cardGuard.check(request)
    }

    static func checkSize(_ text: String) throws(AdminError) {
        guard text.utf8.count > OperatorRequest.textByteCountMax else { return }
        throw .invalid("the request is too long")
    }
}

/// `GET /admin/NAME`. No page shows card data or a key.
struct AdminPage: Sendable {
    typealias Parameters = [String: String]

    struct Access: Sendable {
        let needsSignature: @Sendable (Parameters, _ signsReads: Bool) -> Bool

        /// Shows no payments and no persons.
        static let open = Access { _, _ in false }
        /// Needs an operator under `operators.signed_reads`.
        static let closed = Access { _, signsReads in signsReads }
    }

    let name: String
    let access: Access
    let show: @Sendable (AdminHost, Parameters) async throws(AdminError) -> AdminResponse

    /// - Parameter json: nil when the page cannot be had now.
    static func page(
        _ name: String, _ access: Access,
        _ json: @escaping @Sendable (AdminHost, Parameters) async -> [UInt8]?
    ) -> AdminPage {
        AdminPage(name: name, access: access) { host, parameters throws(AdminError) in
            guard let page = await json(host, parameters) else {
                throw AdminError(503, "a shard does not answer now: try again")
            }
            return .json(page)
        }
    }

    /// All objects of a kind, one on each line.
    ///
    /// - Parameter lines: nil when this node does not have the present state.
    static func dump(
        _ name: String, _ lines: @escaping @Sendable (AdminHost) async -> PaymentLines?
    ) -> AdminPage {
        AdminPage(name: name, access: .closed) { host, _ throws(AdminError) in
            guard let lines = await lines(host) else {
                throw AdminError(503, "this node is not up to date with its peers: try again")
            }
            return .lines { await lines.next() }
        }
    }
}

/// A page that nodes pass to each other as `NAME/ARGUMENT`, for `/admin/peer` and for pages about
/// the whole cluster.
struct PeerPage: Sendable {
    let name: String
    let access: AdminPage.Access
    let show: @Sendable (AdminHost, _ argument: String) async -> [UInt8]?

    init(
        _ name: String, _ access: AdminPage.Access,
        _ show: @escaping @Sendable (AdminHost, _ argument: String) async -> [UInt8]?
    ) {
        (self.name, self.access, self.show) = (name, access, show)
    }
}
