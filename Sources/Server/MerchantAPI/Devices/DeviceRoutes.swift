import Payments
import Primitives
import Records
import Requests
import Vault
import WebWire

enum DeviceRoutes {
    static let devices = RecordResource(
        kind: .device, url: "/v1/devices", prefix: DeviceKind.prefix, name: "device")
    static let sales = RecordResource(
        kind: .deviceSale, url: "/v1/device_sales", prefix: DeviceSaleKind.prefix,
        name: "device sale")

    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/devices", .plain, register,
            key: .devices, team: .develop, feature: .devices),
        .query(
            "GET", "/v1/devices", .plain, devices.list,
            key: .devices, team: .read, feature: .devices),
        .query(
            "GET", "/v1/devices/:id", .plain, devices.retrieve,
            key: .devices, team: .read, feature: .devices),
        .command(
            "POST", "/v1/devices/:id/revoke", .plain, revoke,
            key: .devices, team: .develop, feature: .devices),
        .query(
            "GET", "/v1/device_sales", .plain, sales.list,
            key: .devices, team: .read, feature: .devices),
        .query(
            "GET", "/v1/device_sales/:id", .plain, sales.retrieve,
            key: .devices, team: .read, feature: .devices),
    ]

    private static func register(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        guard context.takesCardNumbers else { throw .devicesNeedCardNumbers }
        guard let point = Base64URL.decoded(try parameters.required("public_key")),
            DeviceKey(point) != nil
        else {
            throw .invalid(
                "Invalid public_key: it must be an uncompressed point of P-256 (65 bytes, as "
                    + "WebCrypto exports it raw) in base64url without padding.",
                param: "public_key")
        }
        let registration = DeviceRegistration(
            publicKey: point, label: try parameters.clearableText("label", characterCountMax: 100),
            metadata: try parameters.metadata())
        try parameters.finish()
        return .object(.command(.device(.register(registration))))
    }

    private static func revoke(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = DeviceID(stem: try devices.stem(text))
        try parameters.finish()
        return .object(.command(.device(.revoke(id))))
    }
}

extension APIError {
    static let devicesNeedCardNumbers = APIError(
        status: 403, kind: .invalidRequest, code: cardNumbersOffCode,
        message: "This gateway never takes card numbers, and an offline device's sales hold them. "
            + "Take payments with a payment link or Checkout. A device keeps the sales that it has "
            + "made, and uploads them if the operator sets cluster.card_numbers: true.")

    /// Only for registrations: refusing uploads would strand sales that are made.
    static let devicesNotEnabled = APIError(
        status: 403, kind: .invalidRequest, code: "feature_not_enabled",
        message: "Devices are not enabled for this account. Ask the gateway's operator.")
}
