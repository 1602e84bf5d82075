import MerchantAPI
import Testing

@Suite struct UploadTests {
    private let type = "Multipart/Form-Data; charset=utf-8; boundary=\"b;1\""
    private let body = Array(
        [
            "--b;1",
            #"content-disposition: form-data; filename="C:\scans\name=a.pdf"; name="file""#, "",
            "%PDF-", "--b", "", "--b;1", "Content-Disposition: form-data; name=purpose", "",
            "dispute_evidence", "--b;1--",
        ].joined(separator: "\r\n").utf8)

    @Test("a file keeps its bytes, and loses its folder") func parts() throws {
        let upload = try Upload(body, contentType: type)
        #expect(upload.bytes.elementsEqual("%PDF-\r\n--b\r\n".utf8))
        #expect(upload.name == "name=a.pdf")
        #expect(upload.fields.map(\.value) == ["dispute_evidence"])
    }

    @Test("a body that is cut anywhere is refused") func truncation() {
        for count in body.indices {
            #expect(throws: APIError.self) {
                try Upload(Array(body.prefix(count)), contentType: type)
            }
        }
    }
}
