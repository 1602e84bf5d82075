import CInspection
import Glibc

/// libmodsecurity with its rules, which stay for the life of the process.
//
// Proof: the rules never change after `init`, and each match has a transaction of its own.
@safe struct RuleEngine: @unchecked Sendable {
    private let begin: () -> OpaquePointer?
    private let processTarget: SunnyProcessTarget
    private let addHeader: SunnyAddHeader
    private let processHeaders: SunnyProcessHeaders
    private let addBody: SunnyAddBody
    private let processBody: SunnyProcessBody
    private let intervene: SunnyIntervention
    private let end: SunnyTransactionFree

    init(rules text: String) throws(InspectionFailure) {
        let library = try SharedLibrary("libmodsecurity.so.3")
        let makeEngine: SunnyEngineCreate = try unsafe library.function("msc_init")
        let setLog: SunnyEngineSetLog = try unsafe library.function("msc_set_log_cb")
        let makeRules: SunnyRulesCreate = try unsafe library.function("msc_create_rules_set")
        let addRules: SunnyRulesAdd = try unsafe library.function("msc_rules_add")
        let make: SunnyTransactionCreate = try unsafe library.function("msc_new_transaction")
        unsafe processTarget = try library.function("msc_process_uri")
        unsafe addHeader = try library.function("msc_add_request_header")
        unsafe processHeaders = try library.function("msc_process_request_headers")
        unsafe addBody = try library.function("msc_append_request_body")
        unsafe processBody = try library.function("msc_process_request_body")
        unsafe intervene = try library.function("msc_intervention")
        unsafe end = try library.function("msc_transaction_cleanup")
        let (engine, rules) = unsafe (makeEngine(), makeRules())
        // Without a callback the library prints matched values, in spite of `nolog`.
        unsafe setLog(engine) { _, _ in }
        var error: UnsafePointer<CChar>? = nil
        guard unsafe addRules(rules, text, &error) >= 0 else {
            let words = unsafe error.map { unsafe String(cString: $0) } ?? "unreadable rules"
            throw InspectionFailure(String(words.prefix(200)))
        }
        unsafe begin = { unsafe make(engine, rules, nil) }
    }

    /// The id of the first rule that matches.
    func match(_ slice: RequestSlice) -> Int? {
        guard let transaction = unsafe begin() else { return nil }
        defer { unsafe end(transaction) }
        _ = unsafe processTarget(transaction, slice.path, slice.method, "1.1")
        if let (name, value) = slice.header {
            _ = unsafe addHeader(transaction, Array(name) + [0], Array(value) + [0])
        } else {
            _ = unsafe addHeader(transaction, "Content-Type", "application/x-www-form-urlencoded")
        }
        _ = unsafe processHeaders(transaction)
        if let rule = unsafe refusal(of: transaction) { return rule }
        let body = slice.body
        _ = unsafe addBody(transaction, body, body.count)
        _ = unsafe processBody(transaction)
        return unsafe refusal(of: transaction)
    }

    private func refusal(of transaction: OpaquePointer) -> Int? {
        var found = unsafe ModSecurityIntervention()
        guard unsafe intervene(transaction, &found) != 0 else { return nil }
        defer {
            unsafe free(found.log)
            unsafe free(found.url)
        }
        // The message is the library's only way to name the rule.
        let mark = "\"] [id \""
        guard let log = unsafe found.log, let place = unsafe strstr(log, mark) else { return 0 }
        return min(max(0, unsafe strtol(place + mark.utf8.count, nil, 10)), 9_999_999)
    }
}
