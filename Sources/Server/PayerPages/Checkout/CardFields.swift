import MerchantAPI

/// The fields of a card, as every page has them. No field ever shows a number again.
struct CardFields {
    let locale: PageLocale
    let problem: PageProblem?

    /// A field, with the message that the script shows for a wrong entry.
    func field(_ kind: PageProblem, _ label: String, _ attributes: HTMLText) -> HTMLText {
        let id = kind.rawValue
        let error = problem.flatMap { $0.field == id ? locale.message($0) : nil }
        let state: HTMLText = error == nil ? "" : #" aria-invalid="true" autofocus"#
        let brand: HTMLText = kind == .number ? #"<span id="brand" aria-live="polite"></span>"# : ""
        return """
            <div class="field"><label for="\(id)">\(label)</label>\(brand)
            <input id="\(id)" \(attributes) required aria-describedby="\(id)-error" \
            data-wrong="\(locale.message(kind))"\(state)>
            <p id="\(id)-error" class="error" aria-live="polite">\(error ?? "")</p></div>
            """
    }

    /// - Parameter holder: the attributes of the field for the name.
    func card(_ holder: HTMLText) -> HTMLText {
        let texts = locale.texts
        // Chromium keeps fields without `autocomplete="off"` in the tab's history.
        let digits: HTMLText =
            #"autocomplete="off" inputmode="numeric" dir="ltr" spellcheck="false""#
        let number: HTMLText = #"name="card[number]" data-purpose="cc-number" \#(digits)"#
        let expiry: HTMLText = """
            name="expiry" data-purpose="cc-exp" placeholder="\(texts.expiryHint)" \
            data-past="\(texts.expiredCard)" \(digits)
            """
        let code: HTMLText = #"name="card[cvc]" data-purpose="cc-csc" \#(digits)"#
        let name: HTMLText = #"autocomplete="cc-name" \#(holder)"#
        return """
            \(field(.number, texts.number, number))
            <div class="pair">
            \(field(.expiry, texts.expiry, expiry))
            \(field(.code, texts.code, code))
            </div>
            \(field(.name, texts.name, name))
            """
    }
}
