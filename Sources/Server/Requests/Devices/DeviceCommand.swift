public import Payments
import Primitives
public import Records

/// A command about a device. Its reply is the device, or the record of a sale's number.
public enum DeviceCommand: Sendable {
    case register(DeviceRegistration)
    case revoke(DeviceID)
    case upload(UploadedSale)
}

/// A sale whose signature the asking node has verified.
public struct UploadedSale: Sendable {
    public enum Content: Sendable {
        case payment(PaymentTerms, MethodSource)
        case refused(SaleRefusal)
        /// The node lacks a key. The number may be known, or the sale too old, all the same.
        case unopened
    }

    public let header: SaleHeader
    /// See `DeviceSale.digest`.
    public let digest: [UInt8]
    public let content: Content

    public init(header: SaleHeader, digest: [UInt8], content: Content) {
        (self.header, self.digest, self.content) = (header, digest, content)
    }
}

extension DeviceCommand {
    func encode(to writer: inout ByteWriter) {
        switch self {
        case .register(let registration): writer.fields(0, registration)
        case .revoke(let id): writer.fields(1, id)
        case .upload(let sale):
            writer.fields(2, sale.header, sale.digest)
            sale.content.encode(to: &writer)
        }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .register(try reader.field())
        case 1: self = .revoke(try reader.field())
        case 2:
            self = .upload(
                UploadedSale(
                    header: try reader.field(), digest: try reader.field(),
                    content: try UploadedSale.Content(from: &reader)))
        default: throw .invalid(what: "command about a device", offset: start)
        }
    }
}

extension UploadedSale.Content {
    fileprivate func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let terms, let method):
            writer.fields(0, terms)
            writer.write(source: method)
        case .refused(let refusal): writer.fields(1, refusal)
        case .unopened: writer.fields(2)
        }
    }

    fileprivate init(from reader: inout ByteReader) throws(DecodingError) {
        let invalid = DecodingError.invalid(what: "content of a sale", offset: reader.offset)
        switch try reader.readByte() {
        case 0:
            let terms: PaymentTerms = try reader.field()
            guard let method = try reader.readSource(nil) else { throw invalid }
            self = .payment(terms, method)
        case 1: self = .refused(try reader.field())
        case 2: self = .unopened
        default: throw invalid
        }
    }
}
