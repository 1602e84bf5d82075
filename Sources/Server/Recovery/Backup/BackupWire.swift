package import Clearing
package import Gateway
package import Primitives

/// A request to a shard's leader about backups or a restore. Each may be repeated; long work is
/// asked for until it is done.
package enum BackupAsk: Hashable, Sendable {
    /// The stamp of the last backup that the archived log continues; 0 without one.
    case lastBackup
    /// Ensures a base copy, and gives a stamp that is not before it.
    case prepare(id: String, keep: Int64?, isFull: Bool)
    /// With the number of shards, once that is not the founding's: from version 13 on.
    case finish(id: String, stamp: Timestamp, shardCount: Int? = nil)
    case restoration
    /// Fails while the original shows signs of life in the archive.
    case checkOriginal
    case takeOver
    case adopt([AcquirerRecord], payouts: [BankOrder])
    case open
    /// From version 9 of the cluster on.
    case adoptListed([ProcessorRecord])
    /// This and the next case need version 11.
    case adoptNamed([HostRecord])
    /// The original has sent these lately.
    case keepSTANs(link: String, [SentSTANs])
    /// Asks which records are about the shard's merchants. From version 13 on.
    case claim([HostRecord], [ProcessorRecord])
    /// `open`, with the sources whose journals or lists were adopted. From version 21 on.
    case openCovered([String])
    /// The outcome of the takeover's replay. From version 21 on.
    case summary
    /// Marks the original's archive, as `open` does too. This and the next case need version 21.
    case shutOut
    /// Takes that back, while no shard is open.
    case withdraw
    /// To the operators' shard: the accounts that have a credential. From version 21 on.
    case accounts

    package var isOfAdoption: Bool {
        switch self {
        case .shutOut, .withdraw, .summary: true
        case .checkOriginal, .takeOver, .adopt, .adoptListed, .adoptNamed, .keepSTANs, .open,
            .claim, .openCovered:
            true
        case .lastBackup, .prepare, .finish, .restoration, .accounts: false
        }
    }
}

/// A payout as its bank has it.
package struct BankOrder: Hashable, Sendable {
    package let bank: String
    package let line: ClearingLine

    package init(bank: String, line: ClearingLine) {
        self.bank = bank
        self.line = line
    }
}

package enum BackupAnswer: Hashable, Sendable {
    case working(byteCount: UInt64)
    case stamp(Timestamp)
    /// Counts bytes of a backup, or the objects that were adopted.
    case done(count: UInt64, conflicts: [String])
    case restoration(Restoration?)
    case failed(String)
    /// `done` for a takeover, with the lines of `DroppedSettings`. From version 8 on.
    case tookOver(count: UInt64, conflicts: [String], dropped: [String])
    case claims([AdoptionClaim])
    /// With a line for each `HeldOrder`.
    case replayed(payments: Int, payouts: Int, through: Timestamp, held: [String])
    /// As `BookSource.description`.
    case accounts([String])
    /// `failed` by a change of leader, so that another backup may succeed. From version 26 on.
    case interrupted(String)
}

extension BackupAsk: ServiceAsk {
    package typealias Answer = BackupAnswer
    package static let tag: [UInt8] = [0xC2]

    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .lastBackup: writer.fields(0)
        case .prepare(let id, let keep, let isFull): writer.fields(1, id, keep, isFull)
        case .finish(let id, let stamp, nil): writer.fields(2, id, stamp)
        case .finish(let id, let stamp, let count?): writer.fields(32, id, stamp, count)
        case .claim(let named, let listed): writer.fields(33, named, listed)
        case .shutOut: writer.fields(50)
        case .withdraw: writer.fields(51)
        case .summary: writer.fields(60)
        case .accounts: writer.fields(61)
        case .restoration: writer.fields(3)
        case .checkOriginal: writer.fields(4)
        case .takeOver: writer.fields(5)
        case .adopt(let records, let payouts): writer.fields(6, records, payouts)
        case .open: writer.fields(7)
        case .openCovered(let sources): writer.fields(40, sources)
        case .adoptListed(let records): writer.fields(8, records)
        case .adoptNamed(let records): writer.fields(30, records)
        case .keepSTANs(let link, let sent): writer.fields(31, link, sent)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .lastBackup
        case 1:
            self = .prepare(
                id: try reader.field(), keep: try reader.field(), isFull: try reader.field())
        case 2: self = .finish(id: try reader.field(), stamp: try reader.field())
        case 50: self = .shutOut
        case 51: self = .withdraw
        case 60: self = .summary
        case 61: self = .accounts
        case 3: self = .restoration
        case 4: self = .checkOriginal
        case 5: self = .takeOver
        case 6: self = .adopt(try reader.field(), payouts: try reader.field())
        case 7: self = .open
        case 8: self = .adoptListed(try reader.field())
        case 30: self = .adoptNamed(try reader.field())
        case 31: self = .keepSTANs(link: try reader.field(), try reader.field())
        case 32:
            self = .finish(
                id: try reader.field(), stamp: try reader.field(),
                shardCount: try reader.field(Int.self))
        case 33: self = .claim(try reader.field(), try reader.field())
        case 40: self = .openCovered(try reader.field())
        default: throw .invalid(what: "ask about backups", offset: start)
        }
    }
}

extension BankOrder: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(bank, line)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        bank = try reader.field()
        line = try reader.field()
    }
}

extension BackupAnswer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .working(let count): writer.fields(0, count)
        case .stamp(let stamp): writer.fields(1, stamp)
        case .done(let count, let conflicts): writer.fields(2, count, conflicts)
        case .restoration(let restoration): writer.fields(3, restoration)
        case .failed(let reason): writer.fields(4, reason)
        case .interrupted(let reason): writer.fields(32, reason)
        case .tookOver(let count, let conflicts, let dropped):
            writer.fields(5, count, conflicts, dropped)
        case .claims(let claims): writer.fields(6, claims)
        case .accounts(let names): writer.fields(31, names)
        case .replayed(let payments, let payouts, let stamp, let held):
            writer.fields(30, payments, payouts, stamp)
            writer.fields(held)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .working(byteCount: try reader.field())
        case 1: self = .stamp(try reader.field())
        case 2: self = .done(count: try reader.field(), conflicts: try reader.field())
        case 3: self = .restoration(try reader.field())
        case 4: self = .failed(try reader.field())
        case 32: self = .interrupted(try reader.field())
        case 5:
            self = .tookOver(
                count: try reader.field(), conflicts: try reader.field(),
                dropped: try reader.field())
        case 6: self = .claims(try reader.field())
        case 31: self = .accounts(try reader.field())
        case 30:
            self = .replayed(
                payments: try reader.field(), payouts: try reader.field(),
                through: try reader.field(), held: try reader.field())
        default: throw .invalid(what: "answer about backups", offset: start)
        }
    }
}
