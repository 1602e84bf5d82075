import Clearing
import Links
import Primitives
import ProcessorHost
import Processors

/// A restore loses a sale and a confirmation at Adyen, which only its next report shows.
///
/// The sale's retry waits for that report, also through a restart, and is then paid by the lost
/// charge. The confirmed order is paid anew, and a break names both payments.
struct UnreportedCharges {
    let run: SimulationRun
    let client: ShopClient
    let adyen: WorldProcessor

    private static let path = "/v1/payment_intents"
    /// Above those of an `OrderBook`.
    private static let amounts: (sale: Int64, order: Int64) = (399_100, 399_300)

    func play() throws {
        let card = "&currency=usd&payment_method=pm_card_visa"
        let sale = "amount=\(Self.amounts.sale)\(card)&confirm=true"
        let order = "amount=\(Self.amounts.order)\(card)"
        let first = try post(order)["id"]?.text ?? ""
        try run.operations.backUp()
        var restore = RestoreOrder()
        restore.whileArchiveIsDown = {
            _ = try post(sale, key: "sale")
            _ = try post("", to: "/\(first)/confirm")
            try run.desk.wait("the notices") {
                story(Self.amounts.order).count == 2 && run.counterparts.isQuiet
            }
        }
        try run.operations.restore(restore)
        try require(run.operations.doubts().contains(adyen.link.name), "Adyen has a window")
        try run.desk.wait("the copy") { try run.gateway.nodes.allSatisfy(run.gateway.isReady) }

        let retry = try post(sale + "&metadata[order]=7", key: "sale")
        let id = retry["id"]?.text ?? ""
        func status() throws -> String? { try client.get("\(Self.path)/\(id)")["status"]?.text }
        let second = try post(order + "&confirm=true")["id"]?.text ?? "?"
        for node in run.gateway.nodes.indices { run.injector.crash(node, .kill) }
        try require([retry["status"]?.text, status()] == ["processing", "processing"], "it waits")

        adyen.tell("settle")
        try run.desk.wait("the retry's charge") { try status() == "succeeded" }
        let listed = try client.list(Self.path).filter {
            $0["amount"]?.integer == Self.amounts.sale
        }
        require(
            listed.map { [$0["id"]?.text, $0["metadata"]?["order"]?.text] } == [[id, "7"]],
            "the sale has one payment, with the retry's metadata")
        require(story(Self.amounts.sale) == [.hold, .capture], "the sale is charged once")
        try run.desk.wait("the double") { try !run.counterparts.openBreaks().isEmpty }
        let named = try run.counterparts.openBreaks().map {
            $0.kind == .double && $0.subject == first && $0.detail.contains(second)
        }
        require(named == [true], "the only break names the lost confirmation and the new payment")
    }

    private func story(_ amount: Int64) -> [ProcessorLine.Kind] {
        adyen.peek()
        return adyen.lines.filter { $0.amount == amount }.map(\.kind)
    }

    private func post(_ form: String, to suffix: String = "", key: String? = nil) throws -> JSONText
    {
        var answer: JSONText?
        client.send("POST", Self.path + suffix, form, key: key) { answer = $0 }
        try run.desk.wait("an answer") { answer != nil }
        return answer ?? .null
    }

    private func require(_ holds: Bool, _ expectation: String) {
        if !holds { run.world.fail("P2 expected of a retry at Adyen: \(expectation)") }
    }
}
