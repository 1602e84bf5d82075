import ArgumentParser
import CommandKit
import Ingress
import NodeTLS

/// `sunny bench echo`: prints its port, and ends with its standard input.
struct BenchEchoCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "echo", abstract: "Run the bare HTTP server of the payments benchmark.",
        shouldDisplay: false)

    @Option(help: "The folder with its certificate, for TLS.")
    var credentials: String?

    func run() throws {
        let certificate: IngressCertificate? = try credentials.map { folder in
            let files: CredentialFiles = CredentialFiles(folder: folder)
            return try IngressCertificate(certificate: files.certificate, key: files.key)
        }
        Task {
            do {
                try await BareEcho.run(certificate: certificate) { Console.print("\($0)") }
            } catch {
                Console.complain("\(error)")
            }
            endProcess(1)
        }
        while readLine() != nil {}
        endProcess(0)
    }
}
