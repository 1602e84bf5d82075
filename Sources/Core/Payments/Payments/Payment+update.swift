public import Primitives

// Changes of a payment's terms by the merchant: freely before the payment is confirmed, and of the
// description and the metadata at any time.

/// The terms that a merchant changes; fields that it leaves out keep their value.
public struct PaymentUpdate: Hashable, Sendable {
    public var amount: Money?
    public var capture: CaptureMethod?
    public var description = FieldUpdate<String>.keep
    public var receiptEmail = FieldUpdate<String>.keep
    public var metadata = MetadataUpdate.none
    public var customer = FieldUpdate<CustomerID>.keep
    public var shipping = FieldUpdate<BillingDetails>.keep
    public var futureUsage = FieldUpdate<FutureUsage>.keep
    public var judgement = Judgement.none
    /// From version 12 of the cluster on.
    public var methods = FieldUpdate<MethodTerms>.keep
    /// From version 18 of the cluster on.
    public var wording = Wording()

    /// Changes of the texts on a statement, and of the word for the capture method.
    public struct Wording: Hashable, Sendable {
        public var statementDescriptor = FieldUpdate<String>.keep
        public var statementSuffix = FieldUpdate<String>.keep
        /// Changes together with the suffix.
        public var statementText = FieldUpdate<String>.keep
        /// Counts only with a new capture method.
        public var capturesAsynchronously = false

        public init() {}
    }

    public init() {}

    /// The changed terms that only a payment without an attempt under way can have.
    package var isForOpenPayments: Bool {
        amount != nil || capture != nil || customer != .keep || futureUsage != .keep
            || methods != .keep || wording != Wording()
    }

    package func applied(to old: PaymentTerms, _ judgement: Judgement) -> PaymentTerms {
        var details = old.details
        details.judgement = judgement
        details.methods = methods.applied(to: old.details.methods)
        details.customer = customer.applied(to: old.details.customer)
        details.shipping = shipping.applied(to: old.details.shipping)
        details.futureUsage = futureUsage.applied(to: old.details.futureUsage)
        details.statementText = wording.statementText.applied(to: old.details.statementText)
        if capture != nil { details.capturesAsynchronously = wording.capturesAsynchronously }
        return PaymentTerms(
            amount: amount ?? old.amount, capture: capture ?? old.capture,
            description: description.applied(to: old.description),
            receiptEmail: receiptEmail.applied(to: old.receiptEmail),
            statementDescriptor: wording.statementDescriptor.applied(to: old.statementDescriptor),
            statementDescriptorSuffix: wording.statementSuffix.applied(
                to: old.statementDescriptorSuffix),
            metadata: metadata.applied(to: old.metadata), holdOptions: old.holdOptions,
            details: details)
    }
}

extension Payment {
    func decideUpdate(
        _ update: PaymentUpdate, _ method: PaymentMethodSnapshot?
    ) -> Result<[PaymentEvent], Refusal> {
        switch status {
        case .requiresPaymentMethod, .requiresConfirmation: break
        case .requiresAction, .processing, .deferred, .requiresCapture, .succeeded, .canceled:
            guard method == nil, !update.isForOpenPayments else { return unexpectedStatus(.update) }
        }
        let terms = update.applied(to: self.terms, judgement(after: update.judgement))
        guard terms.metadata.isWithinLimits else { return .failure(.metadataTooLarge) }
        let amount = terms.amount
        if amount != self.terms.amount {
            let (minimum, maximum) = (amount.currency.chargeMinimum, amount.currency.chargeMaximum)
            if amount.minorUnits < minimum {
                return .failure(.amountTooSmall(requested: amount.minorUnits, minimum: minimum))
            }
            if amount.minorUnits > maximum {
                return .failure(.amountTooLarge(requested: amount.minorUnits, maximum: maximum))
            }
        }
        guard terms != self.terms || method != nil else { return .success([]) }
        return .success([.updated(terms, method: method)])
    }

    func decideUpdateRefund(
        _ number: Int, _ update: MetadataUpdate
    ) -> Result<[PaymentEvent], Refusal> {
        guard refunds.indices.contains(number) else {
            return .failure(.noSuchRefund(number: number))
        }
        let metadata = update.applied(to: refunds[number].metadata)
        guard metadata.isWithinLimits else { return .failure(.metadataTooLarge) }
        guard metadata != refunds[number].metadata else { return .success([]) }
        return .success([.refundUpdated(number: number, metadata)])
    }

    mutating func change(
        _ terms: PaymentTerms, _ method: PaymentMethodSnapshot?
    ) throws(Misfit) {
        if let method {
            switch status {
            case .requiresPaymentMethod, .requiresConfirmation:
                status = .requiresConfirmation(passed: nil)
            case .requiresAction, .processing, .deferred, .requiresCapture, .succeeded, .canceled:
                throw .unexpectedState
            }
            self.method = method
        }
        // The cardholder has approved one amount.
        if case .requiresConfirmation = status, terms.amount != self.terms.amount {
            status = .requiresConfirmation(passed: nil)
        }
        facts = PaymentCreated(
            id: facts.id, merchant: facts.merchant, isLive: facts.isLive, at: facts.at,
            terms: terms, clientSecret: facts.clientSecret, method: facts.method)
    }

    mutating func change(_ metadata: Metadata, ofRefund number: Int) throws(Misfit) {
        guard refunds.indices.contains(number) else { throw .unexpectedNumber }
        refunds[number].metadata = metadata
    }
}

extension FutureUsage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(rawValue) }
    public init(from reader: inout ByteReader) throws(DecodingError) {
        self = try reader.readEnum()
    }
}

extension PaymentUpdate.Wording: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(statementDescriptor, statementSuffix, statementText, capturesAsynchronously)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        statementDescriptor = try reader.field()
        statementSuffix = try reader.field()
        statementText = try reader.field()
        capturesAsynchronously = try reader.field()
    }
}

extension PaymentUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // The first form begins with 0 or 1.
        writer.writeShopPrefix(wording == Wording() ? nil : wording)
        writer.writeRegionalPrefix(methods == .keep ? nil : methods)
        if judgement != .none { writer.fields(2, judgement) }
        writer.fields(amount, capture?.rawValue, description, receiptEmail)
        writer.fields(metadata, customer, shipping, futureUsage)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        wording = try reader.readShopPrefix(Wording.self) ?? Wording()
        methods = try reader.readRegionalPrefix(FieldUpdate<MethodTerms>.self) ?? .keep
        var ahead = reader
        if try ahead.readByte() == 2 {
            judgement = try ahead.field()
            reader = ahead
        }
        amount = try reader.field()
        capture = try reader.readOptionalEnum()
        description = try reader.field()
        receiptEmail = try reader.field()
        metadata = try reader.field()
        customer = try reader.field()
        shipping = try reader.field()
        futureUsage = try reader.field()
    }
}
