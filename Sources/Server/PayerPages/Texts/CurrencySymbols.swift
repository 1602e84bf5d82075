import Payments

/// The signs of currencies by locale, as the Unicode CLDR has them. `test_checkout_page.py`
/// compares every locale and currency with Chromium's `Intl`.
enum CurrencySymbols {
    /// The sign in a locale such as `fr-ca`, or else the currency's code.
    static func symbol(of currency: Currency, in tag: String) -> String {
        let language = String(tag.prefix { $0 != "-" })
        let found =
            tables[tag]?[currency.code] ?? tables[language]?[currency.code]
            ?? tables["en"]?[currency.code] ?? ""
        return found.isEmpty ? currency.code.uppercased() : found
    }

    private static let tables: [String: [String: String]] = written.mapValues { text in
        let words = text.split { $0 == " " || $0 == "\n" }
        return Dictionary(
            words.map { (String($0.prefix(3)), String($0.dropFirst(4))) },
            uniquingKeysWith: { first, _ in first })
    }

    /// A language has its differences from English, and a region those from its language. A code
    /// alone is written as the code.
    private static let written: [String: String] = [
        "en": """
        aud:A$ brl:R$ cad:CA$ cny:CN¥ eur:€ gbp:£ hkd:HK$ ils:₪ inr:₹ jpy:¥ krw:₩ mxn:MX$
        nzd:NZ$ php:₱ twd:NT$ usd:$ vnd:₫ xaf:FCFA xcd:EC$ xof:F\u{202F}CFA xpf:CFPF
        """,
        "en-gb": "jpy:JP¥ usd:US$",
        "en-au": """
        aud:$ brl cad cny eur gbp hkd ils inr jpy krw mxn nzd php scr:Rs twd usd vnd xaf xcd
        xof xpf:CFP
        """,
        "en-ca": "cad:$ jpy:JP¥ usd:US$",
        "en-in": "jpy:JP¥",
        "de": "aud:AU$ php thb:฿",
        "de-ch": "eur",
        "fr": """
        ars:$AR aud:$AU bmd:$BM bnd:$BN bzd:$BZ cad:$CA clp:$CL cny cop:$CO fjd:$FJ fkp:£FK
        gbp:£GB gip:£GI hkd jpy lbp:£LB mxn:$MX nad:$NA nzd:$NZ php sbd:$SB sgd:$SG srd:$SR
        ttd:$TT twd usd:$US uyu:$UY wst:$WS xcd xpf:FCFP
        """,
        "fr-ca": """
        ars aud:$\u{A0}AU bmd bnd bzd cad:$ clp cny:CN¥ cop fjd fkp gbp:£ gip hkd:$\u{A0}HK
        ils inr jpy:¥ krw lbp mxn nad nzd:$\u{A0}NZ sbd sgd:$\u{A0}SG srd ttd usd:$\u{A0}US
        uyu vnd wst xaf xof xpf
        """,
        "es": """
        aud brl cad cny gbp hkd ils inr jpy krw mxn nzd php thb:฿ twd usd:US$ xaf xcd xof
        """,
        "es-419": "eur thb usd vnd",
        "es-mx": "eur mru:UM mxn:$ thb usd vnd",
        "it": "brl hkd inr jpy krw mxn thb:฿ twd usd vnd",
        "pt": "aud:AU$ jpy:JP¥ php thb:฿ usd:US$",
        "nl": """
        aud:AU$ cad:C$ fjd:FJ$ jpy:JP¥ php sbd:SI$ thb:฿ usd:US$ xpf
        """,
        "pl": """
        aud cad cny gbp hkd ils inr jpy krw mxn nzd php pln:zł twd usd vnd
        """,
        "ja": "cny:元 jpy:￥ php",
        "zh": "aud:AU$ cny:¥ jpy:JP¥ php usd:US$",
        "ar": """
        aed:د.إ. aud:AU$ bhd:د.ب. dzd:د.ج. egp:ج.م. gbp:UK£ iqd:د.ع. irr:ر.إ. jod:د.أ. jpy:JP¥
        kwd:د.ك. lbp:ل.ل. lyd:د.ل. mad:د.م. mru:أ.م. omr:ر.ع. php qar:ر.ق. sar:ر.س. sdg:ج.س.
        syp:ل.س. thb:฿ tnd:د.ت. usd:US$ yer:ر.ي.
        """,
        "he": "php thb:฿",
        "hi": "jpy:JP¥ php thb:฿",
        "sw": "jpy:JP¥ kes:Ksh php thb:฿ tzs:TSh usd:US$",
        "sw-ke": "usd:$",
        "id": "aud:AU$ idr:Rp inr:Rs jpy:JP¥ php thb:฿ usd:US$",
        "tr": "aud:AU$ php thb:฿ try:₺",
    ]
}
