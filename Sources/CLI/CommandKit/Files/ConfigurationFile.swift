package import ConfigText
package import Settings

/// Reads a configuration file from the disk.
package enum ConfigurationFile {
    /// The file of a member.
    package static func read(_ path: String) throws(CommandFailure) -> NodeFile {
        try NodeFile(path: path, text: text(at: path))
    }

    package static func readAnyRole(_ path: String) throws(CommandFailure) -> RoleFile {
        try RoleFile(path: path, text: text(at: path))
    }

    private static func text(at path: String) throws(CommandFailure) -> String {
        guard let bytes = path == "-" ? Files.standardInput() : Files.read(path) else {
            if let missing = Permissions.missing(.read, path) {
                throw CommandFailure(
                    .badConfiguration, missing.what, at: path, remedy: missing.remedy)
            }
            throw CommandFailure(
                .badConfiguration, "the file cannot be read", at: path,
                remedy: "name an existing file; ClusterConfigs/single.yaml is an example")
        }
        return try ConfigurationText.read(bytes, file: path)
    }
}
