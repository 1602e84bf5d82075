import Archive
package import ConfigText
package import Environment
import Links
package import Node
import Primitives
import Remote
package import Settings
import WebWire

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

extension NodeFile {
    /// Nil without `backup.keyring`.
    package func keyringDestination(isNode: Bool) throws(CommandFailure) -> KeyringDestination? {
        let objects: any ObjectStore
        switch backup?.keyring {
        case nil: return nil
        case .bucket(let bucket)?: objects = try bucket.open(section: "backup.keyring")
        case .folder(let path)?:
            objects = MountedFolder(
                path: path, cluster: clusterName, dataFolder: configuration.dataDirectory,
                isNode: isNode, for: .keyring)
        }
        return KeyringDestination(
            objects, cluster: clusterName, jurisdiction: configuration.jurisdiction)
    }
}

extension StoreDestination.Bucket {
    func open(below folder: String = "", section: String) throws(CommandFailure) -> S3Store {
        let proxy = try proxy?.open()
        let identity = try webIdentity(through: proxy)
        do {
            if identity == nil { _ = try credentials() }
            return try S3Store(
                path: "\(path)/\(folder)", endpoint: endpoint, region: region,
                authorities: authorities, timeout: timeout, proxy: proxy,
                credentials: { try identity?.credentials(at: CivilClock.now) ?? credentials() },
                now: { CivilClock.now })
        } catch {
            throw CommandFailure(
                .badConfiguration, "\(error)", at: "s3://" + path,
                remedy: "check \(section).credentials_file and \(section).authorities")
        }
    }

    /// By the variables of AWS's SDKs, where stored keys also come first. Nothing is exchanged yet,
    /// so that a node starts while the token service is down.
    private func webIdentity(through proxy: WebProxy?) throws(CommandFailure) -> WebIdentity? {
        guard credentialsFile == nil, environmentValue("AWS_ACCESS_KEY_ID") == nil,
            let file = environmentValue("AWS_WEB_IDENTITY_TOKEN_FILE")
        else { return nil }
        func failure(_ what: String, _ remedy: String) -> CommandFailure {
            CommandFailure(.badConfiguration, what, at: "s3://" + path, remedy: remedy)
        }
        guard let role = environmentValue("AWS_ROLE_ARN") else {
            throw failure("the web identity token has no role", "set AWS_ROLE_ARN")
        }
        guard let url = environmentValue("AWS_ENDPOINT_URL_STS").flatMap({ HTTPURL($0) }),
            url.isSecure || SocketAddress(url).isLoopback
        else {
            throw failure(
                "the web identity token has no secure address for its exchange",
                "set AWS_ENDPOINT_URL_STS, such as https://sts.\(region).amazonaws.com; "
                    + "http:// is for this machine only")
        }
        @Sendable func token() throws -> String {
            guard let token = try? Files.token(in: file) else {
                throw ArchiveError("\(file) has no readable web identity token")
            }
            return token
        }
        do {
            _ = try token()
            return try WebIdentity(
                endpoint: url.text, role: role,
                sessionName: environmentValue("AWS_ROLE_SESSION_NAME") ?? "sunny",
                authorities: authorities, timeout: timeout, proxy: proxy, token: token)
        } catch {
            throw failure("\(error)", "check AWS_WEB_IDENTITY_TOKEN_FILE and the authorities")
        }
    }

    /// From the default profile of a file as the AWS CLI writes it, or else from the environment.
    private func credentials() throws -> S3Store.Credentials {
        var (values, isDefault) = ([String: String](), true)
        for line in TextDecoder.lenientText(credentialsFile.flatMap(Files.read) ?? [])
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
