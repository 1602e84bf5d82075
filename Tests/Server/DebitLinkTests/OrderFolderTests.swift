import DebitLink
import Environment
import Testing

/// Files in memory. Before one of their calls the caller dies, or another one runs.
// Proof of `Sendable`: each test has its own, and one thread.
private final class Files: FileExchange, @unchecked Sendable {
    var files: [String: [UInt8]] = [:]
    /// The orders that the transfer program has taken.
    var taken: [[UInt8]] = []
    var stepsLeft = -1
    var interruption: () throws(FileError) -> Void = {}

    private func step() throws(FileError) {
        stepsLeft -= 1
        if stepsLeft == -1 { try interruption() }
    }

    func revision(of path: String) -> [Int64]? { files[path].map { _ in [] } }

    func read(_ path: String, at offset: Int, count: Int) throws(FileError) -> [UInt8] {
        try step()
        return files[path] ?? []
    }

    func write(_ bytes: [UInt8], to path: String) throws(FileError) {
        try step()
        files[path] = bytes
    }

    func create(_ bytes: [UInt8], at path: String) throws(FileError) {
        try step()
        files[path] = files[path] ?? bytes
    }

    func move(_ path: String, to target: String) throws(FileError) {
        try step()
        #expect(target == "/out/A.xml")
        if let bytes = files.removeValue(forKey: path) { taken.append(bytes) }
    }

    func list(_ path: String) throws(FileError) -> [String] {
        try step()
        return files.keys.filter { $0.hasPrefix(path) }.map { String($0.dropFirst(path.count + 1)) }
    }

    func remove(_ path: String) throws(FileError) {
        try step()
        files[path] = nil
    }
}

struct OrderFolderTests {
    @Test(
        "an order is delivered once or closed, wherever its writer dies or is overtaken",
        arguments: 0..<6, [(true, true), (true, false), (false, true), (false, false)])
    func once(step: Int, world: (dies: Bool, secondCloses: Bool)) throws {
        let files = Files()
        let folder = OrderFolder("", in: files)
        var fates: Set<OrderFolder.Fate> = []
        func second(_ token: String) throws(FileError) {
            fates.insert(
                world.secondCloses
                    ? try folder.close("A") : try folder.deliver([1], id: "A", token: token))
        }
        files.stepsLeft = step
        files.interruption = { () throws(FileError) in
            guard !world.dies else {
                throw FileError(operation: "write", path: "", code: 5, reason: "")
            }
            try second("b")
        }
        if let first = try? folder.deliver([1], id: "A", token: "a") { fates.insert(first) }
        files.stepsLeft = -1
        try second("c")
        // The second step makes the record.
        let isClosed = world.secondCloses && step < 2
        #expect(fates == [isClosed ? .closed : .delivered])
        #expect(files.taken == (isClosed ? [] : [[1]]))
        #expect(Array(files.files.keys) == ["/sent/A"])
    }

    @Test("a key passes to another order unless its holder is delivered", arguments: 0..<3)
    func key(step: Int) throws {
        let files = Files()
        let folder = OrderFolder("", in: files)
        #expect(try folder.claim("K", for: "A", at: 0))
        files.stepsLeft = step
        files.interruption = { () throws(FileError) in
            throw FileError(operation: "write", path: "", code: 5, reason: "")
        }
        #expect((try? folder.deliver([1], id: "A", token: "a")) == nil)
        files.stepsLeft = -1
        // The second step makes the record.
        let isDelivered = step == 2
        #expect(try folder.claim("K", for: "B", at: 60) == !isDelivered)
        #expect(
            try folder.deliver([1], id: "A", token: "b") == (isDelivered ? .delivered : .closed))
        #expect(files.taken.count == (isDelivered ? 1 : 0))
        #expect(try folder.claim("K", for: "A", at: 60))
        #expect(try folder.claim("K", for: "C", at: 31 * 86_400))
    }
}
