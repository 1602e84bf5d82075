import MerchantAPI
import Payments
import Primitives
import Records

/// The HTML of an invoice as a document, and of a preview's lines. An erasure has emptied the
/// recipient and all free texts of the record.
struct InvoiceSheet {
    let invoice: Invoice
    let layout: BillingLayout

    private var words: BillingTexts { layout.words }

    var title: String { [words.invoice, invoice.number].compactMap { $0 }.joined(separator: " ") }

    var html: HTMLText {
        let questions = layout.locale.questions
        let date = layout.day(invoice.finalization?.at ?? invoice.created)
        let facts =
            [layout.row("\(layout.locale.receipt.date)", date)]
            + invoice.customFields.map {
                layout.row("<bdi>\($0.key)</bdi>", "<bdi>\($0.value)</bdi>")
            }
        return """
            <article class="panel sheet">
            \(layout.shop)
            \(paragraph("address", layout.visit.shop.address))
            <div class="title"><h1>\(words.invoice) <bdi>\(invoice.number ?? "")</bdi></h1>
            <span id="status">\(layout.badge(invoice.status))</span></div>
            <dl id="facts">\(HTMLText(facts))</dl>
            <div class="parties">\(party(words.billTo, invoice.recipient, taxIDs))
            \(party(questions.shipping, invoice.shipping ?? BillingDetails()))</div>
            \(paragraph("memo", invoice.description))
            \(lines)
            <dl id="sums">\(HTMLText(sums + settlement))</dl>
            \(paragraph("exemption", exemption))
            \(paragraph("footer", invoice.footer))
            <button id="print" class="plain" hidden>\(layout.locale.receipt.print)</button>
            </article>
            """
    }

    var lines: HTMLText {
        let rows = invoice.lines.map { line -> HTMLText in
            let (billed, period) = (line.billed, line.billed.period)
            let time: HTMLText =
                period.start == period.end
                ? "" : "<small>\(layout.day(period.start)) – \(layout.day(period.end))</small>"
            return """
                <tr><td><bdi>\(billed.description ?? "—")</bdi>\(time)</td>
                <td>\(layout.locale.amounts.count(billed.quantity))</td>
                <td>\(amount(billed.amount))</td></tr>
                """
        }
        return """
            <table id="lines"><thead><tr><th>\(words.item)</th><th>\(words.quantity)</th>
            <th>\(words.amount)</th></tr></thead>
            <tbody>\(HTMLText(rows))</tbody></table>
            """
    }

    /// From the subtotal to the customer's balance.
    var sums: [HTMLText] {
        var rows: [HTMLText] = []
        let parts = discounts + taxes
        if !parts.isEmpty {
            rows = [layout.row("\(layout.sums.subtotal)", amount(invoice.subtotal))] + parts
        }
        rows.append(layout.row("\(layout.texts.total)", amount(invoice.total)))
        if invoice.amountDue != invoice.total {
            rows.append(
                layout.row("\(layout.sums.balance)", amount(invoice.amountDue - invoice.total)))
        }
        return rows
    }

    private var settlement: [HTMLText] {
        guard invoice.takesMoney else {
            guard case .paid = invoice.status else { return [] }
            let paid = layout.locale.receipt.paid
            return [layout.row("\(paid)", amount(invoice.amountDue), isStrong: true)]
        }
        return [layout.row("\(words.amountDue)", amount(invoice.amountDue), isStrong: true)]
    }

    private var discounts: [HTMLText] {
        let reductions = invoice.lines.flatMap(\.reductions)
        return invoice.discounts.compactMap { discount in
            let sum = reductions.filter { $0.discount == discount.id }.reduce(0) { $0 + $1.amount }
            guard sum != 0 else { return nil }
            var name: HTMLText = "<bdi>\(discount.coupon.name ?? layout.sums.discount)</bdi>"
            if case .percentage(let share) = discount.coupon.reduction {
                name = "\(name) \(percentage(share))"
            }
            return layout.row(name, amount(-sum))
        }
    }

    /// One row for each rate, with the amount that it is levied on.
    private var taxes: [HTMLText] {
        let all = invoice.lines.flatMap(\.taxes)
        var seen: Set<TaxRateID> = []
        let rates = invoice.taxRates + invoice.lines.flatMap(\.billed.taxRates)
        var rows = rates.filter { seen.insert($0.id).inserted }.compactMap { rate -> HTMLText? in
            let own = all.filter { $0.rate == rate.id }
            guard !own.isEmpty else { return nil }
            let place = rate.jurisdiction.map { " \($0)" } ?? ""
            let base = layout.filled(words.taxable, amount(own.reduce(0) { $0 + $1.taxableAmount }))
            let included = rate.isInclusive ? " \(layout.sums.included)" : ""
            let name: HTMLText = "<bdi>\(rate.displayName)\(place)</bdi>"
            return layout.row(
                "\(name) \(percentage(rate.percentage))\(included)<small>\(base)</small>",
                amount(own.reduce(0) { $0 + $1.amount }))
        }
        // The prices of an exempt customer's lines have included a tax that is not owed.
        let exempted = invoice.lines.reduce(0) { $0 + $1.exemptedTax }
        if exempted != 0, let exemption {
            rows.append(layout.row("\(exemption)", amount(-exempted)))
        }
        return rows
    }

    private var exemption: String? {
        switch invoice.taxExemption {
        case .none: nil
        case .exempt: words.taxExempt
        case .reverse: words.reverseCharge
        }
    }

    private func percentage(_ share: Percentage) -> HTMLText {
        "<bdi>(\(layout.locale.amounts.text(share)))</bdi>"
    }

    private func amount(_ minorUnits: Int64) -> HTMLText {
        layout.amount(minorUnits, invoice.currency)
    }

    /// Each with its type, which reads the same in every language: `CH VAT`.
    private var taxIDs: [HTMLText] {
        invoice.taxIDs.map { number -> HTMLText in
            let name = number.type.split(separator: "_").joined(separator: " ").uppercased()
            return #"<p><bdi dir="ltr">\#(name) \#(number.value)</bdi></p>"#
        }
    }

    private func party(_ title: String, _ details: BillingDetails, _ more: [HTMLText] = [])
        -> HTMLText
    {
        guard details != BillingDetails() || !more.isEmpty else { return "" }
        return "<section><h2>\(title)</h2>\(layout.lines(details))\(HTMLText(more))</section>"
    }

    private func paragraph(_ id: String, _ text: String?) -> HTMLText {
        guard let text, !text.isEmpty else { return "" }
        return #"<p id="\#(id)" class="text"><bdi>\#(text)</bdi></p>"#
    }
}
