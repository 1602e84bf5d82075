import Gateway
import Payments
import Primitives
import Records

// Messages of the console, from version 7 on.
extension WireSamples {
    private static let member = TeamMemberID(stem: Samples.method.id.stem)
    private static let time = Timestamp(milliseconds: 1_798_000_000_000)
    private static let signIn = ConsoleSignIn(digest: "cookie", address: "::1", agent: "browser")
    private static let passkey = TeamCredential.passkey(
        Passkey(id: "id", publicKey: "der", name: "phone", counter: 1, created: time))
    private static let invitation = TeamCommand.invite(
        email: "ada@shop.example", .support, digest: "link", by: nil)
    private static let joining = TeamCommand.join(
        member,
        TeamEnrollment(
            invitationDigest: "link", name: "Ada",
            credential: .password(TeamPassword(hash: "hash", totpSecret: "secret", step: 1)),
            recoveryDigests: ["one"], signIn: signIn))
    private static let joined = [invitation, joining, .own(member, .add(passkey, signIn: ""))]
        .reduce([TeamMember]()) { team, command in
            [try! command.decide(on: team, of: Samples.merchant, newID: member, now: time)]
        }[0]

    static let consoleCommands: [(name: String, command: MerchantCommand)] = {
        let changes: [AccessChange] = [
            .signIn(.code(step: 2), signIn), .signIn(.recoveryCode(digest: "one"), signIn),
            .signIn(.passkey(id: "id", challenge: time, counter: 2), signIn), .wrongCode,
            .touch(signIn: "cookie"), .signOut(signIn: "cookie"),
            .add(passkey, signIn: "cookie"), .removePasskey(id: "id"),
            .setRecoveryCodes(digests: ["two"]),
        ]
        let commands =
            [invitation, joining, .setRole(member, .owner, by: member), .remove(member, by: nil)]
            + changes.map { .own(member, $0) }
        let action = TeamAction(
            by: joined, from: "::1", "refund.create", object: "pi_1", isLive: true)
        return commands.map { ("team", .object(.team($0))) } + [
            ("acted", .object(.log(.acted(action))))
        ]
    }()

    static let consoleQueries: [(name: String, query: MerchantQuery)] = {
        let queries: [ConsoleQuery] = [
            .member(member), .memberWithEmail("ada@shop.example"),
            .memberWithInvitation(digest: "link"), .totals(fromHour: 499_000),
            .delivery(EndpointID(stem: member.stem)),
            .changes(of: Samples.merchant, before: 7, limit: 10),
            .events(of: Samples.payment(1), from: 1, through: 2),
        ]
        let team = ObjectPage(
            kind: .all(.teamMember), limit: 1, cursor: nil, createdFrom: nil, createdThrough: nil)
        return queries.map { ("console", .console($0)) } + [("teamMembers", .objects(team))]
    }()

    static let consoleReplies: [(name: String, reply: QueryReply)] = [
        ("teamMember", .object(.teamMember(joined))), ("report", .report(.totals([]))),
        ("report", .report(.changes([], hasMore: true))),
        (
            "report",
            .report(
                .delivery(
                    DeliveryProgress(endpoint: EndpointID(stem: member.stem), next: 3), feedEnd: 4,
                    waiting: ["evt_1", nil]))
        ),
    ]
}
