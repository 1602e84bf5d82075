extension Message {
    /// The repeat of this message: 0420 becomes 0421, 0220 becomes 0221, the data elements stay.
    /// Nil for a response.
    public func repeated() -> Message? {
        guard let type = type.repeated else { return nil }
        var message = self
        message.type = type
        return message
    }

    /// The answer to `self`: the elements that a response echoes, and the response code. Nil when
    /// nothing answers a message of this type.
    ///
    /// - Parameters:
    ///   - echoing: Which elements are copied when they are there. Sensitive ones (see
    ///     `FieldNumber.isSensitive`) are left out even when they are named, for the requester has
    ///     them.
    ///   - pairing: Which type answers which.
    public func response(
        _ code: ResponseCode, echoing: [FieldNumber] = Message.echoedFields,
        pairing: ResponsePairing = .standard
    ) -> Message? {
        guard let type = pairing.response(to: type) else { return nil }
        // One array for all values: setting each in a message costs several times as much.
        var (layout, bytes) = (MessageLayout(type), [UInt8]())
        bytes.reserveCapacity(Self.firstByteCount)
        for number in echoing where contains(number) && !number.isSensitive {
            guard let value = self[number] else { continue }
            layout.set(number, MessageLayout.Slot(bytes.count, count: value.count))
            bytes += value
        }
        var response = Message(consume layout, in: (consume bytes)[...])
        response.responseCode = code
        return response
    }

    /// The elements that a response echoes by default: the identity of the exchange, the amount and
    /// its currency, and the original of a reversal.
    public static let echoedFields: [FieldNumber] = [
        .processingCode, .amount, .transmissionTime, .systemTraceAuditNumber, .localTime,
        .localDate, .conditionCode, .acquiringInstitution, .forwardingInstitution,
        .retrievalReferenceNumber, .terminal, .merchant, .currency, .networkManagementCode,
        .originalDataElements, .replacementAmounts,
    ]

    /// The 0420 that reverses `self`: its elements, the identity of its own message, and in DE 90
    /// that of `self`. Nil when `self` is a response or a reversal, or has no trace number.
    ///
    /// - Parameters:
    ///   - remaining: The rest of the original when it is reversed in part.
    ///   - copying: The elements to copy when they are present. Sensitive ones are left out, as the
    ///     host has them.
    public func reversal(
        trace: TraceNumber, at time: TransmissionTime, remaining: ReplacementAmounts? = nil,
        copying: [FieldNumber] = Message.reversedFields
    ) -> Message? {
        guard type.expectsResponse, type.messageClass != .reversal,
            let original = OriginalDataElements(of: self)
        else { return nil }
        var reversal = Message(.reversalAdvice)
        for number in copying where !number.isSensitive {
            if let value = self[number] { reversal.set(number, value) }
        }
        reversal.trace = trace
        reversal.transmissionTime = time
        reversal.originalDataElements = original
        reversal.replacementAmounts = remaining
        return reversal
    }

    /// The elements that a reversal repeats by default: the amount, the terminal, and the reference
    /// that lives as long as the transaction.
    public static let reversedFields: [FieldNumber] = [
        .processingCode, .amount, .localTime, .localDate, .merchantType, .entryMode,
        .conditionCode, .acquiringInstitution, .forwardingInstitution, .retrievalReferenceNumber,
        .terminal, .merchant, .currency,
    ]

    /// An 0800: signs the link on or off, or tests it.
    public static func networkManagement(
        _ code: NetworkManagementCode, trace: TraceNumber, at time: TransmissionTime
    ) -> Message {
        var message = Message(.networkManagementRequest)
        message.transmissionTime = time
        message.trace = trace
        message.networkManagementCode = code
        return message
    }
}
