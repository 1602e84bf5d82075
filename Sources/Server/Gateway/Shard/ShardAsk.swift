import Links
import Primitives

/// A peer's ask of a merchant shard's leader. Its first bytes say which:
///
///     (none)   ping             answered by nothing
///     01 20    erasure          ErasureState
///     01 ..    merchant         MerchantAnswer
///     01 05    late approval    LateApproval.acknowledged
///     01 06    late approval    LateApproval.acknowledged
///     C1       clearing         ClearingAnswer
///     C2       backup           BackupAnswer
///     C7       models           ShardModels
///     C9       notice           NoticeReceipt
///     CB       packs            PackAnswer
///     D6       filing           FilingPortion
///     E3       changes          ChangeReply
///     96       split            SplitAnswer
enum ShardAsk {
    /// Asks whether the node leads the shard and serves it.
    case ping
    case erasure(ErasureSubject)
    case merchant(MerchantAsk)
    case lateApproval(LateApproval)
    case clearing(ClearingAsk)
    case backup(BackupAsk)
    case changes(ChangeAsk)
    case filing(FilingAsk)
    case models(ModelAsk)
    case notice(LinkedNotice)
    case packs(PackAsk)
    case split(SplitAsk)

    private enum Tag {
        static let versioned = MerchantAsk.formatVersion
        /// Follows `versioned`.
        static let erasure: UInt8 = 0x20
        static let clearing: UInt8 = 0xC1
        static let backup: UInt8 = 0xC2
        static let changes: UInt8 = 0xE3
        static let filing: UInt8 = 0xD6
        static let models: UInt8 = 0xC7
        static let notice: UInt8 = 0xC9
        static let packs: UInt8 = 0xCB
        static let split: UInt8 = 0x96
    }

    var message: [UInt8] {
        switch self {
        case .ping: []
        case .filing(let ask): [Tag.filing] + ask.encoded
        case .changes(let ask): [Tag.changes] + ask.encoded
        case .split(let ask): [Tag.split] + ask.encoded
        case .erasure(let subject): [Tag.versioned, Tag.erasure] + subject.description.utf8
        case .merchant(let ask): ask.encoded()
        case .lateApproval(let approval): approval.encoded()
        case .clearing(let ask): [Tag.clearing] + ask.encoded
        case .backup(let ask): [Tag.backup] + ask.encoded
        case .models(let ask): [Tag.models] + ask.encoded
        case .notice(let told): [Tag.notice] + told.encoded
        case .packs(let ask): [Tag.packs] + ask.encoded
        }
    }

    /// Nil for an unknown tag, or an unreadable body.
    static func read(_ message: [UInt8], deadline: MonotonicInstant) -> ShardAsk? {
        var body: [UInt8] { Array(message.dropFirst()) }
        var merchant: ShardAsk? {
            try? .merchant(MerchantAsk(encoded: message, deadline: deadline))
        }
        return switch (message.first, message.dropFirst().first) {
        case (nil, _): .ping
        case (Tag.versioned, Tag.erasure):
            ErasureSubject(String(decoding: message.dropFirst(2), as: UTF8.self)).map(erasure)
        // Merchants' asks with a key, and replays, have these two tags too: only the body tells.
        case (Tag.versioned, 5), (Tag.versioned, 6):
            LateApproval(encoded: message).map(lateApproval) ?? merchant
        case (Tag.versioned, _): merchant
        case (Tag.clearing, _): try? .clearing(ClearingAsk(encoded: body))
        case (Tag.changes, _): try? .changes(ChangeAsk(encoded: body))
        case (Tag.filing, _): try? .filing(FilingAsk(encoded: body))
        case (Tag.backup, _): try? .backup(BackupAsk(encoded: body))
        case (Tag.models, _): try? .models(ModelAsk(encoded: body))
        case (Tag.notice, _): try? .notice(LinkedNotice(encoded: body))
        case (Tag.packs, _): try? .packs(PackAsk(encoded: body))
        case (Tag.split, _): try? .split(SplitAsk(encoded: body))
        default: nil
        }
    }
}
