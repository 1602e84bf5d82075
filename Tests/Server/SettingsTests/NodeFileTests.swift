import Cluster
import ConfigText
import Connectors
import Environment
import Gateway
import Links
import MerchantAPI
import Node
import Payments
import Records
import Settings
import Testing
import WebWire

/// A configuration that is right; tests change a line of it.
private let sound = """
    cluster:
      name: one
    environment: development
    node:
      name: "no"
      region: eu-1
      jurisdiction: eu
      data_directory: data
      shards: 2
    listen:
      http: 127.0.0.1:0
      admin: "[::1]:8081"
    vault:
      software:
        key_file: /keys/node.key
    links:
      - name: acquirer
        address: localhost:8583
        mode: test
        answer_timeout: 1500ms
    merchants:
      - id: acct_0000000000000demo
        mode: live
        secret_key_digests:
          - 0123456789abcdef0123456789abcdef0123456789abcdef0123456789ABCDEF
    """

extension NodeFile {
    fileprivate var limits: BalanceLimits { configuration.gateway.balanceLimits }
}

private func failure(of text: String) -> CommandFailure? {
    do throws(CommandFailure) {
        _ = try NodeFile(path: "etc/node.yaml", text: text)
        return nil
    } catch {
        return error
    }
}

private func failure(replacing part: String, by other: String) -> CommandFailure? {
    failure(of: sound.replacing(part, with: other))
}

@Test(
    "A word for no value is no path", arguments: ["null", "~", "", "None", "off", "false", "<nil>"])
func unsetPaths(word: String) throws {
    for section in ["backup", "lake"] {
        let found = failure(of: sound + "\n\(section):\n  destination: \(word)\n")
        #expect(found?.what.contains("\(section).destination") == true)
    }
    let link = "    mode: test\n"
    let text =
        sound.replacing(link, with: link + "    folder: \(word)\n")
        + "\nwebhooks:\n  authorities: \(word)\n"
    let file = try NodeFile(path: "etc/node.yaml", text: text)
    #expect(file.webhooks.authorities == nil && file.configuration.gateway.sources.isEmpty)
}

@Test("A path is neither true nor in typographic quotes, and ./null is one")
func mistakenPaths() {
    for (path, isRight) in [("true", false), ("“/backups”", false), ("./null", true)] {
        #expect((failure(of: sound + "\nbackup:\n  destination: \(path)\n") == nil) == isRight)
    }
}

@Test(
    "The keyring's destination is apart from the backups and the data",
    arguments: [
        ("/b", "/b2", true), ("/b", "/b/", false), ("/b", "/k/../b/./k", false),
        ("/b", "data/k", false), ("s3://b/one", "s3://b/two", false), ("s3://b", "s3://k", true),
    ])
func keyringDestinations(backups: String, keyring: String, isRight: Bool) {
    let section = "\nbackup:\n  destination: \(backups)\n  keyring:\n    destination: \(keyring)\n"
    #expect((failure(of: sound + section) == nil) == isRight)
}

@Test("A configuration is read as it is written")
func readsSoundFile() throws {
    let file = try NodeFile(path: "etc/node.yaml", text: sound)
    #expect(file.clusterName == "one")
    #expect(file.httpAddress == SocketAddress(host: "127.0.0.1", port: 0))
    #expect(file.adminAddress == SocketAddress(host: "::1", port: 8081))
    #expect(!file.allowsInsecure)
    #expect(file.vault == .software(keyFile: "/keys/node.key"))
    let node = file.configuration
    // YAML would take a bare `no` for false.
    #expect(node.name == "no")
    #expect(node.dataDirectory == "etc/data")
    #expect(node.shardCount == 2)
    #expect(node.links.map(\.name) == ["acquirer"])
    #expect(node.links[0].answerTimeout == .milliseconds(1500))
    #expect(!node.links[0].isLive)
    #expect(node.merchants.count == 1)
    #expect(node.merchants[0].isLive)
    #expect(node.gateway.names.count == 1)
    #expect(node.merchants[0].keyDigest.suffix(2) == [0xCD, 0xEF])
}

/// The file with these keys in place of its link's address and mode.
private func withLink(_ keys: String) -> String {
    sound.replacing(
        "address: localhost:8583\n    mode: test", with: keys.replacing("; ", with: "\n    "))
}

