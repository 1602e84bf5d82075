package import Payments
import Primitives
import Records

// Reads the parameters that add fields to the page. An empty list clears its fields.

extension Parameters {
    mutating func questionsUpdate() throws(APIError) -> QuestionsUpdate {
        var update = QuestionsUpdate()
        update.asksBillingAddress = try choice(
            "billing_address_collection", of: [("auto", false), ("required", true)])
        if try group("phone_number_collection") {
            let name = "phone_number_collection[enabled]"
            guard let isEnabled = try boolean(name) else { throw .missing(name) }
            update.asksPhone = isEnabled
        }
        if try group("shipping_address_collection") {
            update.shippingCountries = try countries(
                "shipping_address_collection[allowed_countries]")
        } else if has("shipping_address_collection") {
            update.shippingCountries = []
        }
        if try group("custom_fields") || has("custom_fields") { update.fields = try customFields() }
        return update
    }

    private mutating func countries(_ name: String) throws(APIError) -> [String] {
        var codes: [String] = []
        for (place, text) in try takeArray(name).enumerated() {
            // `ZZ`, the unknown region, is in the public API's list, which shops send whole.
            guard Country.addressCodes.contains(text) || text == "ZZ" else {
                throw .invalid(
                    "Invalid country: \(APIError.shown(text)). Use a code of ISO 3166-1 in "
                        + "capitals, such as US or DE.", param: "\(name)[\(place)]")
            }
            if !codes.contains(text) { codes.append(text) }
        }
        guard codes.contains(where: Country.addressCodes.contains) else { throw .missing(name) }
        return codes
    }

    private mutating func customFields() throws(APIError) -> [CustomField] {
        var fields: [CustomField] = []
        while try group("custom_fields[\(fields.count)]") {
            guard fields.count < CustomField.countMax else {
                throw .invalid(
                    "You can have up to \(CustomField.countMax) custom fields.",
                    param: "custom_fields")
            }
            fields.append(try customField("custom_fields[\(fields.count)]", after: fields))
        }
        return fields
    }

    private mutating func customField(
        _ root: String, after others: [CustomField]
    ) throws(APIError) -> CustomField {
        let key = try identifier("\(root)[key]", characterCountMax: 200, besides: others.map(\.key))
        guard try choice("\(root)[label][type]", of: [("custom", true)]) != nil else {
            throw .missing("\(root)[label][type]")
        }
        let kinds = CustomField.Kind.allCases.map { ($0.rawValue, $0) }
        guard let kind = try choice("\(root)[type]", of: kinds) else {
            throw .missing("\(root)[type]")
        }
        var field = CustomField(key: key, label: try label("\(root)[label][custom]"), kind: kind)
        field.isOptional = try boolean("\(root)[optional]") ?? false
        for (word, other) in kinds where other != kind {
            guard try group("\(root)[\(word)]") else { continue }
            throw .invalid(
                "A field of the type \(kind.rawValue) cannot have \(word).",
                param: "\(root)[\(word)]")
        }
        let own = "\(root)[\(kind.rawValue)]"
        if kind == .dropdown {
            field.options = try options("\(own)[options]")
        } else {
            let longest = Int64(CustomField.characterCountMax)
            let least = try integer("\(own)[minimum_length]", in: 1...longest)
            let most = try integer("\(own)[maximum_length]", in: (least ?? 1)...longest)
            (field.lengthMin, field.lengthMax) = (least.map { Int($0) }, most.map { Int($0) })
        }
        field.defaultValue = try clearableText("\(own)[default_value]")
        guard field.defaultValue.map(field.takes) ?? true else {
            throw .invalid(
                "The default_value is not a value that this field takes.",
                param: "\(own)[default_value]")
        }
        return field
    }

    private mutating func options(_ root: String) throws(APIError) -> [CustomField.Option] {
        var options: [CustomField.Option] = []
        while try group("\(root)[\(options.count)]") {
            guard options.count < CustomField.optionCountMax else {
                throw .invalid(
                    "A dropdown can have up to \(CustomField.optionCountMax) options.", param: root)
            }
            let place = "\(root)[\(options.count)]"
            let value = try identifier(
                "\(place)[value]", characterCountMax: 100, besides: options.map(\.value))
            options.append(CustomField.Option(label: try label("\(place)[label]"), value: value))
        }
        guard !options.isEmpty else { throw .missing(root) }
        return options
    }

    private mutating func label(_ name: String) throws(APIError) -> String {
        guard let text = try text(name, characterCountMax: 100), !TypedText.line(text).isEmpty
        else { throw .missing(name) }
        return text
    }

    private mutating func identifier(
        _ name: String, characterCountMax: Int, besides taken: [String]
    ) throws(APIError) -> String {
        guard let text = try text(name, characterCountMax: characterCountMax) else {
            throw .missing(name)
        }
        guard text.utf8.allSatisfy({ Base62.value(of: $0) != nil || "-_".utf8.contains($0) }),
            !taken.contains(text)
        else {
            throw .invalid(
                "\(name) must be unique, and have only letters, digits, - and _.", param: name)
        }
        return text
    }
}

extension Country {
    /// ISO 3166-1, with Ascension, Tristan da Cunha and Kosovo, as the public API has them.
    package static let addressCodes = Set(all.map(\.code) + ["AC", "TA"])
}
