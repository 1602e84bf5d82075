import Payments
import Primitives
import Records

/// The descriptions of a subscription item's lines, in Stripe's words.
struct LineText {
    private let item: SubscriptionItem
    private let name: String
    private let unit: String

    /// A long name is cut, as twenty lines have it.
    init(_ item: SubscriptionItem, _ product: Product?) {
        self.item = item
        name = String(String.UnicodeScalarView((product?.name ?? "").unicodeScalars.prefix(250)))
        unit = product?.unitLabel.map { " \($0)" } ?? ""
    }

    var wholePeriod: String {
        let amount = item.price.unitAmount
        let places = amount.description.split(separator: ".").dropFirst().joined()
        let price = Money(minorUnits: amount.parts.whole, currency: item.price.currency)
        let interval = item.price.recurring.map {
            $0.count == 1 ? $0.interval.rawValue : "every \($0.count) \($0.interval.rawValue)s"
        }
        return "\(counted) (at \(price.formatted(furtherPlaces: places)) / \(interval ?? ""))"
    }

    func trial(_ mode: Subscription.Mode) -> String {
        switch mode {
        case .classic: "Trial period for \(name)"
        case .flexible: "Free trial for \(counted)"
        }
    }

    func unused(_ span: Period) -> String { "Unused time on \(brief) after \(day(span.start))" }
    func remaining(_ span: Period) -> String {
        "Remaining time on \(brief) after \(day(span.start))"
    }

    func partial(_ span: Period) -> String {
        "Time on \(brief) from \(day(span.start)) until \(day(span.end))"
    }

    private var counted: String { "\(item.quantity)\(unit) × \(name)" }
    private var brief: String { item.quantity == 1 ? name : counted }

    private func day(_ moment: Timestamp) -> String {
        let time = CivilTime(moment)
        let month = WebTime.months[time.month - 1]
        return "\(time.day < 10 ? "0" : "")\(time.day) \(month) \(time.year)"
    }
}
