import Gateway
import Insight
import Lifecycle
import Payments
import Primitives
import Recovery
import Testing
import Treasury

@Suite struct ServiceAskWireTests {
    @Test("asks keep the tags by which released nodes find their services")
    func tags() {
        let tags = [
            ClearingAsk.tag, BackupAsk.tag, ModelAsk.tag, LinkedNotice.tag, PackAsk.tag,
            FilingAsk.tag, ChangeAsk.tag, SplitAsk.tag, RetentionAsk.tag, ErasureSubject.tag,
            StopLift.tag, AccountUse.tag, EarlyRequest.tag, ExposureAsk.tag,
        ]
        #expect(
            tags == [
                [0xC1], [0xC2], [0xC7], [0xC9], [0xCB], [0xD6], [0xE3], [0x96], [0xF0], [1, 0x20],
                [100], [101], [102], [0xE5],
            ])
    }

    @Test("an erasure names its person as plain text, and other text is rejected")
    func erasure() throws {
        let id = CustomerID(stem: Samples.merchant.stem)
        let text = Array("\(id)".utf8)
        #expect(ErasureSubject.customer(id).message == [1, 0x20] + text)
        #expect(try ErasureSubject(encoded: text) == .customer(id))
        for bytes in [[], Array(text.dropLast()), text + [0xFF]] {
            #expect((try? ErasureSubject(encoded: bytes)) == nil)
        }
    }
}
