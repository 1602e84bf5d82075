import ArgumentParser
import Environment
import NodeTLS

/// `NAME@REGION=HOST:PORT`, or `NAME@REGION/ZONE=HOST:PORT`.
struct NodeArgument: ExpressibleByArgument {
    let name: String
    let region: String
    /// Empty where there is none.
    let zone: String
    let address: SocketAddress

    /// The machine of the node, by its host.
    var machine: String { address.host }

    init?(argument: String) {
        guard let equals = argument.firstIndex(of: "="),
            let address = SocketAddress(String(argument[argument.index(after: equals)...])),
            address.port > 0
        else { return nil }
        let parts = argument[..<equals].split(separator: "@", omittingEmptySubsequences: false)
        guard parts.count == 2 else { return nil }
        let places = parts[1].split(separator: "/", omittingEmptySubsequences: false)
        guard places.count <= 2, let place = places.first,
            NodeIdentity(cluster: "c", region: String(place), name: String(parts[0])) != nil,
            place != CertificateSigner.region
        else { return nil }
        name = String(parts[0])
        region = String(place)
        zone = places.count == 2 ? String(places[1]) : ""
        // A zone is written as a region is.
        guard places.count == 1 || NodeIdentity(cluster: "c", region: zone, name: "n") != nil
        else { return nil }
        self.address = address
    }
}