@Test("A link over HTTPS has its processor's addresses, unless the file moves them")
func readsWebLinks() throws {
    func addresses(_ keys: String) throws -> [String?] {
        let web = try NodeFile(path: "node.yaml", text: withLink(keys)).configuration.links[0].web
        return [web?.addresses[.payments]?.text, web?.addresses[.files]?.text]
    }
    #expect(
        try addresses("kind: stripe; mode: live")
            == ["https://api.stripe.com/v1", "https://files.stripe.com/v1"])
    #expect(
        try addresses("kind: stripe; mode: test; address: http://127.0.0.1:9/a")
            == ["http://127.0.0.1:9/a", "http://127.0.0.1:9/v1"])
    #expect(
        try addresses("kind: stripe; mode: test; addresses: {files: 'https://b.example'}")
            == ["https://api.stripe.com/v1", "https://b.example/v1"])
    let own = try addresses("kind: adyen; mode: live; address: https://own.example/checkout/v72")
    #expect(own[1]?.hasPrefix("https://ca-live.adyen.com/") == true)
    let simulated = try addresses("kind: adyen; mode: live; address: http://localhost:9")
    #expect(simulated.allSatisfy { $0?.hasPrefix("http://localhost:9/") == true })
}

@Test(
    "Only its file says that a live Adyen account has no external settlement, also when shown",
    arguments: [
        ("mode: live", nil), ("mode: test", false),
        ("mode: live; external_settlement: false", false),
        ("mode: live; external_settlement: true", true),
    ] as [(String, Bool?)])
func readsExternalSettlement(keys: String, expected: Bool?) throws {
    let text = withLink("kind: adyen; address: http://localhost:9; \(keys)")
    let file = try NodeFile(path: "node.yaml", text: text)
    #expect(file.configuration.links[0].hasExternalSettlement == expected)
    let shown = file.effective.yaml.firstMatch(of: /external_settlement: (\w+)/)
    #expect(shown.flatMap { Bool(String($0.1)) } == expected)
}

private let debits =
    "kind: sepa; mode: test; folder: f; account: {name: A, iban: DE02120300000000202051}"

@Test(
    "The methods of a link are shown, and read again",
    arguments: [
        ("kind: stripe; mode: test; methods: [pix, card]", ["card", "pix"]),
        ("kind: paystack; mode: test; payer_page: http://127.0.0.1:9/payer", ["mobile_money"]),
        ("\(debits); creditor: {id: DE98ZZZ09999999999}", ["sepa_debit"]),
    ])
func showsMethods(keys: String, methods: [String]) throws {
    let shown = try NodeFile(path: "/etc/node.yaml", text: withLink(keys)).effective.yaml
    let again = try NodeFile(
        path: "/etc/node.yaml",
        text: shown.replacing("***", with: String(repeating: "a", count: 64))
            .replacing("    name: \"\"\n", with: "")
            .replacing("    publishable_key: \"\"\n", with: ""))
    #expect(again.configuration.links[0].methods.map(\.name) == methods)
    #expect(again.effective.yaml == shown)
}

@Test("The settings of a link over HTTPS are shown, and read again")
func showsWebLink() throws {
    let keys =
        "kind: stripe; mode: test; paid_to: merchant; card_numbers: true; "
        + "omit_parameters: [mit_exemption]"
    let shown = try NodeFile(path: "/etc/node.yaml", text: withLink(keys)).effective.yaml
    let again = try NodeFile(
        path: "/etc/node.yaml",
        text: shown.replacing("***", with: String(repeating: "a", count: 64))
            .replacing("    name: \"\"\n", with: "")
            .replacing("    publishable_key: \"\"\n", with: ""))
    let link = again.configuration.links[0]
    #expect(link.payee == .merchant && link.takesCardNumbers && link.web?.requestsPerSecond == 25)
    #expect(link.omittedParameters == ["mit_exemption"])
    #expect(link.quietPeriod == .seconds(5) && again.effective.yaml == shown)
}

@Test(
    "A mistake in a link over HTTPS is named",
    arguments: [
        ("kind: adyen; mode: test; methods: [mobile_money]", "one of card"),
        ("kind: stripe; mode: live; payer_page: http://127.0.0.1:9", "not simulated"),
        ("\(debits); creditor: {id: DE97ZZZ09999999999}", "check digits"),
        ("kind: paypal; mode: test", "iso8583 or stripe or adyen"),
        ("kind: stripe; mode: test; omit_parameters: [amount]", "mit_exemption"),
        ("kind: adyen; mode: live", "its own address"),
        ("kind: stripe; mode: test; address: http://api.example", "unencrypted"),
        ("kind: stripe; mode: test; address: api.example:443", "not a server's URL"),
        ("kind: stripe; mode: test; authority: /dev/null", "no certificate"),
        ("kind: stripe; mode: test; acquirer_id: 1", "no such setting"),
        ("address: localhost:1; mode: test; paid_to: merchant", "no such setting"),
    ])
