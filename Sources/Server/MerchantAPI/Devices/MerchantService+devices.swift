import Environment
import Payments
import Primitives
import Records
import Requests
import Vault
import WebWire

/// The address to which a device uploads.
struct DeviceAddress: Sendable {
    let owner: MerchantMode
    let device: DeviceID

    static let prefix = "/devices/"
    static let template = "POST /devices/:mode/:account/:id/sales"

    init(_ device: Device) { (owner, self.device) = (device.owner, device.id) }

    init?(_ path: String) {
        let parts = path.split(separator: "/")
        guard parts.count == 5, let merchant = MerchantID(parts[2]), let id = DeviceID(parts[3])
        else { return nil }
        (owner, device) = (MerchantMode(merchant: merchant, isLive: parts[1] == "live"), id)
        guard self.path == path else { return nil }
    }

    var path: String {
        "\(Self.prefix)\(owner.isLive ? "live" : "test")/\(owner.merchant)/\(device)/sales"
    }
}

extension MerchantService {
    func receiveSales(
        at address: DeviceAddress?, _ request: APIRequest, _ deadline: MonotonicInstant
    ) async -> APIResponse {
        let exchange = Exchange(
            request: request, id: "req_" + Base62.random(14, from: random), deadline: deadline)
        var answer = Answer(.overloaded)
        if visits.begin() {
            defer { visits.end() }
            do throws(APIError) {
                answer = try await takeSales(at: address, exchange)
            } catch {
                answer = Answer(error)
            }
        }
        var response = exchange.response(answer)
        // A browser would ask its user for a password.
        response.headers.removeAll { $0.name == "WWW-Authenticate" }
        // A till runs at its shop's origin, and no cookie has a meaning here.
        response.headers.append(("Access-Control-Allow-Origin", "*"))
        return response
    }

    private func takeSales(
        at address: DeviceAddress?, _ exchange: Exchange
    ) async throws(APIError) -> Answer {
        guard let address else { throw reject(.unknownDevice, exchange.request) }
        if let error = misdirection(of: address) { throw error }
        var parameters = try exchange.request.parameters()
        let proof = Base64URL.decoded(try parameters.required("proof")) ?? []
        let sales = try parameters.takeArray("sales")
        try parameters.finish()
        guard sales.count <= DeviceUpload.saleCountMax else {
            throw .invalid(
                "An upload has up to \(DeviceUpload.saleCountMax) sales. None was taken.",
                code: "batch_too_large", param: "sales")
        }
        let stranger = reader(for: address, nil, exchange)
        guard let device = try await stranger.device(address.device),
            let key = DeviceKey(device.registration.publicKey),
            key.accepts(proof, of: Array(address.path.utf8))
        else { throw reject(.unknownDevice, exchange.request) }
        if !device.isRevoked { exchange.request.onAuthentication() }
        let account = try await stranger.ask(.account)
        guard account?.closed == nil else { throw .closedAccountOfDevice }
        let known = reader(for: address, account, exchange)
        try callerLimits.take(known.caller, at: loop.now)
        // No seal is opened, and the device keeps its sales: a refusal of each would lose them.
        guard limits.takesCardNumbers || sales.isEmpty else { throw .devicesNeedCardNumbers }
        guard let intake = tokenizer.intake else { throw .vaultUnavailable }
        return try await DeviceUpload(
            device: device, key: key, intake: intake, reader: known, requestID: exchange.id
        ).answer(to: sales)
    }

    /// A device has the rate limit of one key.
    private func reader(
        for address: DeviceAddress, _ account: Account?, _ exchange: Exchange
    ) -> MerchantReader {
        var caller = Caller(
            merchant: address.owner.merchant, isLive: address.owner.isLive,
            jurisdiction: guide?.jurisdiction ?? "", name: account?.settings.name ?? "",
            keyDigest: tokenizer.sha256(of: address.device.encoded), access: .only([]),
            shownKey: "\(address.device)", limits: account?.settings.limits ?? TrafficLimits())
        caller.isKeyOfAccount = false
        return MerchantReader(service: self, caller: caller, deadline: exchange.deadline)
    }

    private func misdirection(of address: DeviceAddress) -> APIError? {
        guard let guide, case let home = guide.jurisdiction(of: address.owner.merchant),
            home != guide.jurisdiction
        else { return nil }
        return APIError(
            status: 421, kind: .invalidRequest, code: "other_jurisdiction",
            message: "The sales of this device open only in the jurisdiction \(home), and this "
                + "node is in \(guide.jurisdiction). Upload them to a node there.",
            shouldRetry: false, location: guide.addresses(in: home).first.map { $0 + address.path })
    }
}

extension APIError {
    fileprivate static let unknownDevice = APIError(
        status: 401, kind: .invalidRequest, code: "device_unknown",
        message: "No device has this upload_path, or proof is not its signature of that path.")

    fileprivate static let closedAccountOfDevice = APIError(
        status: 403, kind: .invalidRequest, code: "account_closed",
        message: "The account of this device is closed. No sale was taken.")
}
