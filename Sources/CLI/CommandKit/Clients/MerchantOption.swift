import Admin
package import ArgumentParser
package import ConfigText
package import Environment
import Glibc

/// Names the node and the key with which a command acts as a merchant's program.
package struct MerchantOption: ParsableArguments {
    @Option(
        help: "The folder of a running demo: its first node, and its key.", completion: .directory)
    package var dir: String?

    @Option(help: "The API's address on this machine, such as 127.0.0.1:8080.")
    var api: String?

    @Option(help: "The merchant's secret key. [default: $SUNNY_API_KEY]")
    package var key: String?

    package init() {}

    package func validate() throws {
        guard (dir == nil) != (api == nil) else {
            throw ValidationError("name the node to ask: --dir DEMO or --api HOST:PORT")
        }
        guard api == nil || api.flatMap({ SocketAddress($0) })?.isLoopback == true else {
            throw ValidationError(
                "--api takes an address of this machine: elsewhere the key would be sent in clear"
            )
        }
    }

    /// Where the requests go, and the key.
    package func place() throws(CommandFailure) -> (address: SocketAddress, key: String) {
        let given = key ?? getenv("SUNNY_API_KEY").map { String(cString: $0) }
        if let dir {
            let demo = try DemoFolder(path: dir).readDemo()
            let url = demo.nodes.first?.http ?? ""
            if let address = SocketAddress(String(url.dropFirst("http://".count))) {
                return (address, key ?? demo.apiKey)
            }
        }
        guard let address = api.flatMap({ SocketAddress($0) }), let given else {
            throw CommandFailure(
                .usage, "which merchant?", remedy: "name its secret key: --key, or $SUNNY_API_KEY")
        }
        return (address, given)
    }

    /// Sends a request; returns the answer's JSON.
    @discardableResult
    package func call(
        _ method: String, _ path: String, _ parameters: [(String, String)] = [],
        version: String? = nil
    ) throws(CommandFailure) -> [UInt8] {
        let (address, key) = try place()
        let form = parameters.map { "\(PercentCoding.encoded($0))=\(PercentCoding.encoded($1))" }
            .joined(separator: "&")
        let isPost = method == "POST"
        let answer = try? LocalHTTP.call(
            method, isPost || form.isEmpty ? path : "\(path)?\(form)", isPost ? form : "",
            to: address,
            headers: [
                ("Authorization", "Bearer \(key)"),
                ("Content-Type", "application/x-www-form-urlencoded"),
            ] + (version.map { [("Stripe-Version", $0)] } ?? []))
        guard let answer else {
            throw CommandFailure(
                .unavailable, "no node answers", at: "\(address)",
                remedy: "is the node running, and is this its API port?")
        }
        guard (200..<300).contains(answer.status) else {
            throw Self.failure(answer, address)
        }
        return answer.body
    }

    private struct ErrorAnswer: Decodable {
        struct Content: Decodable {
            let message: String?
            let code: String?
            let declineCode: String?
        }

        let error: Content
    }

    private static func failure(
        _ answer: LocalHTTP.Answer, _ address: SocketAddress
    ) -> CommandFailure {
        let error = JSON.decode(ErrorAnswer.self, answer.body)?.error
        let code = error?.declineCode ?? error?.code
        let status: ExitStatus =
            switch answer.status {
            case 402: .failed
            case 401, 403: .badConfiguration
            case 409, 429, 500...: .tryAgain
            default: .usage
            }
        return CommandFailure(
            status, error?.message ?? "the node answered with status \(answer.status)",
            at: "\(address)",
            remedy: code.map { "the reason is \($0)" }
                ?? "docs/reference/api/routes.md has what the API takes")
    }
}