func refusesWebLink(keys: String, words: String) throws {
    let found = try #require(failure(of: withLink(keys)))
    #expect((found.what + found.remedy).contains(words), "\(found)")
}

@Test("The example of a single node is right")
func readsExample() throws {
    let folder = #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
    let path = "/\(folder)/ClusterConfigs/single.yaml"
    let file = try NodeFile(path: path, text: contents(of: path))
    #expect(file.configuration.name == "node-1")
    #expect(file.configuration.dataDirectory == "/\(folder)/ClusterConfigs/../data/node-1")
}

@Test("Holds of the test world last as long as the file says, and seven days otherwise")
func readsHoldPeriod() throws {
    let plain = try NodeFile(path: "etc/node.yaml", text: sound)
    #expect(plain.configuration.gateway.testHoldSeconds == 604_800)
    let brief = try NodeFile(
        path: "etc/node.yaml", text: sound + "\ntest_mode:\n  hold_period: 90s\n")
    #expect(brief.configuration.gateway.testHoldSeconds == 90)
    let none = failure(of: sound + "\ntest_mode:\n  hold_period: 500ms\n")
    #expect(none?.status == .badConfiguration)
}

@Test("A merchant's limit is a number for every currency, or one for each that is named")
func readsBalanceLimits() throws {
    let id = try #require(MerchantID("acct_0000000000000demo"))
    func limit(_ lines: String) throws -> BalanceLimit? {
        let file = try NodeFile(path: "etc/node.yaml", text: sound + "\n" + lines)
        #expect(file.merchants.first?.balanceLimit == file.limits[id, isLive: true])
        #expect(file.limits[id, isLive: false] == nil)
        return file.limits[id, isLive: true]
    }
    #expect(try limit("") == nil)
    #expect(try limit("    negative_balance_limit: 0") == .everywhere(0))
    #expect(try limit("    negative_balance_limit: 70000") == .everywhere(70_000))
    let (usd, jpy, eur) = ("usd", "jpy", "eur")
    let named = try limit("    negative_balance_limit: {usd: 5000, jpy: 9}")
    #expect(named?.minorUnits(in: Currency(code: usd)!) == 5000)
    #expect(named?.minorUnits(in: Currency(code: jpy)!) == 9)
    #expect(named?.minorUnits(in: Currency(code: eur)!) == 0)
}

@Test(
    "A limit that is none is refused",
    arguments: [
        ("-1", "merchants[0].negative_balance_limit must be a number from 0 to"),
        ("1.5", "merchants[0].negative_balance_limit must be a number from 0 to"),
        ("1000000000000001", "merchants[0].negative_balance_limit must be a number from 0 to"),
        ("{}", "merchants[0].negative_balance_limit: it names no currency"),
        ("[1]", "merchants[0].negative_balance_limit must be a number from 0 to"),
        ("{usd: -5}", "merchants[0].negative_balance_limit.usd must be a number from 0 to"),
        ("{usdd: 5}", "unknown key merchants[0].negative_balance_limit.usdd"),
    ])
func refusesBalanceLimit(value: String, message: String) throws {
    let text = sound + "\n    negative_balance_limit: \(value)"
    let found = try #require(failure(of: text))
    #expect(found.what.hasPrefix(message), "\(found)")
}

@Test("Two entries of a merchant and mode say the same of its limit")
func refusesTwoLimits() throws {
    func twins(_ first: String, _ second: String) -> String {
        let digest = String(repeating: "ab", count: 32)
        let twin = "id: acct_0000000000000demo, mode: live, secret_key_digests: [\(digest)]"
        return sound + first + "\n  - {\(twin)\(second)}"
    }
    let line = "\n    negative_balance_limit: 5"
    #expect(failure(of: twins(line, "")) != nil)
    #expect(failure(of: twins("", ", negative_balance_limit: 5")) != nil)
    let other = failure(of: twins(line, ", negative_balance_limit: 6"))
    #expect(other?.what.contains("a different limit") == true)
    #expect(failure(of: twins(line, ", negative_balance_limit: 5")) == nil)
}

