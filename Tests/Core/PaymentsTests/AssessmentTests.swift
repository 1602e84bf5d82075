import Primitives
import Records
import Testing

@Suite struct AssessmentTests {
    private func entry(_ name: String, by assessor: String = "Acme") -> AssessmentEntry {
        let day = CivilDay(Timestamp(milliseconds: 0))
        return AssessmentEntry(
            name: name, done: day, due: day.advanced(by: 9), assessor: assessor, reference: "")
    }

    @Test("a full book takes no further name, and still replaces and removes")
    func bound() {
        let full = (0..<AssessmentBook.countMax).reduce(AssessmentBook()) {
            $0.setting("\($1)", to: entry("\($1)"))
        }
        #expect(full.entries.count == AssessmentBook.countMax)
        #expect(full.setting("more", to: entry("more")) == full)
        let replaced = full.setting("7", to: entry("7", by: "Other"))
        #expect(replaced.entries.filter { $0.name == "7" }.map(\.assessor) == ["Other"])
        #expect(replaced.version == full.version + 1)
        #expect(full.setting("7", to: nil).entries == full.entries.filter { $0.name != "7" })
    }

    @Test("a book is read back, and refused when it is cut")
    func bytes() throws {
        let record = MerchantRecord.assessments(AssessmentBook().setting("a", to: entry("a")))
        let bytes = record.encoded
        #expect(try MerchantRecord(encoded: bytes) == record)
        for count in bytes.indices {
            #expect((try? MerchantRecord(encoded: Array(bytes[..<count]))) == nil)
        }
    }
}
