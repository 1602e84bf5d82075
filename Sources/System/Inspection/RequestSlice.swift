import Environment

/// A part of a request for one call of the library, which cannot be interrupted. The time of its
/// patterns grows faster than their text.
struct RequestSlice {
    typealias Pair = (name: ArraySlice<UInt8>, value: ArraySlice<UInt8>)

    var method = "POST"
    var path = "/"
    var header: Pair?
    var fields: [Pair] = []

    /// Longer values are cut into windows, which overlap by the length of a long signature.
    private static let windowByteCount = 256
    private static let overlapByteCount = 48
    private static let nameByteCountMax = 96
    private static let byteCountMax = windowByteCount + nameByteCountMax
    private static let fieldCountMax = 8

    /// The head, and then the fields from the shortest on: one long text hides no other.
    static func all(of request: InspectedRequest) -> [RequestSlice] {
        let path = String(decoding: request.path.utf8.prefix(windowByteCount), as: UTF8.self)
        var slices = [RequestSlice(method: request.method, path: path)]
        slices += request.headers.flatMap(windows).map { RequestSlice(header: $0) }
        let fields = request.fields.sorted { $0.value.utf8.count < $1.value.utf8.count }
        var room = request.headers.isEmpty ? byteCountMax - path.utf8.count : -1
        for pair in fields.flatMap(windows) {
            let byteCount = pair.name.count + pair.value.count
            if byteCount > room || slices[slices.count - 1].fields.count == fieldCountMax {
                slices.append(RequestSlice())
                room = byteCountMax
            }
            slices[slices.count - 1].fields.append(pair)
            room -= byteCount
        }
        return slices
    }

    private static func windows(_ pair: (name: String, value: String)) -> [Pair] {
        let (name, value) = (Array(pair.name.utf8.prefix(nameByteCountMax)), Array(pair.value.utf8))
        let end = max(1, value.count - overlapByteCount)
        return stride(from: 0, to: end, by: windowByteCount - overlapByteCount).map {
            (name[...], value[$0...].prefix(windowByteCount))
        }
    }

    /// A slice for each field.
    var singles: [RequestSlice] {
        fields.map { RequestSlice(method: method, path: path, fields: [$0]) }
    }

    /// The fields as a form.
    var body: [UInt8] {
        let digits = Array("0123456789ABCDEF".utf8)
        var body: [UInt8] = []
        func add(_ text: ArraySlice<UInt8>, then end: Unicode.Scalar) {
            for byte in text {
                switch byte {
                case 0x2E, 0x30...0x39, 0x41...0x5A, 0x5F, 0x61...0x7A: body.append(byte)
                default: body += [0x25, digits[Int(byte >> 4)], digits[Int(byte & 15)]]
                }
            }
            body.append(UInt8(ascii: end))
        }
        for (name, value) in fields {
            add(name, then: "=")
            add(value, then: "&")
        }
        return body.dropLast()
    }
}
