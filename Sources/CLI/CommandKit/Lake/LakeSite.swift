package import ConfigText
import Environment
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
                remedy: "look at node.jurisdiction in a node's configuration")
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
        try LakeWriter(catalog, seed: SystemRandom().next())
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
