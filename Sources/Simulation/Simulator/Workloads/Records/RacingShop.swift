import Primitives

/// A merchant's programs that send commands at about the same moment.
final class RacingShop {
    struct Command {
        /// The name under which its answers are counted.
        let name: String
        let path: String
        var form = ""
        var method = "POST"
        /// The key that it adds to its object's metadata.
        var mark: String?
    }

    let gateway: GatewayWorld
    let client: ShopClient
    /// Injects a fault within a race; nil for none.
    var strike: (() -> Void)?
    /// Set when the cluster dies ahead of a restore: the round ends at its next answer.
    var isInterrupted = false
    /// The objects that its commands have made or changed.
    private(set) var ids: Set<String> = []
    var isClosing = false
    var counts: [String: Int] = [:]
    private(set) var violations: [String] = []
    /// The confirmed updates. Each adds a key of its own, so that a lost one shows.
    var marks: [(path: String, key: String, answeredAt: Duration)] = []
    private var nameCount = 0
    private var world: World { gateway.world }

    init(_ gateway: GatewayWorld, _ client: ShopClient) {
        (self.gateway, self.client) = (gateway, client)
        client.refusals += [401, 403, 404, 409]
    }

    func newName(_ prefix: String) -> String {
        nameCount += 1
        return "\(prefix)\(nameCount)"
    }

    /// The fields of a payer's page, with a good card.
    func cardForm(_ holder: String) -> String {
        let name = (newName("form") + String(repeating: "x", count: 22)).prefix(22)
        return "form=\(name)&card[number]=4242424242424242&card[cvc]=123&expiry=12/40"
            + "&name=\(holder)&email=payer@shop.example"
    }

    func expect(_ isKept: Bool, _ violation: @autoclosure () -> String) {
        if !isKept, !isInterrupted { violations.append("P9 " + violation()) }
    }

    func update(_ path: String) -> Command {
        let key = newName("mark")
        return Command(name: "update", path: path, form: "metadata[\(key)]=1", mark: key)
    }

    /// Sends one request, and runs the world until its answer.
    func ask(_ method: String, _ path: String, _ form: String = "") throws -> JSONText {
        var answer = JSONText.null
        client.send(method, path, form) { answer = $0 }
        try awaitAnswers()
        return answer
    }

    /// Returns the id of the new object.
    func create(_ path: String, _ form: String) throws -> String {
        let answer = try ask("POST", path, form)
        guard let id = answer["id"]?.text else {
            let reason = answer["error"]?["message"]?.text ?? ""
            throw WorldFailure.violated("P1 \(path) was refused: \(reason)", elapsed: world.elapsed)
        }
        ids.insert(id)
        return id
    }

    /// Sends the commands in any order, some of them twice under one key. Returns the ids in the
    /// accepted answers, by the commands' names.
    ///
    /// - Parameter faultOdds: one of so many such races meets a fault.
    @discardableResult
    func race(_ commands: [Command], faultOdds: UInt64 = 5) throws -> [String: [String]] {
        // From less than a commit to several.
        let window = client.pick([10, 80, 250]) ?? 0
        var answers: [Int: JSONText] = [:]
        for (place, command) in commands.enumerated() {
            let key = newName(client.name + "-race")
            for _ in 0..<(client.random.chance(1, in: 4) ? 2 : 1) {
                sometime(within: window) { [self] in
                    client.send(command.method, command.path, command.form, key: key) { answer in
                        // A deletion takes no key, and a closing refuses replays too.
                        if let first = answers[place], command.method == "POST", !self.isClosing {
                            let both = [first, answer].map {
                                ($0["id"] ?? $0["error"]?["message"])?.text ?? ""
                            }
                            self.expect(
                                first["id"] == answer["id"],
                                "\(command.name) has two answers: \(both)")
                        }
                        if answers[place]?["id"] == nil { answers[place] = answer }
                    }
                }
            }
        }
        if let strike, client.random.chance(1, in: faultOdds) {
            sometime(within: window + 80, strike)
        }
        try world.run(for: .milliseconds(window + 1))
        try awaitAnswers()
        var accepted: [String: [String]] = [:]
        for (place, command) in commands.enumerated() {
            // The payment page answers with the next address or a message. Settings have no id.
            let id = ["id", "next", "object"].compactMap { answers[place]?[$0]?.text }.first
            counts[command.name + (id == nil ? "_refused" : ""), default: 0] += 1
            guard let id else { continue }
            accepted[command.name, default: []].append(id)
            ids.insert(id)
            if let key = command.mark { marks.append((command.path, key, world.elapsed)) }
        }
        return accepted
    }

    private func sometime(within milliseconds: Int, _ action: @escaping () -> Void) {
        let delay = Int.random(in: 0...milliseconds * 1000, using: &client.random)
        world.schedule(after: .microseconds(delay), action)
    }

    private func awaitAnswers() throws {
        let isDone = try gateway.run(forCalm: .seconds(120)) { client.openCount == 0 }
        if !isDone { throw WorldFailure.violated("P7 a command hangs", elapsed: world.elapsed) }
        if isInterrupted { throw RestoreInterruption() }
    }
}
