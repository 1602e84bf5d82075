import Payments
import Primitives
import Records
import Testing

/// What merchants are told, and how far it reached them.
@Suite("Events and their delivery")
struct EventFeedTests {
    private static let hour: Int64 = 3_600_000

    @Test("an era follows the ones before it, also where the count begins again")
    func eras() {
        let ids = [29, 30, 0, 2].map {
            EventID(merchant: Fixture.merchant, isLive: false, number: 1, era: $0)
        }
        for (place, id) in ids.enumerated() {
            #expect(ids.map { id.follows(eraOf: $0) } == ids.indices.map { $0 < place })
        }
    }

    @Test("an event's id names its merchant, mode and number, and comes back")
    func ids() {
        for number in [1, 61, 62, 3_521_614_606_207] as [UInt64] {
            for isLive in [false, true] {
                let id = EventID(merchant: Fixture.merchant, isLive: isLive, number: number)
                #expect(id.description.utf8.count == 29)
                #expect(EventID(id.description) == id)
            }
        }
        let text = EventID(merchant: Fixture.merchant, isLive: false, number: 1).description
        for bad in [
            "", "evt_", String(text.dropLast()), text + "0", "pi_" + text.dropFirst(3),
            text.dropLast(7) + "0000000", text.dropLast(8) + "-0000001", text.dropLast() + "!",
        ] {
            #expect(EventID(bad) == nil, "\(bad)")
        }
    }

    @Test("a page takes its lines in order, and is full at its bound")
    func pages() throws {
        var page = FeedPage(first: 129)
        for number in 0..<FeedPage.lineCountMax {
            #expect(!page.isFull)
            #expect(page.next == 129 + UInt64(number))
            #expect(FeedPage.index(of: page.next) == 1)
            page.append(Samples.lines[number % Samples.lines.count])
        }
        #expect(page.isFull)
        #expect(FeedPage.index(of: page.next) == 2)
        #expect(FeedPage.index(of: 1) == 0 && FeedPage.index(of: 128) == 0)
        let lines = try FeedPage(encoded: page.encoded).lines()
        #expect(lines.count == FeedPage.lineCountMax)
        #expect(Array(lines.prefix(3)) == Samples.lines)
    }

    @Test("a cursor reads any line, while its page grows and on the next page")
    func cursor() {
        var (page, cursor) = (FeedPage(), FeedPage.Cursor())
        for line in Samples.lines {
            #expect(page.line(page.next, at: &cursor) == nil)
            page.append(line)
            #expect(page.line(page.next - 1, at: &cursor) == line)
        }
        for place in [2, 0, 2, 1] {
            #expect(page.line(UInt64(place + 1), at: &cursor) == Samples.lines[place])
        }
        var later = FeedPage(first: 129)
        for line in Samples.lines.reversed() { later.append(line) }
        #expect(later.line(128, at: &cursor) == nil)
        #expect(later.line(131, at: &cursor) == Samples.lines[0])
    }

    private static func progress(_ wanted: Bool...) -> DeliveryProgress {
        var progress = DeliveryProgress(endpoint: Samples.endpoint.id, next: 10)
        for isWanted in wanted { progress.take(isWanted: isWanted, at: Samples.at) }
        return progress
    }

    @Test("each event of an endpoint names the one before it")
    func numbers() {
        let progress = Self.progress(true, false, true, true)
        #expect(progress.waiting.map(\.number) == [10, 12, 13])
        #expect(progress.waiting.map(\.previous) == [0, 10, 12])
        #expect(progress.next == 14)
        #expect((try? DeliveryProgress(encoded: progress.encoded)) == progress)
    }

    @Test("an event does not wait for a time that a wrong clock has set")
    func clockSetBack() {
        var progress = Self.progress(true, true)
        let ahead = Samples.at.advanced(byMilliseconds: 3_600_000)
        progress.failed(10, at: ahead, chance: 0)
        let now = Samples.at.advanced(byMilliseconds: 1000)
        let isCorrected = progress.correctTimes(at: now)
        #expect(isCorrected)
        #expect(progress.waiting.map(\.due) == [now, Samples.at])
        progress.failed(10, at: now, chance: 2500)
        let isShortened = progress.correctTimes(at: now)
        #expect(!isShortened, "a pause with all of its chance stays")
    }

    @Test("a failed event waits longer each time, up to three days, and lets the others pass")
    func retries() {
        var progress = Self.progress(true, true)
        var now = Samples.at
        var pauses: [Int64] = []
        while let waiting = progress.waiting.first(where: { $0.number == 10 }) {
            now = waiting.due
            progress.failed(10, at: now, chance: 0)
            guard let next = progress.waiting.first(where: { $0.number == 10 }) else { break }
            pauses.append((next.due.milliseconds - now.milliseconds) / 1000)
        }
        #expect(pauses.prefix(7) == [10, 60, 300, 1800, 7200, 14_400, 28_800])
        #expect(pauses.dropFirst(7).allSatisfy { $0 == 28_800 })
        let patience = now.milliseconds - Samples.at.milliseconds
        #expect((72 * Self.hour...81 * Self.hour).contains(patience))
        #expect(progress.waiting.map(\.number) == [11])
        #expect(!progress.isGivenUp(at: now))
        #expect(progress.isGivenUp(at: now.advanced(byMilliseconds: 48 * Self.hour)))
        progress.succeeded(11)
        #expect(progress.waiting.isEmpty)
        #expect(!progress.isGivenUp(at: now.advanced(byMilliseconds: 1000 * Self.hour)))
    }

    @Test("an event is sent again on request, in its place, and never twice at a time")
    func resending() {
        var progress = Self.progress(true, true, true)
        progress.succeeded(11)
        progress.resend(11, at: Samples.at)
        progress.resend(11, at: Samples.at)
        progress.resend(99, at: Samples.at)
        #expect(progress.waiting.map(\.number) == [10, 11, 12])
    }

    @Test("each type has a name of its own")
    func types() {
        let names = EventType.allCases.map(\.name)
        #expect(Set(names).count == names.count)
    }
}
