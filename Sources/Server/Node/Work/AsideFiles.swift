import Environment
import Gateway
import Primitives

/// The copies of the `AsideList` in a node's data folder. Every call blocks.
struct AsideFiles: Sendable {
    /// A trap has a file of its own, as another thread may be writing an older list.
    enum Name: String, CaseIterable {
        case usual = "set-aside"
        case ofTrap = "set-aside.trap"
    }

    private let system: any FileSystem
    private let folder: String

    init(_ system: any FileSystem, in folder: String) {
        (self.system, self.folder) = (system, folder)
    }

    /// A damaged file keeps no node from starting: at worst its work traps once more.
    func read(onFailure: (String) -> Void) -> AsideList {
        var list = AsideList()
        for path in Name.allCases.map({ "\(folder)/\($0.rawValue)" }) where system.exists(path) {
            do {
                let file = try system.open(path, create: false)
                let bytes = try file.read(at: 0, count: file.byteCount())
                list.merge(try AsideList(encoded: bytes).entries)
            } catch { onFailure("\(path) cannot be read: \(error)") }
        }
        return list
    }

    func write(_ list: AsideList, as name: Name) -> FileError? {
        let path = "\(folder)/\(name.rawValue)"
        do {
            let file = try system.open(path + ".new", create: true)
            defer { file.close() }
            try file.truncate(to: 0)
            try file.write(list.encoded, at: 0)
            try file.synchronize()
            try system.rename(path + ".new", to: path)
            try system.synchronizeDirectory(folder)
            return nil
        } catch { return error }
    }
}
