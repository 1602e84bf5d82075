import Glibc

/// Names the permission that this process lacks for a path, as the system only reports that there
/// is one.
package enum Permissions {
    package enum Use {
        case read, write

        fileprivate var mode: Int32 { self == .read ? R_OK : W_OK }
        fileprivate var word: String { self == .read ? "read" : "write" }
    }

    package struct Missing {
        package let what: String
        package let remedy: String
    }

    /// Nil when the path is not there, or nothing forbids its use.
    package static func missing(_ use: Use, _ path: String) -> Missing? {
        var folder = path.hasPrefix("/") ? "/" : "."
        for part in path.split(separator: "/").dropLast() {
            folder += folder == "/" ? String(part) : "/\(part)"
            if access(folder, X_OK) != 0, errno == EACCES {
                return missing("enter", folder, "+x")
            }
        }
        guard access(path, use.mode) != 0, errno == EACCES else { return nil }
        return missing(use.word, path, use == .read ? "+r" : "+w")
    }

    private static func missing(_ word: String, _ path: String, _ mode: String) -> Missing {
        let name = getpwuid(geteuid()).map { String(cString: $0.pointee.pw_name) }
        let user = name ?? "user \(geteuid())"
        return Missing(
            what: "\(user) has no permission to \(word) \(path)",
            remedy: "run chown \(user) \(path), or chmod \(mode) \(path)")
    }
}
