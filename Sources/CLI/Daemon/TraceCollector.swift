import CommandKit
import ConfigText
import Primitives
import Remote
import Settings

extension TracePart {
    /// The exporter sets these itself, or they would change how its requests are read.
    private static let reservedHeaders = [
        "host", "connection", "content-type", "content-length", "content-encoding",
        "transfer-encoding",
    ]

    /// Reads the files that the section names.
    func exporter(to endpoint: String, cluster: String, node: String) throws(CommandFailure)
        -> TraceExporter
    {
        var headers = try headersFile.map(Self.headers) ?? []
        if let tokenFile {
            guard !headers.contains(where: { $0.0 == "authorization" }) else {
                throw CommandFailure(
                    .badConfiguration, "traces.token_file sets the header Authorization too",
                    at: headersFile, remedy: "leave one of them out")
            }
            headers.append(("authorization", "Bearer \(try Files.token(in: tokenFile))"))
        }
        guard
            let exporter = try? TraceExporter(
                endpoint: endpoint, headers: headers, authorities: authorities, cluster: cluster,
                node: node)
        else {
            throw CommandFailure(
                .badConfiguration, "the authorities for traces cannot be read", at: authorities,
                remedy: "name a file of certificates in PEM")
        }
        return exporter
    }

    /// Errors name the line and never quote it, as it holds a secret.
    private static func headers(in path: String) throws(CommandFailure) -> [(String, String)] {
        guard let bytes = Files.read(path) else {
            throw CommandFailure(
                .badConfiguration, "the headers for traces cannot be read", at: path,
                remedy: "check traces.headers_file, and the file's owner")
        }
        let lines = TextDecoder.lenientText(bytes).split(
            omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        var headers: [(String, String)] = []
        for (place, line) in lines.enumerated()
        where !line.allSatisfy(\.isWhitespace) && !line.hasPrefix("#") {
            guard let match = line.wholeMatch(of: /([A-Za-z0-9_.\-]+):[ \t]*(\S(?:.*\S)?)[ \t]*/),
                (match.1 + match.2).utf8.allSatisfy({ (0x20...0x7E).contains($0) })
            else {
                throw CommandFailure(
                    .badConfiguration, "this line is not a header", at: "\(path):\(place + 1)",
                    remedy: "write Name: value, in ASCII")
            }
            let name = match.1.lowercased()
            guard !reservedHeaders.contains(name) else {
                throw CommandFailure(
                    .badConfiguration, "the header \(name) cannot be set",
                    at: "\(path):\(place + 1)", remedy: "remove the line")
            }
            headers.append((name, String(match.2)))
        }
        return headers
    }
}
