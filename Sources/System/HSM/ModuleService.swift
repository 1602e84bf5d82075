import CPKCS11
import Glibc
import Vault

/// The process that loads a PKCS#11 module, so that a crash or a hang of the module is not the
/// node's. It has one thread, one session, and the handle of the key-encryption key.
public final class ModuleService {
    private let session: Session
    private let label: String
    private var key: Session.Handle?
    private var transportKey: Session.Handle = 0
    /// Made once for all probes: HSMs on a network count, log or replicate each new key.
    private var probeKey: Session.Handle?

    /// A call that takes longer ends the process, also after its node has ended.
    private static let callSecondsMax: UInt32 = 30

    /// Answers requests on standard input, a socket, until it closes.
    ///
    /// - Parameter folder: the node's vault folder. A SoftHSM2 configuration in it is used.
    public static func run(in folder: String) {
        // The node's sockets and locks must end with the node.
        closefrom(3)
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
    }

    private init(_ request: inout ModuleMessage) throws(HSMFailure) {
        let token = request.text(1)
        session = try Session(module: request.text(0))
        label = request.text(3)
        if !request.fields[4].isEmpty, try session.slot(of: token) == nil {
            try session.createToken(token, pin: &request.fields[2])
        }
        try session.logIn(to: token, pin: &request.fields[2])
    }

    /// It can be wrapped for another HSM, and never read.
    private var keyAttributes: Template.Attributes {
        Template.secretKey(uses: [CKA_WRAP, CKA_UNWRAP], isExtractable: true, label: label)
    }

    private func ownKey() throws(HSMFailure) -> Session.Handle {
        guard let key else { throw .noKey }
        return key
    }

    private func answer(_ request: ModuleMessage) throws(HSMFailure) -> [[UInt8]] {
        let fields = request.fields
        let outer = Template.secretKey(uses: [CKA_WRAP, CKA_UNWRAP])
        switch ModuleRequest(rawValue: request.tag) {
        case .open: return try findKey()
        case .generateKey: key = try session.generate(keyAttributes)
        case .wrap:
            let inner = try session.create(
                Template.secretKey(isExtractable: true), value: fields[0])
            defer { session.destroy(inner) }
            return [try session.wrap(inner, under: ownKey())]
        case .unwrap: return [try unwrap(fields[0])]
        case .offerTransport:
            let pair = try session.generatePair()
            transportKey = pair.privateKey
            return [pair.publicKey]
        case .exportByTransport:
            let pair = try session.generatePair()
            defer { session.destroy(pair.privateKey) }
            let agreed = try session.agree(pair.privateKey, with: fields[0], as: outer)
            return [pair.publicKey, try export(under: agreed)]
        case .importByTransport:
            defer { session.destroy(transportKey) }
            try adopt(fields[1], under: session.agree(transportKey, with: fields[0], as: outer))
        case .exportByRecovery: return [try export(under: session.create(outer, value: fields[0]))]
        case .importByRecovery: try adopt(fields[1], under: session.create(outer, value: fields[0]))
        case .timeUnwrap:
            let begun = ContinuousClock.now
            _ = try unwrap(fields[0])
            return [Array("\(Int((.now - begun) / .nanoseconds(1)))".utf8)]
        case .probe:
            // A wrap reaches the device, where a module may answer an attribute from its cache.
            let inner = if let probeKey { probeKey } else { try makeProbeKey() }
            _ = try session.wrap(inner, under: ownKey())
        case nil: break
        }
        return []
    }

    private func makeProbeKey() throws(HSMFailure) -> Session.Handle {
        let made = try session.create(
            Template.secretKey(isExtractable: true), value: [UInt8](repeating: 0, count: 32))
        probeKey = made
        return made
    }

    private func findKey() throws(HSMFailure) -> [[UInt8]] {
        var labels: [[UInt8]] = []
        for handle in try session.find([Template.keyID]) where key == nil {
            labels = [try session.value(CKA_LABEL, of: handle)]
            if labels[0].elementsEqual(label.utf8) { key = handle }
        }
        return labels
    }

    private func unwrap(_ wrapped: [UInt8]) throws(HSMFailure) -> [UInt8] {
        let inner = try session.unwrap(
            wrapped, under: ownKey(),
            as: Template.secretKey(isSensitive: false, isExtractable: true))
        defer { session.destroy(inner) }
        return try session.value(CKA_VALUE, of: inner)
    }

    private func export(under outer: Session.Handle) throws(HSMFailure) -> [UInt8] {
        defer { session.destroy(outer) }
        return try session.wrap(ownKey(), under: outer)
    }

    private func adopt(_ wrapped: [UInt8], under outer: Session.Handle) throws(HSMFailure) {
        defer { session.destroy(outer) }
        key = try session.unwrap(wrapped, under: outer, as: keyAttributes)
    }
}
