import NIOCore

extension ByteBuffer {
    /// Overwrites the readable bytes in the storage that all copies of the buffer share: an array
    /// of zeros written by `setBytes` would change only a copy.
    //
    // Proof: the storage is on the heap and made for writing. There are two other references: the
    // HTTP decoder, which has moved its reader index past these bytes and reads on from there, and
    // the pool of the socket's read buffers, which reuses a buffer only for its next write.
    func wipe() {
        withUnsafeReadableBytes { bytes in
            guard let start = bytes.baseAddress else { return }
            UnsafeMutableRawPointer(mutating: start)
                .initializeMemory(as: UInt8.self, repeating: 0, count: bytes.count)
        }
    }
}
