import Archive
package import ConfigText
package import Environment
import Node
import Remote
package import Settings

extension BackupPart {
    package var place: String {
        switch destination {
        case .folder(let path): path
        case .bucket(let bucket): "s3://" + bucket.path
        }
    }

    package func open(dataFolder: String, isNode: Bool) throws(CommandFailure)
        -> any ObjectStore
    {
        guard case .bucket(let bucket) = destination else {
            return MountedFolder(
                path: place, cluster: options.cluster, dataFolder: dataFolder, isNode: isNode)
        }
        return try bucket.open(section: "backup")
    }
}

extension StoreDestination.Bucket {
    func open(below folder: String = "", section: String) throws(CommandFailure) -> S3Store {
        do {
            _ = try credentials()
            return try S3Store(
                path: "\(path)/\(folder)", endpoint: endpoint, region: region,
                authorities: authorities, timeout: timeout, credentials: credentials
            ) { CivilClock.now }
        } catch {
            throw CommandFailure(
                .badConfiguration, "\(error)", at: "s3://" + path,
                remedy: "look at \(section).credentials_file and \(section).authorities")
        }
    }

    /// From the default profile of a file as the AWS CLI writes it, or else from the environment.
    private func credentials() throws -> S3Store.Credentials {
        var (values, isDefault) = ([String: String](), true)
        for line in String(decoding: credentialsFile.flatMap(Files.read) ?? [], as: UTF8.self)
            .split(whereSeparator: \.isNewline)
        {
            let parts = line.filter { $0.isASCII && !$0.isWhitespace }.split(
                separator: "=", maxSplits: 1)
            if parts.first?.first == "[" { isDefault = parts[0] == "[default]" }
            if isDefault, parts.count == 2 { values[parts[0].uppercased()] = String(parts[1]) }
        }
        func value(_ name: String) -> String? {
            credentialsFile == nil ? environmentValue(name) : values[name]
        }
        guard let id = value("AWS_ACCESS_KEY_ID"), let secret = value("AWS_SECRET_ACCESS_KEY")
        else {
            throw ArchiveError(
                "\(credentialsFile ?? "the environment") lacks "
                    + "AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY")
        }
        return S3Store.Credentials(id: id, secret: secret, token: value("AWS_SESSION_TOKEN"))
    }
}
