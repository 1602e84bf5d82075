package import Connectors

/// A link of this node's file, with all that follows from its settings. A class, as a payment looks
/// its link up several times, and a copy of the settings counts some twenty references.
package final class ConfiguredLink: Sendable {
    package let options: LinkOptions
    package let connector: any Connector
    /// Those of the registered connector, whatever the link's dialect.
    let abilities: LinkAbilities
    let webKind: String?
    /// Whether it is reached over HTTPS.
    let isWeb: Bool

    init(_ options: LinkOptions, _ connectors: ConnectorRegistry) {
        self.options = options
        connector = connectors.connector(of: options)
        abilities = connectors[options.connector].connector.abilities
        webKind = options.webKind
        isWeb = options.web != nil
    }
}
