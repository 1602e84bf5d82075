import Admin
import Glibc
import Primitives

/// Reads the reports of traps in a node's data folder, for `sunny debug bundle`.
package enum TrapTexts {
    /// Together a quarter of the largest page that nodes pass to each other.
    private static let countMax = 16
    private static let byteCountMax = 32 << 10

    /// The newest reports, oldest first, each under its file's name. Empty without any.
    package static func read(in dataFolder: String) -> String {
        let folder = dataFolder + "/traps/"
        let dated = Files.names(in: folder).compactMap { name -> (Int, String)? in
            var status = stat()
            guard name.hasSuffix(".txt"), lstat(folder + name, &status) == 0,
                status.st_mode & S_IFMT == S_IFREG
            else { return nil }
            return (status.st_mtim.tv_sec, name)
        }
        var text = ""
        for (_, name) in dated.sorted(by: { $0 < $1 }).suffix(countMax) {
            let bytes = (Files.read(folder + name) ?? []).prefix(byteCountMax)
            for line in "== \(name)\n\(TextDecoder.lenientText(part: bytes))".split(separator: "\n")
            {
                text += Redaction.scrub(String(line)) + "\n"
            }
        }
        return text
    }
}
