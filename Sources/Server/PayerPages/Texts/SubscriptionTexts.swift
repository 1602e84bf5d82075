import Payments
import Primitives

/// The payment page's words for a subscription, in one language.
struct SubscriptionTexts: Sendable {
    let dueToday, subtotal, discount, included, balance: String
    let code, apply, remove, badCode: String
    /// The button, and the result.
    let subscribe, subscribed: String
    /// `#` stands for an amount with its period, and `@` for the day of the next invoice.
    let trial, then, afterDiscount: String
    let consent: String
    /// For a day, a week, a month and a year. `#` stands for the amount, and `%` for a count above
    /// one; each wording fits all counts.
    let each, every: [String]

    static func of(_ locale: PageLocale) -> SubscriptionTexts { all[locale.language] ?? english }

    private static let all = [
        "en": english, "de": german, "fr": french, "es": spanish, "it": italian, "pt": portuguese,
        "nl": dutch, "pl": polish, "ja": japanese, "zh": chinese, "ar": arabic, "he": hebrew,
        "hi": hindi, "sw": swahili, "tr": turkish, "id": indonesian,
    ]

    private static let english = SubscriptionTexts(
        dueToday: "Due today", subtotal: "Subtotal", discount: "Discount", included: "included",
        balance: "Account balance", code: "Promotion code", apply: "Apply", remove: "Remove",
        badCode: "This code is not valid for this order.", subscribe: "Subscribe",
        subscribed: "Subscription started", trial: "Free trial until @.", then: "Then # from @.",
        afterDiscount: "After the discount: #.",
        consent: "You allow the shop to charge you for each period until you cancel.",
        each: ["# per day", "# per week", "# per month", "# per year"],
        every: ["# every % days", "# every % weeks", "# every % months", "# every % years"])

    private static let german = SubscriptionTexts(
        dueToday: "Heute fällig", subtotal: "Zwischensumme", discount: "Rabatt",
        included: "enthalten", balance: "Kontosaldo", code: "Gutscheincode", apply: "Einlösen",
        remove: "Entfernen", badCode: "Dieser Code gilt nicht für diese Bestellung.",
        subscribe: "Zahlungspflichtig abonnieren", subscribed: "Abonnement abgeschlossen",
        trial: "Kostenlos testen bis @.", then: "Danach # ab @.",
        afterDiscount: "Nach Ablauf des Rabatts: #.",
        consent:
            "Sie erlauben dem Shop, den Betrag für jeden Zeitraum abzubuchen, bis Sie kündigen.",
        each: ["# pro Tag", "# pro Woche", "# pro Monat", "# pro Jahr"],
        every: ["# alle % Tage", "# alle % Wochen", "# alle % Monate", "# alle % Jahre"])

    private static let french = SubscriptionTexts(
        dueToday: "À payer aujourd’hui", subtotal: "Sous-total", discount: "Remise",
        included: "incluse", balance: "Solde du compte", code: "Code promotionnel",
        apply: "Appliquer", remove: "Retirer",
        badCode: "Ce code n’est pas valable pour cette commande.", subscribe: "S’abonner",
        subscribed: "Abonnement souscrit", trial: "Essai gratuit jusqu’au @.",
        then: "Puis # à partir du @.", afterDiscount: "Après la remise : #.",
        consent:
            "Vous autorisez la boutique à vous débiter à chaque période jusqu’à votre résiliation.",
        each: ["# par jour", "# par semaine", "# par mois", "# par an"],
        every: [
            "# tous les % jours", "# toutes les % semaines", "# tous les % mois",
            "# tous les % ans",
        ])

    private static let spanish = SubscriptionTexts(
        dueToday: "A pagar hoy", subtotal: "Subtotal", discount: "Descuento", included: "incluido",
        balance: "Saldo de la cuenta", code: "Código promocional", apply: "Aplicar",
        remove: "Quitar", badCode: "Este código no es válido para este pedido.",
        subscribe: "Suscribirse", subscribed: "Suscripción iniciada",
        trial: "Prueba gratuita hasta el @.", then: "Después, # a partir del @.",
        afterDiscount: "Al terminar el descuento: #.",
        consent: "Autorizas a la tienda a cobrarte cada periodo hasta que canceles.",
        each: ["# al día", "# a la semana", "# al mes", "# al año"],
        every: ["# cada % días", "# cada % semanas", "# cada % meses", "# cada % años"])

    private static let italian = SubscriptionTexts(
        dueToday: "Da pagare oggi", subtotal: "Subtotale", discount: "Sconto", included: "inclusa",
        balance: "Saldo del conto", code: "Codice promozionale", apply: "Applica",
        remove: "Rimuovi", badCode: "Questo codice non è valido per questo ordine.",
        subscribe: "Abbonati", subscribed: "Abbonamento attivato",
        trial: "Prova gratuita fino al @.", then: "Poi # dal @.",
        afterDiscount: "Al termine dello sconto: #.",
        consent: "Autorizzi il negozio ad addebitarti ogni periodo fino alla disdetta.",
        each: ["# al giorno", "# a settimana", "# al mese", "# all’anno"],
        every: ["# ogni % giorni", "# ogni % settimane", "# ogni % mesi", "# ogni % anni"])

