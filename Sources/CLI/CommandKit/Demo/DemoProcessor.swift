import Admin
import ArgumentParser
import Bank
package import ConfigText
import Connectors
import Environment
import Glibc
import Links
import Node
import Payments
package import ProcessorHost
import Processors
import Records
import WebWire

/// A simulated processor of a demo: `stripe`, `adyen:page`, `stripe:page:merchant`.
package struct DemoProcessor: Codable, Hashable, Sendable {
    package let kind: ProcessorKind
    /// False with `page`: the account is not cleared for card numbers.
    package var takesCardNumbers = true
    /// True with `merchant`: the account is the demo shop's own, and the processor pays the shop.
    package var paysMerchant = false
    /// True with `traffic`.
    package var recordsTraffic = false
    /// Nil for its link's default. With `methods`, all that its connector has.
    package var methods: [String]?

    package init(_ kind: ProcessorKind) {
        self.kind = kind
    }

    /// The keys of its link, beside kind and address.
    func settings(of id: String, at address: SocketAddress) -> [String] {
        let page = "payer_page: http://\(address)/payer"
        guard kind != .sepa else {
            return [
                "folder: \(id).files", page,
                "account: {name: Sunny demo, iban: \(SimulatedDebitBank.account)}",
                "creditor: {id: \(SimulatedDebitBank.creditorID)}",
            ]
        }
        var lines = [
            "card_numbers: \(takesCardNumbers)",
            "paid_to: \(paysMerchant ? "merchant" : "gateway")",
            // The limits of the real sandboxes would only slow a demo down.
            "requests_per_second: 10000",
        ]
        if let methods { lines.append("methods: [\(methods.joined(separator: ", "))]") }
        return methods != nil || kind == .pix || kind == .paystack ? lines + [page] : lines
    }
}

/// The value of `--processors`. An ISO 8583 host is nil.
package struct DemoProcessorList: ExpressibleByArgument {
    package private(set) var entries: [DemoProcessor?] = []

    package init?(argument: String) {
        for entry in argument.split(separator: ",", omittingEmptySubsequences: false) {
            let words = entry.split(separator: ":", omittingEmptySubsequences: false)
            var processor = ProcessorKind(rawValue: String(words[0])).map(DemoProcessor.init)
            guard processor != nil || entry == "iso8583",
                words.dropFirst().allSatisfy({
                    ["page", "merchant", "traffic", "methods"].contains(String($0))
                })
            else { return nil }
            processor?.takesCardNumbers = !words.contains("page")
            processor?.paysMerchant = words.contains("merchant")
            processor?.recordsTraffic = words.contains("traffic")
            if let kind = processor?.kind, words.contains("methods") {
                let connector = ConnectorRegistry.builtIn.connector(named: kind.rawValue)
                processor?.methods = connector.abilities.methods.map(\.name)
            }
            entries.append(processor)
        }
    }
}

extension DemoLauncher {
    /// The arguments of `sunny acquirer` for a processor. It follows the bank's test clock.
    func arguments(of processor: DemoProcessor, _ id: String) throws(CommandFailure) -> [String] {
        if processor.kind == .sepa { return ["--kind", "sepa", "--folder", folder.files(of: id)] }
        let (path, bank) = (folder.accounts(of: id), folder.files(of: Self.bankID))
        if !Files.exists(path) {
            var account = processor.kind.account
            account.takesCardNumbers = processor.takesCardNumbers
            try Files.write(ProcessorAccount.json([account]).bytes, to: path)
        }
        return ["--kind", processor.kind.rawValue, "--accounts", path, "--folder", bank]
            + (processor.paysMerchant ? [] : ["--bank-folder", bank])
            + (processor.recordsTraffic ? ["--record-traffic"] : [])
    }

    /// Tells each processor where the nodes are, and the nodes the key of its first account. The
    /// nodes have to be started, and need not be ready.
    package func connectProcessors(_ demo: DemoSettings) throws(CommandFailure) {
        for acquirer in demo.acquirers {
            guard let processor = acquirer.processor, processor.kind != .sepa else { continue }
            let merchant = processor.paysMerchant ? demo.keys.merchant : nil
            let route = "/notices/\(acquirer.id)" + (merchant.map { "/\($0)" } ?? "")
            let path = folder.accounts(of: acquirer.id)
            guard var accounts = try? ProcessorAccount.all(in: Files.contents(of: path)),
                !accounts.isEmpty
            else {
                throw CommandFailure(
                    .badConfiguration, "there is no account", at: path, remedy: "remove the file")
            }
            accounts[0].noticeURLs = demo.nodes.map {
                "http://\($0.host ?? "127.0.0.1"):\($0.httpPort)\(route)"
            }
            try Files.write(ProcessorAccount.json(accounts).bytes, to: path)
            let fields = processor.kind.credential(of: accounts[0])
            try send(
                fields, of: acquirer.id, merchant: merchant.flatMap { MerchantID($0) },
                to: demo.nodes[0])
        }
    }

    /// Retries until the cluster has its leaders and its version.
    private func send(
        _ fields: CredentialFields, of link: String, merchant: MerchantID?,
        to node: DemoSettings.Node
    ) throws(CommandFailure) {
        let request = LinkCredentialInput.request(link: link, merchant: merchant, .set(fields))
        let address = "\(node.host ?? "127.0.0.1"):\(node.adminPort)"
        // The two options are valid.
        let admin = try! AdminOption.parse([
            "--admin", address, "--operator", folder.operatorFolder,
        ])
        for remaining in (0..<Self.startSecondsMax * 20).reversed() {
            do {
                try admin.change(
                    request.action, request.input, body: request.body,
                    remedy: "its log is \(folder.log(of: node.id))")
                return
            } catch {
                guard remaining > 0, error.status != .badConfiguration else { throw error }
                usleep(50_000)
            }
        }
    }
}
