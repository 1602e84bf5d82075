import Node
import NodeTLS
import Packs
import Primitives
import Settings

/// Checks the signatures of packs and models against the cluster's operators.
struct FileSigners: Sendable {
    let node: Node
    private let cluster: String
    /// The file with the authorities of operators.
    private let authorities: String?

    init(_ host: AdminHost) {
        (node, cluster) = (host.node, host.file.clusterName)
        authorities = host.file.operators.authorities
    }

    /// The operator who signed a text, with a certificate that is valid now.
    ///
    /// - Parameter file: its name in a refusal, such as "the pack".
    func signer(
        of text: [UInt8], _ signature: PackSignature?, in file: String
    ) async throws(AdminError) -> String {
        guard let signature else { throw .invalid("\(file) is not signed") }
        let trusted = authorities.flatMap { try? CredentialFiles.authorities(in: $0) } ?? []
        if let name = OperatorSignature.name(in: signature.certificate),
            await node.revokedOperators.contains(name)
        {
            throw .invalid("\(file)'s signature is refused: \(OperatorGate.revoked(name))")
        }
        let now = await node.now
        do throws(OperatorRefusal) {
            return try OperatorSignature.verify(
                text, signature.value, certificate: signature.certificate, authorities: trusted,
                cluster: cluster, now: now)
        } catch {
            let reason =
                error == .wrongSignature
                ? "it does not match the file" : OperatorGate.explain(error)
            throw .invalid("\(file)'s signature is refused: \(reason)")
        }
    }

    /// The operator who signed a head, whose date has come.
    func signer(of head: PackHead, _ signature: PackSignature?) async throws(PackFailure) -> String
    {
        let signer: String
        do {
            signer = try await self.signer(of: head.signedText, signature, in: "the pack")
        } catch { throw .refused(error.text) }
        // East of Greenwich it is tomorrow already.
        guard head.date <= CivilDay(await node.now).advanced(by: 1) else {
            throw .refused("the pack's date, \(head.date), is in the future")
        }
        return signer
    }
}