    private static let portuguese = SubscriptionTexts(
        dueToday: "A pagar hoje", subtotal: "Subtotal", discount: "Desconto", included: "incluído",
        balance: "Saldo da conta", code: "Código promocional", apply: "Aplicar", remove: "Remover",
        badCode: "Este código não é válido para este pedido.", subscribe: "Assinar",
        subscribed: "Assinatura iniciada", trial: "Teste grátis até @.",
        then: "Depois, # a partir de @.", afterDiscount: "Após o desconto: #.",
        consent: "Você autoriza a loja a cobrar cada período até que você cancele.",
        each: ["# por dia", "# por semana", "# por mês", "# por ano"],
        every: ["# a cada % dias", "# a cada % semanas", "# a cada % meses", "# a cada % anos"])

    private static let dutch = SubscriptionTexts(
        dueToday: "Vandaag te betalen", subtotal: "Subtotaal", discount: "Korting",
        included: "inbegrepen", balance: "Accountsaldo", code: "Kortingscode", apply: "Toepassen",
        remove: "Verwijderen", badCode: "Deze code is niet geldig voor deze bestelling.",
        subscribe: "Abonneren en betalen", subscribed: "Abonnement gestart",
        trial: "Gratis proefperiode tot @.", then: "Daarna # vanaf @.",
        afterDiscount: "Na de korting: #.",
        consent: "Je geeft de winkel toestemming om elke periode af te schrijven totdat je opzegt.",
        each: ["# per dag", "# per week", "# per maand", "# per jaar"],
        every: ["# per % dagen", "# per % weken", "# per % maanden", "# per % jaar"])

    private static let polish = SubscriptionTexts(
        dueToday: "Do zapłaty dzisiaj", subtotal: "Suma częściowa", discount: "Rabat",
        included: "w cenie", balance: "Saldo konta", code: "Kod promocyjny", apply: "Zastosuj",
        remove: "Usuń", badCode: "Ten kod nie dotyczy tego zamówienia.",
        subscribe: "Subskrybuję i płacę", subscribed: "Subskrypcja rozpoczęta",
        trial: "Bezpłatny okres próbny do @.", then: "Następnie # od @.",
        afterDiscount: "Po zakończeniu rabatu: #.",
        consent: "Zezwalasz sklepowi na pobieranie opłaty za każdy okres do czasu rezygnacji.",
        each: ["# dziennie", "# tygodniowo", "# miesięcznie", "# rocznie"],
        every: ["# co % dni", "# co % tyg.", "# co % mies.", "# co % lata"])

    private static let japanese = SubscriptionTexts(
        dueToday: "本日のお支払い額", subtotal: "小計", discount: "割引", included: "内税", balance: "アカウント残高",
        code: "プロモーションコード", apply: "適用", remove: "削除", badCode: "このコードはこの注文には使用できません。",
        subscribe: "申し込む", subscribed: "お申し込みが完了しました", trial: "@ まで無料でお試しいただけます。", then: "@ 以降は #。",
        afterDiscount: "割引終了後は #。", consent: "解約するまで、ショップが期間ごとに請求することに同意します。",
        each: ["毎日 #", "毎週 #", "毎月 #", "毎年 #"],
        every: ["%日ごとに #", "%週間ごとに #", "%か月ごとに #", "%年ごとに #"])

    private static let chinese = SubscriptionTexts(
        dueToday: "今日应付", subtotal: "小计", discount: "折扣", included: "已含", balance: "账户余额",
        code: "优惠码", apply: "使用", remove: "移除", badCode: "此优惠码不适用于此订单。", subscribe: "订阅",
        subscribed: "订阅成功", trial: "免费试用至 @。", then: "自 @ 起#。", afterDiscount: "折扣结束后#。",
        consent: "您同意商家按周期扣款，直至您取消订阅。",
        each: ["每天 #", "每周 #", "每月 #", "每年 #"],
        every: ["每 % 天 #", "每 % 周 #", "每 % 个月 #", "每 % 年 #"])

    private static let arabic = SubscriptionTexts(
        dueToday: "المستحق اليوم", subtotal: "المجموع الفرعي", discount: "الخصم",
        included: "مشمولة", balance: "رصيد الحساب", code: "رمز ترويجي", apply: "تطبيق",
        remove: "إزالة", badCode: "هذا الرمز غير صالح لهذا الطلب.", subscribe: "اشتراك",
        subscribed: "بدأ الاشتراك", trial: "تجربة مجانية حتى @.", then: "ثم # اعتبارًا من @.",
        afterDiscount: "بعد انتهاء الخصم: #.",
        consent: "أنت تسمح للمتجر بتحصيل المبلغ عن كل فترة إلى أن تلغي الاشتراك.",
        each: ["# يوميًا", "# أسبوعيًا", "# شهريًا", "# سنويًا"],
        every: ["# كل % من الأيام", "# كل % من الأسابيع", "# كل % من الأشهر", "# كل % من السنوات"])

