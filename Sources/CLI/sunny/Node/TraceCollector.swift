import Remote
import Settings

extension TracePart {
    /// Reads the files that the section names.
    func exporter(to endpoint: String, cluster: String, node: String) throws(CommandFailure)
        -> TraceExporter
    {
        let token = try tokenFile.map(Files.token)
        guard
            let exporter = try? TraceExporter(
                endpoint: endpoint, token: token, authorities: authorities, cluster: cluster,
                node: node)
        else {
            throw CommandFailure(
                .badConfiguration, "the authorities for traces cannot be read", at: authorities,
                remedy: "name a file of certificates in PEM")
        }
        return exporter
    }
}
