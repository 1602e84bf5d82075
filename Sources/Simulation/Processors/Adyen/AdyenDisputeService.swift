import WebWire

/// The calls of the Disputes API, version 30. A refusal is a 200 without `success`.
enum AdyenDisputeService {
    private static let reasonCode = "SupplyDefenseMaterial"
    private static let documentCode = "DefenseMaterial"
    private static let verdicts = [
        "winning_evidence", "losing_evidence", "escalate_inquiry_evidence",
    ]

    /// Adyen takes files of up to 10 MB.
    private static let documentShape = AdyenShape.object([
        ("content!", .text(1...14_000_000)), ("defenseDocumentTypeCode!", .oneOf([documentCode])),
        ("contentType!", .oneOf(["application/pdf", "image/jpeg", "image/png", "image/tiff"])),
    ])

    private static let fields: [String: [(String, AdyenShape)]] = [
        "retrieveApplicableDefenseReasons": [], "acceptDispute": [],
        "supplyDefenseDocument": [("defenseDocuments!", .list(documentShape))],
        "defendDispute": [("defenseReasonCode!", .anyText)],
    ]

    static func answer(
        _ call: AdyenRequest, _ platform: inout AdyenPlatform, _ turn: inout ProcessorTurn
    )
        throws(AdyenError) -> JSONValue
    {
        guard call.method == "POST", call.path.count == 5, let more = fields[call.path[4]] else {
            throw .notFound
        }
        let body = try call.body(
            .object(
                [("merchantAccountCode!", .anyText), ("disputePspReference!", .anyText)] + more))
        guard
            let place = platform.disputes.firstIndex(where: {
                $0.modification.pspReference == body["disputePspReference"].text
            }), platform.payments[platform.disputes[place].payment].account == call.account.name
        else { return result("Dispute not found") }
        let dispute = platform.disputes[place]
        switch (call.path[4], dispute.state) {
        case ("retrieveApplicableDefenseReasons", _): return reasons(of: dispute)
        case (_, .defended), (_, .reversed), (_, .closed):
            return result("The dispute is not defendable")
        case ("acceptDispute", .open): platform.giveUp(place, &turn)
        case ("supplyDefenseDocument", .open):
            var found = dispute.verdicts ?? []
            for document in body["defenseDocuments"].elements {
                guard let bytes = Base64.decoded(Array((document["content"].text ?? "").utf8))
                else {
                    return result("The content is not Base64")
                }
                found += verdicts.filter { bytes.firstRange(of: $0.utf8) != nil }
            }
            platform.disputes[place].verdicts = found
        case (_, .open):
            guard body["defenseReasonCode"].text == reasonCode, dispute.verdicts != nil else {
                return result("The defense reason does not apply, or lacks a required document")
            }
            platform.defend(place, &turn)
        }
        return result(nil)
    }

    private static func reasons(of dispute: AdyenDispute) -> JSONValue {
        let isSupplied = JSONValue.bool(dispute.verdicts != nil)
        let document: JSONValue = [
            "available": isSupplied, "defenseDocumentTypeCode": .string(documentCode),
            "requirementLevel": "Required",
        ]
        let reason: JSONValue = [
            "defenseDocumentTypes": [document], "defenseReasonCode": .string(reasonCode),
            "satisfied": isSupplied,
        ]
        return .object([.init("defenseReasons", [reason])] + result(nil).members)
    }

    private static func result(_ error: String?) -> JSONValue {
        [
            "disputeServiceResult": [
                "success": .bool(error == nil), "errorMessage": JSONValue(error),
            ]
        ]
    }
}
