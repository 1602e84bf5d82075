import Payments
import Primitives
import Requests

/// Reads the answers to disputes.
enum DisputeParameters {
    static func update(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        _ = try parameters.group("evidence")
        var entries: Metadata = []
        for name in EvidenceField.texts + EvidenceField.files {
            let param = "evidence[\(name)]"
            guard let value = try parameters.take(param) else { continue }
            if EvidenceField.files.contains(name), !value.isEmpty, FileID(value) == nil {
                throw .noSuch("file", value, param: param, status: 400)
            }
            entries.append(MetadataEntry(key: name, value: value))
        }
        let answer = DisputeAnswer.update(
            evidence: MetadataUpdate(clearsAll: false, entries: entries),
            metadata: try parameters.metadataUpdate(),
            isSubmitted: try parameters.boolean("submit") ?? !entries.isEmpty)
        try parameters.finish()
        return .answerDispute(try CaseKind.disputes.id(text), answer)
    }

    static func close(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .answerDispute(try CaseKind.disputes.id(text), .accept)
    }
}
