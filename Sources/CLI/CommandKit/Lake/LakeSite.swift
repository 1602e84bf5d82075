package import ConfigText
import Environment
import Glibc
import Journal
package import Lake
package import Remote
package import Settings
import Transport

/// The lake of one jurisdiction. Every call blocks.
package struct LakeSite: Sendable {
    package let place: String
    /// Nil for a bucket.
    let folder: String?
    let catalog: LakeCatalog

    static let files: any FileExchange = PosixExchange()

    package init(_ part: LakePart, jurisdiction: String) throws(CommandFailure) {
        guard [jurisdiction[...]].isPlain else {
            throw CommandFailure(
                .usage, "\(jurisdiction) is not the name of a jurisdiction",
                remedy: "check node.jurisdiction in a node's configuration")
        }
        switch part.destination {
        case .folder(let path):
            place = "\(path)/\(jurisdiction)"
            folder = place
            catalog = LakeCatalog(FolderStore(path: place, files: Self.files))
        case .bucket(let bucket):
            place = "s3://\(bucket.path)/\(jurisdiction)"
            folder = nil
            catalog = LakeCatalog(try bucket.open(below: jurisdiction, section: "lake"))
        }
    }

    /// Nil before the first export.
    package func state() throws -> LakeState? { try catalog.latest() }

    package func openWriter() throws -> LakeWriter {
        try LakeWriter(catalog, seed: SystemRandom().next(), removeDrafts: removeDrafts)
    }

    /// A killed exporter's draft may hold pseudonyms that were erased since. One of the last hour
    /// may be a running exporter's.
    private func removeDrafts(in part: String) throws {
        guard let folder else { return }
        for name in Files.names(in: "\(folder)/\(part)") where name.hasPrefix(".partial-") {
            let path = "\(folder)/\(part)/\(name)"
            var status = stat()
            guard stat(path, &status) == 0, status.st_mtim.tv_sec < time(nil) - 3600 else {
                continue
            }
            try Self.files.remove(path)
        }
    }
}

extension LakePart {
    /// A destination of the command line. A bucket's settings are those of the AWS CLI's variables.
    package init(destination text: String) throws(CommandFailure) {
        guard
            let destination = StoreDestination(
                text, endpoint: environmentValue("AWS_ENDPOINT_URL"),
                region: environmentValue("AWS_REGION"))
        else {
            throw CommandFailure(
                .usage, "this is not a destination", at: text,
                remedy: "name a folder, or s3://BUCKET/PREFIX")
        }
        self.init(at: destination)
    }
}
