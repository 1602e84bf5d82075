/// Packs payloads, one after the other in the same buffers. Each result depends on its row alone.
package struct RowPacker: ~Copyable {
    private let form: RowPacking
    /// The primer, and behind it the last row.
    private var text = ByteBuffer()
    /// By the hash of four bytes, their last place in `text`. Three would lead from any id to its
    /// merchant's, which has the same slot.
    private var places = ByteBuffer()
    /// `places` of the primer alone.
    private var primed = ByteBuffer()
    private var output = ByteBuffer()
    private let primerCount: Int

    package init(_ form: RowPacking) {
        self.form = form
        primerCount = form.primer.count
        text.append(form.primer)
        let table = primed.resize(to: 4 * Pass.placeCount)
        table.initializeMemory(as: UInt8.self, repeating: 0)
        for place in 0..<primerCount - 3 {
            _ = Pass.note(place, of: text.bytes.baseAddress!, in: table.baseAddress!)
        }
    }

    /// Leaves the packed payload in `packed`.
    package mutating func pack(
        _ payload: [UInt8], beside columns: [UInt8], into packed: inout [UInt8]
    ) {
        text.resize(to: primerCount)
        text.append(columns)
        text.append(payload)
        let end = text.count
        // Words are loaded also at the last places.
        text.append(word: 0)
        places.resize(to: 0)
        places.append(primed.bytes)
        let table = places.resize(to: places.count).baseAddress!
        let (bytes, start) = (text.bytes.baseAddress!, end - payload.count)
        for place in primerCount..<start { _ = Pass.note(place, of: bytes, in: table) }
        // No byte takes more than nine bits.
        let room = output.resize(to: 2 * payload.count + 16)
        let count = RowPacking.digitValues.withUnsafeBufferPointer { digits in
            var pass = Pass(
                isSecond: form == .second, text: bytes.assumingMemoryBound(to: UInt8.self),
                digits: digits.baseAddress!, bits: BitWriter(room))
            pass.pack(start, end, table)
            return pass.bits.finish(fillingWithOnes: true)
        }
        packed.removeAll(keepingCapacity: true)
        packed.append(contentsOf: output.bytes.part(0, count))
    }
}

/// The way through one payload. It reads no further than eight bytes behind the end.
private struct Pass {
    let isSecond: Bool
    let text: UnsafePointer<UInt8>
    let digits: UnsafePointer<Int8>
    var bits: BitWriter

    static let placeCount = 1_024

    /// - Returns: the place before with the same hash, or 0.
    @inline(__always)
    static func note(
        _ place: Int, of text: UnsafeRawPointer, in table: UnsafeMutableRawPointer
    ) -> Int {
        let word = text.loadUnaligned(fromByteOffset: place, as: UInt32.self).littleEndian
        let line = table + 4 * Int((word &* 0x9E37_79B1) &>> 22)
        let earlier = Int(line.load(as: UInt32.self))
        line.storeBytes(of: UInt32(truncatingIfNeeded: place), as: UInt32.self)
        return earlier
    }

    @inline(__always)
    private func word(_ place: Int) -> UInt64 {
        UnsafeRawPointer(text + place).loadUnaligned(as: UInt64.self).littleEndian
    }

