import Environment
import Payments
import Primitives
import Records
import Requests
import Vault
import WebWire

/// One batch of an authenticated device. Loop only.
struct DeviceUpload {
    let device: Device
    let key: DeviceKey
    let intake: Intake
    let reader: MerchantReader
    let requestID: String

    /// Each is a commit, one after the other: with 150 ms between regions they fit the deadline.
    static let saleCountMax = 50
    /// Of the request's time, for the last sale and the answer's reads.
    private static let reserve = Duration.seconds(5)

    private var service: MerchantService { reader.service }
    private var now: Timestamp { service.gateway.agreedTime ?? service.loop.wallTime }

    func answer(to texts: [String]) async throws(APIError) -> Answer {
        var results: [(number: UInt64?, result: SaleResult)] = []
        // Going on behind an unavailable shard would report gaps.
        var isHalted = false
        for text in texts {
            let bytes = Base64URL.decoded(text) ?? []
            let signed = Array(bytes.dropLast(SealedSale.signatureByteCount))
            guard let sale = try? SealedSale(encoded: signed), sale.header.device == device.id
            else {
                results.append((nil, .rejected(.malformed)))
                continue
            }
            let result: SaleResult =
                if isHalted || reader.deadline - service.loop.now < Self.reserve {
                    .retry(.notAttempted)
                } else if key.accepts(Array(bytes.dropFirst(signed.count)), of: signed) {
                    await submit(sale)
                } else {
                    .rejected(.signatureInvalid)
                }
            if case .retry(.unavailable) = result { isHalted = true }
            results.append((sale.header.number, result))
        }
        let standing = try await reader.offlineStanding()
        var terms = standing.terms
        // Tills stop selling before a control fills the queue. Its rest is for those now offline.
        if let controls = try await reader.ask(.account)?.controls,
            controls.pausesPayments || controls.dailyVolume != nil && standing.count >= 1000
        {
            terms.isEnabled = false
        }
        let newest = texts.isEmpty ? device : try await reader.device(device.id) ?? device
        return Answer(for: reader.viewer) { writer in
            writer.member("object", "device_upload")
            writer.object("device") { newest.writeStanding(to: &$0) }
            write(terms, to: &writer)
            writer.array("results") { writer in
                for (number, result) in results {
                    writer.object { result.write(to: &$0, number: number) }
                }
            }
        }
    }

    private func submit(_ sale: SealedSale) async -> SaleResult {
        guard await service.gateway.admission?.admit(device.owner, .payment) != false,
            let content = try? await open(sale)
        else { return .retry(.unavailable) }
        let digest = service.tokenizer.sha256(of: sale.encoded)
        let uploaded = UploadedSale(header: sale.header, digest: digest, content: content)
        let request = MerchantRequest(
            merchant: device.owner.merchant, isLive: device.owner.isLive, requestID: requestID,
            claim: .minted(from: service.random), command: .object(.device(.upload(uploaded))),
            deadline: reader.deadline + .seconds(-2))
        switch (await service.gateway.perform(request), content) {
        case (.outcome(.record(.deviceSale(let known)), _), _):
            return known.digest == digest ? .recorded(known) : .conflict(with: known)
        case (.outcome(.record(.device(let found)), _), _):
            let isUsed = found.numbers.isUsed(sale.header.number)
            return .rejected(isUsed ? .numberClosed : .deviceRevoked)
        case (.outcome, _): return .retry(.noLink)
        case (.failure(.vaultUnavailable), .unopened): return .retry(.keyUnknown)
        case (.failure, _): return .retry(.unavailable)
        }
    }

    /// Takes the card from the intake key to the vault.
    private func open(_ sale: SealedSale) async throws(APIError) -> UploadedSale.Content {
        let form: SaleForm
        do throws(SaleRefusal) {
            guard let read = try self.form(of: sale) else { return .unopened }
            form = read
        } catch {
            return .refused(error)
        }
        if case .stored(let id) = form.method { return .payment(form.terms, .stored(id)) }
        guard case .card(let card) = form.method,
            let sealed = try await service.seal(card, for: reader.caller)
        else { return .refused(.formInvalid) }
        return .payment(form.terms, .new(sealed))
    }

    /// Nil where this node lacks the key.
    private func form(of sale: SealedSale) throws(SaleRefusal) -> SaleForm? {
        var opened: Secret<[UInt8]>
        do throws(VaultError) {
            opened = try intake.open(sale.sealedForm, for: .device, beside: sale.header.encoded)
        } catch {
            guard case .unknownKey = error else { throw SaleRefusal.sealBroken }
            return nil
        }
        defer { opened.wipe() }
        // A card that has expired since the sale is for its issuer to judge.
        let context = ReadingContext(
            isLive: device.owner.isLive, merchantName: reader.caller.name,
            now: max(device.created, min(sale.header.storedAt, now)),
            clusterVersion: reader.clusterVersion, random: service.random,
            takesCardNumbers: service.limits.takesCardNumbers)
        return try opened.reveal { (bytes) throws(SaleRefusal) in
            try SaleForm(bytes, amount: sale.header.amount, in: context)
        }
    }

    /// The facts that the device needs for its next sales.
    private func write(_ terms: OfflineTerms, to writer: inout JSONWriter) {
        let (key, seconds) = (intake.key, now.seconds)
        writer.member("now", seconds)
        writer.object("intake_key") { writer in
            writer.member("id", Base64URL.encoded(key.id))
            writer.member("public_key", Base64URL.encoded(key.publicKey))
            let kept = intake.keptFor.wholeMilliseconds / 1000
            writer.member("expires_at", seconds + max(0, kept - terms.ageSecondsMax))
        }
        writer.object("offline") { writer in
            writer.member("max_age", terms.ageSecondsMax)
            writer.array("limits") { writer in
                for limit in terms.limits where terms.isEnabled && service.limits.takesCardNumbers {
                    writer.object {
                        $0.member("currency", limit.currency.code)
                        $0.member("max_amount", limit.amountMax)
                        $0.member("max_sum", limit.sumMax)
                    }
                }
            }
        }
    }
}

extension MerchantReader {
    func device(_ id: DeviceID) async throws(APIError) -> Device? {
        try await ask(.record(Device.self, id.stem), requiring: .devices)
    }
}
