public import Payments
import Primitives
public import Records
public import WebWire

/// The gateway's own facts and Stripe's events about a subscription that ends with its period.
/// They overrule the marker, which users can edit.
public struct EndEvidence: Sendable {
    public enum Verdict: Sendable {
        case gateway, payer
        /// The end stands, nothing is billed here, and the merchant gets a finding.
        case unclear
    }

    private let marker: Marker
    private let here: Subscription?
    private let state: Handover.State
    /// Whether its `Marker.name` is stored.
    public var isNamed = false
    /// Whether a verdict on any end of it is stored. Release 0.4.0 has stored none.
    public var hasNamedEnd = false
    /// As Stripe's events show it; nil where they do not.
    public var author: Author?
    /// Whether Stripe has accepted its mark just before this read.
    public var isJustMarked = false
    /// The time in which a restore may have lost steps of the move; nil without a restore.
    public var forgotten: Period?

    /// The finding for an unclear end.
    public static var doubt: Stay {
        Stay(.canceling, "If the payer has not canceled, resume it at Stripe.")
    }

    /// The finding for a subscription that renews here, and that its payer may have canceled.
    public static var warning: Stay {
        Stay(.changedOnBothSides, "If the payer has canceled, cancel it here.")
    }

    public init(_ owner: MerchantMode, here: Subscription?, state: Handover.State) {
        (marker, self.here, self.state) = (Marker(owner), here, state)
    }

    /// Whether the stored facts leave a question that Stripe's events can answer.
    public func wantsAuthor(of json: JSONValue) -> Bool {
        guard !isJustMarked else { return false }
        guard let here else { return forgotten != nil && marker.isOn(json) || isForgotten(json) }
        guard here.custody == .source else { return !isNamed && renewsHere }
        return marker.isOn(json) ? !isNamed && here.status.ended == nil : !here.isEndingAtSource
    }

    /// Whether the verdict is unclear without the events, so that waiting for them is better.
    public func needsAuthor(of json: JSONValue) -> Bool {
        here?.isEndingAtSource != true && verdict(on: json) == .unclear
    }

    /// The side that has requested the end.
    public func verdict(on json: JSONValue) -> Verdict {
        if let author { return author == .gateway ? .gateway : .payer }
        let isMarked = marker.isOn(json)
        guard here?.custody ?? .source == .source else {
            return isReplaced(json) ? .unclear : isMarked ? .gateway : ofPromise
        }
        // A copy without a cancellation is stored before each mark.
        if here?.isEndingAtSource == true { return isMarked ? .unclear : .payer }
        if isJustMarked { return .gateway }
        if case .marking = state { return isMarked || isNamed ? .gateway : .unclear }
        guard isMarked else { return isForgotten(json) ? .unclear : .payer }
        // The restore may also have lost the move's beginning.
        let isLost = json["canceled_at"].integer ?? 0 <= forgotten?.end.seconds ?? -1
        return isNamed || isLost ? .gateway : .unclear
    }

    /// Whether only the marker shows a cut-over, which was interrupted or lost in a restore. The
    /// merchant then has to confirm it.
    public func isUnproven(_ json: JSONValue) -> Bool {
        author == nil && !isNamed && !isJustMarked && here?.custody ?? .source == .source
            && verdict(on: json) == .gateway
    }

    private var renewsHere: Bool {
        here?.status.ended == nil && here?.cancellation?.isAtPeriodEnd != true
    }

    private func isForgotten(_ json: JSONValue) -> Bool {
        json["canceled_at"].integer.map { forgotten?.covers($0) == true } ?? false
    }

    /// Whether a later request has replaced the promised end.
    private func isReplaced(_ json: JSONValue) -> Bool {
        hasNamedEnd && !isNamed && !isJustMarked && renewsHere
            && json["canceled_at"].integer ?? .max < json.periodSeconds("end") ?? .max
    }

    /// Only a way back takes a promised end away, also one that a restore has lost.
    private var ofPromise: Verdict {
        guard case .returning = state else {
            return isNamed || forgotten == nil ? .gateway : .unclear
        }
        // The way back removes only the marker from one that the payer has canceled here.
        guard here?.cancellation == nil else { return .payer }
        return isNamed ? .gateway : .unclear
    }
}

extension Subscription {
    /// Whether it mirrors one that Stripe ends, or has ended, for good.
    public var isEndingAtSource: Bool {
        custody == .source && (cancellation != nil || status.ended != nil)
    }
}