@Test("A limit is shown as the file writes it")
func showsBalanceLimit() throws {
    for line in ["negative_balance_limit: 70000", "negative_balance_limit: {usd: 5000, jpy: 9}"] {
        let text = sound + "\n    name: Shop\n    publishable_key: pk_live_1\n    " + line
        let file = try NodeFile(path: "/etc/node.yaml", text: text)
        let shown = file.effective.yaml.replacing(
            "\"***\"", with: String(repeating: "ab", count: 32))
        let again = try NodeFile(path: "/etc/node.yaml", text: shown)
        #expect(again.merchants[0].balanceLimit == file.merchants[0].balanceLimit)
        #expect(again.merchants[0].balanceLimit != nil)
    }
}

@Test("An unknown key is refused with its line and the nearest key")
func refusesUnknownKey() {
    let slip = failure(replacing: "  shards: 2", by: "  shard: 2")
    #expect(slip?.place == "etc/node.yaml:9")
    #expect(slip?.what == "unknown key node.shard")
    #expect(slip?.remedy == "did you mean shards?")
    #expect(slip?.status == .badConfiguration)
    let stranger = failure(replacing: "answer_timeout: 1500ms", by: "colour: red")
    #expect(stranger?.what == "unknown key links[0].colour")
    #expect(stranger?.remedy.hasPrefix("the keys here are name, address") == true)
}

@Test("A key that stands twice, or is missing, is refused with its place")
func refusesDoubleAndMissing() {
    let double = failure(replacing: "  region: eu-1", by: "  region: eu-1\n  region: us-1")
    #expect(double?.what == "this is not YAML: a key stands twice: region")
    #expect(double?.place?.hasPrefix("etc/node.yaml:") == true)
    let missing = failure(replacing: "  region: eu-1\n", by: "")
    #expect(missing?.what == "node.region is missing")
}

@Test(
    "A value of the wrong form is refused and not repeated",
    arguments: [
        ("shards: 2", "shards: 0", "node.shards must be a number from 1 to 16384"),
        (
            "shards: 2", "cache_megabytes: 0",
            "node.cache_megabytes must be a number from 1 to 65536"
        ),
        ("mode: test", "mode: tset", "links[0].mode must be test or live"),
        ("1500ms", "1500", "links[0].answer_timeout must be a time of 1ms to 60min"),
        ("1500ms", "61min", "links[0].answer_timeout must be a time of 1ms to 60min"),
        ("localhost:8583", "localhost", "links[0].address: the port"),
        ("localhost:8583", "localhost:70000", "links[0].address: the port"),
        ("acct_0000000000000demo", "acct_1", "merchants[0].id must be an account"),
        ("ABCDEF\n", "ABCDE\n", "merchants[0].secret_key_digests must be the SHA-256"),
        ("name: one", "name: [a, b]", "cluster.name must be 1 to 63 letters"),
        ("development", "staging", "environment must be development or production"),
    ])
func refusesWrongValue(part: String, other: String, message: String) throws {
    let found = try #require(failure(of: (sound + "\n").replacing(part, with: other)))
    #expect(found.what.hasPrefix(message), "\(found)")
    #expect(found.place?.hasPrefix("etc/node.yaml:") == true)
}

@Test("What is not YAML is refused with the line")
func refusesBrokenFile() {
    #expect(failure(of: "")?.what == "the file is empty")
    #expect(failure(of: "- 1")?.what == "the file must be a mapping")
    let torn = failure(of: "cluster:\n  name: one\n \"")
    #expect(torn?.what.hasPrefix("this is not YAML") == true)
    #expect(torn?.place?.hasPrefix("etc/node.yaml:") == true)
}

@Test("Production refuses the software vault")
func refusesSoftwareVaultInProduction() {
    let found = failure(replacing: "development", by: "production")
    #expect(found?.what.hasPrefix("vault.software") == true)
}

@Test("Card numbers cross a network in clear only where that is asked for")
func refusesOpenListener() throws {
    #expect(failure(replacing: "127.0.0.1:0", by: "0.0.0.0:80")?.place == "etc/node.yaml:11")
    let asked = sound.replacing("127.0.0.1:0", with: "0.0.0.0:80") + "\ninsecure_listen: true"
    #expect(try NodeFile(path: "node.yaml", text: asked).allowsInsecure)
    let admin = asked.replacing("\"[::1]:8081\"", with: "10.0.0.1:81")
    #expect(failure(of: admin)?.what.hasPrefix("listen.admin") == true)
}

@Test("Names of links and keys of merchants are unique")
func refusesTwins() {
    let link = "  - {name: acquirer, address: \"localhost:1\", mode: live}\nmerchants:"
    #expect(failure(replacing: "merchants:", by: link)?.what.contains("two links") == true)
    let digest = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789ABCDEF"
    let other = "\(digest)\n      - \(digest)"
    #expect(failure(replacing: digest, by: other)?.what.contains("two merchants") == true)
}

