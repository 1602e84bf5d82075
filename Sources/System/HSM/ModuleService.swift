import CPKCS11
import Glibc
import Keyring
import Vault

/// The process that loads a PKCS#11 module, so that a crash or a hang of the module is not the
/// node's. It has one thread and one session.
public final class ModuleService {
    private let session: Session
    private lazy var macKeys = MACKeyService(session)
    private let hsmKeys: HSMKeyService
    private let tokenKey: TokenKeyService

    /// A call that takes longer ends the process, also after its node has ended.
    private static let callSecondsMax = UInt32(ModuleClient.loginTimeout.components.seconds) + 10
    private static let closingSecondsMax: UInt32 = 5

    /// Answers requests on standard input, a socket, until it closes.
    ///
    /// - Parameter folder: the node's vault folder. A SoftHSM2 configuration in it is used.
    public static func run(in folder: String) {
        // The node's sockets and locks must end with the node.
        closefrom(3)
        // An interrupted command leaves no key of a trial behind.
        signal(SIGINT, SIG_IGN)
        let configuration = HSMOptions.softHSMConfiguration
        if unsafe access("\(folder)/\(configuration)", F_OK) == 0, unsafe chdir(folder) == 0 {
            unsafe setenv("SOFTHSM2_CONF", configuration, 1)
        }
        var service: ModuleService?
        while var request = ModuleMessage.receive(from: STDIN_FILENO) {
            alarm(callSecondsMax)
            var answer = ModuleMessage(
                Result { () throws(HSMFailure) in
                    if service == nil { service = try ModuleService(&request) }
                    return try service!.answer(request)
                })
            alarm(0)
            _ = answer.send(to: STDIN_FILENO)
            answer.wipe()
            request.wipe()
        }
        alarm(closingSecondsMax)
        service?.session.finish()
    }

    private init(_ request: inout ModuleMessage) throws(HSMFailure) {
        let token = request.text(1)
        session = try Session(module: request.text(0))
        hsmKeys = HSMKeyService(session)
        tokenKey = TokenKeyService(session, label: request.text(3))
        if !request.fields[4].isEmpty, try session.slot(of: token) == nil {
            try session.createToken(token, pin: &request.fields[2])
        }
        try session.logIn(to: token, pin: &request.fields[2])
    }

    private func answer(_ request: ModuleMessage) throws(HSMFailure) -> [[UInt8]] {
        let fields = request.fields
        var mechanism: HSMMechanism { HSMMechanism(rawValue: request.text(1))! }
        switch ModuleRequest(rawValue: request.tag) {
        case .prepareKey:
            let found = try hsmKeys.prepare(request.text(0), generates: !fields[1].isEmpty)
            return [Array(found.rawValue.utf8)]
        case .protect:
            return [try hsmKeys.protect(fields[3], for: fields[2], mechanism, request.text(0))]
        case .unprotect:
            return [try hsmKeys.unprotect(fields[3], for: fields[2], mechanism, request.text(0))]
        case .destroyKey: try hsmKeys.destroy(request.text(0))
        case .describe: return try session.describe().map { Array($0.utf8) }
        case .tryMechanism:
            let (label, generates) = (request.text(0), !fields[2].isEmpty)
            let obstacle = hsmKeys.obstacle(to: mechanism, label, generates: generates)
            if generates { try hsmKeys.destroy(label) }
            return obstacle.map { [Array($0.utf8)] } ?? []
        case .wrap: return [try tokenKey.wrap(fields[0])]
        case .unwrap: return [try tokenKey.unwrap(fields[0])]
        case .export: return try tokenKey.export(to: fields[0])
        case .probeTokenKey: try tokenKey.probe()
        case .destroyTokenKey: try tokenKey.destroy()
        case .mac: return try macKeys.answer(request.fields)
        case .open, nil: break
        }
        return []
    }
}
