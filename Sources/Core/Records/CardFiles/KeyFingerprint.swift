public import Primitives

/// The fingerprint of an OpenPGP key, as people type it.
public enum KeyFingerprint {
    /// In capitals and without blanks. Nil unless it is whole: short key ids can be forged.
    public static func normal(_ typed: String) -> String? {
        let digits = typed.utf8.filter { $0 != 0x20 }.map { 0x61...0x66 ~= $0 ? $0 - 0x20 : $0 }
        guard digits.count == 40, digits.allSatisfy({ 0x30...0x39 ~= $0 || 0x41...0x46 ~= $0 })
        else { return nil }
        return String(decoding: digits, as: UTF8.self)
    }
}

extension ExportApproval {
    /// The word for its state that operators and owners are shown.
    public func statusName(at now: Timestamp) -> String {
        switch state {
        case .open(let approvers):
            now >= expires ? "expired" : approvers.isComplete ? "approved" : "incomplete"
        case .withdrawn: "withdrawn"
        case .spent(_, _, _, _, let result): result == nil ? "started" : "exported"
        }
    }

    /// None once it is withdrawn.
    public var approvers: Approvers {
        switch state {
        case .open(let approvers), .spent(let approvers, _, _, _, _): approvers
        case .withdrawn: Approvers()
        }
    }

    public var result: ExportResult? {
        if case .spent(_, _, _, _, let result) = state { result } else { nil }
    }
}