@Test("Times, switches and paths are read as people write them, or refused with the right form")
func readsWrittenForms() throws {
    for (time, seconds) in [("10 s", 10), ("1m", 60), ("1h", 3600), ("2min", 120)] {
        let text = sound.replacing("1500ms", with: time)
        let file = try NodeFile(path: "etc/node.yaml", text: text)
        #expect(file.configuration.links[0].answerTimeout == .seconds(seconds), "\(time)")
    }
    for word in ["True", "yes", "ON", "true"] {
        let file = try NodeFile(path: "etc/node.yaml", text: "insecure_listen: \(word)\n" + sound)
        #expect(file.allowsInsecure, "\(word)")
    }
    for path in ["~/sunny", "~", "$HOME/sunny", "/var/${NAME}"] {
        let failure = failure(replacing: "directory: data", by: "directory: \(path)")
        #expect(failure?.what.contains("is not replaced here") == true, "\(path)")
    }
    let tab = failure(replacing: "  region: eu-1", by: "\tregion: eu-1")
    #expect(tab?.what == "a tab stands where the line is indented")
    #expect(tab?.place == "etc/node.yaml:6")
    let url = failure(replacing: "localhost:8583", by: "http://localhost:8583")
    #expect(url?.remedy == "write localhost:8583")
}

@Test("Proxies are read, and shown as they can be read again")
func readsProxies() throws {
    let plain = try NodeFile(path: "etc/node.yaml", text: sound)
    #expect(plain.trustedProxies.isEmpty && !plain.usesProxyProtocol)
    let text =
        "trusted_proxies: [10.0.0.0/24, \"::1\", \"fd00::\"]\n"
        + sound.replacing("listen:\n", with: "listen:\n  proxy_protocol: true\n")
    let file = try NodeFile(path: "etc/node.yaml", text: text)
    #expect(file.trustedProxies.map(\.description) == ["10.0.0.0/24", "::1", "fd00::"])
    let shown = file.effective.yaml
    #expect(shown.contains("  proxy_protocol: true\n"))
    #expect(shown.contains("trusted_proxies:\n  - 10.0.0.0/24\n  - \"::1\"\n  - \"fd00::\""))
    for wrong in ["[lb.example]", "[10.0.0.0/33]", "10.0.0.1"] {
        #expect(failure(of: "trusted_proxies: \(wrong)\n" + sound)?.place == "etc/node.yaml:1")
    }
}

private let withBank =
    sound.replacing("1500ms", with: "1500ms\n    folder: acquirer.files") + """

        banks:
          - name: bank
            mode: test
            folder: bank.files
            format: iso20022
            account: {name: Sunny, iban: de89 3704 0044 0532 0130 00, bic: cobadeffxxx}
            transfers: [{link: acquirer, text: ACQUIRER}]
        """

@Test("A bank's account is read as people type it, and shown as it is used")
func readsBank() throws {
    let shown = try NodeFile(path: "/etc/node.yaml", text: withBank).effective.yaml
    #expect(shown.contains("DE89370400440532013000") && shown.contains("pain.001.001.09"))
}

@Test(
    "A wrong bank is refused by its key",
    arguments: [
        ("0130 00", "0130 01", "iban"), ("cobadeffxxx", "coba", "bic"),
        ("link: acquirer", "link: other", "link: no link with a folder"),
        ("iso20022", "mt101", "format"),
        ("iso20022", "sunny", "account"),
    ])
func refusesBank(part: String, other: String, key: String) throws {
    let refusal = try #require(failure(of: withBank.replacing(part, with: other)))
    #expect("\(refusal)".contains(key))
}

@Test("A new node's file has no default that an older release refuses")
func joinsWithoutNewKeys() throws {
    func joined(_ settings: String) throws -> String {
        let text =
            sound.replacing("software:\n    key_file: /keys/node.key", with: "pkcs11: \(settings)")
            + "\nbanks: [{name: bank, mode: test, folder: bank.files}]"
        let address = try #require(SocketAddress("127.0.0.1:7000"))
        return try NodeFile(path: "/etc/node.yaml", text: text).joined(
            by: ClusterPlan.Node(id: nil, name: "new", region: "eu-1", address: address),
            asking: [], http: address, admin: address
        ).yaml
    }
    let usual = try joined("{folder: vault}")
    for key in ["probe_interval:", " timeout:", "format:"] { #expect(!usual.contains(key)) }
    #expect(try joined("{folder: vault, probe_interval: 5s}").contains("probe_interval:"))
}
