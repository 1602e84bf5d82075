import Payments
import WebWire

/// Decides which texts may leave the operator's hands in a debug bundle.
///
/// A text is kept only if its field is on a list, so a field that is added later is withheld until
/// it is listed. Kept texts are the program's own words, ids, and the names of nodes, links and
/// regions. `scrub` is a second guard for those that quote an error.
package enum Redaction {
    static let mask = "***"

    /// Entries are `KEY`, or `PARENT.KEY` where the key alone is too wide.
    private static let pageKeys = names(
        """
        address algorithm archive archive_awaited at blocked_by breaker certificate_end clock
        cluster core_rule_set created destruction differences.fees differences.jurisdictions
        differences.links differences.merchants expires failure firewall_mode health held_back_by
        held_jurisdictions home hsm_module id jurisdiction last_id leader link
        links_without_credential machine mechanism minimum_tls mode next_rotation node obstacle
        outcome owner phase custody.place reasons region replicas role session set slots source
        stage standing step survive to topology_leader trouble unfit use vault verdict.reason
        versions zone certificates.name figures.name flags.name links.name members.name nodes.name
        state work.name
        """)

    private static let configurationKeys = names(
        """
        answer_timeout archive_interval connect_timeout data_directory dialect echo_interval
        environment format hold_period home interval jurisdiction kind machine methods minimum_tls
        mode module omit_parameters order_version pack paid_to probe_interval query_timeout
        quiet_period region replace_after role signer slower_than survive timeout upgrade zone
        banks.name cluster.id cluster.name links.name listen.admin listen.cluster listen.http
        listen.https links.address merchants.id node.name nodes.address nodes.name regions.name
        """)

    private static let metricLabels = names(
        """
        action answer assessment bound cause certificate commit event kind le limit link mechanism
        member mode node outcome overloaded pack peer queue reason region route rule shard side
        state status status_class to trouble version work
        """)

    static func names(_ list: String) -> Set<String> {
        Set(list.split(whereSeparator: \.isWhitespace).map { String($0) })
    }

    /// An admin page with its numbers, flags and listed texts. Nil if it is not JSON.
    package static func page(_ json: [UInt8]) -> [UInt8]? {
        JSONValue(parsing: json).map { filter($0, keeping: pageKeys).bytes }
    }

    /// The same for an effective configuration.
    package static func configuration(_ json: [UInt8]) -> [UInt8]? {
        JSONValue(parsing: json).map { filter($0, keeping: configurationKeys).bytes }
    }

    private static func filter(
        _ value: JSONValue, keeping kept: Set<String>, parent: String = "", key: String = ""
    ) -> JSONValue {
        switch value {
        case .null, .bool, .number: value
        case .string(let text):
            .string(kept.contains(key) || kept.contains("\(parent).\(key)") ? scrub(text) : mask)
        case .array(let elements):
            .array(elements.map { filter($0, keeping: kept, parent: parent, key: key) })
        case .object(let members):
            .object(
                members.map {
                    JSONValue.Member(
                        scrub($0.name), filter($0.value, keeping: kept, parent: key, key: $0.name))
                })
        }
    }

    /// The samples of a Prometheus exposition, with the values of the listed labels.
    package static func metrics(_ text: String) -> String {
        var result = ""
        for line in text.split(separator: "\n") where !line.hasPrefix("#") {
            var label = ""
            var value: String?
            var isEscaped = false
            // By scalars, as a combining mark would join the quote before it.
            for scalar in line.unicodeScalars {
                if value != nil, isEscaped || scalar != "\"" {
                    value?.unicodeScalars.append(scalar)
                    isEscaped = !isEscaped && scalar == "\\"
                } else if let whole = value {
                    result += "\"\(metricLabels.contains(label) ? scrub(whole) : mask)\""
                    value = nil
                } else if scalar == "\"" {
                    value = ""
                } else {
                    result.unicodeScalars.append(scalar)
                    if scalar != "=" { label.unicodeScalars.append(scalar) }
                    if scalar == "{" || scalar == "," { label = "" }
                }
            }
            result += "\n"
        }
        return result
    }

    /// Masks keys, e-mail addresses, URLs with credentials or a query, card numbers and operators'
    /// names in one line.
    package static func scrub(_ line: String) -> String {
        let operatorPrefix = SafeguardsPage.Certificate.operatorPrefix
        if line.hasPrefix(operatorPrefix) { return operatorPrefix + mask }
        let words = line.split(separator: " ", omittingEmptySubsequences: false).map {
            isSecret($0) ? mask : String($0)
        }
        // The addresses in a backtrace may consist of decimal digits only.
        let prose = words.filter { !$0.contains("0x") }.joined(separator: " ")
        let text = words.joined(separator: " ")
        return CardNumber.appears(in: prose) ? String(text.map { $0.isNumber ? "*" : $0 }) : text
    }

    private static func isSecret(_ word: Substring) -> Bool {
        let bytes = word.utf8
        if bytes.contains(UInt8(ascii: "_")),
            ["k_live_", "k_test_", "whsec_", "_secret_"].contains(where: { word.contains($0) })
        {
            return true
        }
        return bytes.drop { $0 != UInt8(ascii: "@") }.contains(UInt8(ascii: "."))
            || bytes.contains { $0 == UInt8(ascii: "@") || $0 == UInt8(ascii: "?") }
                && word.contains("://")
    }
}
