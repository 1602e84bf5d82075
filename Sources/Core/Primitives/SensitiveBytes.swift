/// Bytes that must not stay in memory: a buffer that is never copied implicitly. It is zeroed when
/// it is wiped, and at the latest when its last reference ends.
///
/// An array would be copied by a write while another reference exists, and the wipe would reach
/// only the copy.
//
// Proof of `Sendable`: it is filled by its creator before it is shared. After that it is only read,
// until its one owner wipes it. Its lifetime ends with the last reference.
public final class SensitiveBytes: @unchecked Sendable, CustomStringConvertible {
    private var buffer: UnsafeMutableBufferPointer<UInt8>
    public private(set) var count = 0

    /// No bytes yet, and room for `capacity`.
    public init(capacity: Int = 0) {
        buffer = .allocate(capacity: capacity)
    }

    /// A copy of `bytes`, which the caller wipes if they are not needed any more.
    @inlinable
    public convenience init(copying bytes: some Collection<UInt8>) {
        self.init(capacity: bytes.count)
        append(bytes)
    }

    deinit {
        wipe()
        buffer.deallocate()
    }

    public var isEmpty: Bool { count == 0 }

    /// Appends bytes. Only for the creator, before the buffer is shared.
    @inlinable
    public func append(_ bytes: some Collection<UInt8>) {
        _ = room(for: bytes.count).initialize(from: bytes)
    }

    /// Counts so many bytes more, which the caller sets.
    @usableFromInline
    func room(for added: Int) -> UnsafeMutableBufferPointer<UInt8> {
        grow(to: count + added)
        defer { count += added }
        return UnsafeMutableBufferPointer(rebasing: buffer[count..<(count + added)])
    }

    /// Hands the bytes to `body`; they are gone when it returns.
    @inlinable
    public func read<Result, Failure: Error>(
        _ body: (UnsafeBufferPointer<UInt8>) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        defer { withExtendedLifetime(self) {} }
        return try body(filled)
    }

    @usableFromInline
    var filled: UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(rebasing: UnsafeBufferPointer(buffer)[..<count])
    }

    /// Overwrites the bytes with zeros. Only for their one owner.
    public func wipe() {
        overwrite(buffer, count)
    }

    /// True when all bytes are zero.
    public var isWiped: Bool { read { $0.allSatisfy { $0 == 0 } } }

    public var description: String { "***" }

    private func grow(to needed: Int) {
        guard needed > buffer.count else { return }
        let old = buffer
        buffer = .allocate(capacity: max(needed, 2 * old.count))
        for index in 0..<count { buffer.initializeElement(at: index, to: old[index]) }
        overwrite(old, count)
        old.deallocate()
    }
}

// Embedded Swift has no reflection that could look inside.
#if !hasFeature(Embedded)
extension SensitiveBytes: CustomReflectable {
    public var customMirror: Mirror { Mirror(self, children: [:]) }
}
#endif

/// Not inlined, so that the optimizer does not remove stores that are never read.
@inline(never)
private func overwrite(_ buffer: UnsafeMutableBufferPointer<UInt8>, _ count: Int) {
    for index in 0..<count { buffer[index] = 0 }
}
