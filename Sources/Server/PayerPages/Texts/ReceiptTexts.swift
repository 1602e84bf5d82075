/// The words of a receipt in one language of `PageTexts`.
struct ReceiptTexts: Sendable {
    let title, date, card, reference, paid, reserved, canceled, refund, rest, print: String
    /// Of the link on the payment page.
    let view: String
}

extension ReceiptTexts {
    init(_ locale: PageLocale) {
        self = Self.all[locale.language] ?? .english
    }

    private static let all: [String: ReceiptTexts] = [
        "en": english, "de": german, "fr": french, "es": spanish, "it": italian, "pt": portuguese,
        "nl": dutch, "pl": polish, "ja": japanese, "zh": chinese, "ar": arabic, "he": hebrew,
        "hi": hindi, "sw": swahili, "id": indonesian, "tr": turkish,
    ]

    private static let english = ReceiptTexts(
        title: "Receipt", date: "Date", card: "Card", reference: "Reference", paid: "Amount paid",
        reserved: "Reserved, not charged yet", canceled: "Canceled, not charged", refund: "Refund",
        rest: "Total after refunds", print: "Print", view: "View receipt")

    private static let german = ReceiptTexts(
        title: "Zahlungsbeleg", date: "Datum", card: "Karte", reference: "Referenz",
        paid: "Bezahlter Betrag", reserved: "Reserviert, noch nicht abgebucht",
        canceled: "Storniert, nicht abgebucht", refund: "Erstattung",
        rest: "Summe nach Erstattungen", print: "Drucken", view: "Beleg ansehen")

    private static let french = ReceiptTexts(
        title: "Reçu", date: "Date", card: "Carte", reference: "Référence",
        paid: "Montant payé", reserved: "Réservé, pas encore débité",
        canceled: "Annulé, non débité", refund: "Remboursement",
        rest: "Total après remboursements", print: "Imprimer", view: "Voir le reçu")

    private static let spanish = ReceiptTexts(
        title: "Recibo", date: "Fecha", card: "Tarjeta", reference: "Referencia",
        paid: "Importe pagado", reserved: "Reservado, aún sin cobrar",
        canceled: "Cancelado, sin cobrar", refund: "Reembolso", rest: "Total tras los reembolsos",
        print: "Imprimir", view: "Ver el recibo")

    private static let italian = ReceiptTexts(
        title: "Ricevuta", date: "Data", card: "Carta", reference: "Riferimento",
        paid: "Importo pagato", reserved: "Riservato, non ancora addebitato",
        canceled: "Annullato, non addebitato", refund: "Rimborso", rest: "Totale dopo i rimborsi",
        print: "Stampa", view: "Vedi la ricevuta")

    private static let portuguese = ReceiptTexts(
        title: "Recibo", date: "Data", card: "Cartão", reference: "Referência",
        paid: "Valor pago", reserved: "Reservado, ainda não cobrado",
        canceled: "Cancelado, não cobrado", refund: "Reembolso", rest: "Total após reembolsos",
        print: "Imprimir", view: "Ver recibo")

    private static let dutch = ReceiptTexts(
        title: "Betaalbewijs", date: "Datum", card: "Kaart", reference: "Referentie",
        paid: "Betaald bedrag", reserved: "Gereserveerd, nog niet afgeschreven",
        canceled: "Geannuleerd, niet afgeschreven", refund: "Terugbetaling",
        rest: "Totaal na terugbetalingen", print: "Afdrukken", view: "Betaalbewijs bekijken")

    private static let polish = ReceiptTexts(
        title: "Potwierdzenie płatności", date: "Data", card: "Karta",
        reference: "Numer referencyjny", paid: "Zapłacona kwota",
        reserved: "Zarezerwowano, jeszcze nie pobrano", canceled: "Anulowano, nie pobrano",
        refund: "Zwrot", rest: "Suma po zwrotach", print: "Drukuj", view: "Zobacz potwierdzenie")

    private static let japanese = ReceiptTexts(
        title: "領収書", date: "日付", card: "カード", reference: "参照番号",
        paid: "お支払い金額", reserved: "仮売上（未請求）",
        canceled: "キャンセル済み（請求なし）", refund: "返金",
        rest: "返金後の合計", print: "印刷", view: "領収書を表示")

    private static let chinese = ReceiptTexts(
        title: "收据", date: "日期", card: "银行卡", reference: "参考编号",
        paid: "已付金额", reserved: "已预授权，尚未扣款",
        canceled: "已取消，未扣款", refund: "退款", rest: "退款后合计",
        print: "打印", view: "查看收据")

    private static let arabic = ReceiptTexts(
        title: "إيصال", date: "التاريخ", card: "البطاقة",
        reference: "المرجع", paid: "المبلغ المدفوع",
        reserved: "محجوز ولم يُخصم بعد", canceled: "أُلغي ولم يُخصم",
        refund: "مبلغ مسترد", rest: "الإجمالي بعد الاسترداد",
        print: "طباعة", view: "عرض الإيصال")

    private static let hebrew = ReceiptTexts(
        title: "אישור תשלום", date: "תאריך", card: "כרטיס",
        reference: "אסמכתה", paid: "הסכום ששולם",
        reserved: "שוריין וטרם חויב", canceled: "בוטל ולא חויב",
        refund: "החזר", rest: "סך הכול לאחר החזרים", print: "הדפסה",
        view: "הצגת אישור התשלום")

    private static let hindi = ReceiptTexts(
        title: "रसीद", date: "तारीख", card: "कार्ड", reference: "संदर्भ", paid: "चुकाई गई राशि",
        reserved: "आरक्षित, अभी काटी नहीं गई", canceled: "रद्द, राशि नहीं कटी", refund: "रिफ़ंड",
        rest: "रिफ़ंड के बाद कुल", print: "प्रिंट करें", view: "रसीद देखें")

    private static let swahili = ReceiptTexts(
        title: "Risiti", date: "Tarehe", card: "Kadi", reference: "Kumbukumbu",
        paid: "Kiasi kilicholipwa", reserved: "Kimetengwa, bado hakijatozwa",
        canceled: "Imeghairiwa, haikutozwa", refund: "Marejesho", rest: "Jumla baada ya marejesho",
        print: "Chapisha", view: "Tazama risiti")

    private static let indonesian = ReceiptTexts(
        title: "Tanda terima", date: "Tanggal", card: "Kartu", reference: "Referensi",
        paid: "Jumlah dibayar", reserved: "Ditahan, belum ditagih",
        canceled: "Dibatalkan, tidak ditagih", refund: "Pengembalian dana",
        rest: "Total setelah pengembalian dana", print: "Cetak", view: "Lihat tanda terima")

    private static let turkish = ReceiptTexts(
        title: "Makbuz", date: "Tarih", card: "Kart", reference: "Referans", paid: "Ödenen tutar",
        reserved: "Bloke edildi, henüz çekilmedi", canceled: "İptal edildi, çekilmedi",
        refund: "İade", rest: "İadelerden sonra toplam", print: "Yazdır", view: "Makbuzu görüntüle")
}
