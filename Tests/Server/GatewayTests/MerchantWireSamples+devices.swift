import Gateway
import Payments
import Primitives
import Records

// Messages about devices and their sales, of version 17.
extension WireSamples {
    private static let device = Device(
        id: DeviceID(stem: Samples.payment(2).stem),
        owner: MerchantMode(merchant: Samples.merchant, isLive: false), created: Samples.now,
        registration: DeviceRegistration(publicKey: [4, 1], label: "Stall", metadata: []))

    private static let saleHeader = SaleHeader(
        device: device.id, number: 3, queueStart: 2, storedAt: Samples.now,
        amount: Money(minorUnits: 450, currency: Currency(code: "usd")!))

    private static func deviceSale(_ outcome: DeviceSale.Outcome) -> DeviceSale {
        DeviceSale(
            id: DeviceSaleID(stem: device.id.stem), owner: device.owner, received: Samples.now,
            facts: saleHeader, digest: [1], outcome: outcome)
    }

    static let deviceCommands: [(name: String, command: MerchantCommand)] = {
        let terms = PaymentTerms(
            amount: saleHeader.amount, capture: .automatic, description: nil, receiptEmail: nil,
            statementDescriptor: nil, statementDescriptorSuffix: nil, metadata: [])
        let contents: [UploadedSale.Content] = [
            .payment(terms, .stored(PaymentMethodID(stem: device.id.stem))), .refused(.sealBroken),
            .unopened,
        ]
        var all: [DeviceCommand] = [.register(device.registration), .revoke(device.id)]
        all += contents.map { .upload(UploadedSale(header: saleHeader, digest: [1], content: $0)) }
        return all.map { ("device", .object(.device($0))) }
    }()

    static let deviceQueries: [(name: String, query: MerchantQuery)] = [
        ("device", .record(RecordID(.device, device.id.stem))),
        ("deviceSale", .record(RecordID(.deviceSale, device.id.stem))),
        ("devices", .objects(ObjectPage(kind: .all(.device), limit: 1))),
        ("deviceSales", .objects(ObjectPage(kind: .all(.deviceSale), limit: 1))),
    ]

    static let deviceReplies: [(name: String, reply: QueryReply)] = {
        let accepted = deviceSale(.accepted(Samples.payment(2)))
        let records: [MerchantRecord] = [
            .device(device.receiving(accepted).withConflict.revoked),
            .deviceSale(accepted.meeting(saleHeader, digest: [2])!),
            .deviceSale(deviceSale(.refused(.tooOld))),
        ]
        return records.map { ("device", .object($0)) }
    }()
}
