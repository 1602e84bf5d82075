import Environment

/// One node's view of the world's folders. A network file system may show new files late.
struct FolderMount: FileExchange {
    let folders: SimulatedFolders
    let node: String

    func revision(of path: String) -> [Int64]? {
        folders.hides(path, from: node) ? nil : folders.revision(of: path)
    }

    func list(_ path: String) -> [String] {
        folders.list(path).filter { !folders.hides("\(path)/\($0)", from: node) }
    }

    func read(_ path: String, at offset: Int, count: Int) -> [UInt8] {
        folders.read(path, at: offset, count: count)
    }

    func write(_ bytes: [UInt8], to path: String) { folders.write(bytes, to: path) }
    func create(_ bytes: [UInt8], at path: String) { folders.create(bytes, at: path) }
    func move(_ path: String, to target: String) { folders.move(path, to: target) }
    func remove(_ path: String) { folders.remove(path) }
}
