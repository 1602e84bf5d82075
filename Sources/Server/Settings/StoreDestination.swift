import ConfigText

/// The folder or the bucket that a section names.
package enum StoreDestination: Hashable, Sendable {
    package struct Bucket: Hashable, Sendable {
        /// The bucket, and a prefix behind it.
        package let path: String
        package let endpoint: String
        package let region: String
        /// Nil for the environment's credentials.
        package fileprivate(set) var credentialsFile: String?
        package fileprivate(set) var authorities: String?
        package fileprivate(set) var proxy: ProxyPart?
        package fileprivate(set) var timeout = Duration.seconds(30)

        fileprivate init(path: String, endpoint: String?, region: String?) {
            let region = region ?? "us-east-1"
            self.path = path
            self.endpoint = endpoint ?? "https://s3.\(region).amazonaws.com"
            self.region = region
        }
    }

    case folder(String)
    case bucket(Bucket)

    static let bucketKeys = ["endpoint", "region", "credentials_file", "authorities", "timeout"]

    package init?(_ text: String, endpoint: String? = nil, region: String? = nil) {
        if text.hasPrefix("s3://"), text.dropFirst(5).split(separator: "/").isPlain {
            let path = String(text.dropFirst(5))
            self = .bucket(Bucket(path: path, endpoint: endpoint, region: region))
        } else if text.isEmpty || text.contains("://") {
            return nil
        } else {
            self = .folder(text)
        }
    }

    init(_ section: ConfigurationSection, of root: ConfigurationSection, folder: String)
        throws(CommandFailure)
    {
        let named = try section.value("destination", expecting: "a folder, or s3://BUCKET/PREFIX") {
            StoreDestination($0)
        }
        guard case .bucket(let plain) = named else {
            if let key = Self.bucketKeys.first(where: section.hasPath) {
                throw section.failure(
                    key, "the destination is a folder", remedy: "leave \(key) out")
            }
            self = .folder(try section.path("destination", from: folder))
            return
        }
        let region = try section.name("region", else: plain.region)
        var bucket = Bucket(path: plain.path, endpoint: try section.url("endpoint"), region: region)
        bucket.credentialsFile = try section.optionalPath("credentials_file", from: folder)
        bucket.authorities = try section.optionalPath("authorities", from: folder)
        bucket.timeout = try section.duration("timeout", else: bucket.timeout)
        bucket.proxy = try ProxyPart(root, folder: folder)
        self = .bucket(bucket)
    }

    /// Whether it is in the other's folder or bucket, judged by their names.
    func isWithin(_ other: StoreDestination) -> Bool {
        func steps(_ path: String) -> [Substring] {
            var steps: [Substring] = [path.hasPrefix("/") ? "/" : "."]
            for step in path.split(separator: "/") where step != "." {
                let goesUp = step == ".." && steps.count > 1 && steps.last != ".."
                if goesUp { steps.removeLast() } else { steps.append(step) }
            }
            return steps
        }
        switch (self, other) {
        case (.folder(let own), .folder(let outer)): return steps(own).starts(with: steps(outer))
        case (.bucket(let own), .bucket(let outer)):
            return own.endpoint == outer.endpoint
                && own.path.split(separator: "/").first == outer.path.split(separator: "/").first
        case (.folder, .bucket), (.bucket, .folder): return false
        }
    }

    /// Its keys in the effective configuration.
    var texts: [(String, String?)] {
        switch self {
        case .folder(let path): [("destination", path)]
        case .bucket(let bucket):
            [
                ("destination", "s3://\(bucket.path)"), ("endpoint", bucket.endpoint),
                ("region", bucket.region), ("credentials_file", bucket.credentialsFile),
                ("authorities", bucket.authorities), ("timeout", NodeFile.text(bucket.timeout)),
            ]
        }
    }
}

extension [Substring] {
    /// Whether there are some, and none needs an escape in a URL or in XML.
    package var isPlain: Bool {
        !isEmpty && allSatisfy { PercentCoding.encoded(String($0)) == $0 && !$0.hasPrefix(".") }
    }
}
