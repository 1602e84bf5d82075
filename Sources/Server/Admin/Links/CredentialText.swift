package import ConfigText
import NodeTLS
package import Payments
import Primitives
import WebWire

/// Reads the fields of a credential: lines of `name=value` or `name: value`, or a JSON object. Its
/// errors repeat nothing of the text, as any part of it may be a secret.
package enum CredentialText {
    private enum Field: String, CaseIterable {
        case apiKey = "api_key"
        case noticeSecret = "notice_secret"
        case account
        case reportKey = "report_key"
        case clientID = "client_id"
        case certificate

        /// Also by the processors' own names, as in `STRIPE_WEBHOOK_SECRET` or `merchantAccount`.
        init?(named name: Substring) {
            var word = name.lowercased().filter { !"_- \t".contains($0) }[...]
            for prefix in ["export", "stripe", "adyen", "paystack"] where word.hasPrefix(prefix) {
                word = word.dropFirst(prefix.count)
            }
            switch word {
            case "apikey", "secretkey", "clientsecret": self = .apiKey
            case "noticesecret", "webhooksecret", "signingsecret", "hmackey": self = .noticeSecret
            case "account", "merchantaccount", "pixkey", "chave": self = .account
            case "reportkey": self = .reportKey
            case "clientid": self = .clientID
            case "certificate": self = .certificate
            default: return nil
            }
        }
    }

    /// A certificate in Base64, five values, and comments.
    package static let byteCountMax = 32 << 10
    /// A key and a chain of five certificates with RSA-4096.
    private static let certificateByteCountMax = 20 << 10
    /// Stripe's keys have at most 255 characters, and Adyen's about 170.
    private static let valueByteCountMax = 512
    private static let remedy =
        "write a line api_key=… and, where they are needed, notice_secret=…, account=… and "
        + "report_key=…; for Pix client_id=…, client_secret=… and pix_key=…"

    package static func fields(
        in bytes: [UInt8], file: String
    ) throws(CommandFailure) -> CredentialFields {
        func failure(_ what: String, _ line: Int? = nil) -> CommandFailure {
            CommandFailure(
                .badConfiguration, what, at: file + (line.map { ":\($0)" } ?? ""), remedy: remedy)
        }
        guard bytes.count <= byteCountMax else {
            throw failure("this is too long for a credential")
        }
        let text: String
        do { text = try TextDecoder.text(bytes) } catch {
            throw .codePage(in: file, line: error.line)
        }
        guard let pairs = pairs(in: text) else { throw failure("this JSON cannot be read") }
        var values: [Field: String] = [:]
        for (line, name, value) in pairs {
            guard let field = Field(named: name) else {
                throw failure("this is not a field of a credential", line)
            }
            if let fault = fault(of: value, as: field) {
                throw failure("\(field.rawValue) \(fault)", line)
            }
            guard values.updateValue(String(value), forKey: field) == nil else {
                throw failure("\(field.rawValue) is given twice", line)
            }
        }
        guard !values.isEmpty else { throw failure("there is no credential in it") }
        var fields = CredentialFields(
            apiKey: values[.apiKey], noticeSecret: values[.noticeSecret], account: values[.account],
            reportKey: values[.reportKey], clientID: values[.clientID])
        if let word = values[.certificate] {
            fields.certificate = try certificate(pem: Base64.decoded(Array(word.utf8)) ?? [])
        }
        return fields
    }

    /// The field for a client certificate with its chain and key.
    package static func certificate(pem: [UInt8]) throws(CommandFailure) -> SecretText {
        var fault = "is too long"
        if pem.count <= certificateByteCountMax {
            do {
                _ = try ClientCertificate(pem: pem)
                return SecretText(Base64.encoded(pem))
            } catch {
                fault =
                    switch error {
                    case .unreadableKey: "has no key that can be read without a password"
                    case .keyDoesNotMatch: "does not belong to its key"
                    default: "cannot be read as PEM"
                    }
            }
        }
        throw CommandFailure(
            .badConfiguration, "the client certificate \(fault)",
            remedy: "name PEM files by --certificate and --certificate-key; "
                + "openssl pkcs12 -nodes converts a .p12 or .pfx file")
    }

    static func end(ofCertificate field: SecretText) -> Timestamp? {
        field.secret.reveal {
            try? ClientCertificate(pem: Base64.decoded(Array($0.utf8)) ?? []).validUntil
        }
    }

    /// The text that `fields` reads as these.
    static func text(of fields: CredentialFields) -> String {
        let values = [
            fields.apiKey?.secret, fields.noticeSecret?.secret, fields.account.map(Secret.init),
            fields.reportKey?.secret, fields.clientID.map(Secret.init), fields.certificate?.secret,
        ]
        return zip(Field.allCases, values).compactMap { field, value in
            value?.reveal { "\(field.rawValue)='\($0)'\n" }
        }.joined()
    }

    /// Nil for JSON that cannot be read.
    private static func pairs(in text: String) -> [(line: Int?, Substring, Substring)]? {
        guard trimmed(text[...]).first != "{" else {
            return JSONValue(parsing: Array(text.utf8))?.members.map {
                (nil, $0.name[...], trimmed(($0.value.text ?? "")[...]))
            }
        }
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        return lines.map(trimmed).enumerated().compactMap { place, line in
            guard !line.isEmpty, line.first != "#", line != "---" else { return nil }
            let name = line.prefix { $0 != "=" && $0 != ":" }
            return (place + 1, name, value(in: trimmed(line.dropFirst(name.count + 1))))
        }
    }

    /// Without a comment and quotes. Adyen's keys may hold `#` and quotes, but no blank.
    private static func value(in text: Substring) -> Substring {
        let word = text.prefix { !$0.isWhitespace }
        let value = trimmed(text.dropFirst(word.count)).first == "#" ? word : text
        let isQuoted = ["\"\"", "''", "“”", "‘’"].contains {
            $0.first == value.first && $0.last == value.last
        }
        return isQuoted ? value.dropFirst().dropLast() : value
    }

    /// Secrets go into headers, and the account into JSON and paths.
    private static func fault(of value: Substring, as field: Field) -> String? {
        guard !value.isEmpty else { return "has no value" }
        guard value.utf8.count <= valueByteCountMax || field == .certificate else {
            return "is too long"
        }
        guard field == .account else {
            return value.utf8.allSatisfy { (0x21...0x7E).contains($0) }
                ? nil : "has a blank or a character outside ASCII"
        }
        let isName = value.utf8.allSatisfy {
            Base62.value(of: $0) != nil || "_-.@+".utf8.contains($0)
        }
        return isName ? nil : "may only have letters, digits, _, -, ., @ and +"
    }

    private static func trimmed(_ text: Substring) -> Substring {
        func isBlank(_ character: Character) -> Bool {
            character.isWhitespace || character == "\u{FEFF}" || character == "\u{200B}"
        }
        var rest = text.drop(while: isBlank)
        while rest.last.map(isBlank) == true { rest.removeLast() }
        return rest
    }
}
