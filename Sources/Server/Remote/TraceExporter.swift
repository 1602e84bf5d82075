import FoundationEssentials
import NIOHTTP1
package import Telemetry
import Webhooks

/// Sends kept traces to a collector: OTLP over HTTP, in JSON. Every call blocks.
package struct TraceExporter: Sendable {
    private let server: HTTPConnections
    private let headers: [(String, String)]
    private let cluster: String
    private let node: String

    package init(
        endpoint: String, token: String?, authorities: String?, cluster: String, node: String
    ) throws {
        server = try HTTPConnections(url: endpoint, authorities: authorities, timeout: .seconds(10))
        headers =
            [("content-type", "application/json")]
            + (token.map { [("authorization", "Bearer \($0)")] } ?? [])
        self.cluster = cluster
        self.node = node
    }

    package func export(_ traces: [KeptTrace]) throws {
        var byNode: [String: [WireSpan]] = [:]
        for trace in traces {
            for (place, span) in trace.spans.enumerated() {
                byNode[span.node.isEmpty ? node : span.node, default: []].append(
                    WireSpan(place, of: trace))
            }
        }
        let resources = byNode.map { name, spans in
            ResourceSpans(
                resource: [
                    "attributes": [
                        KeyValue("service.name", "sunny"), KeyValue("service.namespace", cluster),
                        KeyValue("service.instance.id", name),
                    ]
                ], scopeSpans: [["spans": spans]])
        }
        let target = server.address.target == "/" ? "/v1/traces" : server.address.target
        let answer = try server.send(
            .POST, target, headers, Array(JSONEncoder().encode(["resourceSpans": resources])))
        guard (200..<300).contains(answer.status) else {
            throw RemoteError(description: "the collector answers \(answer.status)")
        }
    }
}

private struct ResourceSpans: Encodable {
    let resource: [String: [KeyValue]]
    let scopeSpans: [[String: [WireSpan]]]
}

private struct KeyValue: Encodable {
    let key: String
    let value: [String: String]

    init(_ key: String, _ text: String) {
        self.key = key
        value = [key == "http.response.status_code" ? "intValue" : "stringValue": text]
    }
}

private struct WireSpan: Encodable {
    private enum Kind: Int, Encodable { case `internal` = 1, server, client }

    let traceId: String
    let spanId: String
    let parentSpanId: String?
    let name: String
    private let kind: Kind
    let startTimeUnixNano: String
    let endTimeUnixNano: String
    var attributes: [KeyValue]
    let status: [String: Int]?
    var links: [[String: String]]?

    init(_ place: Int, of trace: KeptTrace) {
        let (span, first) = (trace.spans[place], trace.context.span)
        traceId = trace.context.traceID
        spanId = TraceContext.text(first + UInt64(place))
        parentSpanId = (place == 0 ? trace.parent : first + UInt64(span.parent)).map(
            TraceContext.text)
        name = span.name
        kind =
            switch span.name.prefix(while: { $0 != " " }) {
            case "acquirer", "webhook", "forward": .client
            case "serve": .server
            default: place == 0 ? .server : .internal
            }
        startTimeUnixNano = "\(span.start &+ trace.clockOffset)"
        endTimeUnixNano = "\(span.end &+ trace.clockOffset)"
        attributes = span.attributes.filter { !$0.value.isEmpty }.map { KeyValue($0.key, $0.value) }
        status = span.isError ? ["code": 2] : nil
        guard place == 0, let payment = trace.payment else { return }
        attributes.append(KeyValue("sunny.payment", payment))
        // The payment's later messages are in its own trace, and not in the caller's.
        guard trace.parent != nil else { return }
        let own = TraceContext(of: payment)
        links = [["traceId": own.traceID, "spanId": TraceContext.text(own.span)]]
    }
}
