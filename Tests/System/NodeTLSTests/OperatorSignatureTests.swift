import Environment
import NodeTLS
import Primitives
import Testing

@Suite("Operators' signatures")
struct OperatorSignatureTests {
    private static let now = Timestamp(milliseconds: 1_800_000_000_000)
    private let authority: ClusterAuthority
    private let anna: NodeCredentials
    private let text = Array("POST /admin/merchants/create".utf8)

    init() throws {
        authority = try ClusterAuthority.make(cluster: "shop", now: Self.now)
        anna = try authority.issueOperator(named: "anna", validity: .seconds(3600), now: Self.now)
    }

    private func refusal(
        _ text: [UInt8], _ signature: [UInt8], certificate: [UInt8], authorities: [UInt8]? = nil,
        cluster: String = "shop", after seconds: Int64 = 0
    ) -> OperatorRefusal? {
        do throws(OperatorRefusal) {
            _ = try OperatorSignature.verify(
                text, signature, certificate: certificate,
                authorities: authorities ?? authority.certificate, cluster: cluster,
                now: Self.now.advanced(byMilliseconds: seconds * 1000))
            return nil
        } catch {
            return error
        }
    }

    @Test("name the operator, and count for their text, cluster and time only")
    func verification() throws {
        let signature = try OperatorSignature.sign(text, key: anna.key)
        let name = try OperatorSignature.verify(
            text, signature, certificate: anna.certificate, authorities: authority.certificate,
            cluster: "shop", now: Self.now)
        #expect(name == "anna" && OperatorSignature.name(in: anna.certificate) == "anna")
        let certificate = anna.certificate
        #expect(refusal(text + [1], signature, certificate: certificate) == .wrongSignature)
        #expect(refusal(text, [], certificate: certificate) == .wrongSignature)
        #expect(refusal(text, signature, certificate: [1]) == .unreadableCertificate)
        #expect(refusal(text, signature, certificate: certificate, cluster: "b") == .noOperator)
        #expect(
            refusal(text, signature, certificate: certificate, after: 3601) == .outsideValidity)
        let other = try ClusterAuthority.make(cluster: "shop", now: Self.now)
        for authorities in [other.certificate, []] {
            guard
                case .untrusted? = refusal(
                    text, signature, certificate: certificate, authorities: authorities)
            else {
                Issue.record("another authority was trusted")
                return
            }
        }
    }

    @Test("are not those of nodes, even of one in a region called operator")
    func nodes() throws {
        for region in ["eu", "operator"] {
            let identity = try #require(
                NodeIdentity(cluster: "shop", region: region, name: "anna"))
            let node = try authority.issue(to: identity, now: Self.now)
            let signature = try OperatorSignature.sign(text, key: node.key)
            #expect(refusal(text, signature, certificate: node.certificate) == .noOperator)
        }
    }
}