    private static let hebrew = SubscriptionTexts(
        dueToday: "לתשלום היום", subtotal: "סכום ביניים", discount: "הנחה", included: "כלול",
        balance: "יתרת החשבון", code: "קוד קופון", apply: "החלה", remove: "הסרה",
        badCode: "הקוד הזה אינו תקף להזמנה הזאת.", subscribe: "הרשמה למינוי",
        subscribed: "המינוי התחיל", trial: "ניסיון חינם עד @.", then: "לאחר מכן # החל מתאריך @.",
        afterDiscount: "בתום ההנחה: #.",
        consent: "החנות תורשה לחייב אותך בכל תקופה עד לביטול המינוי.",
        each: ["# ליום", "# לשבוע", "# לחודש", "# לשנה"],
        every: ["# כל % ימים", "# כל % שבועות", "# כל % חודשים", "# כל % שנים"])

    private static let hindi = SubscriptionTexts(
        dueToday: "आज देय",
        subtotal: "उप-योग",
        discount: "छूट",
        included: "शामिल",
        balance: "खाते का बैलेंस",
        code: "प्रोमो कोड",
        apply: "लागू करें",
        remove: "हटाएँ",
        badCode: "यह कोड इस ऑर्डर के लिए मान्य नहीं है।",
        subscribe: "सदस्यता लें",
        subscribed: "सदस्यता शुरू हो गई",
        trial: "@ तक मुफ़्त ट्रायल।",
        then: "फिर @ से #।",
        afterDiscount: "छूट खत्म होने के बाद: #।",
        consent: "आप दुकान को सदस्यता रद्द करने तक हर अवधि का शुल्क लेने की अनुमति देते हैं।",
        each: ["# प्रति दिन", "# प्रति सप्ताह", "# प्रति माह", "# प्रति वर्ष"],
        every: ["हर % दिन में #", "हर % सप्ताह में #", "हर % महीने में #", "हर % वर्ष में #"])

    private static let swahili = SubscriptionTexts(
        dueToday: "Kiasi cha kulipa leo", subtotal: "Jumla ndogo", discount: "Punguzo",
        included: "imejumuishwa", balance: "Salio la akaunti", code: "Msimbo wa ofa",
        apply: "Tumia", remove: "Ondoa", badCode: "Msimbo huu hautumiki kwa agizo hili.",
        subscribe: "Jisajili", subscribed: "Usajili umeanza", trial: "Jaribio la bure hadi @.",
        then: "Kisha # kuanzia @.", afterDiscount: "Baada ya punguzo: #.",
        consent: "Unaruhusu duka likutoze kwa kila kipindi hadi utakapoghairi.",
        each: ["# kwa siku", "# kwa wiki", "# kwa mwezi", "# kwa mwaka"],
        every: ["# kila siku %", "# kila wiki %", "# kila miezi %", "# kila miaka %"])

    private static let turkish = SubscriptionTexts(
        dueToday: "Bugün ödenecek", subtotal: "Ara toplam", discount: "İndirim", included: "dahil",
        balance: "Hesap bakiyesi", code: "Promosyon kodu", apply: "Uygula", remove: "Kaldır",
        badCode: "Bu kod bu sipariş için geçerli değil.", subscribe: "Abone ol",
        subscribed: "Abonelik başladı", trial: "@ tarihine kadar ücretsiz deneme.",
        then: "@ tarihinden itibaren #.", afterDiscount: "İndirim bittikten sonra: #.",
        consent: "İptal edene kadar mağazanın her dönem için ücret almasına izin veriyorsunuz.",
        each: ["günlük #", "haftalık #", "aylık #", "yıllık #"],
        every: ["% günde bir #", "% haftada bir #", "% ayda bir #", "% yılda bir #"])

    private static let indonesian = SubscriptionTexts(
        dueToday: "Dibayar hari ini", subtotal: "Subtotal", discount: "Diskon",
        included: "termasuk", balance: "Saldo akun", code: "Kode promo", apply: "Terapkan",
        remove: "Hapus", badCode: "Kode ini tidak berlaku untuk pesanan ini.",
        subscribe: "Berlangganan", subscribed: "Langganan dimulai",
        trial: "Uji coba gratis hingga @.", then: "Lalu # mulai @.",
        afterDiscount: "Setelah diskon berakhir: #.",
        consent: "Anda mengizinkan toko menagih setiap periode hingga Anda membatalkan.",
        each: ["# per hari", "# per minggu", "# per bulan", "# per tahun"],
        every: ["# setiap % hari", "# setiap % minggu", "# setiap % bulan", "# setiap % tahun"])
}

extension PageLocale {
    /// An amount with its period, such as `$10.00 per month`.
    func recurring(_ amount: Money, _ recurrence: Recurrence) -> String {
        let texts = SubscriptionTexts.of(self)
        let place =
            switch recurrence.interval {
            case .day: 0
            case .week: 1
            case .month: 2
            case .year: 3
            }
        return (recurrence.count == 1 ? texts.each : texts.every)[place].map { character in
            switch character {
            case "#": amounts.text(amount)
            case "%": amounts.count(Int64(recurrence.count))
            default: String(character)
            }
        }.joined()
    }
}
