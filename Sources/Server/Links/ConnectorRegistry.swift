package import Connectors
import Primitives

/// The connectors that a node has, each with its transport. `LinkOptions.connector` names one.
package struct ConnectorRegistry: Sendable {
    struct Entry: Sendable {
        let name: String
        let connector: any Connector
        let makeTransport: @Sendable (TransportParts) -> any LinkTransport
    }

    private var entries: [Entry] = []

    package init() {}

    package var names: [String] { entries.map(\.name) }

    package func connector(named name: String) -> any Connector { self[name].connector }

    /// The first connector serves the links that name none.
    package mutating func register<Value: Connector>(
        _ name: String, _ connector: Value,
        over transport: @escaping @Sendable (Value, TransportParts) -> any LinkTransport
    ) {
        precondition(!entries.contains { $0.name == name }, "two connectors are called \(name)")
        entries.append(
            Entry(name: name, connector: connector) {
                transport($0.options.ownConnector as? Value ?? connector, $0)
            })
    }

    package func connector(of link: LinkOptions) -> any Connector {
        link.ownConnector ?? self[link.connector].connector
    }

    subscript(name: String?) -> Entry {
        guard let entry = entries.first(where: { name == nil || $0.name == name }) else {
            preconditionFailure("the connector \(name ?? "of a link") is not registered")
        }
        return entry
    }
}
