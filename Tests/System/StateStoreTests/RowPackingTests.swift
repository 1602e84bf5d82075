import Primitives
import StateStore
import Testing

@Suite("Packed payloads")
struct RowPackingTests {
    private let columns = Array("6pvQQWj4YFVWoJyV5acct_6pvUNXkeYCmXJEKnT:test".utf8)

    private static let forms = [RowPacking.first, .second]

    private func pack(_ payload: [UInt8], _ form: RowPacking) -> [UInt8] {
        var packer = RowPacker(form)
        var packed: [UInt8] = []
        packer.pack(payload, beside: columns, into: &packed)
        return packed
    }

    @Test(
        "Any mixture of zeros, ids, noise and repetitions comes back, and hardly grows",
        arguments: forms)
    func roundTrip(form: RowPacking) {
        var (packed, last): ([UInt8], [UInt8]) = ([], [])
        var packer = RowPacker(form)
        var random = SeededRandom(seed: 1)
        for partCount in (0..<400).map({ $0 % 20 }) + [2_000] {
            var payload: [UInt8] = []
            for _ in 0..<partCount {
                let count = Int.random(in: 1...(random.next() % 9 == 0 ? 600 : 40), using: &random)
                let noise = (0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) }
                switch random.next() % 7 {
                case 0: payload += noise.map { _ in noise[0] % 2 * 255 }
                case 1: payload += noise.map { Base62.alphabet[Int($0) % 62] }
                case 2: payload += noise.map { $0 % 3 }
                case 3: payload += columns.suffix(count)
                case 4: payload += Array(payload.prefix(count))
                case 5:
                    payload += [UInt8(count % 256)] + noise.map { Base62.alphabet[Int($0) % 62] }
                default: payload += noise
                }
            }
            packer.pack(payload, beside: columns, into: &packed)
            last = payload
            #expect(form.unpack(packed, beside: columns) == payload)
            #expect(packed.count <= payload.count * 9 / 8 + 1)
        }
        #expect(packed == pack(last, form), "the rows before it have changed the result")
    }

    @Test("An id of the columns takes two bytes", arguments: forms)
    func repeatedID(form: RowPacking) {
        #expect(pack(Array(columns.prefix(17)), form).count == 2)
    }

    @Test("Stored bytes keep their meaning", arguments: forms)
    func golden(form: RowPacking) {
        let noise = (0..<20).map { UInt8(200 + $0) }
        let part =
            Array("\u{12}req_3knQ9oaYWwRuHi\u{4}4242".utf8) + [0, 1, 9, 0, 0, 0, 0, 0] + noise
        let payload = columns + Array(repeatElement(part, count: 9).joined()) + columns
        let first = """
            d37f9bcf8005521dd8b44e5245074df08d8041a0c868328904f1789e464e565e666e767e868e969ea6ae
            b6bec6ced6dea5fec7fe5aff35ff98bfcb3fe6afe23587fb07fcd2ff38ffc58ff1a63c3cff1367
            """
        let second = """
            cbbf2b008aa81dd8b44e5245074df08d9411021028904f1789e464e565e666e767e868e969ea6aeb6bec
            6ced6deb5fff9c5fff36fffc61abfff0cec6113f2b
            """
        let packed = bytes(hexadecimal: form == .first ? first : second)
        #expect(form.unpack(packed, beside: columns) == payload)
    }

    @Test("Noise never traps, and its result is bounded", arguments: forms)
    func noise(form: RowPacking) {
        var random = SeededRandom(seed: 2)
        for count in 0..<2_000 {
            let bytes = (0..<count % 30).map { _ in UInt8(truncatingIfNeeded: random.next()) }
            #expect(form.unpack(bytes, beside: [])?.count ?? 0 <= 39 * bytes.count)
        }
    }
}