    mutating func pack(_ start: Int, _ end: Int, _ table: UnsafeMutableRawPointer) {
        let copyCountMax = isSecond ? 34 + 63 : 34
        /// The result of `note`, without a change of the table.
        func noted(_ word: UInt64) -> Int {
            let hash = (UInt32(truncatingIfNeeded: word) &* 0x9E37_79B1) &>> 22
            return Int(table.load(fromByteOffset: 4 * Int(hash), as: UInt32.self))
        }
        var (place, written) = (start, start)
        while place + 3 <= end {
            var earlier = Self.note(place, of: text, in: table)
            let next = word(place)
            guard (next ^ word(earlier)) &<< 32 == 0 || next &<< 40 == 0 else {
                place += 1
                continue
            }
            let limit = min(end - place, copyCountMax)
            var same = count(from: place, upTo: limit) { word(earlier + $0) }
            // A common beginning, such as zeros, hides longer matches. Later bytes lead to them.
            for ahead in stride(from: 4, through: min(8, limit - 4), by: 4) {
                let other = noted(word(place + ahead)) - ahead
                guard other >= 0, other != earlier else { continue }
                let found = count(from: place, upTo: limit) { word(other + $0) }
                if found > same { (earlier, same) = (other, found) }
            }
            let zeros = count(from: place, upTo: min(end - place, 18)) { _ in 0 }
            // Another place with the same hash may have hidden the beginning.
            var back = 0
            while back < min(place - written, earlier, copyCountMax - same),
                text[earlier - back - 1] == text[place - back - 1]
            { back += 1 }
            if zeros >= 3, same < 3 || zeros + 1 >= same + back {
                putLiterals(written, place)
                bits.put(0b1110_0000 | (zeros - 3), 8)
                written = place + zeros
            } else {
                putLiterals(written, place - back)
                putCopy(of: earlier - back, to: place - back, count: same + back)
                written = place + same
                // The next line of a page may repeat the bytes around this copy's end.
                for late in max(place + 1, written - 3)..<written {
                    _ = Self.note(late, of: text, in: table)
                }
            }
            place = written
        }
        putLiterals(written, end)
    }

    /// How many bytes are the same as those that `other` has by their offset.
    @inline(__always)
    private func count(from place: Int, upTo limit: Int, _ other: (Int) -> UInt64) -> Int {
        var count = 0
        while count < limit {
            let difference = word(place + count) ^ other(count)
            count += difference.trailingZeroBitCount / 8
            if difference != 0 { break }
        }
        return min(count, limit)
    }

    private mutating func putCopy(of earlier: Int, to place: Int, count: Int) {
        bits.put(0b110, 3)
        let width = RowPacking.width(of: place)
        if isSecond, width > RowPacking.nearWidth + 2 {
            let isNear = place - earlier <= 1 << RowPacking.nearWidth
            bits.put(isNear ? 1 : 0, 1)
            bits.put(isNear ? place - earlier - 1 : earlier, isNear ? RowPacking.nearWidth : width)
        } else {
            bits.put(earlier, width)
        }
        bits.put(min(count, 34) - 3, 5)
        if isSecond, count >= 34 { bits.put(count - 34, 6) }
    }

    private mutating func putLiterals(_ start: Int, _ end: Int) {
        let least = isSecond ? 4 : 5
        var (place, written) = (start, start)
        while place + least <= end {
            guard digits[Int(text[place + least - 1])] >= 0 else {
                place += least
                continue
            }
            var count = 0
            let limit = min(end - place, least + 31)
            while count < limit, digits[Int(text[place + count])] >= 0 { count += 1 }
            let before = isSecond && place > written ? Int(text[place - 1]) : 0
            let isCounted = before >= least && before <= count
            guard isCounted || count >= least else {
                place += count + 1
                continue
            }
            if isCounted { count = before }
            putBytes(written, isCounted ? place - 1 : place)
            bits.put(0b1010_0000 | (count - least), 8)
            if isSecond { bits.put(isCounted ? 1 : 0, 1) }
            written = place + count
            while place < written {
                bits.put(Int(digits[Int(text[place])]), 6)
                place += 1
            }
        }
        putBytes(written, end)
    }

    private mutating func putBytes(_ start: Int, _ end: Int) {
        var place = start
        while place < end {
            var count = min(end - place, 256)
            // Flags before a long run, such as a sealed card, are shorter one by one.
            if count > 24, let last = (0..<8).last(where: { text[place + $0] < 2 }) {
                count = last + 1
            }
            let stop = place + count
            let bytes = UnsafeBufferPointer(start: text + place, count: count)
            if count > 12, count - 5 * bytes.reduce(0, { $0 &+ ($1 < 2 ? 1 : 0) }) > 12 {
                bits.put(0b1111_0000_0000 | (count - 1), 12)
                while place < stop {
                    let width = 8 * min(stop - place, 6)
                    bits.put(Int(word(place).byteSwapped &>> UInt64(64 - width)), width)
                    place += width / 8
                }
            }
            while place < stop {
                let byte = Int(text[place])
                bits.put(byte < 2 ? 0b1000 | byte : byte, byte < 2 ? 4 : 9)
                place += 1
            }
        }
    }
}
