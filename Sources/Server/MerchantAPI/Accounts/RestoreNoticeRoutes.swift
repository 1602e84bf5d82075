import Payments
import Primitives
import Records
import Requests

enum RestoreNoticeRoutes {
    static let resource = RecordResource(
        kind: .restoreNotice, url: "/v1/restore_notices", prefix: RestoreNoticeKind.prefix,
        name: "restore notice")

    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/restore_notices", .plain, resource.list,
            key: .account, team: .read, feature: .restoreNotices),
        .query(
            "GET", "/v1/restore_notices/:id", .plain, resource.retrieve,
            key: .account, team: .read, feature: .restoreNotices),
        .command(
            "POST", "/v1/restore_notices/:id/confirm", .plain, confirm,
            key: .account, team: .develop, feature: .restoreNotices),
    ]

    private static func confirm(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = RestoreNoticeID(stem: try resource.stem(text))
        try parameters.finish()
        return .object(.command(.edit(.confirmRestore(id))))
    }
}

extension RestoreNotice: APIObject {
    var resource: APIResource { .account }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _: Expansion) {
        writer.member("id", id.description)
        writer.member("object", "restore_notice")
        writer.member("confirmed_at", confirmed?.seconds)
        writer.member("created", until.seconds)
        writer.member("livemode", owner.isLive)
        writer.object("lost_period") { writer in
            writer.member("end", until.seconds)
            writer.member("start", from.seconds)
        }
        writer.member("renewals_resume_at", resumes?.seconds)
        writer.member("settings_as_of", restored.seconds)
    }
}
