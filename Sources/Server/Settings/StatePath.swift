import ConfigText
import Glibc

extension ConfigurationSection {
    /// The path of a node's data or keys. Earlier releases took `null` for a name, and a node that
    /// has its state under such a name still starts.
    func statePath(_ key: String, from folder: String) throws(CommandFailure) -> String {
        try path(key, from: folder) { access($0, F_OK) == 0 }
    }
}
