import CommandKit
import Environment

enum BenchMetrics {
    /// The values of a `/metrics` page, by name with labels.
    static func read(at address: SocketAddress) -> [String: Double] {
        let body: [UInt8] = (try? LocalHTTP.get("/metrics", from: address))?.body ?? []
        var values: [String: Double] = [:]
        for line in String(decoding: body, as: UTF8.self).split(separator: "\n") {
            let parts: [Substring] = line.split(separator: " ")
            if parts.count == 2, let value = Double(parts[1]) { values[String(parts[0])] = value }
        }
        return values
    }
}
