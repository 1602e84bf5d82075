public import Payments
public import Primitives

/// A change of one mode of a `CardFileBook`. A repeated one changes nothing.
public enum CardFileEdit: Hashable, Sendable {
    case setKey(ImportKey)
    case revokeKey(fingerprint: String)
    case approve(number: Int, fingerprint: String, by: Maker)
    case withdraw(number: Int, by: Maker)
    case spend(number: Int, fingerprint: String, run: UInt64, by: String)
    case finish(run: UInt64, ExportResult)

    func decide(isLive: Bool, in context: EditContext) throws(Refusal) -> CardFileBook {
        let stored: CardFileBook? = try? context.record()
        var book = stored ?? CardFileBook(merchant: context.owner.merchant, created: context.now)
        let side: CardFileBook.Side
        do { side = try applied(to: book.side(isLive: isLive), at: context.now) } catch {
            throw .object(.cardFiles(error))
        }
        if isLive { book.live = side } else { book.test = side }
        if let stored, book != stored { book.version += 1 }
        return book
    }

    public func applied(
        to old: CardFileBook.Side, at now: Timestamp
    ) throws(CardFileRefusal) -> CardFileBook.Side {
        var side = old
        switch self {
        case .setKey(let key):
            if let valid = old.validKey(at: now), valid != key { throw .keyExists }
            side.key = key
        case .revokeKey(let fingerprint):
            guard old.key?.fingerprint == fingerprint else { throw .noKey }
            side.key = nil
        case .approve(let number, let fingerprint, let maker):
            guard number == old.approvalNumber(at: now) else { throw .approvalChanged }
            let fresh = ExportApproval(
                number: number, fingerprint: fingerprint,
                expires: now.advanced(byMilliseconds: ExportApproval.lifetimeMilliseconds),
                state: .open(Approvers()))
            let open = old.approval.flatMap { $0.number == number ? $0 : nil } ?? fresh
            guard open.fingerprint == fingerprint else { throw .otherFingerprint }
            side.approval = try open.approved(by: maker)
        case .withdraw(let number, let maker):
            guard let approval = old.approval else { throw .notApproved }
            guard approval.number == number else { throw .approvalChanged }
            switch approval.state {
            case .open, .spent(_, _, _, _, nil): side.approval?.state = .withdrawn(by: maker)
            case .spent: throw .spent
            case .withdrawn: break
            }
        case .spend(let number, let fingerprint, let run, let name):
            guard let approval = old.approval else { throw .notApproved }
            guard approval.number == number else { throw .approvalChanged }
            side.approval = try approval.spent(on: run, to: fingerprint, by: name, at: now)
        case .finish(let run, let result):
            guard
                case .spent(let approvers, run, let name, let time, let first)? = old.approval?
                    .state
            else { throw .notApproved }
            side.approval?.state = .spent(
                approvers, run: run, by: name, at: time, result: first ?? result)
        }
        return side
    }
}

extension ExportApproval {
    fileprivate func approved(by maker: Maker) throws(CardFileRefusal) -> ExportApproval {
        guard case .open(var approvers) = state else { throw .approvalChanged }
        switch maker {
        case .operator(let name):
            if !approvers.operators.contains(name),
                approvers.operators.count < Approvers.operatorCount
            {
                approvers.operators.append(name)
            }
        case .member(let id): approvers.owner = id
        case .key, .client, .app: throw .notAnApprover
        }
        var next = self
        next.state = .open(approvers)
        return next
    }

    fileprivate func spent(
        on run: UInt64, to key: String, by name: String, at now: Timestamp
    ) throws(CardFileRefusal) -> ExportApproval {
        var next = self
        switch state {
        case .open(let approvers):
            guard now < expires else { throw .notApproved }
            guard approvers.isComplete else { throw .incomplete }
            next.state = .spent(approvers, run: run, by: name, at: now, result: nil)
        case .withdrawn: throw .notApproved
        case .spent:
            // The run repeats its request after a lost answer.
            guard approvers(of: run) != nil else { throw .spent }
        }
        guard key == fingerprint else { throw .otherFingerprint }
        return next
    }
}

// MARK: Binary forms

extension CardFileEdit: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .setKey(let key): writer.fields(0, key)
        case .revokeKey(let fingerprint): writer.fields(1, fingerprint)
        case .approve(let number, let fingerprint, let maker):
            writer.fields(2, number, fingerprint, maker)
        case .withdraw(let number, let maker): writer.fields(3, number, maker)
        case .spend(let number, let fingerprint, let run, let text):
            writer.fields(4, number, fingerprint, run)
            writer.fields(text)
        case .finish(let run, let result): writer.fields(5, run, result)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .setKey(try reader.field())
        case 1: self = .revokeKey(fingerprint: try reader.field())
        case 2:
            self = .approve(
                number: try reader.field(), fingerprint: try reader.field(), by: try reader.field())
        case 3: self = .withdraw(number: try reader.field(), by: try reader.field())
        case 4:
            self = .spend(
                number: try reader.field(), fingerprint: try reader.field(),
                run: try reader.field(), by: try reader.field())
        case 5: self = .finish(run: try reader.field(), try reader.field())
        default: throw .invalid(what: "card file edit", offset: start)
        }
    }
}
