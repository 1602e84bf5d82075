import Acquirer
import BackOffice
import Bank
import Clearing
import Environment
import Gateway
import ISO20022
import Payments
import Primitives

/// The folders of a world's acquirer and bank, behind a transfer program that is not reliable.
// Proof: a world and all its loops run on one thread.
final class SimulatedFolders: FileExchange, @unchecked Sendable {
    let sources: [ClearingSource]
    private unowned let world: World
    private var random: SeededRandom
    private var folders: [Substring: [Substring: (revision: Int64, bytes: [UInt8])]] = [:]
    private var writeCount: Int64 = 0
    /// The node whose mount is stale, and the last write that it shows.
    private var stale: (node: String, revision: Int64)?
    var isFaulty = true
    var losesNextOrder = false
    /// Set before the start: the links that have folders in place of the acquirer.
    var otherSources: [ClearingSource]?

    /// Reads of files with sales.
    private(set) var saleReadCount = 0
    private var saleFiles: Set<String> = []
    private(set) var faultCount = 0
    /// By the first writes of their orders, also of those that are lost on their way.
    private(set) var orderedPayouts: [PayoutID] = []

    /// - Parameter isMapped: whether the acquirer writes its own CSV.
    init(_ world: World, isMapped: Bool, speaksISO20022: Bool) throws {
        let profile = try BankProfile(
            name: "Sunny", account: MessageStyle.defaultAccount, bic: MessageStyle.bic,
            payers: [BankProfile.Payer(link: "acquirer", account: nil, text: "acquirer")])
        sources = ["acquirer", "bank"].map {
            var source = ClearingSource(
                name: $0, isBank: $0 == "bank", isLive: false, folder: ClearingFolder("/\($0)"),
                profile: $0 == "bank" && speaksISO20022 ? profile : nil)
            if isMapped, !source.isBank { source.mapping = NetReport.mapping }
            return source
        }
        self.world = world
        random = SeededRandom(seed: derivedSeed(world.seed, "folders"))
    }

    func startBank(on process: SimulatedProcess, _ journal: FileJournal, style: MessageStyle? = nil)
    {
        process.start { [unowned self] incarnation in
            do {
                let host = try BankHost(
                    name: "bank", office(of: incarnation, isBank: true), journal: journal,
                    loop: incarnation.loop, iso20022: style)
                incarnation.loop.start(host) { await $0.run() }
            } catch {
                world.fail("the bank did not start: \(error)")
            }
        }
    }

    func office(of incarnation: Incarnation, isBank: Bool) -> BackOffice.Parts {
        let (acquirer, bank) = (sources[0].folder, sources[1].folder)
        var parts = BackOffice.Parts(
            folder: isBank ? bank : acquirer, bank: isBank ? nil : bank, exchange: self,
            worker: incarnation.makeWorker(), halt: incarnation.halt)
        if !isBank, sources[0].mapping != nil { parts.format = NetReport() }
        return parts
    }

    private subscript(path: String) -> (revision: Int64, bytes: [UInt8])? {
        get {
            let slash = path.utf8.lastIndex(of: UInt8(ascii: "/"))!
            return folders[path[..<slash]]?[path[slash...]]
        }
        set {
            let slash = path.utf8.lastIndex(of: UInt8(ascii: "/"))!
            folders[path[..<slash], default: [:]][path[slash...]] = newValue
        }
    }

    /// Hides the files that arrive from now on from one node; nil shows all again.
    func hideNewFiles(from node: String?) { stale = node.map { ($0, writeCount) } }

    func hides(_ path: @autoclosure () -> String, from node: String) -> Bool {
        guard let stale, stale.node == node else { return false }
        return path().contains("/in/") && self[path()]?.revision ?? 0 > stale.revision
    }

    func revision(of path: String) -> [Int64]? { self[path].map { [$0.revision] } }

    func read(_ path: String, at offset: Int, count: Int) -> [UInt8] {
        if saleFiles.contains(path) { saleReadCount += 1 }
        return Array((self[path]?.bytes ?? []).dropFirst(offset).prefix(count))
    }

    func list(_ path: String) -> [String] {
        (folders[path[...]] ?? [:]).keys.map { String($0.dropFirst()) }.sorted()
    }

    func remove(_ path: String) {
        self[path] = nil
        saleFiles.remove(path)
    }

    func create(_ bytes: [UInt8], at path: String) {
        if self[path] == nil { put(bytes, path) }
    }

    func move(_ path: String, to target: String) {
        if let file = self[path].take() { put(file.bytes, target) }
        saleFiles.remove(path)
    }

    func write(_ bytes: [UInt8], to path: String) {
        let isOrder = path.hasPrefix("/bank/out/po_")
        if isOrder, let id = PayoutID(String(path.split { "/.".contains($0) }[2])),
            !orderedPayouts.contains(id)
        {
            orderedPayouts.append(id)
        }
        if isOrder, losesNextOrder {
            losesNextOrder = false
            return world.note("fault: \(path) is lost")
        }
        guard isFaulty, isOrder || path.contains("/in/"), random.chance(1, in: 5) else {
            return put(bytes, path)
        }
        faultCount += 1
        // A program that delivered such an order twice would have it paid twice.
        if isOrder, path.hasSuffix(".xml") { return world.note("fault: \(path) is lost") }
        switch Int.random(in: 0..<5, using: &random) {
        case 0 where isOrder: return world.note("fault: \(path) is lost")
        case 0: world.note("fault: \(path) is late")
        case 1: put(Array(bytes.prefix(Int.random(in: 0..<bytes.count, using: &random))), path)
        case 2: put(bytes + bytes, path)
        case 3: put([0xEF, 0xBB, 0xBF] + bytes.flatMap { $0 == 0x0A ? [0x0D, 0x0A] : [$0] }, path)
        // A copy under another name.
        default: put(bytes, path.hasSuffix(".xml") ? path + ".again" : path)
        }
        // There is only one of these a day, so each fault brings a copy.
        if path.contains("/settlement_") { put(bytes, path + ".again") }
        world.schedule(after: .milliseconds(Int64.random(in: 100...3000, using: &random))) {
            [self] in put(bytes, path)
        }
    }

    private func put(_ bytes: [UInt8], _ path: String) {
        let sale = Array((sources[0].mapping == nil ? "\nsale," : ",Sale,").utf8)
        // `firstRange(of:)` is not specialized, and took 4 % of a world's time.
        let hasSales = bytes.indices.contains {
            bytes[$0] == sale[0] && bytes[$0...].starts(with: sale)
        }
        if hasSales, path.contains("/in/") {
            saleFiles.insert(path)
        } else {
            saleFiles.remove(path)
        }
        writeCount += 1
        self[path] = (writeCount, bytes)
    }
}
