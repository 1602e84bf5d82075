package import ConfigText
package import Routing
import Settings

/// A file with a part `routing`.
package enum RoutingFile {
    package static func read(
        _ path: String, links: [String]
    ) throws(CommandFailure) -> RoutingSettings {
        guard let bytes = Files.read(path) else {
            throw CommandFailure(
                .badConfiguration, "the file cannot be read", at: path,
                remedy: "name an existing file; docs/reference/links/routing.md has examples")
        }
        let text = try ConfigurationText.read(bytes, file: path)
        return try RoutingPart.read(
            path: path, text: text, links: links, unrivaled: DemoMethods.acquirers.map(\.id))
    }
}
