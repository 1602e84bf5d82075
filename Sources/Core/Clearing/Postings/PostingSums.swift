public import Payments
public import Primitives

/// The facts by which postings are added up.
public struct PostingParties: Hashable, Sendable {
    public let merchant: MerchantID?
    public let link: String
    public let currency: Currency

    public init(merchant: MerchantID?, link: String, currency: Currency) {
        (self.merchant, self.link, self.currency) = (merchant, link, currency)
    }

    /// The merchant's id for one of its accounts, and otherwise the link or bank.
    public func party(of account: LedgerAccount) -> String {
        account.belongsToMerchant ? merchant?.description ?? "" : link
    }
}

/// The debits and credits of one merchant with one link in one currency.
public struct PostingSum: Hashable, Sendable {
    /// In minor units. Balances fit Int64, but a turnover need not.
    public struct Side: Hashable, Sendable {
        public let account: LedgerAccount
        public fileprivate(set) var debits: Int128 = 0
        public fileprivate(set) var credits: Int128 = 0

        public var balance: Int128 { debits - credits }
    }

    public let parties: PostingParties
    public private(set) var sides: [Side] = []

    fileprivate init(_ parties: PostingParties) { self.parties = parties }

    /// The part of these books from before the posting log; nil without any.
    public init?(opening books: LedgerBalances, of parties: PostingParties) {
        self.init(parties)
        for account in LedgerAccount.allCases where books.opening(account) != 0 {
            add(Int128(books.opening(account)), to: account)
        }
        if sides.isEmpty { return nil }
    }

    fileprivate mutating func add(_ debit: Int128, to account: LedgerAccount) {
        let place = sides.firstIndex { $0.account == account } ?? sides.count
        if place == sides.count { sides.append(Side(account: account)) }
        if debit > 0 { sides[place].debits += debit } else { sides[place].credits -= debit }
    }
}

/// Adds up lines. Its size follows the merchants and links, and not the lines.
public struct PostingSums: Sendable {
    /// In the order of their first use.
    public private(set) var all: [PostingSum] = []
    private var places: [PostingParties: Int] = [:]

    public init() {}

    public mutating func add(_ line: PostingLine) {
        let place = place(of: line.parties)
        for posting in line.postings { all[place].add(Int128(posting.debit), to: posting.account) }
    }

    public mutating func add(_ sum: PostingSum) {
        let place = place(of: sum.parties)
        for side in sum.sides {
            all[place].add(side.debits, to: side.account)
            all[place].add(-side.credits, to: side.account)
        }
    }

    public mutating func add(_ page: PostingPage) throws(DecodingError) {
        var reader = ByteReader(page.bytes)
        while reader.remainingCount > 0 {
            switch page.place.content {
            case .lines: add(try reader.field(PostingLine.self))
            case .sums: add(try reader.field(PostingSum.self))
            }
        }
    }

    /// The same lines always give the same pages, so two leaders may both write them.
    public func pages(ofMonth first: CivilDay) -> [PostingPage] {
        var pages: [PostingPage] = []
        for sum in all {
            if pages.last?.isFull ?? true {
                pages.append(PostingPage(PostingPlace(.sums, first, number: pages.count)))
            }
            pages[pages.count - 1].bytes.append(encoding: sum)
        }
        return pages
    }

    private mutating func place(of parties: PostingParties) -> Int {
        if let known = places[parties] { return known }
        places[parties] = all.count
        all.append(PostingSum(parties))
        return all.count - 1
    }
}

extension PostingSum: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(parties.merchant, parties.link, parties.currency)
        writer.writeArray(sides) { writer, side in
            writer.fields(side.account.rawValue)
            for sum in [side.debits, side.credits] {
                writer.fields(
                    UInt64(truncatingIfNeeded: sum >> 64), UInt64(truncatingIfNeeded: sum))
            }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        // At most 96 bits, so that sums of sums cannot overflow.
        func sum(_ reader: inout ByteReader) throws(DecodingError) -> Int128 {
            let high = Int128(try reader.readInteger(UInt32.self))
            return high << 64 | Int128(try reader.field(UInt64.self))
        }
        parties = PostingParties(
            merchant: try reader.field(), link: try reader.field(), currency: try reader.field())
        sides = try reader.readArray { (reader) throws(DecodingError) in
            Side(
                account: try reader.readEnum(), debits: try sum(&reader), credits: try sum(&reader))
        }
    }
}
