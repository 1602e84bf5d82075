/// Named objects outside the node: a folder, or a bucket. Every call blocks: only on a
/// `BlockingWorker`.
public protocol ObjectStore: Sendable {
    /// Nil without one.
    func get(_ name: String) throws -> [UInt8]?
    /// Replaces an object durably: readers see all of it, or nothing.
    func put(_ bytes: [UInt8], as name: String) throws
    /// The names directly below `folder`, without it, sorted.
    func list(_ folder: String) throws -> [String]
    /// Removes an object, if it exists.
    func remove(_ name: String) throws
}

/// A store in which one of several writers wins a name.
public protocol ExclusiveStore: ObjectStore {
    /// As `put`, but an object that exists stays as it is. Only reading it tells the winner: a
    /// retry may have met its own first attempt.
    func create(_ bytes: [UInt8], as name: String) throws
}

/// The largest object that is read: a row has up to 64 MiB.
public let objectByteCountMax = 128 << 20

/// Objects as files below a folder.
public struct FolderStore: ExclusiveStore {
    private let path: String
    private let files: any FileExchange

    public init(path: String, files: any FileExchange) {
        self.path = path
        self.files = files
    }

    public func get(_ name: String) throws -> [UInt8]? {
        let (file, step) = ("\(path)/\(name)", 1 << 20)
        guard try files.revision(of: file) != nil else { return nil }
        var bytes: [UInt8] = []
        while true {
            let part = try files.read(file, at: bytes.count, count: step)
            bytes += part
            if part.count < step || bytes.count > objectByteCountMax { return bytes }
        }
    }

    public func put(_ bytes: [UInt8], as name: String) throws {
        try files.write(bytes, to: "\(path)/\(name)")
    }

    public func create(_ bytes: [UInt8], as name: String) throws {
        try files.create(bytes, at: "\(path)/\(name)")
    }

    public func list(_ folder: String) throws -> [String] { try files.list("\(path)/\(folder)") }

    public func remove(_ name: String) throws { try files.remove("\(path)/\(name)") }
}
