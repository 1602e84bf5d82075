package import Admin
import ArgumentParser
package import ConfigText
import NodeTLS

/// Reads and verifies the audit log.
package struct AuditOption: ParsableArguments {
    @Option(help: "The cluster's CA certificate. [default: in the operator's folder]")
    var authority: String?

    @Option(help: "The file for the last verified line. [default: in the operator's folder]")
    var head: String?

    package init() {}

    /// An operator gets all fields. Without a valid certificate it is the open page.
    package func read(from node: AdminOption) throws(CommandFailure) -> AuditPage {
        func read(_ query: String) throws(CommandFailure) -> AuditPage {
            try AuditPage.whole { line throws(CommandFailure) in
                try node.page("audit?\(query)after=\(line)")
            }
        }
        do { return try read(node.operatorFolderPath == nil ? "" : "audience=operators&") } catch {
            guard error.status == .badConfiguration else { throw error }
            return try read("")
        }
    }

    /// The log's first fault. A log without one becomes the next check's measure.
    package func check(_ page: AuditPage, of node: AdminOption) throws(CommandFailure) -> String? {
        guard page.hasChain else {
            throw CommandFailure(
                .badConfiguration, "the node shows the log's chain only to operators",
                remedy: OperatorFolder.remedy)
        }
        let path = head ?? node.operatorFolderPath.map { $0 + "/audit-head.json" }
        var known: AuditHead?
        if let path, Files.exists(path) {
            known = Files.read(path).flatMap { JSON.decode(AuditHead.self, $0) }
            guard known != nil else {
                throw CommandFailure(
                    .badConfiguration,
                    "this file is damaged, or was not written by an earlier check", at: path,
                    remedy: "restore a copy of the file, or remove it to start over")
            }
        }
        if let fault = AuditCheck.fault(in: page, authorities: try authorities(node), since: known)
        {
            return fault
        }
        guard let path, let last = AuditHead(of: page.lines) else { return nil }
        do throws(CommandFailure) {
            try Files.write(JSON.text(last) + "\n", to: path)
        } catch {
            // An operator's folder may be read-only.
            guard head == nil else { throw error }
            Console.complain(
                "The last line is not kept for the next check: name a file with --head.")
        }
        return nil
    }

    private func authorities(_ node: AdminOption) throws(CommandFailure) -> [UInt8] {
        guard let path = authority ?? node.operatorAuthority else {
            throw CommandFailure(
                .usage, "the authority that signed the operators' certificates is not known",
                remedy: "name its certificate: --authority FILE")
        }
        do throws(CredentialError) {
            return try CredentialFiles.authorities(in: path)
        } catch {
            throw CommandFailure(
                .usage, "the authority's certificate cannot be read", at: path,
                remedy: "name the file authority.crt that sunny cluster init made")
        }
    }
}
