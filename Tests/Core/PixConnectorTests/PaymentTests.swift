import Connectors
import Payments
import PixConnector
import Primitives
import Processors
import Testing
import WebWire

@Suite("Pix charges and refunds")
struct PaymentTests {
    @Test("the simulated code is that of the central bank's published example")
    func code() {
        let location = "pix.example.com/8b3da2f39a4140d1a91abd93113bd441"
        #expect(
            BRCode.text(location: location, name: "Fulano de Tal", city: "BRASILIA")
                == "00020101021226700014br.gov.bcb.pix2548\(location)5204000053039865802BR"
                + "5913Fulano de Tal6008BRASILIA62070503***630464E4")
    }

    @Test("a debtor needs a number and a name, which stays text")
    func debtor() throws {
        let name = "Zé\",\"chave\":\"x" + String(repeating: "ã", count: 300)
        let named = try Purchase(taxID: .cpf, name: name)
        try named.ask()
        let short = JSONValue.string(String(name.prefix(200)))
        #expect(named.sandbox.lastBody["devedor"] == ["cpf": "12345678909", "nome": short])
        #expect(named.sandbox.lastBody["valor"] == ["original": "20.05"])
        try Purchase(at: named.sandbox, taxID: .cpf).ask()
        #expect(named.sandbox.lastBody["devedor"] == .null)
        #expect(named.sandbox.story == [.request, .request])
    }

    @Test(
        "a look-up and a close tell all money, whatever its amount",
        arguments: [
            ("pay", [2005]), ("pay_twice", [2005, 2005]), ("pay_more", [2205]),
            ("pay_less", [1805]),
        ] as [(String, [Int64])])
    func credits(_ act: String, _ amounts: [Int64]) throws {
        let purchase = try Purchase()
        #expect(try purchase.ask() == purchase.lookUp())
        purchase.act(act)
        #expect(try purchase.lookUp().credits.map(\.amount) == amounts)
        #expect(try purchase.close() == purchase.lookUp())
    }

    @Test("only a removal proves a close, and money may still come")
    func close() throws {
        let purchase = try Purchase()
        #expect(try purchase.close() == .notFound)
        #expect(purchase.act("pay") == 404)
        try purchase.ask()
        purchase.sandbox.faults = [.refuse]
        #expect(try purchase.close() == .notFound)
        #expect(try [purchase.close(), purchase.close()] == [.approved(), .approved()])
        #expect(try purchase.lookUp().isDeclined)
        #expect(["steal", "decline", "pay"].map(purchase.act) == [400, 409, 200])
        #expect(try purchase.close().credits.count == 1)
    }

    @Test(
        "a charge that may exist is unknown, and a refused one rejected",
        arguments: [
            (.storedError, .unknown), (.unknownStatus, .unknown), (.otherAmount, .unknown),
            (.keyRevoked, .rejected), (.rateLimited, .rejected), (.decline("05"), .rejected),
        ] as [(CallFault, Reading)])
    func faults(_ fault: CallFault, _ expected: Reading) throws {
        let purchase = try Purchase()
        purchase.sandbox.faults = [fault]
        #expect(try purchase.ask() == expected)
        #expect(purchase.sandbox.story.isEmpty == (expected == .rejected))
    }

    @Test(
        "an answer that does not fit tells of no money",
        arguments: [
            ("20.05", "20,05"), ("20.05", "20.5"), ("20.05", "-20.05"), ("20.05", "0.00"),
            ("20.05", "99999999999999999999.00"), ("\"20.05\"", "20.05"), ("E9999", "../.."),
            ("23456", "23457"), ("\"pix\":", "\"other\":"), ("T08:", "T25:"), ("]}", ""),
        ])
    func unreadable(_ old: String, _ new: String) throws {
        let purchase = try Purchase().paid()
        purchase.sandbox.distort = { $0.replacing(old, with: new) }
        #expect(try [purchase.lookUp(), purchase.close()] == [.unknown, .unknown])
    }

    @Test("a repeated refund acts once, and its result comes later")
    func refund() throws {
        let purchase = try Purchase().paid()
        let (sandbox, refund) = (purchase.sandbox, purchase.refund(500))
        sandbox.faults = [.storedError]
        #expect(try [sandbox.perform(refund), sandbox.perform(refund)] == [.unknown, .accepted()])
        #expect(try purchase.notices() == [])
        sandbox.pass(hours: 1)
        #expect(try purchase.notices() == [ProcessorNotice(refund.reference, .done)])
        #expect(try sandbox.perform(refund) == .approved())
        #expect(try sandbox.perform(purchase.refund(1506)).isDeclined)
        #expect(sandbox.story == [.request, .credit, .refund])
    }

    @Test("a repetition is not refused while the first sending may be under way")
    func underWay() throws {
        let purchase = try Purchase().paid()
        var refund = purchase.refund(9999, isRepeat: true)
        #expect(try purchase.sandbox.perform(refund) == .unknown)
        refund.isKeyExpired = true
        #expect(try purchase.sandbox.perform(refund).isDeclined)
    }

    @Test("a bank may say with 400 that it has no such charge or refund")
    func missing() throws {
        let (lost, purchase) = (try Purchase(), try Purchase().paid())
        func answer(_ name: String, at sandbox: Sandbox) {
            sandbox.restate = { $0 == 404 ? 400 : $0 }
            sandbox.distort = { $0.contains("NaoEncontrad") ? #"{"nome":"\#(name)"}"# : $0 }
        }
        answer("cobranca_nao_encontrada", at: lost.sandbox)
        #expect(try lost.close() == .notFound)
        var late = purchase.refund(9999, isRepeat: true)
        late.isKeyExpired = true
        answer("devolucao_nao_encontrada", at: purchase.sandbox)
        #expect(try purchase.sandbox.perform(late).isDeclined)
        answer("valor_invalido", at: purchase.sandbox)
        #expect(try purchase.sandbox.perform(late) == .unknown)
        #expect(try purchase.sandbox.perform(purchase.refund(9999)).isDeclined)
    }

    @Test("a refusal has the bank's name of it, and an everyday step is none")
    func reasons() {
        func reason(_ call: String, _ status: Int, _ body: String) -> String? {
            let answer = WebAnswer(to: call, status: status, body: Array(body.utf8))
            return PixConnector().refusal(in: answer.message)?.text
        }
        let problem = #"{"type":"a/CobOperacaoInvalida","violacoes":[{"propriedade":"cob.chave"}]}"#
        #expect(reason("charge", 400, problem) == "CobOperacaoInvalida (cob.chave)")
        #expect(reason("refund", 400, #"{"nome":"valor_invalido"}"#) == "valor_invalido")
        #expect(reason("list", 403, "<html>") == "http_403")
        #expect(reason("remove", 400, problem) == nil && reason("charge", 500, problem) == nil)
        #expect(reason("read_charge", 400, #"{"nome":"cobranca_nao_encontrada"}"#) == nil)
    }

    @Test("a proxy's page does not refuse a refund")
    func proxy() throws {
        let purchase = try Purchase().paid()
        purchase.sandbox.distort = { _ in "<html>Bad Request</html>" }
        #expect(try purchase.sandbox.perform(purchase.refund(9999)) == .unknown)
    }

    @Test("a callback only names charges to look up, each once")
    func callback() throws {
        func notices(_ text: String) throws -> [ProcessorNotice] {
            try PixConnector().notices(
                in: WebRequest("POST", "/", body: Array(text.utf8)),
                credential: LinkCredential(apiKey: Secret(""), noticeSecrets: []), isLive: true,
                now: Sandbox.start)
        }
        let reference = try Purchase().reference
        let own = #"{"txid":"\#(reference)","valor":"20.05"}"#
        #expect(
            try notices(#"{"pix":[\#(own),{"txid":"other"},7,\#(own)]}"#)
                == [ProcessorNotice(reference, .changed)])
        #expect(try notices("") + notices(#"{"evento":"teste"}"#) == [])
        #expect(throws: NoticeFault.unreadable) { try notices("<pix/>") }
    }

    @Test("a live link needs a client certificate")
    func credential() {
        let credential = LinkCredential(
            apiKey: Secret("s"), noticeSecrets: [], account: "+5561912345678", clientID: "c")
        #expect(PixConnector().objection(to: credential, isLive: false) == nil)
        #expect(PixConnector().objection(to: credential, isLive: true) != nil)
    }
}
