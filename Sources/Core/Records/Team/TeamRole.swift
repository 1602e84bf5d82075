public import Primitives

/// Something that a role may do in the console.
public enum TeamPermission: String, CaseIterable, Sendable {
    case read
    /// Also to capture and to cancel.
    case refund
    case disputes, customers, payouts, export
    /// Keys, webhooks, the request log, new payments, and the amounts that customers are billed.
    case develop
    case team, audit
    /// To export and to erase persons.
    case privacy
}

/// The role of a team member.
public enum TeamRole: String, CaseIterable, Sendable, BinaryField {
    /// Only an owner makes, changes or removes an owner.
    case owner
    case admin, developer, support, viewer

    /// Whether a member may invite to a role, and change and remove its holders.
    public func mayGive(_ role: TeamRole) -> Bool {
        permissions.contains(.team) && (self == .owner || role != .owner)
    }

    public var permissions: [TeamPermission] {
        switch self {
        case .owner, .admin: TeamPermission.allCases
        // A key that a developer makes can do all of this.
        case .developer:
            [.read, .refund, .disputes, .customers, .payouts, .export, .develop, .privacy]
        case .support: [.read, .refund, .disputes, .customers]
        case .viewer: [.read, .export]
        }
    }
}
