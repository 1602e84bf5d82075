/// The configuration of the Core Rule Set for an API whose fields hold names and descriptions:
/// paranoia level 1, and the first match decides.
enum RuleTuning {
    /// The files of rules that are loaded, by the number that their ids begin with. Multipart
    /// bodies (922) are left to the API's own parser.
    static let kinds: KeyValuePairs<Int, String> = [
        911: "forbidden method", 913: "scanner", 920: "protocol violation", 921: "protocol attack",
        930: "local file inclusion", 931: "remote file inclusion", 932: "command injection",
        933: "PHP injection", 934: "Node.js injection", 941: "cross-site scripting",
        942: "SQL injection", 943: "session fixation", 944: "Java injection",
    ]

    /// Rules that match ordinary texts too. They apply only to a field with a second sign of code.
    private static let conditions: [(rules: String, sign: String)] = [
        // "Lamp; cat food": a substitution, an option, a path or a redirection.
        ("932100-932115 932150", #"[`\x5c]|\$[({a-z]|&&|\|\||\s--?[a-z]|(?:^|[\s<>])\.?/[a-z]"#),
        // "<a@example.com>, (red)"
        ("932130", #"[$<>][({]"#),
        // "Nail file (steel)": a call.
        ("933160 933210", #"[\w)\]/]\(|\(\s*[$'\x22]"#),
        // "online = yes": a tag, a script's address, or a handler with code.
        ("941100 941120", #"<[a-z!/?][^@>]*(?:[\s>]|$)|script:|=\s*['\x22]?[\w.]+[(`]"#),
        // "50% off -- rug", "Fee; update plan"
        (
            "942100 942190 942270 942350 942360",
            #"\w\(|/\*|@@|['\x22\d][=<>]|\S(?:--|#)|(?:--|#)[\s-]*$|'\s*[;)|=]"#
                + #"|\bunion\s+(?:all|select)"#
        ),
        // "Get two" at the end of a line, and a mention of the protocol.
        ("921110 921130", #"\shttp/\d\.\d|<(?:html|meta)"#),
        // "Location: back door" on a line of its own.
        ("921120", #"content-|cookie|location:\s*(?:/|http)"#),
        // "a.profile@example.com"
        ("930120", #"^\.|\x5c|(?:^|[\s.=])/\w|///|\betc/"#),
        // The URL of a shop without a domain, or with an empty query.
        ("931100 931120", #"^f|\.(?!php|aspx?|html?)\w+\?+$"#),
    ]

    private static let extensions = "bak backup cfg conf config db ini key log old sql swp"

    /// Bounds the backtracking of each pattern, for which libmodsecurity 3.0.9 has no setting.
    /// Without it 256 line breaks take a second where systemd forbids compiled patterns.
    private static let matchLimit = "(*LIMIT_MATCH=1000)"

    /// - Parameter files: the texts of the rules in `folder`.
    static func text(files: [[UInt8]], in folder: String) -> String {
        let restricted = extensions.split(separator: " ").map { ".\($0)/" }.joined(separator: " ")
        var lines = [
            "SecRuleEngine On", "SecRequestBodyAccess On", "SecAuditEngine Off",
            #"SecDefaultAction "phase:1,nolog,noauditlog,deny""#,
            #"SecDefaultAction "phase:2,nolog,noauditlog,deny""#,
            """
            SecAction "id:1,phase:1,pass,nolog,setvar:tx.executing_paranoia_level=1,\
            setvar:tx.detection_paranoia_level=1,setvar:'tx.restricted_extensions=\(restricted)',\
            setvar:'tx.allowed_methods=GET HEAD POST PUT PATCH DELETE OPTIONS'"
            """,
        ]
        for (index, (rules, sign)) in conditions.enumerated() {
            let removals = rules.split(separator: " ").map { ",ctl:ruleRemoveById=\($0)" }.joined()
            lines += [
                """
                SecRule ARGS|ARGS_NAMES|REQUEST_HEADERS "@rx (?i)\(sign)" \
                "id:\(100 + index),phase:2,pass,nolog,setvar:tx.sign\(index)=1"
                """,
                """
                SecRule &TX:sign\(index) "@eq 0" "id:\(200 + index),phase:2,pass,nolog\(removals)"
                """,
            ]
        }
        lines += files.map { adapted($0, in: folder) }
        // The listener has checked the framing, and the library sees a request only in parts.
        lines.append("SecRuleRemoveById 920100-920260 920280-920430 920450-920480 920510-920999")
        // These take Cyrillic and Japanese for a tag, and the number 2147483647 for an overflow.
        lines.append("SecRuleRemoveById 941310 942220\n")
        return lines.joined(separator: "\n")
    }

    /// Gives each pattern its limit, and each list of words its folder.
    private static func adapted(_ file: [UInt8], in folder: String) -> String {
        let additions = [("rx ", matchLimit), ("pmFromFile ", folder + "/")]
        let parts = file.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false)
        return parts.map { part in
            let (name, addition) = additions.first { part.starts(with: $0.0.utf8) } ?? ("", "")
            return name + addition + String(decoding: part.dropFirst(name.count), as: UTF8.self)
        }.joined(separator: "@")
    }
}
