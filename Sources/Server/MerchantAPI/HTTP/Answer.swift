import Primitives
package import Records
import Requests

/// A status and a body, before the headers that every answer has.
package struct Answer: Sendable {
    package var status: Int
    package var body: [UInt8]
    var rest: ReportDownload?
    package var contentType = "application/json"
    var shouldRetry: Bool?
    /// The id of the request that was answered first, when this answer repeats its.
    package var replayOf: String?
    /// The address that the request should have gone to.
    var location: String?
    package var errorCode: String?
    /// Of a command.
    package var outcome: Outcome?

    /// Written once, as a flood gets it thousands of times a second.
    static let shed = Answer(.overloaded)

    /// 200 with an object.
    package init(for viewer: Viewer, _ body: (inout JSONWriter) -> Void) {
        status = 200
        self.body = JSONWriter.object(for: viewer, body)
    }

    /// 200 with a page of a list.
    init<Item>(
        for viewer: Viewer, list items: [Item], url: String, hasMore: Bool,
        _ members: (inout JSONWriter, Item) -> Void
    ) {
        self.init(for: viewer) { writer in
            writer.list(url: url, hasMore: hasMore) { writer in
                for item in items { writer.object { members(&$0, item) } }
            }
        }
    }

    /// 200 with a merchant's bytes, which no browser is to show.
    package init(download bytes: [UInt8]) {
        status = 200
        body = bytes
        contentType = "application/octet-stream"
    }

    /// The answer of another server.
    init(status: Int, json: [UInt8]) {
        self.status = status
        body = json
    }

    package init(_ error: APIError, for viewer: Viewer = .stranger) {
        status = error.status
        errorCode = error.code
        shouldRetry = error.shouldRetry
        location = error.location
        body = JSONWriter.object(for: viewer) { $0.error(error) }
    }
}
