import Glibc

/// The paths of the two programs, which are installed in one folder.
package enum Program {
    /// It works even after a build has replaced the file.
    package static let own = "/proc/self/exe"

    /// The program that runs nodes, also those of the laboratory.
    package static var sunny: String { place.name == labName ? "\(place.folder)/sunny" : own }

    /// The program of the laboratory, which need not be installed.
    package static var lab: String { "\(place.folder)/\(labName)" }

    private static let labName = "sunny-lab"

    /// Of this program's file, whichever symbolic link it was started by.
    private static let place: (folder: String, name: String) = {
        var bytes = [UInt8](repeating: 0, count: Int(PATH_MAX))
        let count = readlink(own, &bytes, bytes.count)
        let parts = String(decoding: bytes[..<max(0, count)], as: UTF8.self).split(separator: "/")
        return (parts.dropLast().map { "/" + $0 }.joined(), String(parts.last ?? ""))
    }()
}
